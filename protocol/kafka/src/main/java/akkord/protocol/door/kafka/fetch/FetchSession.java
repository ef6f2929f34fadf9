package akkord.protocol.door.kafka.fetch;

import akkord.protocol.door.kafka.handler.Ids;
import akkord.protocol.door.kafka.handler.PartitionKey;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchRequestData.ForgottenTopic;

/**
 * An incremental fetch session (KIP-227): requests and responses list only changed partitions. A partition that
 * returned records moves to the end, for fairness. Synchronized, because a client may use one session on two
 * connections.
 */
final class FetchSession {

    private final int id;
    private final String owner;
    private final boolean byId;
    private final Map<PartitionKey, FetchTarget> targets = new LinkedHashMap<>();
    private int nextEpoch = 1;
    private long lastUsedNanos;

    FetchSession(int id, String owner, boolean byId, List<FetchTarget> first, long nowNanos) {
        this.id = id;
        this.owner = owner;
        this.byId = byId;
        this.lastUsedNanos = nowNanos;
        first.forEach(target -> targets.put(target.key(), target));
    }

    int id() {
        return id;
    }

    boolean isOf(String principal) {
        return owner.equals(principal);
    }

    /** Whether its topics are named by id. */
    boolean isById() {
        return byId;
    }

    synchronized int size() {
        return targets.size();
    }

    synchronized long lastUsedNanos() {
        return lastUsedNanos;
    }

    /** Applies the request with {@code epoch}. Returns false and changes nothing if that is not the next epoch. */
    synchronized boolean advance(int epoch, FetchRequestData request, long nowNanos) {
        if (epoch != nextEpoch) return false;
        nextEpoch = nextEpoch == Integer.MAX_VALUE ? 1 : nextEpoch + 1;
        lastUsedNanos = nowNanos;
        for (FetchTopic topic : request.topics())
            for (FetchPartition partition : topic.partitions()) want(topic, partition);
        for (ForgottenTopic topic : request.forgottenTopicsData())
            for (int partition : topic.partitions())
                targets.remove(new PartitionKey(topic.topic(), Ids.ours(topic.topicId()), partition));
        return true;
    }

    private void want(FetchTopic topic, FetchPartition partition) {
        PartitionKey key = PartitionKey.of(topic, partition.partition());
        FetchTarget known = targets.get(key);
        if (known == null) targets.put(key, new FetchTarget(key, partition));
        else known.update(partition);
    }

    synchronized List<FetchTarget> targets() {
        return new ArrayList<>(targets.values());
    }

    /** Moves a partition that returned records to the end of the read order. */
    synchronized void toTheEnd(FetchTarget target) {
        if (targets.remove(target.key(), target)) targets.put(target.key(), target);
    }
}
