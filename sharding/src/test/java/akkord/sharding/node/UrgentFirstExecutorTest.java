package akkord.sharding.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class UrgentFirstExecutorTest {

    private record Task(String name, List<String> log) implements Runnable {
        @Override
        public void run() {
            log.add(name);
        }
    }

    private final ExecutorService executor = new UrgentFirstExecutor(
            Executors.newSingleThreadExecutor(),
            task -> task instanceof Task named && named.name().startsWith("urgent"));

    @Test
    void urgentTasksOvertakeOrdinaryOnesButNotEachOther() throws Exception {
        assertThat(orderOf(List.of("a", "urgent 1", "b", "urgent 2")))
                .containsExactly("urgent 1", "urgent 2", "a", "b");
    }

    @Test
    void urgentTasksDoNotStarveAnOrdinaryOne() throws Exception {
        List<String> names = new ArrayList<>(List.of("a"));
        names.addAll(Collections.nCopies(3 * UrgentFirstExecutor.URGENT_IN_A_ROW_MAX, "urgent"));

        assertThat(orderOf(names))
                .hasSameSizeAs(names)
                .element(UrgentFirstExecutor.URGENT_IN_A_ROW_MAX)
                .isEqualTo("a");
    }

    @Test
    void aTaskAfterTheShutdownIsRejectedAndNotKept() {
        executor.shutdown();

        assertThatThrownBy(() -> executor.execute(() -> {})).isInstanceOf(RejectedExecutionException.class);
        assertThat(executor.shutdownNow()).isEmpty();
    }

    /** Queues the tasks while the one thread is busy. */
    private List<String> orderOf(List<String> names) throws InterruptedException {
        List<String> log = new ArrayList<>();
        CompletableFuture<Void> busy = new CompletableFuture<>();
        CompletableFuture<Void> queued = new CompletableFuture<>();
        executor.execute(() -> {
            busy.complete(null);
            queued.join();
        });
        busy.join();
        names.forEach(name -> executor.execute(new Task(name, log)));
        queued.complete(null);
        executor.shutdown();
        assertThat(executor.awaitTermination(60, TimeUnit.SECONDS)).isTrue();
        return log;
    }
}
