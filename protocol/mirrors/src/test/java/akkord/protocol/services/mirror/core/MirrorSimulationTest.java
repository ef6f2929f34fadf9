package akkord.protocol.services.mirror.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** {@code -Dakkord.mirror.seed=N} repeats a history, {@code -Dakkord.mirror.seeds=N} runs more of them. */
class MirrorSimulationTest {

    private static final int SEEDS = Integer.getInteger("akkord.mirror.seeds", 500);

    /** Each is a fault that a mirror could have. */
    enum Fault {
        CONTINUES_AFTER_AN_ERROR(new MirrorRules() {
            @Override
            boolean mustCompareAfterError() {
                return false;
            }
        }),
        WAITS_FOR_A_SHORTER_SOURCE(new MirrorRules() {
            @Override
            boolean isTruncated(long sourceEnd, long localEnd) {
                return false;
            }
        }),
        SKIPS_LOST_RECORDS(new MirrorRules() {
            @Override
            boolean isOvertaken(long sourceStart, long localEnd) {
                return false;
            }
        }),
        COMPARES_ONLY_OFFSETS(new MirrorRules() {
            @Override
            boolean hasDiverged(LogComparison ofLastBatch) {
                return false;
            }
        }),
        TRUNCATES_A_COMPACTED_LOG(new MirrorRules() {
            @Override
            boolean mustCopyAnew(boolean compacted) {
                return false;
            }
        }),
        TRUSTS_A_SOURCE_WITHOUT_THE_LAST_BATCH(new MirrorRules() {
            @Override
            boolean mustAuditWithoutLastBatch() {
                return false;
            }
        }),
        COPIES_ACROSS_ANY_GAP(new MirrorRules() {
            @Override
            boolean mayHaveExpired(long ageMillis, long deleteRetentionMillis) {
                return false;
            }
        }),
        MISSES_A_MARKER(new MirrorRules() {
            @Override
            boolean mustSeekOpenTransactions() {
                return false;
            }
        }),
        MISSES_A_TOMBSTONE(new MirrorRules() {
            @Override
            boolean mustStopAfterFailedAudit() {
                return false;
            }
        });

        final MirrorRules rules;

        Fault(MirrorRules rules) {
            this.rules = rules;
        }
    }

    private static Optional<String> firstFailure(MirrorRules rules, LongStream seeds) throws IOException {
        for (long seed : seeds.toArray()) {
            try {
                new SimulatedMirror(seed, rules).run();
                new SimulatedLaggingMirror(seed, rules).run();
            } catch (AssertionError broken) {
                return Optional.of("-Dakkord.mirror.seed=" + seed + ": " + broken.getMessage());
            }
        }
        return Optional.empty();
    }

    @Test
    void aMirrorNeverMixesTwoHistoriesAndEndsAsItsSource() throws IOException {
        Long seed = Long.getLong("akkord.mirror.seed");
        assertThat(firstFailure(MirrorRules.REAL, seed == null ? LongStream.range(0, SEEDS) : LongStream.of(seed)))
                .isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void theSimulationFinds(Fault fault) throws IOException {
        Optional<String> failure = firstFailure(fault.rules, LongStream.range(0, 2_000));
        assertThat(failure).isPresent();
        System.out.println(fault + " " + failure.orElseThrow());
    }
}
