package akkord.protocol.time;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Supplier;

/** Delays, retries and unwraps completion stages. No thread waits meanwhile. */
public final class Stages {

    private Stages() {}

    /** As {@code thenCompose}, but returns the step's own stage if {@code first} has succeeded already, which saves relaying its result. */
    public static <T, R> CompletionStage<R> then(
            CompletionStage<T> first, Function<? super T, CompletionStage<R>> step) {
        CompletableFuture<T> future = first.toCompletableFuture();
        if (!future.isDone()) return future.thenCompose(step);
        try {
            return step.apply(future.join());
        } catch (Throwable failure) {
            return CompletableFuture.failedFuture(
                    failure instanceof CompletionException ? failure : new CompletionException(failure));
        }
    }

    /** Returns a stage that completes on {@code executor} after the pause. */
    public static CompletableFuture<Void> after(Duration pause, Executor executor) {
        return CompletableFuture.runAsync(
                () -> {}, CompletableFuture.delayedExecutor(pause.toNanos(), TimeUnit.NANOSECONDS, executor));
    }

    /** Starts {@code step} after the pause, on the JDK's default executor. */
    public static <T> CompletableFuture<T> later(Duration pause, Supplier<? extends CompletionStage<T>> step) {
        return CompletableFuture.supplyAsync(
                        step, CompletableFuture.delayedExecutor(pause.toNanos(), TimeUnit.NANOSECONDS))
                .thenCompose(stage -> stage);
    }

    /**
     * Repeats {@code attempt} until its outcome is final or {@code atMost} has passed, and returns the last outcome.
     *
     * @param isTransient gets the result or the failure; the other is null
     */
    public static <T> CompletionStage<T> retry(
            Supplier<? extends CompletionStage<T>> attempt,
            BiPredicate<T, Throwable> isTransient,
            Duration pause,
            Duration atMost,
            Executor executor) {
        long startNanos = System.nanoTime();
        CompletionStage<T> outcome = attempt.get();
        return outcome.handle(isTransient::test).thenCompose(again -> {
            if (!again || System.nanoTime() - startNanos >= atMost.toNanos()) return outcome;
            return after(pause, executor)
                    .thenCompose(paused -> retry(
                            attempt, isTransient, pause, atMost.minusNanos(System.nanoTime() - startNanos), executor));
        });
    }

    /** Returns the failure without the {@link CompletionException} and {@link ExecutionException} around it. */
    public static Throwable cause(Throwable failure) {
        Throwable cause = failure;
        while ((cause instanceof CompletionException || cause instanceof ExecutionException)
                && cause.getCause() != null) cause = cause.getCause();
        return cause;
    }

    /** Runs {@code step} for each input, {@code atATime} of them together. Returns the results in order, or a step's failure. */
    public static <T, R> CompletionStage<List<R>> inTurns(
            List<T> inputs, int atATime, Function<T, CompletionStage<R>> step) {
        CompletionStage<List<R>> done = CompletableFuture.completedFuture(new ArrayList<>());
        for (int from = 0; from < inputs.size(); from += atATime) {
            List<T> some = inputs.subList(from, Math.min(from + atATime, inputs.size()));
            done = done.thenCompose(results -> {
                List<CompletableFuture<R>> running = some.stream()
                        .map(input -> step.apply(input).toCompletableFuture())
                        .toList();
                return CompletableFuture.allOf(running.toArray(CompletableFuture[]::new))
                        .thenApply(all -> {
                            running.forEach(each -> results.add(each.join()));
                            return results;
                        });
            });
        }
        return done;
    }
}
