package akkord.protocol.door.mqtt.cluster;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.codec.RecordHeader;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.services.client.EpochOffset;
import akkord.protocol.services.client.LeaderEpochs;
import akkord.protocol.services.fanout.core.Ordering.Predecessor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The last record that this node has read, written or been told of in each partition of the routed topics. A new message names some of them as its
 * predecessors, so that a subscriber with a backlog gets the values of different connections in their order. Any thread.
 */
final class KnownOffsets {

    private static final class Topic {
        final TopicId id;

        /** By partition: the offset after the last known record. */
        private long[] ends = {};

        /** By partition: the last known leader epoch. The known records include all those of earlier epochs. */
        final Map<Integer, Integer> epochs = new ConcurrentHashMap<>();

        /** By partition: the header that names the other partitions, until one of them moves. */
        private @Nullable RecordHeader[] headers = {};

        Topic(TopicId id) {
            this.id = id;
        }

        synchronized void reached(int partition, long offset) {
            if (offset > last(partition)) setLast(partition, offset);
        }

        synchronized void setLast(int partition, long offset) {
            if (partition >= ends.length) ends = Arrays.copyOf(ends, partition + 1);
            ends[partition] = offset + 1;
            for (int other = 0; other < headers.length; other++) if (other != partition) headers[other] = null;
        }

        synchronized void endFound(int partition, EpochOffset end) {
            int known = epochs.getOrDefault(partition, EpochOffset.NO_EPOCH);
            if (end.epoch() == known) reached(partition, end.offset() - 1);
            else if (end.epoch() > known) {
                // A new leader's log may be shorter.
                setLast(partition, end.offset() - 1);
                epochs.put(partition, end.epoch());
            }
        }

        synchronized long last(int partition) {
            return partition < ends.length ? ends[partition] - 1 : -1;
        }

        synchronized @Nullable RecordHeader header(int own) {
            if (own >= headers.length) headers = new RecordHeader[own + 1];
            if (headers[own] != null) return headers[own];

            List<Predecessor> all = new ArrayList<>();
            for (int other = 0; other < ends.length; other++)
                if (other != own && ends[other] > 0)
                    all.add(new Predecessor(new TopicIdPartition(id, other), ends[other] - 1));
            if (!all.isEmpty()) headers[own] = PublisherOrder.header(all);
            return headers[own];
        }
    }

    private final Map<TopicId, Topic> topics = new ConcurrentHashMap<>();

    void reached(TopicIdPartition partition, long offset) {
        topics.computeIfAbsent(partition.topic(), Topic::new).reached(partition.partition(), offset);
    }

    /** Notes the leader from which the node reads, and the last record of the leaders before it. */
    void leaderFound(TopicIdPartition partition, LeaderEpochs log) {
        Topic known = topics.computeIfAbsent(partition.topic(), Topic::new);
        long end = log.current() > 0 ? log.endOf(log.current() - 1) : 0;
        synchronized (known) {
            if (end != Long.MAX_VALUE) known.reached(partition.partition(), end - 1);
            known.epochs.merge(partition.partition(), log.current(), Math::max);
        }
    }

    /** Notes the offset below which a leader has all acknowledged records. */
    void endFound(TopicIdPartition partition, EpochOffset end) {
        topics.computeIfAbsent(partition.topic(), Topic::new).endFound(partition.partition(), end);
    }

    /** The log has lost its records from this offset on. */
    void truncated(TopicIdPartition partition, long offset) {
        topics.computeIfAbsent(partition.topic(), Topic::new).setLast(partition.partition(), offset - 1);
    }

    /** The epoch of the last leader that the node has read from; {@link EpochOffset#NO_EPOCH} if there is none. */
    int epoch(TopicId topic, int partition) {
        Topic known = topics.get(topic);
        return known == null ? EpochOffset.NO_EPOCH : known.epochs.getOrDefault(partition, EpochOffset.NO_EPOCH);
    }

    /** Orders a record after the last known records of all other partitions of its topic. */
    LogRecord afterAllOthers(TopicId topic, int partition, LogRecord record) {
        Topic known = topics.get(topic);
        RecordHeader header = known == null ? null : known.header(partition);
        return header == null ? record : record.withHeader(header);
    }

    /** The offset of the last known record, or -1. */
    long last(TopicIdPartition partition) {
        Topic known = topics.get(partition.topic());
        return known == null ? -1 : known.last(partition.partition());
    }

    void forget(TopicId topic) {
        topics.remove(topic);
    }
}
