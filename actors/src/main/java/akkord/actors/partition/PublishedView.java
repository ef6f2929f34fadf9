package akkord.actors.partition;

import akka.actor.typed.ActorRef;
import akkord.actors.partition.core.ReplicaCore;
import akkord.actors.partition.core.ReplicaState;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.partition.LeaderLease;
import akkord.protocol.partition.LocalPartition;
import akkord.protocol.partition.LogReader;
import akkord.protocol.partition.PartitionMessage;
import akkord.protocol.partition.PartitionView;
import org.jspecify.annotations.Nullable;

/** Publishes a replica's immutable view to the rest of the node, and adds the replica to the registry or removes it. */
final class PublishedView {

    private final TopicPartition partition;
    private final PartitionRegistry registry;
    private final PartitionHandle handle;
    private int lastLedEpoch = -1;

    PublishedView(
            TopicPartition partition, PartitionRegistry registry, ActorRef<PartitionMessage> self, ReplicaCore core) {
        this.partition = partition;
        this.registry = registry;
        this.handle = new PartitionHandle(self, view(core, 0, TopicId.ZERO, null, false), registry);
    }

    /**
     * @param log null while it is closed
     * @param awaitsCatalog see {@link ReplicaTier#awaitsCatalog}; the view then shows a follower, so that clients retry
     */
    void publish(
            ReplicaCore core, long lastStableOffset, TopicId topicId, @Nullable LogReader log, boolean awaitsCatalog) {
        handle.publish(
                view(core, lastStableOffset, topicId, log, awaitsCatalog),
                core.state().highWatermarkToKeep());
    }

    /** Returns whether the progress of all replicas has changed. */
    boolean publishCompaction(ReplicaCore core) {
        return handle.publishCompaction(
                core.compaction().own(), core.compaction().all());
    }

    /** See {@link LocalPartition#followersStartOffset}. */
    void followerStartsAt(long offset) {
        handle.followerStartsAt(offset);
    }

    LocalPartition partition() {
        return handle;
    }

    private PartitionView view(
            ReplicaCore core, long lastStableOffset, TopicId topicId, @Nullable LogReader log, boolean awaitsCatalog) {
        ReplicaState state = core.state();
        if (state.leads()) lastLedEpoch = state.leaderEpoch();
        return new PartitionView(
                partition,
                topicId,
                awaitsCatalog ? PartitionView.Role.FOLLOWER : state.role(),
                state.leader(),
                state.leaderEpoch(),
                lastLedEpoch,
                core.epochStartOffset(),
                state.offlineReason(),
                log != null && log.isTiered()
                        ? Math.min(log.logStartOffset(), state.logStartOffset())
                        : state.logStartOffset(),
                state.logStartOffset(),
                state.highWatermark(),
                lastStableOffset,
                state.logEndOffset(),
                log);
    }

    /** See {@link LeaderLease#confirms}. */
    boolean isConfirmedLeader() {
        return handle.lease().confirms(handle.view());
    }

    /** See {@link LeaderLease#hasExpired}. */
    boolean hasLeaseExpired() {
        return handle.lease().hasExpired(handle.view());
    }

    void register() {
        registry.put(handle);
    }

    /** Callers that looked the replica up earlier may still send to it. */
    void deregister() {
        registry.remove(handle);
    }

    void holdCopiesFrom(long offset) {
        handle.holdCopiesFrom(offset);
    }
}
