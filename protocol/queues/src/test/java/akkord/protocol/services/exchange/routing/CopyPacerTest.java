package akkord.protocol.services.exchange.routing;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.core.MemoryLimits;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.services.exchange.Routed;
import akkord.protocol.services.queue.QueueMessage;
import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The copies reserve memory as the queues do, in a budget of 1 MiB. */
class CopyPacerTest {

    private final MemoryBudget memory = new MemoryBudget(new MemoryLimits(1 << 20, 1, 1, 1), Runnable::run, () -> 0);
    private final CopyPacer pacer = new CopyPacer(memory);
    private final List<String> started = new ArrayList<>();
    private final Deque<Runnable> writes = new ArrayDeque<>();

    @Test
    void copiesThatExceedTheBudgetTogetherAreAllStoredInTheirOrder() {
        List<CompletableFuture<Routed>> results =
                List.of(publish("a", 300_000, 5), publish("b", 10, 1), publish("c", 10, 0), publish("d", 200_000, 3));

        while (!writes.isEmpty()) writes.remove().run();

        assertThat(results)
                .extracting(result -> result.getNow(null))
                .containsExactly(Routed.STORED, Routed.STORED, Routed.UNROUTABLE, Routed.STORED);
        assertThat(started).containsExactly("a0", "a1", "a2", "a3", "a4", "b0", "d0", "d1", "d2");
    }

    @Test
    void copiesThatFitStartAtOnce() {
        publish("a", 100, 100);
        publish("b", 100, 100);

        assertThat(started).hasSize(200);
    }

    private CompletableFuture<Routed> publish(String name, int bytes, int queues) {
        QueueMessage message = new QueueMessage(null, ByteString.copyFrom(new byte[bytes]), List.of());
        return pacer.add(message, () -> IntStream.range(0, queues)
                        .<CopyPacer.Copy>mapToObj(queue -> () -> write(name + queue, bytes))
                        .toList())
                .thenCompose(MessageRouting::all)
                .toCompletableFuture();
    }

    private CompletableFuture<Routed> write(String copy, int bytes) {
        MemoryAccount account = memory.open(Pool.IN_FLIGHT);
        if (!account.tryReserve(2L * bytes)) return CompletableFuture.failedFuture(MemoryAccount.refusal());
        CompletableFuture<Routed> stored = new CompletableFuture<>();
        started.add(copy);
        writes.add(() -> {
            account.close();
            stored.complete(Routed.STORED);
        });
        return stored;
    }
}
