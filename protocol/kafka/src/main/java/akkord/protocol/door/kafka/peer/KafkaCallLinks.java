package akkord.protocol.door.kafka.peer;

import akkord.protocol.call.CallKind;
import akkord.protocol.call.CallLinks;
import akkord.protocol.door.kafka.connection.CallFrames;
import akkord.protocol.door.kafka.connection.Listener;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.net.DoorLoops;
import akkord.protocol.net.Transport;
import akkord.protocol.security.listener.ListenerSecurity;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/** Makes short calls over connections to the other nodes' Kafka ports (decision 120). Its threads start with the first call. Any thread. */
public final class KafkaCallLinks implements CallLinks {

    private static final long SWEEP_MILLIS = 1000;
    private static final long CLOSE_SECONDS_MAX = 2;
    private static final int SYSTEM_BUFFER = -1;

    /** @param eventLoops the connections are spread over so many threads */
    public record Settings(Transport transport, int eventLoops, Duration connectTimeout) {}

    private record Entry(CallLink link, EventLoop loop, PeerSecurity security) {}

    private final Settings settings;
    private final ListenerSecurity interBroker;
    private final PeerRequests opening;
    private final Map<Integer, Entry> byNode = new ConcurrentHashMap<>();
    private final AtomicLong lastNumber = new AtomicLong();

    // Guarded by this.
    private @Nullable EventLoopGroup loops;
    private boolean isClosed;

    /** @param interBroker this node's inter-broker listener; the other nodes' are assumed to have the same security */
    public KafkaCallLinks(Settings settings, int nodeId, ListenerSecurity interBroker) {
        this.settings = settings;
        this.interBroker = interBroker;
        opening = new PeerRequests(
                ApiKeys.ENVELOPE,
                (short) 0,
                Listener.FOLLOWERS_CLIENT_ID + nodeId,
                CallFrames.HEADER_BYTES + CallFrames.PAYLOAD_BYTES_MAX);
    }

    @Override
    public boolean canCall(NodeImage node) {
        return usable(node) != null;
    }

    @Override
    public CompletableFuture<Optional<byte[]>> call(NodeImage node, CallKind kind, byte[] request, Duration timeout) {
        Entry to = usable(node);
        CompletableFuture<Optional<byte[]>> result = new CompletableFuture<>();
        long number = lastNumber.incrementAndGet();
        long sweeps = (timeout.toMillis() - 1) / SWEEP_MILLIS + 1;
        if (to == null || !inLoop(to, () -> to.link.call(number, kind, request, sweeps, result)))
            return CompletableFuture.completedFuture(Optional.empty());
        result.whenComplete((response, failure) -> {
            if (result.isCancelled()) inLoop(to, () -> to.link.cancel(number));
        });
        return result;
    }

    /** Resets the connections to an address that a node has left. */
    public void disconnect(InetAddress abandoned) {
        byNode.values().forEach(each -> inLoop(each, () -> each.link.abortIfTo(abandoned)));
    }

    /** Closes all connections. Later calls are declined. */
    public synchronized CompletionStage<Void> close() {
        isClosed = true;
        byNode.values().forEach(each -> inLoop(each, () -> each.link.end("this node stops")));
        byNode.clear();
        if (loops == null) return CompletableFuture.completedFuture(null);
        CompletableFuture<Void> closed = new CompletableFuture<>();
        loops.shutdownGracefully(0, CLOSE_SECONDS_MAX, TimeUnit.SECONDS).addListener(done -> closed.complete(null));
        return closed;
    }

    private @Nullable Entry usable(NodeImage node) {
        Entry entry = byNode.get(node.id());
        if (needsConnection(entry, node)) entry = connect(node);
        if (entry == null || !entry.link.isTo(node)) return null;
        CallLink.Stage stage = entry.link.stage();
        return stage == CallLink.Stage.OPEN || stage == CallLink.Stage.AWAITED ? entry : null;
    }

    private static boolean needsConnection(@Nullable Entry entry, NodeImage node) {
        if (entry == null) return true;
        return entry.link.isTo(node) ? entry.link.stage() == CallLink.Stage.REPLACEABLE : !entry.link.isNewerThan(node);
    }

    private synchronized @Nullable Entry connect(NodeImage node) {
        Entry last = byNode.get(node.id());
        if (isClosed || !needsConnection(last, node)) return last;
        if (loops == null) loops = new DoorLoops(settings.eventLoops, "akkord-calls", settings.transport.handlers());
        boolean isRetry = last != null && last.link.isTo(node);
        CallLink link = new CallLink(node, isRetry ? CallLink.Stage.CONNECTING : CallLink.Stage.AWAITED);
        Entry next = last == null
                ? new Entry(link, loops.next(), new PeerSecurity(interBroker))
                : new Entry(link, last.loop, last.security);
        next.loop.execute(() -> {
            if (last != null) last.link.end("the node has restarted");
            sweepUntilReplaceable(next);
            PeerAddress.of(node, next.security, settings.transport, settings.connectTimeout, SYSTEM_BUFFER)
                    .connect(next.loop, next.security, opening, link, link::connected);
        });
        byNode.put(node.id(), next);
        return next;
    }

    private static void sweepUntilReplaceable(Entry entry) {
        Future<?> unused = entry.loop.schedule(
                () -> {
                    entry.link.sweep();
                    if (entry.link.stage() != CallLink.Stage.REPLACEABLE) sweepUntilReplaceable(entry);
                },
                SWEEP_MILLIS,
                TimeUnit.MILLISECONDS);
    }

    /** False if the node is stopping. */
    private static boolean inLoop(Entry entry, Runnable task) {
        try {
            entry.loop.execute(task);
            return true;
        } catch (RejectedExecutionException stopped) {
            return false;
        }
    }
}
