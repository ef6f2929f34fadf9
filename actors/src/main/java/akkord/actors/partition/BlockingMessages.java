package akkord.actors.partition;

import akkord.actors.partition.replication.LeaderBatches;
import akkord.actors.partition.storage.ReplicaLog;
import akkord.protocol.partition.PartitionCommand.Append;
import akkord.protocol.partition.PartitionCommand.AwaitCommitted;
import akkord.protocol.partition.PartitionCommand.AwaitLogEnd;
import akkord.protocol.partition.PartitionCommand.AwaitRecords;
import akkord.protocol.partition.PartitionCommand.EndTransaction;
import akkord.protocol.partition.PartitionCommand.FollowerFetched;
import akkord.protocol.partition.PartitionCommand.ReplicaRecords;
import akkord.protocol.partition.PartitionMessage;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Keeps slow file operations (open, close, truncate, delete, flush) off the event loops on which {@link
 * PartitionThreads} runs a replica. A message that may block is deferred until the replica runs on a pool thread.
 * Deferred messages keep their order; other messages may overtake them.
 */
final class BlockingMessages {

    private final Replica replica;
    private final Deque<PartitionMessage> waiting = new ArrayDeque<>(0);

    BlockingMessages(Replica replica) {
        this.replica = replica;
    }

    /** Returns the message to handle now, or null if there is none yet. */
    @Nullable
    PartitionMessage next(PartitionMessage message) {
        if (message == OwnMessage.BlockingTurn.BLOCKING_TURN) return first();
        if (waiting.isEmpty() && !PartitionThreads.onEventLoop()) return message;
        if (!mayBlock(message)) return message;
        waiting.add(message);
        if (waiting.size() == 1) {
            PartitionThreads.blockingMessageWaits();
            turn();
        }
        return null;
    }

    /**
     * Takes the first deferred message. On an event loop it resends {@code BlockingTurn} instead, until the actor is
     * scheduled on a pool thread.
     */
    private @Nullable PartitionMessage first() {
        if (PartitionThreads.onEventLoop()) {
            turn();
            return null;
        }
        PartitionMessage message = waiting.remove();
        if (waiting.isEmpty()) PartitionThreads.blockingMessageHasThread();
        else turn();
        return message;
    }

    private void turn() {
        replica.actor.getSelf().tell(OwnMessage.BlockingTurn.BLOCKING_TURN);
    }

    /** The actor has stopped: deferred messages are answered like those left in its mailbox. */
    void stopped() {
        if (waiting.isEmpty()) return;
        PartitionThreads.blockingMessageHasThread();
        waiting.forEach(StrayCommands::answer);
        waiting.clear();
    }

    /** A message counts as blocking unless it is known to be quick: switching threads costs little. */
    private boolean mayBlock(PartitionMessage message) {
        ReplicaLog log = replica.log.get();
        if (log == null) return !(message instanceof Append);
        boolean writes = message == OwnMessage.WriteNow.WRITE_NOW
                || message instanceof OwnMessage.Joined
                || message instanceof EndTransaction;
        if (writes) return beginsEpoch(log);
        if (message instanceof ReplicaRecords records) return beginsEpoch(records, log) || dropsRecords(records, log);
        return !(message instanceof Append
                || message instanceof FollowerFetched
                || message instanceof AwaitCommitted
                || message instanceof AwaitLogEnd
                || message instanceof AwaitRecords
                || message instanceof OwnMessage.FlushDone
                || message == OwnMessage.Wake.WAKE);
    }

    /** The first write in a leader epoch forces the list of epochs to the disk. */
    private boolean beginsEpoch(ReplicaLog log) {
        return log.lastEpoch() != replica.state().leaderEpoch();
    }

    private static boolean beginsEpoch(ReplicaRecords records, ReplicaLog log) {
        ByteBuffer bytes = records.batches().buffer();
        return bytes.hasRemaining() && LeaderBatches.epoch(bytes, bytes.position()) != log.lastEpoch();
    }

    private static boolean dropsRecords(ReplicaRecords records, ReplicaLog log) {
        return records.logStartOffset() > log.logStartOffset();
    }
}
