package akkord.protocol.time;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class StagesTest {

    @Test
    void thenAddsNoStageAfterASuccess() {
        CompletableFuture<String> own = new CompletableFuture<>();
        assertThat(Stages.then(completedFuture(1), one -> own)).isSameAs(own);
    }

    @Test
    void thenWaitsForAnIncompleteStage() {
        CompletableFuture<Integer> first = new CompletableFuture<>();
        CompletionStage<Integer> result = Stages.then(first, one -> completedFuture(one + 1));
        assertThat(result).isNotDone();
        first.complete(1);
        assertThat(result).isCompletedWithValue(2);
    }

    @Test
    void thenReturnsFailuresInItsStage() {
        RuntimeException refused = new IllegalStateException("refused");
        CompletionStage<Integer> skipped = Stages.then(failedFuture(refused), none -> completedFuture(1));
        CompletionStage<Integer> thrown = Stages.then(completedFuture(1), one -> {
            throw refused;
        });
        assertThat(skipped.handle((none, failure) -> Stages.cause(failure))).isCompletedWithValue(refused);
        assertThat(thrown.handle((none, failure) -> Stages.cause(failure))).isCompletedWithValue(refused);
    }
}
