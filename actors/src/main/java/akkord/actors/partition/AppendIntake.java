package akkord.actors.partition;

import akka.actor.typed.ActorRef;
import akka.actor.typed.DispatcherSelector;
import akkord.actors.partition.append.PendingAppend;
import akkord.actors.partition.append.PreparationQueue;
import akkord.actors.partition.core.Admission;
import akkord.actors.partition.core.BatchAdmission;
import akkord.actors.partition.core.Preparation;
import akkord.actors.partition.storage.ReplicaLog;
import akkord.persistence.log.producers.ProducerOrder;
import akkord.protocol.config.TopicSettings;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.metadata.MirroredTopic;
import akkord.protocol.partition.Acks;
import akkord.protocol.partition.DamagedLogException;
import akkord.protocol.partition.LeaderLease;
import akkord.protocol.partition.PartitionCommand;
import akkord.protocol.partition.PartitionCommand.Append;
import akkord.protocol.partition.PartitionCommand.EndTransaction;
import akkord.protocol.partition.PartitionMessage;
import akkord.protocol.transaction.TransactionNumber;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives producers' appends. Each is refused, prepared first if it cannot be written as received, or queued for
 * writing.
 *
 * <p>The first queued append makes the replica send {@code WriteNow} to itself. That message arrives after all appends
 * already in the mailbox and writes them together, so writes grow with the number of waiting producers.
 */
final class AppendIntake {

    private static final Logger LOG = LoggerFactory.getLogger(AppendIntake.class);

    private final Replica replica;
    private final ReplicaLog log;
    private final UnwrittenAppends unwritten;
    private final AppendWriter writer;
    private final PartitionTransactions transactions;
    private BatchAdmission admission;
    /** Set while the topic is mirrored. */
    private @Nullable Refusal readOnly;

    AppendIntake(Replica replica, MissingSpace space, ReplicaLog log, TopicSettings settings) {
        this.replica = replica;
        this.log = log;
        this.unwritten = replica.unwritten;
        this.writer = new AppendWriter(replica, space, log);
        this.transactions = new PartitionTransactions(replica, log);
        this.admission = admission(settings);
    }

    private BatchAdmission admission(TopicSettings settings) {
        PartitionSettings node = replica.context.settings();
        return new BatchAdmission(
                replica.partition, settings, node.decompressedBatchBytesMax(), node.readableBatchBytesMax());
    }

    /** Applies to later appends. The caller writes the queued appends first. */
    void updateSettings(TopicSettings settings) {
        admission = admission(settings);
    }

    /** @param assigned the settings of the replica's assignment */
    void updateMirror(Map<String, String> assigned) {
        readOnly = MirroredTopic.refusalOfWrite(replica.partition.topic(), assigned);
    }

    /** Writes or refuses every queued append. */
    void write() throws DamagedLogException {
        if (!unwritten.ready.isEmpty()) writer.write(unwritten.ready.take(), admission);
    }

    /** A writer for one command with copied batches. The caller writes the queued appends first. */
    CopyWriter copyWriter(TopicSettings settings) {
        return new CopyWriter(replica, log, writer, settings.segmentBytes());
    }

    void take(Append append) throws DamagedLogException {
        ProducerOrder order = log.producers().order();
        order.inLeaderEpoch(replica.state().leaderEpoch());
        PendingAppend pending = new PendingAppend(append, order).countedIn(replica.traffic());
        boolean crowded = replica.core().isCrowded() || unwritten.preparations.isFull();
        Refusal ofDoor = append.refusal();
        Admission verdict = ofDoor == null ? firstVerdict(pending, crowded) : new Admission.Refused(ofDoor);
        if (!(verdict instanceof Admission.Refused) && transactions.isToJoin(pending)) transactions.join(pending);
        else route(pending, verdict);
    }

    /**
     * Handles a transaction coordinator's response: the appends that waited for it are checked again and written at
     * once.
     */
    void takeJoined(OwnMessage.Joined joined) throws DamagedLogException {
        List<PendingAppend> waited = transactions.joined(joined);
        EndTransaction lost = waited.isEmpty() ? null : transactions.lostEnd(joined);
        if (lost != null) endTransaction(lost);
        for (PendingAppend append : waited)
            route(append, firstVerdict(append, replica.core().isCrowded()));
        write();
    }

