package akkord.protocol.services.registry;

import akkord.protocol.schema.SchemaError;
import akkord.protocol.schema.SchemaException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Runs the requests that parse a schema: those of one subject in order, and only a few at a time. That bounds the memory of parsed
 * schemas, and keeps the registrations at one node from invalidating each other's compatibility checks. Thread-safe.
 */
final class Lanes {

    private final RegistryContext context;

    /** The last task of each lane. Guarded by {@code this}. */
    private final List<CompletableFuture<?>> last;

    private int waiting;

    Lanes(RegistryContext context) {
        this.context = context;
        last = new ArrayList<>(Collections.nCopies(context.lanes(), CompletableFuture.completedFuture(null)));
    }

    /** The task starts on the parsers' executor. It is refused if too many wait, or if it has waited too long. */
    synchronized <T> CompletableFuture<T> run(String subject, Supplier<CompletableFuture<T>> task) {
        if (waiting >= context.waitingMax()) return CompletableFuture.failedFuture(busy());
        waiting++;
        long deadlineNanos = System.nanoTime() + context.timeout().toNanos();
        int lane = Math.floorMod(subject.hashCode(), last.size());
        CompletableFuture<T> result = last.get(lane)
                .thenComposeAsync(
                        previous -> {
                            if (System.nanoTime() - deadlineNanos > 0) throw busy();
                            return task.get();
                        },
                        context.executor());
        last.set(lane, result.handle((value, failure) -> finished()));
        return result;
    }

    private synchronized int finished() {
        return --waiting;
    }

    private static SchemaException busy() {
        return new SchemaException(
                SchemaError.UNAVAILABLE, "too many schemas wait to be checked at this node; try again");
    }
}
