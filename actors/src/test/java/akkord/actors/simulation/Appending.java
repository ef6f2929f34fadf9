package akkord.actors.simulation;

import akkord.actors.partition.core.ReplicaCore;
import akkord.actors.partition.core.ReplicaEvent;
import akkord.actors.partition.core.WrittenAppend;
import akkord.persistence.log.producers.ProducerOrder;
import akkord.persistence.log.producers.ProducerVerdict;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.domain.Refusal;
import akkord.protocol.partition.Acks;
import akkord.protocol.partition.AppendResult;
import akkord.protocol.partition.AppendResult.NotAppended;
import akkord.protocol.partition.Reply;
import akkord.protocol.transaction.TransactionNumber;
import java.nio.ByteBuffer;
import java.util.List;

/** What is produced on one node, as the door and the actor do it together: admitted, judged by its sequence, written. */
final class Appending {

    private static final long MILLIS_MAX = 1_500;

    private final SimulatedNode node;
    private final Simulation simulation;
    private ProducerOrder order = new ProducerOrder();

    /** What a test may break of the order in which producers' batches are written. */
    enum Fault {
        NONE,
        TAKEN_BEHIND_REFUSED_ONES,
        REFUSALS_BY_THE_REPLICA_FORGOTTEN,
        REFUSALS_ON_OTHER_CONNECTIONS_COUNTED
    }

    Appending(SimulatedNode node, Simulation simulation) {
        this.node = node;
        this.simulation = simulation;
    }

    /** The log was opened, in this process or a new one. */
    void opened() {
        order = new ProducerOrder();
    }

    void produce(ByteBuffer sent, Object connection, Acks acks, long value, Reply<AppendResult> client) {
        produce(sent, connection, acks, value, TransactionNumber.NONE, client);
    }

    /** @param transaction that it may begin here */
    void produce(
            ByteBuffer sent, Object connection, Acks acks, long value, int transaction, Reply<AppendResult> client) {
        Reply<AppendResult> replyTo = answer -> {
            tell(sent, answer);
            client.send(answer);
        };
        ReplicaCore core = node.core();
        order.inLeaderEpoch(core.state().leaderEpoch());
        // the door refuses without asking the actor, which does not hear of it
        Reply<AppendResult> reply =
                core.state().leads() ? answer -> answer(sent, connection, answer, replyTo) : replyTo;
        Refusal why = core.refusals().ofAppend(acks, core.isCrowded() || simulation.isCrowded());
        if (why != null) {
            reply.send(new NotAppended(why));
            return;
        }
        ByteBuffer batch = simulation.kind == Kind.COMPACTION
                ? KeyedBatches.of(sent, value)
                : ByteBuffer.wrap(sent.array().clone());
        int epoch = core.state().leaderEpoch();
        ProducerVerdict verdict = judge(batch, transaction, connection, epoch);
        if (verdict instanceof ProducerVerdict.Refused refused) {
            simulation.truth.sequenceRefused(node, refused, batch, value);
            note(batch, connection);
            replyTo.send(new NotAppended(new Refusal(refused.code(), refused.what())));
        } else if (verdict instanceof ProducerVerdict.Repeated first) {
            node.step(new ReplicaEvent.Repeated(written(first.baseOffset(), first.lastOffset() + 1, acks, reply)));
        } else {
            write(batch, acks, value, reply);
        }
    }

    /** What was judged before. */
    void write(ByteBuffer batch, Acks acks, long value, Reply<AppendResult> reply) {
        SimulatedLog.Entry entry = node.log.append(batch, node.core().state().leaderEpoch(), value);
        simulation.truth.appended(node, entry);
        node.step(
                new ReplicaEvent.Wrote(List.of(written(entry.offset(), node.log.end(), acks, reply)), node.log.end()));
    }

    /** It was written before, up to {@code lastOffset}. */
    void repeated(long lastOffset, Reply<AppendResult> reply) {
        node.step(new ReplicaEvent.Repeated(written(lastOffset, lastOffset + 1, Acks.ALL, reply)));
    }

    private void tell(ByteBuffer batch, AppendResult answer) {
        simulation.world.tell(
                () -> "node " + node.id + " is sent " + RecordBatch.baseSequence(batch, 0) + " of producer " + id(batch)
                        + " in epoch " + RecordBatch.producerEpoch(batch, 0) + " and answers " + answer);
    }

    private void answer(ByteBuffer sent, Object connection, AppendResult answer, Reply<AppendResult> replyTo) {
        boolean isNoted = simulation.faults.appending() != Fault.REFUSALS_BY_THE_REPLICA_FORGOTTEN;
        if (answer instanceof NotAppended && isNoted) note(sent, connection);
        replyTo.send(answer);
    }

    private void note(ByteBuffer refused, Object connection) {
        boolean any = simulation.faults.appending() == Fault.REFUSALS_ON_OTHER_CONNECTIONS_COUNTED;
        order.refused(
                id(refused),
                RecordBatch.producerEpoch(refused, 0),
                RecordBatch.baseSequence(refused, 0),
                any ? "any" : connection);
    }

    private static long id(ByteBuffer batch) {
        return RecordBatch.producerId(batch, 0);
    }

    private ProducerVerdict judge(ByteBuffer batch, int transaction, Object connection, int epoch) {
        node.log.prepare(batch, epoch);
        long now = simulation.world.nowMillis();
        return switch (simulation.faults.appending()) {
            case TAKEN_BEHIND_REFUSED_ONES -> node.log.producers().stage(batch, now);
            case REFUSALS_ON_OTHER_CONNECTIONS_COUNTED -> order.judge(node.log.producers(), batch, "any", epoch, now);
            default -> order.judge(node.log.producers(), batch, transaction, connection, epoch, now);
        };
    }

    private WrittenAppend written(long offset, long end, Acks acks, Reply<AppendResult> reply) {
        return new WrittenAppend(offset, end, 100, -1, acks, simulation.world.nowMillis() + MILLIS_MAX, reply);
    }
}
