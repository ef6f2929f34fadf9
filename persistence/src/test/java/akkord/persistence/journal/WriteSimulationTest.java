package akkord.persistence.journal;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.persistence.journal.SimulatedJournal.Delays;
import akkord.persistence.journal.state.Operation;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The order of writes on their way to the journal, and how many Raft rounds and messages they take. */
final class WriteSimulationTest {

    private static final JournalSettings.Tuning DEFAULT = tuning(Map.of());
    private static final JournalSettings.Tuning ONE_AT_A_TIME =
            tuning(Map.of("akkord.journal.writes-in-flight-max", 1));
    private static final int WRITES = 3000;

    private static JournalSettings.Tuning tuning(Map<String, ?> settings) {
        return JournalSettings.of(
                        Path.of("none"),
                        1,
                        Set.of(1),
                        ConfigFactory.parseMap(settings).withFallback(ConfigFactory.load()))
                .tuning();
    }

    @Test
    void writesOfOneIdKeepTheirOrderAndAreConfirmedOnlyOnceCommitted() {
        Long only = Long.getLong("akkord.journal-writes.seed");
        long seeds = only == null ? Long.getLong("akkord.journal-writes.seeds", 100) : 1;
        for (long number = 0; number < seeds; number++) checkHistory(only == null ? number : only);
    }

    /** Each id submits its writes without waiting for responses. The journal refuses one that is out of order. */
    private static void checkHistory(long seed) {
        Random random = new Random(seed);
        SimulatedJournal journal = new SimulatedJournal(3, DEFAULT, new Delays(2000, 1 + random.nextInt(5000)), random);
        long[] highest = new long[1 + random.nextInt(60)];
        List<CompletableFuture<Boolean>> committed = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            int id = random.nextInt(highest.length);
            journal.afterAbout(1 + random.nextInt(100_000), () -> {
                Operation.Write write = write(id, ++highest[id]);
                committed.add(journal.submit(id % 3, write)
                        .thenApply(outcome -> outcome.accepted()
                                && journal.state.highestSequenceNr(write.persistenceId()) >= write.from()));
            });
        }
        journal.run();
        assertThat(committed.stream().map(one -> one.getNow(false)))
                .as("-Dakkord.journal-writes.seed=%d", seed)
                .containsOnly(true);
        assertThat(journal.log).as("-Dakkord.journal-writes.seed=%d", seed).hasSize(200);
    }

    private static Operation.Write write(int id, long sequenceNr) {
        return new Operation.Write("writer", "id-" + id, sequenceNr, List.of(new byte[1]));
    }

    /** Like eight transactional producers, whose records take a few rounds to be written between two journal writes. */
    @Test
    void aWriteOfAFewWritersWaitsOnlyForTheRoundUnderWayAndItsOwn() {
        Delays delays = new Delays(12_000, 1200);
        Cost before = cost(3, ONE_AT_A_TIME, delays, 8, 24_000);
        Cost now = cost(3, DEFAULT, delays, 8, 24_000);
        System.out.println("one entry at a time: " + before + "; by default: " + now);

        assertThat(before.roundsWaited()).isGreaterThan(2.1);
        assertThat(now.roundsWaited()).isLessThan(1.8);
        assertThat(now.roundsPerWrite()).isLessThan(before.roundsPerWrite());
    }

    /** Like groups that commit offsets without a pause. */
    @Test
    void manyWritersShareMessagesAndRounds() {
        Cost cost = cost(3, DEFAULT, new Delays(3000, 300), 64, 500);

        assertThat(cost.messagesPerWrite()).isLessThan(0.05);
        assertThat(cost.roundsPerWrite()).isLessThan(0.035);
    }

    @Test
    void anOnlyVoterSendsOneEntryAtATime() {
        Delays delays = new Delays(1500, 0);

        assertThat(cost(1, DEFAULT, delays, 8, 500)).isEqualTo(cost(1, ONE_AT_A_TIME, delays, 8, 500));
    }

    /** @param roundsWaited a write's mean latency, in Raft rounds */
    private record Cost(double roundsWaited, double roundsPerWrite, double messagesPerWrite) {}

    /** Each writer pauses after a response, and then writes again. */
    private static Cost cost(int nodes, JournalSettings.Tuning tuning, Delays delays, int writers, int pauseMicros) {
        SimulatedJournal journal = new SimulatedJournal(nodes, tuning, delays, new Random(1));
        List<Long> latencies = new ArrayList<>();
        for (int id = 0; id < writers; id++) new Writer(journal, id % nodes, id, pauseMicros, latencies).writeSoon(1);
        journal.run();
        assertThat(latencies).hasSizeGreaterThanOrEqualTo(WRITES);
        double writes = latencies.size();
        return new Cost(
                latencies.stream().mapToLong(Long::longValue).sum() / writes / delays.roundMicros(),
                journal.rounds() / writes,
                journal.messages() / writes);
    }

    private record Writer(SimulatedJournal journal, int node, int id, int pauseMicros, List<Long> latencies) {

        void writeSoon(long sequenceNr) {
            journal.afterAbout(pauseMicros, () -> {
                long beganMicros = journal.nowMicros();
                journal.submit(node, write(id, sequenceNr)).thenRun(() -> {
                    latencies.add(journal.nowMicros() - beganMicros);
                    if (latencies.size() < WRITES) writeSoon(sequenceNr + 1);
                });
            });
        }
    }
}
