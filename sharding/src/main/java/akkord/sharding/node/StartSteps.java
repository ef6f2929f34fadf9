package akkord.sharding.node;

import akkord.protocol.time.Stages;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Waits for the steps of a start. Each step has a timeout, and fails early if the node stops meanwhile. */
final class StartSteps {

    private static final int OPENING_REPORT_SECONDS = 5;

    private static final Logger LOG = LoggerFactory.getLogger(StartSteps.class);

    private final Duration stepTimeout;

    /** Fails if the node stops during the start, because the awaited steps then never complete. */
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();

    StartSteps(Duration stepTimeout) {
        this.stepTimeout = stepTimeout;
    }

    /** Fails the awaited steps with this cause. */
    void stop(RuntimeException why) {
        stopped.completeExceptionally(why);
    }

    /** Has no timeout, because the join has its own. */
    void awaitJoined(CompletionStage<Boolean> joined) {
        try {
            unlessStopped(joined).get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StartFailedException("joining the cluster was interrupted", e);
        } catch (ExecutionException e) {
            throw new StartFailedException("could not join a cluster: " + reason(e), e);
        }
    }

    /** Has no timeout, because after a crash every partition must recover the tail of its log. */
    int awaitOpen(CompletionStage<Integer> open) {
        CompletableFuture<Integer> future = unlessStopped(open);
        while (true) {
            try {
                return future.get(OPENING_REPORT_SECONDS, TimeUnit.SECONDS);
            } catch (TimeoutException e) {
                LOG.info("still opening partitions");
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new StartFailedException("opening the partitions was interrupted", e);
            } catch (ExecutionException e) {
                throw new StartFailedException("opening the partitions failed: " + reason(e), e);
            }
        }
    }

    private <T> CompletableFuture<T> unlessStopped(CompletionStage<T> stage) {
        CompletableFuture<T> future = stage.toCompletableFuture();
        return CompletableFuture.anyOf(future, stopped).thenCompose(first -> future);
    }

    <T> T await(String what, CompletionStage<T> stage) {
        CompletableFuture<T> future = unlessStopped(stage);
        try {
            return future.get(stepTimeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw new StartFailedException(
                    what + " took longer than " + stepTimeout.toSeconds() + " s (akkord.start.step-timeout)", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StartFailedException(what + " was interrupted", e);
        } catch (ExecutionException e) {
            throw new StartFailedException(what + " failed: " + reason(e), e);
        }
    }

    /** The failure's message, without the wrapper exceptions of futures. */
    static String reason(Throwable failure) {
        Throwable cause = Stages.cause(failure);
        return cause.getMessage() == null ? cause.toString() : cause.getMessage();
    }
}
