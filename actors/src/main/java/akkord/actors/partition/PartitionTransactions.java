package akkord.actors.partition;

import akka.actor.typed.ActorRef;
import akkord.actors.partition.append.JoiningProducers;
import akkord.actors.partition.append.JoiningProducers.JoinRequest;
import akkord.actors.partition.append.PendingAppend;
import akkord.actors.partition.core.ReplicaEvent;
import akkord.actors.partition.core.WrittenAppend;
import akkord.actors.partition.storage.ReplicaLog;
import akkord.persistence.log.producers.ProducerEntry;
import akkord.persistence.log.producers.ProducerVerdict;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.partition.Acks;
import akkord.protocol.partition.AppendResult;
import akkord.protocol.partition.AppendResult.NotAppended;
import akkord.protocol.partition.DamagedLogException;
import akkord.protocol.partition.PartitionCommand.EndTransaction;
import akkord.protocol.partition.PartitionCommand.TransactionEnded;
import akkord.protocol.partition.PartitionMessage;
import akkord.protocol.partition.Reply;
import akkord.protocol.time.Stages;
import akkord.protocol.transaction.TransactionCommand;
import akkord.protocol.transaction.TransactionMarker;
import akkord.protocol.transaction.TransactionNumber;
import akkord.protocol.transaction.TransactionReply.Joined;
import akkord.protocol.transaction.TransactionRequest;
import akkord.protocol.transaction.TransactionalProducer;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Begins and ends transactions on a partition's leader. A transaction's first batch waits until the coordinator
 * confirms that the partition is part of it and will get its marker. Later batches need no confirmation. Markers are
 * written after all queued appends.
 */
final class PartitionTransactions {

    private final Replica replica;
    private final ReplicaLog log;
    private final JoiningProducers joining;

    PartitionTransactions(Replica replica, ReplicaLog log) {
        this.replica = replica;
        this.log = log;
        this.joining = replica.unwritten.joining;
    }

    /**
     * Whether an admitted append must wait for the coordinator. An append with an old producer epoch does not: it is
     * refused later.
     */
    boolean isToJoin(PendingAppend append) {
        if (!append.isInTransaction()) return false;
        if (joining.isBehind(append)) return true;
        ProducerEntry known = log.producers().find(append.producerId());
        if (known == null || known.epoch() < append.producerEpoch()) return true;
        return known.epoch() == append.producerEpoch() && !known.isInTransaction();
    }

    void join(PendingAppend append) {
        TransactionalProducer transactional = append.transactional();
        if (transactional == null) throw new IllegalStateException("a transactional append has no transactional id");
        if (joining.isFull()) {
            refuse(List.of(append), tooManyWaiting());
            return;
        }
        JoinRequest join = joining.add(append, transactional);
        if (join != null) ask(join);
    }

    private Refusal tooManyWaiting() {
        return new Refusal(
                ErrorCode.NOT_ENOUGH_REPLICAS,
                "too many appends to " + replica.partition
                        + " wait for the coordinators of their transactions; try again");
    }

    private void ask(JoinRequest join) {
        TopicIdPartition here = new TopicIdPartition(replica.assignment.topicId(), replica.partition.partition());
        TransactionRequest.AddPartitions request = new TransactionRequest.AddPartitions(
                join.producerId(),
                join.epoch(),
                List.of(here),
                !join.transactional().joins());
        ActorRef<PartitionMessage> self = replica.actor.getSelf();
        replica.context
                .transactions()
                .get()
                .<Joined>ask(
                        join.transactional().transactionalId(),
                        replyTo -> new TransactionCommand.AddPartitions(request, replyTo))
                .whenComplete((joined, failure) -> self.tell(answer(join, joined, failure)));
    }

    private static OwnMessage answer(JoinRequest join, @Nullable Joined joined, @Nullable Throwable failure) {
        if (joined != null) return new OwnMessage.Joined(join, joined.transaction(), joined.why());
        Throwable cause = failure == null ? null : Stages.cause(failure);
        Refusal why = cause instanceof RefusedException refused
                ? refused.refusal()
                : new Refusal(ErrorCode.COORDINATOR_NOT_AVAILABLE, "the coordinator could not be asked: " + cause);
        return new OwnMessage.Joined(join, -1, why);
    }

