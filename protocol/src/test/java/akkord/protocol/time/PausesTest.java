package akkord.protocol.time;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class PausesTest {

    private final AtomicInteger attempts = new AtomicInteger();

    @Test
    void aBackoffDoublesUpToItsMaximumAndNeverOverflows() {
        Backoff backoff = new Backoff(10, 45);
        assertThat(LongStream.iterate(0, backoff::after).limit(6)).containsExactly(0L, 10L, 20L, 40L, 45L, 45L);
        assertThat(IntStream.of(1, 3, 4, 65, Integer.MAX_VALUE).mapToLong(backoff::afterFailures))
                .containsExactly(10L, 40L, 45L, 45L, 45L);
        assertThat(new Backoff(1, Long.MAX_VALUE).after(1L << 62)).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aRetryEndsWithTheFirstFinalOutcome() {
        assertThat(retry(3, Duration.ofDays(1)).join()).isEqualTo(3);
    }

    @Test
    void aRetryWhoseTimeIsUpEndsWithTheLastFailure() {
        Throwable failure = retry(Integer.MAX_VALUE, Duration.ofMillis(20))
                .handle((none, thrown) -> thrown)
                .join();
        assertThat(Stages.cause(failure)).isInstanceOf(IOException.class).hasMessage("attempt " + attempts);
    }

    private CompletableFuture<Integer> retry(int needed, Duration atMost) {
        Supplier<CompletionStage<Integer>> attempt = () -> attempts.incrementAndGet() < needed
                ? failedFuture(new IOException("attempt " + attempts))
                : completedFuture(attempts.get());
        return Stages.retry(attempt, (result, failure) -> failure != null, Duration.ofMillis(1), atMost, Runnable::run)
                .toCompletableFuture();
    }
}
