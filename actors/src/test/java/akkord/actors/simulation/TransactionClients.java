package akkord.actors.simulation;

import akkord.protocol.batch.MarkerBatch;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.partition.AbortedTransaction;
import akkord.protocol.partition.PartitionView.Role;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Writers of both protocols, and a reader of committed records, who knows what became of each transaction. */
final class TransactionClients {

    private static final long FIRST_PRODUCER = 1_000;
    private static final long FIRST_VALUE = 1L << 40;
    private static final int READ_MAX = 100;

    /** @param marker the value of what has ended it in the log */
    private record Outcome(boolean commits, long marker) {}

    private final Simulation simulation;
    private final World world;
    private final List<TransactionalWriter> writers = new ArrayList<>();
    private final Map<Long, Outcome> outcomes = new HashMap<>();
    private long values = FIRST_VALUE;
    private boolean ending;

    TransactionClients(Simulation simulation) {
        this.simulation = simulation;
        this.world = simulation.world;
    }

    void start() {
        for (int i = 0; i < 4; i++)
            writers.add(new TransactionalWriter(FIRST_PRODUCER + i, i % 2 == 0, simulation, this));
        writers.forEach(TransactionalWriter::next);
        read();
    }

    void end() {
        ending = true;
        writers.forEach(TransactionalWriter::end);
    }

    boolean areDone() {
        return writers.stream().allMatch(TransactionalWriter::isDone);
    }

    long newValue() {
        return ++values;
    }

    void decided(List<Long> written, long producerId, int number, boolean commits) {
        world.tell(() -> "producer " + producerId + (commits ? " commits " : " aborts ") + number + " with " + written);
        for (long value : written) outcomes.put(value, new Outcome(commits, markerValue(producerId, number)));
    }

    /** Each is in the log once. */
    static long markerValue(long producerId, int number) {
        return -(producerId << 32 | number);
    }

    private void read() {
        if (ending) return;
        SimulatedNode node = world.pick(simulation.nodes());
        if (node.isAlive() && node.core().state().role() != Role.OFFLINE) read(node);
        world.after(world.between(5, 60), this::read);
    }

    /** As a client of Kafka does, from anywhere on. */
    private void read(SimulatedNode node) {
        SimulatedLog log = node.log;
        long below = log.lastStableOffset(node.core().state().highWatermark());
        if (below <= log.start()) return;
        long from = Math.max(log.start(), below - world.between(1, READ_MAX));
        List<AbortedTransaction> ahead = new ArrayList<>(log.abortedTransactions(from, below));
        Set<Long> left = new HashSet<>();
        for (long offset = from; offset < below; offset++) {
            SimulatedLog.Entry entry = log.at(offset);
            if (entry.removed()) continue;
            ByteBuffer batch = entry.batch();
            long now = offset;
            for (AbortedTransaction each : ahead) if (each.firstOffset() <= now) left.add(each.producerId());
            ahead.removeIf(each -> each.firstOffset() <= now);
            long producerId = RecordBatch.producerId(batch, 0);
            if (MarkerBatch.is(batch, 0)) {
                if (!MarkerBatch.commits(batch, 0)) left.remove(producerId);
            } else if (RecordBatch.isTransactional(batch, 0)) {
                check(node, entry, !left.contains(producerId));
            }
        }
    }

    private void check(SimulatedNode node, SimulatedLog.Entry entry, boolean isRead) {
        if (simulation.scenario.unclean() || simulation.truth.isCommittedTwice(entry.value())) return;
        String where = "a reader of committed records at node " + node.id + " finds value " + entry.value()
                + " at offset " + entry.offset();
        Outcome outcome = outcomes.get(entry.value());
        if (outcome == null) throw new Violation(where + ", whose transaction is open");
        if (isRead != outcome.commits())
            throw new Violation(
                    where + (isRead ? ", which was aborted" : ", and leaves it out though it was committed"));
        if (!simulation.truth.isCommitted(outcome.marker()))
            throw new Violation(where + " before the end of its transaction is on every replica");
    }
}
