package akkord.protocol.services.exchange.routing;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akkord.protocol.time.Stages;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Makes calls in their order, although some must first wait for a look-up. Any thread. */
final class OrderedCalls {
    /** Completes when the last call that had to wait has been made. */
    private volatile CompletableFuture<Void> last = completedFuture(null);

    /** Makes the call inside this one if nothing waits. Fails without making it if {@code ready} fails. Never throws. */
    <T> CompletionStage<T> after(CompletableFuture<?> ready, Supplier<CompletionStage<T>> call) {
        if (last.isDone() && ready.isDone()) return Stages.then(ready, done -> call.get());
        CompletableFuture<Void> unlocked = new CompletableFuture<>();
        CompletableFuture<CompletionStage<T>> made;
        synchronized (this) {
            made = CompletableFuture.allOf(last, ready, unlocked).thenApply(turn -> call.get());
            last = made.handle((result, failure) -> null);
        }
        unlocked.complete(null);
        return made.thenCompose(result -> result);
    }
}
