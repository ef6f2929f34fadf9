package akkord.protocol.door.amqp.v10.link;

import akkord.protocol.queue.Outcome;
import akkord.protocol.services.queue.Subscription;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Turns a link's credit into its consumer's prefetch, and gathers its settlements. The queue counts held messages and the client counts
 * transfers, so the prefetch is the number of unsettled messages plus the room for more. Event loop only.
 */
final class HeldMessages {

    private final Subscription consumer;
    private final int unsettledMax;
    private final Map<Outcome, List<Long>> gathered = new EnumMap<>(Outcome.class);
    private CompletableFuture<Void> stored = new CompletableFuture<>();
    private int prefetch;

    HeldMessages(Subscription consumer, int prefetch, int unsettledMax) {
        this.consumer = consumer;
        this.prefetch = prefetch;
        this.unsettledMax = unsettledMax;
    }

    Subscription consumer() {
        return consumer;
    }

    /** Completes when the outcome is durable, after the next {@link #flush}. */
    CompletableFuture<Void> settle(long id, Outcome outcome) {
        gathered.computeIfAbsent(outcome, first -> new ArrayList<>()).add(id);
        return stored;
    }

    /**
     * The prefetch falls before the settlements, or the queue would deliver beyond the credit. It rises after them, or new messages would
     * overtake those that return.
     */
    CompletableFuture<Void> flush(long wantedPrefetch) {
        int wanted = (int) Math.min(wantedPrefetch, unsettledMax);
        List<CompletionStage<Void>> calls = new ArrayList<>();
        int returning = 0;
        for (Map.Entry<Outcome, List<Long>> each : gathered.entrySet())
            if (each.getKey() == Outcome.RELEASE || each.getKey() == Outcome.REQUEUE)
                returning += each.getValue().size();
        setPrefetch(Math.min(wanted, Math.max(Math.min(prefetch, 1), prefetch - returning)), calls);
        gathered.forEach((outcome, ids) -> calls.add(consumer.settle(ids, outcome)));
        gathered.clear();
        setPrefetch(wanted, calls);
        CompletableFuture<Void> done = stored;
        stored = new CompletableFuture<>();
        CompletableFuture.allOf(
                        calls.stream().map(CompletionStage::toCompletableFuture).toArray(CompletableFuture<?>[]::new))
                .whenComplete((all, failure) -> {
                    if (failure == null) done.complete(null);
                    else done.completeExceptionally(failure);
                });
        return done;
    }

    private void setPrefetch(int next, List<CompletionStage<Void>> calls) {
        if (next != prefetch) calls.add(consumer.prefetch(next));
        prefetch = next;
    }
}
