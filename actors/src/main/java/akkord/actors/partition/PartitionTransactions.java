package akkord.actors.partition;

import akka.actor.typed.ActorRef;
import akkord.actors.partition.append.JoiningProducers;
import akkord.actors.partition.append.JoiningProducers.Question;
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
import akkord.protocol.partition.Reply;
import akkord.protocol.transaction.TransactionCommand;
import akkord.protocol.transaction.TransactionMarker;
import akkord.protocol.transaction.TransactionNumber;
import akkord.protocol.transaction.TransactionReply.Joined;
import akkord.protocol.transaction.TransactionRequest;
import akkord.protocol.transaction.TransactionalProducer;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * How transactions begin and end in a partition that is led here. The first batch of each waits until its coordinator has said
 * that the partition is part of it, and so will be told of the end; what follows it asks nobody. Markers of the end are written
 * behind all that was collected.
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

    /** Whether an admitted append has to wait for a coordinator. One of an epoch that is over is refused without asking. */
    boolean isToJoin(PendingAppend append) {
        if (!append.isInTransaction()) return false;
        if (joining.isBehind(append)) return true;
        ProducerEntry known = log.producers().find(append.producerId());
        if (known == null || known.epoch() < append.producerEpoch()) return true;
        return known.epoch() == append.producerEpoch() && !known.isInTransaction();
    }

    void join(PendingAppend append) {
        TransactionalProducer transactional = append.transactional();
        if (transactional == null) throw new IllegalStateException("nobody can be asked without a transactional id");
        if (joining.isFull()) {
            refuse(List.of(append), tooManyWaiting());
            return;
        }
        Question question = joining.add(append, transactional);
        if (question != null) ask(question);
    }

    private Refusal tooManyWaiting() {
        return new Refusal(
                ErrorCode.NOT_ENOUGH_REPLICAS,
                "too many appends to " + replica.partition
                        + " wait for the coordinators of their transactions; try again");
    }

    private void ask(Question question) {
        TopicIdPartition here = new TopicIdPartition(replica.assignment.topicId(), replica.partition.partition());
        TransactionRequest.AddPartitions request = new TransactionRequest.AddPartitions(
                question.producerId(),
                question.epoch(),
                List.of(here),
                !question.transactional().joins());
        ActorRef<Object> self = replica.actor.getSelf();
        replica.context
                .transactions()
                .get()
                .<Joined>ask(
                        question.transactional().transactionalId(),
                        replyTo -> new TransactionCommand.AddPartitions(request, replyTo))
                .whenComplete((joined, failure) -> self.tell(answer(question, joined, failure)));
    }

    private static OwnMessage answer(Question question, @Nullable Joined joined, @Nullable Throwable failure) {
        if (joined != null) return new OwnMessage.Joined(question, joined.transaction(), joined.why());
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        Refusal why = cause instanceof RefusedException refused
                ? refused.refusal()
                : new Refusal(ErrorCode.COORDINATOR_NOT_AVAILABLE, "the coordinator could not be asked: " + cause);
        return new OwnMessage.Joined(question, -1, why);
    }

    /** Those that have waited for this and may be written now; the others are refused. */
    List<PendingAppend> joined(OwnMessage.Joined answer) {
        List<PendingAppend> waited = joining.answered(answer.question());
        Refusal why = answer.why();
        if (why == null) {
            for (PendingAppend append : waited) append.joined(answer.transaction());
            return waited;
        }
        refuse(waited, new Refusal(why.code(), "not appended to " + replica.partition + ": " + why.message()));
        return List.of();
    }

    /**
     * Ends what the same producer has open here in an earlier epoch, if it has. Its coordinator lets it begin another transaction
     * only when each partition has the marker of the latest; so this one has lost it, because all replicas lost power, or one leads
     * that was not in sync. Nobody knows any more how it ended, and more of it may be lost: it is aborted, for otherwise neither
     * this producer nor readers of committed records would ever go on.
     */
    @Nullable
    EndTransaction lostEnd(OwnMessage.Joined answer) {
        Question question = answer.question();
        ProducerEntry known = log.producers().find(question.producerId());
        if (known == null || !known.isInTransaction() || known.epoch() >= question.epoch()) return null;
        TransactionMarker marker = new TransactionMarker(
                question.producerId(), question.epoch(), TransactionNumber.previous(answer.transaction()), false);
        return new EndTransaction(marker, Long.MAX_VALUE, ended -> {
            if (ended.why() == null)
                replica.announce(
                        "transaction-end-lost",
                        replica.partition + " has lost how a transaction of transactional id "
                                + question.transactional().transactionalId() + " ended: its records from offset "
                                + known.transactionFirstOffset() + " on are aborted here");
        });
    }

    private static void refuse(List<PendingAppend> appends, Refusal why) {
        for (PendingAppend append : appends) {
            append.refuseInTransaction(why);
            append.release();
        }
    }

    /** @param writer to write the marker with */
    void end(EndTransaction end, AppendWriter writer) throws DamagedLogException {
        Ending ending = new Ending(end.replyTo());
        try {
            // however many appends wait: whoever has begun can end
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

    /** Whoever ends a transaction is answered once, as a producer that waits for all replicas. */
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