    /** Writes the marker after all queued appends. */
    void endTransaction(EndTransaction end) throws DamagedLogException {
        write();
        if (readOnly == null) {
            transactions.end(end, writer);
            return;
        }
        // A transaction that was open when a mirror took the topic over ends by the marker that the mirror copies.
        boolean isForced = end.marker().transaction() == TransactionNumber.NONE;
        Replies.send(end.replyTo(), new PartitionCommand.TransactionEnded(isForced ? readOnly : null));
    }

    private Admission firstVerdict(PendingAppend append, boolean crowded) {
        try {
            return admit(append, crowded, admission::check);
        } catch (Error fatal) {
            // The error stops the actor, and no queue holds this append.
            append.fail(fatal);
            append.release();
            throw fatal;
        }
    }

    private void route(PendingAppend pending, Admission verdict) throws DamagedLogException {
        if (verdict instanceof Admission.Refused refused) refuse(pending, refused);
        else if (verdict instanceof Admission.Admitted && unwritten.preparations.isEmpty()) collect(pending);
        else {
            // Queued behind earlier appends, to keep their order.
            unwritten.preparations.add(
                    pending, verdict instanceof Admission.ToPrepare ? admission.preparation() : null);
            advancePreparations();
        }
    }

    /** Handles the outcome of an append's preparation. */
    void takePrepared(PendingAppend append, Preparation.Outcome outcome) throws DamagedLogException {
        if (!unwritten.preparations.finishPreparation(append)) return;
        if (outcome instanceof Preparation.Outcome.Prepared done) {
            append.prepared(done.batches());
            admitInTurn(append);
        } else if (outcome instanceof Preparation.Outcome.Refused refused) {
            append.refuse(refused.why(), refused.records());
        }
        advancePreparations();
    }

    private void advancePreparations() throws DamagedLogException {
        PreparationQueue preparations = unwritten.preparations;
        for (PendingAppend ready = preparations.takeReady(); ready != null; ready = preparations.takeReady())
            admitInTurn(ready);
        ActorRef<PartitionMessage> self = replica.actor.getSelf();
        preparations.prepareNext(
                preparationThreads(),
                replica.context.nowMillis(),
                (append, outcome) -> self.tell(new OwnMessage.Prepared(append, outcome)));
    }

    /** The threads that decompress and compress batches. Looked up on demand, because few partitions need them. */
    private Executor preparationThreads() {
        return replica.actor
                .getSystem()
                .dispatchers()
                .lookup(DispatcherSelector.fromConfig("akkord.preparation-dispatcher"));
    }

    /**
     * Checks the append again as it leaves the preparation queue, since the replica or its settings may have changed.
     */
    private void admitInTurn(PendingAppend append) throws DamagedLogException {
        Admission verdict = admit(append, replica.core().isCrowded(), admission::checkPrepared);
        if (verdict instanceof Admission.Refused refused) refuse(append, refused);
        else collect(append);
    }

    private static void refuse(PendingAppend append, Admission.Refused refused) {
        append.refuse(refused.why(), refused.records());
        append.release();
    }

    private void collect(PendingAppend append) throws DamagedLogException {
        if (unwritten.ready.isEmpty()) replica.actor.getSelf().tell(OwnMessage.WriteNow.WRITE_NOW);
        unwritten.ready.add(append);
        if (unwritten.ready.isFull()) write();
    }

    /** If the check throws, only this append is refused. */
    private Admission admit(PendingAppend append, boolean crowded, Check check) {
        Refusal replicaSays = replica.core().refusals().ofAppend(append.acks(), crowded);
        if (replicaSays != null) return new Admission.Refused(replicaSays);
        if (readOnly != null) return new Admission.Refused(readOnly);
        // With acks=all the followers fence a replaced leader.
        if (append.acks() != Acks.ALL && replica.view.hasLeaseExpired())
            return new Admission.Refused(LeaderLease.unconfirmed(replica.partition));
        if (append.isInTransaction() && append.transactional() == null) return new Admission.Refused(noId());
        try {
            return check.of(append.bytes(), replica.context.nowMillis());
        } catch (RuntimeException unexpected) {
            LOG.atError()
                    .addKeyValue("partition", replica.partition)
                    .setCause(unexpected)
                    .log("a check of batches failed");
            return new Admission.Refused(
                    new Refusal(ErrorCode.UNKNOWN_SERVER_ERROR, "the batches could not be checked: " + unexpected));
        }
    }

    private Refusal noId() {
        return new Refusal(
                ErrorCode.INVALID_RECORD,
                "not appended to " + replica.partition
                        + ": the batch belongs to a transaction, but no transactional id was named");
    }

    @FunctionalInterface
    private interface Check {
        Admission of(ByteBuffer batches, long nowMillis);
    }
}
