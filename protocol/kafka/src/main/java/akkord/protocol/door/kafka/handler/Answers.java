package akkord.protocol.door.kafka.handler;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Fans a request out over its items, such as several groups. */
public final class Answers {

    private Answers() {}

    /**
     * Runs {@code ask} for all items concurrently.
     *
     * @param ask must never fail
     * @return the results in the order of {@code asked}
     */
    public static <Q, A> CompletionStage<List<A>> ofEach(Collection<Q> asked, Function<Q, CompletionStage<A>> ask) {
        List<CompletableFuture<A>> answers = asked.stream()
                .map(each -> ask.apply(each).toCompletableFuture())
                .toList();
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenApply(all -> answers.stream().map(CompletableFuture::join).toList());
    }
}