    /**
     * Returns the appends that waited for this response. If the response is an error, refuses them and returns none.
     */
    List<PendingAppend> joined(OwnMessage.Joined answer) {
        List<PendingAppend> waited = joining.answered(answer.join());
        Refusal why = answer.why();
        if (why == null) {
            for (PendingAppend append : waited) append.joined(answer.transaction());
            return waited;
        }
        refuse(waited, new Refusal(why.code(), "not appended to " + replica.partition + ": " + why.message()));
        return List.of();
    }

    /**
     * Returns an abort for a transaction that the producer still has open here from an earlier epoch, or null if there
     * is none. The coordinator begins a new transaction only after every partition has the previous marker. So this
     * partition has lost the marker: all replicas lost power, or the leader was not in sync. The outcome is unknown and
     * records may be missing too. Without the abort, the producer and {@code read_committed} consumers would be blocked
     * forever.
     */
    @Nullable
    EndTransaction lostEnd(OwnMessage.Joined answer) {
        JoinRequest join = answer.join();
        ProducerEntry known = log.producers().find(join.producerId());
        if (known == null || !known.isInTransaction() || known.epoch() >= join.epoch()) return null;
        TransactionMarker marker = new TransactionMarker(
                join.producerId(), join.epoch(), TransactionNumber.previous(answer.transaction()), false);
        return new EndTransaction(marker, Long.MAX_VALUE, ended -> {
            if (ended.why() == null)
                replica.announce(
                        "transaction-end-lost",
                        replica.partition + " has lost how a transaction of transactional id "
                                + join.transactional().transactionalId() + " ended: its records from offset "
                                + known.transactionFirstOffset() + " on are aborted here");
        });
    }

    private static void refuse(List<PendingAppend> appends, Refusal why) {
        for (PendingAppend append : appends) {
            append.refuseInTransaction(why);
            append.release();
        }
    }

    /** Writes the transaction's marker, or refuses the request. */
    void end(EndTransaction end, AppendWriter writer) throws DamagedLogException {
        Ending ending = new Ending(end.replyTo());
        try {
            // The limit on waiting appends does not apply to markers: an open transaction must be able to end.
            Refusal why = replica.core().refusals().ofAppend(Acks.ALL, false);
            if (why != null) {
                ending.refuse(why);
                return;
            }
            ProducerVerdict verdict = log.producers().judge(end.marker());
            if (verdict instanceof ProducerVerdict.Refused refused)
                ending.refuse(new Refusal(refused.code(), replica.partition + ": " + refused.what()));
            else if (verdict instanceof ProducerVerdict.Repeated first)
                replica.step(new ReplicaEvent.Repeated(written(first.lastOffset(), 0, end, ending)));
            else write(end, ending, writer);
        } catch (DamagedLogException | RuntimeException | Error unexpected) {
            ending.refuse(new Refusal(ErrorCode.UNKNOWN_SERVER_ERROR, "the marker was not written: " + unexpected));
            throw unexpected;
        }
    }

    private void write(EndTransaction end, Ending ending, AppendWriter writer) throws DamagedLogException {
        TransactionMarker marker = end.marker();
        ByteBuffer batch = log.producers().marker(marker, replica.context.nowMillis());
        long offset = log.logEndOffset();
        RecordBatch.setBaseOffset(batch, 0, offset);
        RecordBatch.setPartitionLeaderEpoch(batch, 0, replica.state().leaderEpoch());
        writer.write(List.of(written(offset, batch.remaining(), end, ending)), new ByteBuffer[] {batch});
        if (log.logEndOffset() == offset) return;
        refuse(
                joining.ended(marker),
                new Refusal(
                        ErrorCode.INVALID_TXN_STATE,
                        "not appended to " + replica.partition + ": the transaction has ended"));
    }

    private static WrittenAppend written(long offset, int bytes, EndTransaction end, Ending ending) {
        return new WrittenAppend(offset, offset + 1, bytes, -1, Acks.ALL, end.deadlineMillis(), ending);
    }

    /** Answers {@code EndTransaction} exactly once. The marker is acknowledged like an append with acks=all. */
    private static final class Ending implements Reply<AppendResult> {

        private final Reply<TransactionEnded> replyTo;
        private boolean answered;

        Ending(Reply<TransactionEnded> replyTo) {
            this.replyTo = replyTo;
        }

        @Override
        public void send(AppendResult result) {
            if (answered) return;
            answered = true;
            Replies.send(replyTo, new TransactionEnded(result instanceof NotAppended not ? not.why() : null));
        }

        void refuse(Refusal why) {
            send(new NotAppended(why));
        }
    }
}
