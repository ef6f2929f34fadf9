package akkord.protocol.door.mqtt.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs the real sessions, reaper and dispatcher through random histories in which nodes die, freeze and are wrongly suspected, writes
 * fail, clients lose their connections, and logs their leaders and tails.
 * {@code -Dakkord.mqtt.seed=N} repeats one, {@code -Dakkord.mqtt.seeds=N} runs more.
 */
class SessionSimulationTest {
    /** Few histories find these faults, so their search begins at one that did. */
    private static final Map<Fault, Long> FIRST_SEEDS = Map.of(Fault.SKIPS_HANDOVER, 101L);

    @Test
    void everyHistoryKeepsThePromises() {
        Long only = Long.getLong("akkord.mqtt.seed");
        long first = only != null ? only : ThreadLocalRandom.current().nextLong(1L << 40);
        long count = only != null ? 1 : Long.getLong("akkord.mqtt.seeds", 300);
        for (long seed = first; seed < first + count; seed++) {
            try {
                new Cluster(seed, Fault.NONE, seed % 3 == 0).run();
            } catch (AssertionError | RuntimeException broken) {
                throw new AssertionError("-Dakkord.mqtt.seed=" + seed + ": " + broken.getMessage(), broken);
            }
        }
    }

    @Test
    void aSessionSurvivesATakeoverWhoseWritesAreStoredButReportedAsFailed() {
        new Cluster(350440870992L, Fault.NONE, true).run();
    }

    @Test
    void aWaitForAHandoverEndsAlsoIfItBeginsDuringTheTakeover() {
        new Cluster(1009171, Fault.NONE, false).run();
    }

    @Test
    void noSubscriptionBeginsAfterANewerValueAndBeforeAnOlderOne() {
        for (long seed = 0; seed < 200; seed++) new Cluster(seed, Fault.NONE, false).subscribeDuringWrites();
    }

    @Tag("slow")
    @ParameterizedTest
    @EnumSource(value = Fault.class, names = "NONE", mode = EnumSource.Mode.EXCLUDE)
    void aPlantedFaultIsFound(Fault fault) {
        long seed = LongStream.range(FIRST_SEEDS.getOrDefault(fault, 0L), fault.needsLosses() ? 60 : 10_000)
                .filter(each -> catchThrowable(() -> new Cluster(each, fault, fault.needsLosses()).run())
                        instanceof AssertionError)
                .findFirst()
                .orElse(-1);

        assertThat(seed).as("a history that finds %s", fault).isNotNegative();
        new Cluster(seed, Fault.NONE, fault.needsLosses()).run();
    }
}
