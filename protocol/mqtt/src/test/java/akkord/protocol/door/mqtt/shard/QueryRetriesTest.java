package akkord.protocol.door.mqtt.shard;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class QueryRetriesTest {

    private static final long TIMEOUT_MILLIS = 10_000;

    private record Timer(long dueMillis, CompletableFuture<Void> fired) {}

    private final Queue<Timer> timers = new PriorityQueue<>(Comparator.comparingLong(Timer::dueMillis));
    private final Set<Integer> loaded = new HashSet<>();
    private final Set<Integer> frozen = new HashSet<>();
    private final List<Set<Integer>> calls = new ArrayList<>();
    private long nowMillis;

    private final QueryRetries retries = new QueryRetries(
            this::call,
            pause -> {
                Timer timer = new Timer(nowMillis + pause.toMillis(), new CompletableFuture<>());
                timers.add(timer);
                return timer.fired;
            },
            () -> nowMillis,
            TIMEOUT_MILLIS);

    @Test
    void aThousandWaitingQueriesCallALoadingShardAsOftenAsOne() {
        query(1);
        List<CompletableFuture<String>> many =
                Stream.generate(() -> query(2)).limit(1000).toList();
        calls.clear();
        runUntil(5000);

        assertThat(calls).filteredOn(Set.of(2)::equals).isNotEmpty().hasSize(calls.size() / 2);
        assertThat(many).noneMatch(CompletableFuture::isDone);

        loaded.add(2);
        runUntil(5500);
        assertThat(many).allSatisfy(each -> assertThat(each).isCompletedWithValue("[2]"));
    }

    @Test
    void aQueryWaitsOnlyForItsOwnShards() {
        CompletableFuture<String> both = query(1, 2);
        CompletableFuture<String> one = query(2);
        frozen.add(1);
        loaded.add(2);
        runUntil(100);

        assertThat(one).isCompletedWithValue("[2]");
        assertThat(both).isNotDone();
    }

    @Test
    void aQueryThatKeepsFailingDoesNotHoldUpTheOthersOfItsShard() {
        CompletionStage<String> failing = retries.run(Set.of(1), () -> failedFuture(new IllegalStateException()));
        runUntil(3000);
        CompletableFuture<String> other = query(1);
        loaded.add(1);
        runUntil(3500);

        assertThat(other).isCompletedWithValue("[1]");
        assertThat(failing).isNotDone();
    }

    @Test
    void eachQueryFailsWithTheCauseWhenItsOwnTimeIsUp() {
        CompletableFuture<String> early = query(1);
        runUntil(4000);
        CompletableFuture<String> late = query(1);
        runUntil(TIMEOUT_MILLIS + 500);

        assertThat(early.handle((pages, failure) -> failure).getNow(null)).hasRootCauseMessage("loading [1]");
        assertThat(late).isNotDone();

        runUntil(4000 + TIMEOUT_MILLIS + 500);
        assertThat(late).isCompletedExceptionally();
        assertThat(timers).isEmpty();
    }

    @Test
    void closingEndsTheWaitAtTheNextFailure() {
        CompletableFuture<String> waiting = query(1);
        retries.close();
        runUntil(100);

        assertThat(waiting).isCompletedExceptionally();
        assertThat(timers).isEmpty();
    }

    private CompletableFuture<String> query(Integer... shards) {
        return retries.run(Set.of(shards), () -> call(Set.of(shards))).toCompletableFuture();
    }

    private CompletionStage<String> call(Set<Integer> shards) {
        calls.add(shards);
        if (shards.stream().anyMatch(frozen::contains)) return new CompletableFuture<>();
        return loaded.containsAll(shards)
                ? completedFuture(shards.toString())
                : failedFuture(new IllegalStateException("loading " + shards));
    }

    private void runUntil(long endMillis) {
        while (!timers.isEmpty() && timers.element().dueMillis <= endMillis) {
            Timer timer = timers.remove();
            nowMillis = timer.dueMillis;
            timer.fired.complete(null);
        }
        nowMillis = endMillis;
    }
}
