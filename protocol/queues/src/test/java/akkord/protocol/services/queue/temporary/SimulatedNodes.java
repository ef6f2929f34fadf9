package akkord.protocol.services.queue.temporary;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.grpc.v1.QueueFrame;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.core.MemoryLimits;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.NodeStatus;
import akkord.protocol.services.queue.ExchangeAccess;
import akkord.protocol.services.queue.QueueMessage;
import akkord.protocol.services.queue.temporary.QueueNode.Channel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/** Three {@link QueueNode}s on one thread. A seed decides the order in which their executors and streams take steps. */
final class SimulatedNodes {

    static final long TICK_MILLIS = 100;
    static final long POOL_BYTES = 1 << 20;
    static final TemporarySettings SETTINGS =
            new TemporarySettings(512 << 10, 16 << 10, 8 << 10, Duration.ofMillis(TICK_MILLIS), 20, 100, 1 << 20, 1024);

    /** Answers the publishes of dead letters. */
    BiFunction<String, List<QueueMessage>, CompletionStage<?>> durable =
            (queue, messages) -> CompletableFuture.completedFuture(null);

    final Set<String> durableNames = new HashSet<>();
    long nowMillis = 1_000_000;

    /** Shared by the nodes. Its file has no name once it is open. */
    final SpillFile disk;

    long framesSent;

    private final Random random;
    private final Map<Integer, NodeImage> images = new HashMap<>();
    private final Map<Integer, QueueNode> nodes = new HashMap<>();
    private final List<Lane> lanes = new ArrayList<>();
    private final List<Runnable> timers = new ArrayList<>();
    private final List<Stream> streams = new ArrayList<>();
    private final Set<Integer> frozen = new HashSet<>();
    private int incarnations;

    /** Tasks that run in order on one node. */
    private record Lane(int node, Deque<Runnable> tasks) {}

    private record Stream(int from, int to, Channel requests, Channel responses) {}

    SimulatedNodes(long seed) {
        this(seed, 0);
    }

    SimulatedNodes(long seed, long freeBytesMin) {
        disk = new SpillFile(() -> Path.of(System.getProperty("java.io.tmpdir")), freeBytesMin);
        random = new Random(seed);
        for (int id = 1; id <= 3; id++) start(id);
    }

    ConnectionAccess connect(int node) {
        return new ConnectionAccess(nodes.get(node));
    }

    /** Replaces the node by an empty one, and ends its streams. */
    void restart(int id) {
        lanes.stream().filter(lane -> lane.node == id).forEach(lane -> lane.tasks.clear());
        cutStreams(id);
        start(id);
    }

    void cutStreams(int id) {
        for (Stream stream : streams)
            if (stream.from == id || stream.to == id) {
                stream.requests.close("cut");
                stream.responses.close("cut");
            }
    }

    void beginStop(int id) {
        setStatus(id, NodeStatus.LEAVING);
        QueueNode node = nodes.get(id);
        node.execute(node::stop);
        settle();
    }

    void endStop(int id) {
        QueueNode node = nodes.get(id);
        node.execute(node::disconnect);
        settle();
    }

    void freeze(int id) {
        frozen.add(id);
    }

    void thaw(int id) {
        frozen.remove(id);
    }

    void setStatus(int id, NodeStatus status) {
        images.put(id, images.get(id).withStatus(status));
    }

    List<Integer> holders(String name) {
        return nodes.keySet().stream()
                .filter(id -> nodes.get(id).host().idOf(name) != 0)
                .toList();
    }

    long held(int node, Pool pool) {
        return nodes.get(node).memory().held(pool);
    }

    boolean hasTimers() {
        return !timers.isEmpty();
    }

    /** Takes up to so many steps. */
    void step(int count) {
        for (int i = 0; i < count; i++) {
            List<Lane> busy = lanes.stream()
                    .filter(lane -> !lane.tasks.isEmpty() && !frozen.contains(lane.node))
                    .toList();
            if (busy.isEmpty()) return;
            busy.get(random.nextInt(busy.size())).tasks.remove().run();
        }
    }

    void settle() {
        step(Integer.MAX_VALUE);
    }

    void pass(long millis) {
        settle();
        for (long passed = 0; passed < millis; passed += TICK_MILLIS) {
            nowMillis += TICK_MILLIS;
            List<Runnable> due = List.copyOf(timers);
            timers.clear();
            due.forEach(Runnable::run);
            settle();
        }
    }

    /** Lets time pass only if the stage needs it. */
    <T> T await(CompletionStage<T> stage) {
        CompletableFuture<T> future = stage.toCompletableFuture();
        settle();
        for (int ticks = 0; ticks < 100 && !future.isDone(); ticks++) pass(TICK_MILLIS);
        assertThat(future).isDone();
        return future.join();
    }

    private void start(int id) {
        images.put(id, new NodeImage(id, "run-" + ++incarnations, "host", 1, 2, 3, null, "test", NodeStatus.UP));
        MemoryBudget memory =
                new MemoryBudget(new MemoryLimits(4 * POOL_BYTES, POOL_BYTES, 1, 1), Runnable::run, () -> 0);
        nodes.put(id, new QueueNode(id, new Surroundings(id, lane(id)), SETTINGS, memory, disk));
    }

    private Lane lane(int node) {
        Lane lane = new Lane(node, new ArrayDeque<>());
        lanes.add(lane);
        return lane;
    }

    private Channel wire(int toNode, Channel to) {
        Lane lane = lane(toNode);
        return new Channel() {
            private boolean isClosed;

            @Override
            public void send(QueueFrame frame) {
                framesSent++;
                if (!isClosed) lane.tasks.add(() -> to.send(frame));
            }

            @Override
            public void close(String cause) {
                if (!isClosed) lane.tasks.add(() -> to.close(cause));
                isClosed = true;
            }
        };
    }

    private final class Surroundings implements QueueNode.Environment {
        private final int id;
        private final Lane executor;

        Surroundings(int id, Lane executor) {
            this.id = id;
            this.executor = executor;
        }

        @Override
        public void execute(Runnable task) {
            executor.tasks.add(task);
        }

        @Override
        public void afterTick(Runnable task) {
            timers.add(task);
        }

        @Override
        public long nowMillis() {
            return nowMillis;
        }

        @Override
        public Map<Integer, NodeImage> nodes() {
            return images;
        }

        @Override
        public boolean isDurable(String name) {
            return durableNames.contains(name);
        }

        @Override
        public Channel connect(NodeImage node, Channel responses) {
            Channel back = wire(id, responses);
            Channel requests = wire(node.id(), nodes.get(node.id()).accept(back));
            streams.add(new Stream(id, node.id(), requests, back));
            return requests;
        }

        @Override
        public ExchangeAccess exchanges() {
            throw new UnsupportedOperationException("these queues have no bindings and no dead-letter exchange");
        }

        @Override
        public CompletionStage<?> publish(String durableQueue, List<QueueMessage> messages) {
            return durable.apply(durableQueue, messages);
        }
    }
}
