package akkord.protocol.door.kafka.handler;

import com.google.common.collect.Lists;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Fans a request out over its items, such as several groups. */
public final class Answers {

    /** Each item may start an actor, so a request with many thousands must not ask for all at once. */
    private static final int AT_ONCE_MAX = 500;

    private Answers() {}

    /**
     * Runs {@code ask} for all items, many of them concurrently.
     *
     * @param ask must never fail; is called on any thread
     * @return the results in the order of {@code asked}
     */
    public static <Q, A> CompletionStage<List<A>> ofEach(Collection<Q> asked, Function<Q, CompletionStage<A>> ask) {
        List<Q> items = new ArrayList<>(asked);
        int firstCount = Math.min(items.size(), AT_ONCE_MAX);
        CompletionStage<List<A>> all = atOnce(items.subList(0, firstCount), ask).thenApply(ArrayList::new);
        for (List<Q> part : Lists.partition(items.subList(firstCount, items.size()), AT_ONCE_MAX))
            all = all.thenCompose(before -> atOnce(part, ask).thenApply(more -> {
                before.addAll(more);
                return before;
            }));
        return all;
    }

    private static <Q, A> CompletionStage<List<A>> atOnce(List<Q> asked, Function<Q, CompletionStage<A>> ask) {
        List<CompletableFuture<A>> answers = asked.stream()
                .map(each -> ask.apply(each).toCompletableFuture())
                .toList();
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenApply(all -> answers.stream().map(CompletableFuture::join).toList());
    }
}
