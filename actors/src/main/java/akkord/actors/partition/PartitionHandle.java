package akkord.actors.partition;

import akka.actor.typed.ActorRef;
import akkord.protocol.metrics.TopicTraffic;
import akkord.protocol.partition.CompactionProgress;
import akkord.protocol.partition.LeaderLease;
import akkord.protocol.partition.LocalPartition;
import akkord.protocol.partition.PartitionCommand;
import akkord.protocol.partition.PartitionMessage;
import akkord.protocol.partition.PartitionView;

/** A replica's entry in the node's registry: its actor and its latest view. */
final class PartitionHandle implements LocalPartition {

    private final ActorRef<PartitionMessage> self;
    private final ActorRef<PartitionCommand> actor;
    private final PartitionRegistry registry;
    private volatile PartitionView view;
    private volatile long highWatermarkToKeep;
    private volatile long followersStartOffset;
    private volatile long copiesHeldFrom = Long.MAX_VALUE;
    private volatile CompactionProgress ownCompaction = CompactionProgress.NONE;
    private volatile CompactionProgress compaction = CompactionProgress.NONE;

    PartitionHandle(ActorRef<PartitionMessage> self, PartitionView view, PartitionRegistry registry) {
        this.registry = registry;
        this.self = self;
        this.actor = self.narrow();
        this.view = view;
    }

    @Override
    public ActorRef<PartitionCommand> actor() {
        return actor;
    }

    @Override
    public PartitionView view() {
        return view;
    }

    @Override
    public TopicTraffic traffic() {
        return registry.allTraffic().of(view.partition().topic());
    }

    @Override
    public LeaderLease lease() {
        return registry.lease();
    }

    @Override
    public long heldFrom() {
        return registry.heldFrom(view());
    }

    @Override
    public long retainedFrom() {
        return Math.min(heldFrom(), copiesHeldFrom);
    }

    void holdCopiesFrom(long offset) {
        copiesHeldFrom = offset;
    }

    /** @param watermarkToKeep the part of the view's high watermark that may be checkpointed */
    void publish(PartitionView newView, long watermarkToKeep) {
        highWatermarkToKeep = watermarkToKeep;
        if (newView.leaderEpoch() != view.leaderEpoch()) followersStartOffset = 0;
        view = newView;
    }

    @Override
    public long followersStartOffset() {
        return followersStartOffset;
    }

    void followerStartsAt(long offset) {
        if (offset > followersStartOffset) followersStartOffset = offset;
    }

    @Override
    public CompactionProgress compaction() {
        return compaction;
    }

    /** The progress of its own log that the replica reports. */
    CompactionProgress ownCompaction() {
        return ownCompaction;
    }

    /** Returns whether the progress of all replicas has changed. */
    boolean publishCompaction(CompactionProgress own, CompactionProgress all) {
        if (!own.equals(ownCompaction)) ownCompaction = own;
        if (all.equals(compaction)) return false;
        compaction = all;
        return true;
    }

    long highWatermarkToKeep() {
        return highWatermarkToKeep;
    }

    void tell(OwnMessage message) {
        self.tell(message);
    }
}
