package akkord.protocol.services.mirror.source;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.core.MemoryLimits;
import akkord.protocol.memory.core.Pool;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.NetworkReceive;
import org.apache.kafka.common.network.PlaintextChannelBuilder;
import org.apache.kafka.common.network.Selectable;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Kafka's selector reads from a socket of the test. */
@Timeout(60)
class ResponseMemoryTest {

    private static final int BYTES = 70_000;

    private final MemoryBudget budget =
            new MemoryBudget(new MemoryLimits(1 << 20, 1 << 20, 1, 1), Runnable::run, System::nanoTime);
    private final Metrics metrics = new Metrics();
    private ResponseMemory memory;
    private Selector selector;
    private Socket source;
    private long heldWithResponse;

    @BeforeEach
    void connect() throws IOException {
        memory = new ResponseMemory(new PlaintextChannelBuilder(null), new SourceLimits(1, BYTES, budget), () -> {});
        memory.configure(Map.of());
        selector = new Selector(
                NetworkReceive.UNLIMITED,
                Selector.NO_IDLE_TIMEOUT_MS,
                0,
                metrics,
                Time.SYSTEM,
                "test",
                Map.of(),
                false,
                false,
                memory,
                memory.ofSelector(),
                new LogContext());
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            int size = Selectable.USE_DEFAULT_BUFFER_SIZE;
            selector.connect("1", (InetSocketAddress) server.getLocalSocketAddress(), size, size);
            source = server.accept();
        }
    }

    @AfterEach
    void close() throws IOException {
        source.close();
        selector.close();
        metrics.close();
    }

    private void send(int announced, int bytes) throws IOException {
        DataOutputStream out = new DataOutputStream(source.getOutputStream());
        if (announced > 0) out.writeInt(announced);
        out.write(new byte[bytes]);
    }

    private void pollUntil(BooleanSupplier condition) throws IOException {
        while (!condition.getAsBoolean()) {
            assertThat(Thread.currentThread().isInterrupted()).as("timed out").isFalse();
            selector.poll(10);
            if (!selector.completedReceives().isEmpty()) heldWithResponse = budget.held(Pool.MIRRORED);
            memory.endPoll(selector);
        }
    }

    private int waiting() {
        return budget.usage().get(Pool.MIRRORED.ordinal()).waiting();
    }

    @Test
    void aResponseWaitsForItsMemoryAndHoldsItUntilItIsHandled() throws IOException {
        try (MemoryAccount others = budget.open(Pool.MIRRORED)) {
            others.add(budget.limits().max(Pool.MIRRORED));
            send(BYTES, BYTES / 2);
            pollUntil(() -> waiting() == 1);
            assertThat(selector.channel("1").currentReceive().memoryAllocated()).isFalse();
        }
        pollUntil(() -> selector.channel("1").currentReceive().memoryAllocated());
        send(0, BYTES / 2);

        pollUntil(() -> heldWithResponse > 0);

        assertThat(heldWithResponse).isEqualTo(BYTES);
        assertThat(budget.held(Pool.MIRRORED)).isZero();
    }

    @Test
    void aConnectionThatIsClosedWhileItWaitsGetsNoMemory() throws IOException {
        try (MemoryAccount others = budget.open(Pool.MIRRORED)) {
            others.add(budget.limits().max(Pool.MIRRORED));
            send(BYTES, 1);
            pollUntil(() -> waiting() == 1);

            selector.close("1");
            memory.endPoll(selector);
        }

        assertThat(budget.held(Pool.MIRRORED)).isZero();
    }
}
