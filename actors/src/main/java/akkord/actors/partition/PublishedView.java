package akkord.actors.partition;

import akka.actor.typed.ActorRef;
import akkord.actors.partition.core.ReplicaCore;
import akkord.actors.partition.core.ReplicaState;
import akkord.actors.partition.storage.ReplicaLog;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.partition.LeaderLease;
import akkord.protocol.partition.PartitionView;
import org.jspecify.annotations.Nullable;

/** What the rest of the node sees of a replica: an immutable view, and whether the registry has it. */
final class PublishedView {

    private final TopicPartition partition;
    private final PartitionRegistry registry;
    private final PartitionHandle handle;
    private int lastLedEpoch = -1;

    PublishedView(TopicPartition partition, PartitionRegistry registry, ActorRef<Object> self, ReplicaCore core) {
        this.partition = partition;
        this.registry = registry;
        this.handle = new PartitionHandle(self, view(core, 0, TopicId.ZERO, null), registry);
    }

    /** @param log null while it is closed */
    void publish(ReplicaCore core, long lastStableOffset, TopicId topicId, @Nullable ReplicaLog log) {
        handle.publish(view(core, lastStableOffset, topicId, log), core.state().highWatermarkToKeep());
    }

    /** Returns whether the progress of all replicas has changed. */
    boolean publishCompaction(ReplicaCore core) {
        return handle.publishCompaction(
                core.compaction().own(), core.compaction().all());
    }

    private PartitionView view(ReplicaCore core, long lastStableOffset, TopicId topicId, @Nullable ReplicaLog log) {
        ReplicaState state = core.state();
        if (state.leads()) lastLedEpoch = state.leaderEpoch();
        return new PartitionView(
                partition,
                topicId,
                state.role(),
                state.leader(),
                state.leaderEpoch(),
                lastLedEpoch,
                core.epochStartOffset(),
                state.offlineReason(),
                state.logStartOffset(),
                state.highWatermark(),
                lastStableOffset,
                state.logEndOffset(),
                log == null ? null : log.reader());
    }

    /** See {@link LeaderLease#confirms}. */
    boolean isConfirmedLeader() {
        return handle.lease().confirms(handle.view());
    }

    /** See {@link LeaderLease#hasExpired}. */
    boolean hasLeaseExpired() {
        return handle.lease().hasExpired(handle.view());
    }

    /** From here on anyone may find the replica. */
    void register() {
        registry.put(handle);
    }

    /** Nobody finds it any more; who has found it before may still come. */
    void deregister() {
        registry.remove(handle);
    }
}
