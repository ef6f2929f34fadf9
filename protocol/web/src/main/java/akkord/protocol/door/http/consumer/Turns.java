package akkord.protocol.door.http.consumer;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.Done;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Runs asynchronous steps one after the other, each to its end, so that what they share needs no lock. Any thread. */
final class Turns {

    private final Executor executor;
    private CompletionStage<?> last = completedFuture(Done.done());

    Turns(Executor executor) {
        this.executor = executor;
    }

    synchronized <T> CompletionStage<T> next(Supplier<CompletionStage<T>> step) {
        CompletionStage<T> result = last.thenComposeAsync(before -> step.get(), executor);
        last = result.handle((value, failure) -> Done.done());
        return result;
    }

    CompletionStage<Void> run(Runnable step) {
        return next(() -> CompletableFuture.runAsync(step, Runnable::run));
    }
}
