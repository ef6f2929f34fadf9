package akkord.actors.partition.core;

import akkord.protocol.domain.Refusal;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.partition.PartitionView.Role;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An immutable snapshot of a replica's state.
 *
 * @param image the controller's last applied decision; all epochs are -1 before the first
 * @param minInsyncReplicas the topic's setting, see {@link #leastInSync}
 * @param highWatermark all records below it are on every in-sync replica; decreases only when the log is truncated
 * @param flushedOffset all records below it are on this node's disk
 * @param lastEpoch leader epoch of the last record, -1 if there is none
 * @param offlineReason set while {@code role} is OFFLINE
 */
public record ReplicaState(
        Role role,
        PartitionImage image,
        int minInsyncReplicas,
        long logStartOffset,
        long highWatermark,
        long flushedOffset,
        long logEndOffset,
        int lastEpoch,
        @Nullable Refusal offlineReason) {

    private static final PartitionImage UNASSIGNED =
            new PartitionImage(PartitionImage.NO_LEADER, -1, -1, List.of(), List.of());

    static ReplicaState offline(Refusal why) {
        return new ReplicaState(Role.OFFLINE, UNASSIGNED, 1, 0, 0, 0, 0, -1, why);
    }

    public boolean leads() {
        return role == Role.LEADER;
    }

    public int leader() {
        return image.leader();
    }

    public int leaderEpoch() {
        return image.leaderEpoch();
    }

    public int partitionEpoch() {
        return image.partitionEpoch();
    }

    public List<Integer> inSyncReplicas() {
        return image.inSyncReplicas();
    }

    /**
     * The high watermark to checkpoint, capped at the flushed offset. If the log was truncated and rewritten, a power
     * failure may restore the truncated records, which were never committed.
     */
    public long highWatermarkToKeep() {
        return Math.min(highWatermark, Math.max(flushedOffset, logStartOffset));
    }

    /** Whether too few replicas are in sync to commit records or to acknowledge with acks=all. */
    public boolean isUnderMinInsync() {
        return inSyncReplicas().size() < leastInSync();
    }

    /** The topic's {@code min.insync.replicas}, capped at the number of replicas as in Kafka. */
    int leastInSync() {
        return image.leastInSync(minInsyncReplicas);
    }

    /** With one replica, acks=1 guarantees as much as acks=all. A move started by the balancer must not weaken that. */
    boolean isOnlyReplicaThatMoves() {
        return image.balancing() && image.replicationFactor() == 1;
    }

    ReplicaState opened(ReplicaEvent.LogOpened log) {
        long watermark = Math.max(highWatermark, log.highWatermark());
        return new ReplicaState(
                Role.FOLLOWER,
                image,
                minInsyncReplicas,
                log.logStartOffset(),
                within(log.logStartOffset(), watermark, log.logEndOffset()),
                log.flushedOffset(),
                log.logEndOffset(),
                log.lastEpoch(),
                null);
    }

    ReplicaState assigned(Role newRole, PartitionImage newImage, int minInsync) {
        return new ReplicaState(
                newRole,
                newImage,
                minInsync,
                logStartOffset,
                highWatermark,
                flushedOffset,
                logEndOffset,
                lastEpoch,
                offlineReason);
    }

    ReplicaState stopped(Refusal why) {
        return new ReplicaState(
                Role.OFFLINE,
                image,
                minInsyncReplicas,
                logStartOffset,
                highWatermark,
                flushedOffset,
                logEndOffset,
                lastEpoch,
                why);
    }

    ReplicaState withHighWatermark(long watermark) {
        return withOffsets(logStartOffset, watermark, flushedOffset, logEndOffset, lastEpoch);
    }

    ReplicaState withFlushed(long flushed) {
        return withOffsets(logStartOffset, highWatermark, flushed, logEndOffset, lastEpoch);
    }

    ReplicaState withLogEnd(long logEnd, int epoch) {
        return withOffsets(logStartOffset, highWatermark, flushedOffset, logEnd, epoch);
    }

    ReplicaState withLogStart(long logStart) {
        return withOffsets(logStart, Math.max(logStart, highWatermark), flushedOffset, logEndOffset, lastEpoch);
    }

    ReplicaState cut(long logStart, long logEnd, int epoch) {
        return withOffsets(
                logStart, within(logStart, highWatermark, logEnd), Math.min(flushedOffset, logEnd), logEnd, epoch);
    }

    private ReplicaState withOffsets(long logStart, long watermark, long flushed, long logEnd, int epoch) {
        return new ReplicaState(
                role, image, minInsyncReplicas, logStart, watermark, flushed, logEnd, epoch, offlineReason);
    }

    private static long within(long low, long value, long high) {
        return Math.max(low, Math.min(value, high));
    }
}
