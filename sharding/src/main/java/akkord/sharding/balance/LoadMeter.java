package akkord.sharding.balance;

import akkord.protocol.balance.BalanceMessage.Loads;
import akkord.protocol.balance.BalanceMessage.ReplicaLoad;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.partition.LocalPartition;
import akkord.protocol.partition.LogFolders;
import akkord.protocol.partition.LogReader;
import akkord.protocol.partition.PartitionView;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures the size of this node's logs and the bytes written and read since the last measurement. Sends no messages to
 * partitions.
 */
final class LoadMeter {
    private static final Logger LOG = LoggerFactory.getLogger(LoadMeter.class);

    /** Keeps a message between nodes below the size limit. */
    private static final int REPLICAS_PER_MESSAGE = 500;

    private final BalanceContext node;
    private Map<TopicPartition, Reading> readings = Map.of();

    private record Reading(TopicId topic, int partitionEpoch, long endOffset, long bytesRead, long atMillis) {
        boolean follows(Reading earlier) {
            return topic.equals(earlier.topic)
                    && partitionEpoch == earlier.partitionEpoch
                    && endOffset >= earlier.endOffset
                    && bytesRead >= earlier.bytesRead;
        }
    }

    LoadMeter(BalanceContext node) {
        this.node = node;
    }

    List<Loads> measure(long nowMillis) {
        MetadataImage image = node.metadata().image();
        Map<TopicPartition, Reading> next = new HashMap<>();
        List<ReplicaLoad> loads = new ArrayList<>();
        long storedBytes = 0;
        for (LocalPartition local : node.partitions().all()) {
            PartitionView view = local.view();
            LogReader log = view.log();
            PartitionImage partition = image.partition(view.partition()).orElse(null);
            if (log == null || partition == null || view.role() == PartitionView.Role.OFFLINE) continue;
            storedBytes += log.sizeBytes();
            if (view.role() != PartitionView.Role.LEADER
                    && !partition.addingReplicas().contains(node.id())) continue;
            Reading reading = new Reading(
                    view.topicId(), partition.partitionEpoch(), view.logEndOffset(), log.bytesRead(), nowMillis);
            // skip the traffic while a follower catches up, because that load is temporary
            if (partition.inSyncReplicas().size() == partition.replicas().size()) next.put(view.partition(), reading);
            loads.add(load(view, log, reading));
        }
        readings = next;
        return inParts(loads, storedBytes + usableBytes());
    }

    private ReplicaLoad load(PartitionView view, LogReader log, Reading now) {
        Reading before = readings.get(view.partition());
        if (before == null || !now.follows(before)) before = now;
        long from = Math.max(before.endOffset(), log.logStartOffset());
        long written = from < now.endOffset() ? log.sizeBytes(from, now.endOffset()) : 0;
        return new ReplicaLoad(
                view.topicId(),
                view.partition().partition(),
                view.role() == PartitionView.Role.LEADER,
                log.sizeBytes(),
                now.endOffset(),
                written,
                now.bytesRead() - before.bytesRead(),
                now.atMillis() - before.atMillis());
    }

    private List<Loads> inParts(List<ReplicaLoad> loads, long capacityBytes) {
        List<Loads> parts = new ArrayList<>();
        for (int from = 0; from == 0 || from < loads.size(); from += REPLICAS_PER_MESSAGE) {
            int to = Math.min(loads.size(), from + REPLICAS_PER_MESSAGE);
            parts.add(new Loads(node.id(), capacityBytes, List.copyOf(loads.subList(from, to)), to == loads.size()));
        }
        return parts;
    }

    /**
     * The free bytes, counting a shared disk once. Capped, because some network file systems report the largest
     * possible number.
     */
    private long usableBytes() {
        Set<FileStore> disks = new HashSet<>();
        double bytes = 0;
        for (LogFolders.Folder folder : node.folders().all()) {
            if (folder.failure() != null) continue;
            try {
                FileStore disk = Files.getFileStore(folder.path());
                if (disks.add(disk)) bytes += (double) disk.getUsableSpace();
            } catch (IOException unknown) {
                LOG.debug("the disk of {} is not known, and counts as one of its own", folder.path(), unknown);
                bytes += (double) folder.path().toFile().getUsableSpace();
            }
        }
        return Math.min((long) bytes, Long.MAX_VALUE / 2);
    }
}
