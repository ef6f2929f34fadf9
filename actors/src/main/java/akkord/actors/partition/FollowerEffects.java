package akkord.actors.partition;

import akka.actor.typed.ActorRef;
import akkord.actors.partition.core.ReplicaEffect;
import akkord.actors.partition.core.ReplicaEffect.AdvanceLogStart;
import akkord.actors.partition.core.ReplicaEffect.RestartAt;
import akkord.actors.partition.core.ReplicaEffect.TruncateTo;
import akkord.actors.partition.core.ReplicaEvent;
import akkord.actors.partition.fetch.WaitingReaders;
import akkord.actors.partition.replication.Assignment;
import akkord.actors.partition.storage.ReplicaLog;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.partition.FetchPosition;
import akkord.protocol.partition.PartitionCommand;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Runs the core's effects for a follower: tells the node's fetchers where to fetch, and truncates the log or moves its start. */
final class FollowerEffects {

    private final PartitionContext context;
    private final TopicPartition partition;
    private final Assignment assignment;
    private final ActorRef<PartitionCommand> self;
    private final CurrentLog current;
    private final WaitingReaders readers;

    FollowerEffects(
            PartitionContext context,
            TopicPartition partition,
            Assignment assignment,
            ActorRef<PartitionCommand> self,
            CurrentLog current,
            WaitingReaders readers) {
        this.context = context;
        this.partition = partition;
        this.assignment = assignment;
        this.self = self;
        this.current = current;
        this.readers = readers;
    }

    void follow(FetchPosition position) {
        context.replication().fetchers().follow(partition, assignment.topicId(), position, self);
    }

    void stopFollowing() {
        context.replication().fetchers().unfollow(partition);
    }

    /**
     * Returns the event that tells the core the result.
     *
     * @throws UncheckedIOException if the disk has failed, which takes the replica offline
     */
    ReplicaEvent changeLog(ReplicaEffect effect) {
        ReplicaLog log = current.get();
        if (log == null) throw new IllegalStateException("a closed log cannot follow: " + effect);
        try {
            if (effect instanceof TruncateTo cut) return truncate(cut, log);
            if (effect instanceof RestartAt restart) return restart(restart, log);
            if (effect instanceof AdvanceLogStart advance)
                return new ReplicaEvent.LogStartMoved(log.advanceLogStart(advance.offset()));
            throw new IllegalStateException("unknown effect " + effect);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private ReplicaEvent truncate(TruncateTo cut, ReplicaLog log) throws IOException {
        long before = log.logEndOffset();
        long end = log.truncateTo(cut.offset());
        if (end < before) announce(end, before - end, cut.why());
        return truncated(log);
    }

    private ReplicaEvent restart(RestartAt restart, ReplicaLog log) throws IOException {
        long gone = log.logEndOffset() - log.logStartOffset();
        log.restartAt(restart.offset());
        announce(restart.offset(), gone, restart.why());
        return truncated(log);
    }

    private ReplicaEvent truncated(ReplicaLog log) {
        readers.logEndsAt(log.logEndOffset());
        return new ReplicaEvent.LogCut(log.logStartOffset(), log.logEndOffset(), log.lastEpoch());
    }

    private void announce(long end, long records, String why) {
        context.announce(
                partition,
                "replica-truncated",
                partition + " on node " + context.nodeId() + " was cut back to offset " + end + ", " + records
                        + " records: " + why);
    }
}
