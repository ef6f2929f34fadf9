package akkord.actors.producer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code -Dakkord.producer.seed=N} repeats a history, {@code -Dakkord.producer.seeds=N} runs more of them. */
@Execution(ExecutionMode.CONCURRENT)
class ProducerSimulationTest {

    private static final int SEEDS = Integer.getInteger("akkord.producer.seeds", 5_000);
    private static final int SEEDS_FOR_A_FAULT_MAX = 100_000;

    @Test
    void requestsAreStoredOnceAndInOrderWhateverTheOrderOfEvents() {
        Long only = Long.getLong("akkord.producer.seed");
        assertThat(firstFailure(only == null ? LongStream.range(0, SEEDS) : LongStream.of(only), Fault.NONE))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "NEW_EPOCH_OVERTAKES_ATTEMPTS, is refused as INVALID_PRODUCER_EPOCH",
        "TIMEOUT_MEANS_NOT_STORED, is stored twice",
        "ABANDONED_ATTEMPT_NEVER_ARRIVES, is stored twice",
        "NOT_LEADER_MEANS_GAP, is stored twice",
        "EPOCH_STAYS, is lost"
    })
    void theSimulatorFindsAPlantedFault(Fault fault, String symptom) {
        long seed = LongStream.range(0, SEEDS_FOR_A_FAULT_MAX)
                .filter(each -> failure(each, fault).orElse("").contains(symptom))
                .findFirst()
                .orElseThrow();
        assertThat(failure(seed, Fault.NONE)).isEmpty();
    }

    private static Optional<String> firstFailure(LongStream seeds, Fault fault) {
        return seeds.mapToObj(seed -> failure(seed, fault))
                .filter(Optional::isPresent)
                .map(Optional::get)
                .findFirst();
    }

    private static Optional<String> failure(long seed, Fault fault) {
        try {
            new ProducerSimulation(seed, fault).run();
            return Optional.empty();
        } catch (AssertionError broken) {
            return Optional.of("-Dakkord.producer.seed=" + seed + ": " + broken.getMessage());
        }
    }
}
