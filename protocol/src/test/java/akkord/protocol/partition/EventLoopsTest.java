package akkord.protocol.partition;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class EventLoopsTest {

    private final ExecutorService door = named("door");
    private final ExecutorService kafka = named("kafka");
    private final ExecutorService pool = named("pool");
    private final Executor executor = EventLoops.ofDoorOr(pool);

    @BeforeEach
    void register() {
        door.execute(() -> EventLoops.carriesDoorWork(door));
        kafka.execute(() -> EventLoops.carriesWork(kafka));
    }

    @AfterEach
    void stop() {
        door.shutdownNow();
        kafka.shutdownNow();
        pool.shutdownNow();
    }

    @Test
    void aTaskOfTheKafkaPortGoesToTheDoorThatHasUsedTheExecutorWhileThatRuns() {
        assertThat(threadOfTaskFrom(kafka)).isEqualTo("pool");
        assertThat(threadOfTaskFrom(door)).isEqualTo("door");
        assertThat(threadOfTaskFrom(kafka)).isEqualTo("door");
        assertThat(threadOfTaskFrom(Runnable::run)).isEqualTo("pool");

        door.shutdown();
        assertThat(threadOfTaskFrom(kafka)).isEqualTo("pool");
    }

    private String threadOfTaskFrom(Executor caller) {
        return CompletableFuture.supplyAsync(
                        () -> CompletableFuture.supplyAsync(
                                () -> Thread.currentThread().getName(), executor),
                        caller)
                .join()
                .join();
    }

    private static ExecutorService named(String name) {
        return Executors.newSingleThreadExecutor(task -> new Thread(task, name));
    }
}
