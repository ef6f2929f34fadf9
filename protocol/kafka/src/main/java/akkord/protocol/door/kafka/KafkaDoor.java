package akkord.protocol.door.kafka;

import akkord.protocol.door.kafka.connection.Listener;
import akkord.protocol.door.kafka.connection.ListenerPort;
import akkord.protocol.door.kafka.connection.Services;
import akkord.protocol.door.kafka.connection.TransferCounters;
import akkord.protocol.metrics.Reporter;
import akkord.protocol.security.listener.ListenerSecurity;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** A port that speaks Kafka's protocol. */
public final class KafkaDoor {

    private static final long WORKER_IDLE_SECONDS = 30;

    private final Listener listener;
    private final ThreadPoolExecutor workers;
    private final TransferCounters counters;
    private final RequestTable table;
    private final KafkaDoorSettings settings;

    private KafkaDoor(
            Listener listener,
            ThreadPoolExecutor workers,
            TransferCounters counters,
            RequestTable table,
            KafkaDoorSettings settings) {
        this.settings = settings;
        this.table = table;
        this.listener = listener;
        this.workers = workers;
        this.counters = counters;
    }

    /**
     * Opens the port; 0 picks a free one. Fails with {@link java.io.IOException} if the port cannot be bound.
     *
     * @param host the address to listen on
     */
    public static CompletionStage<KafkaDoor> bind(
            KafkaDoorContext context, KafkaDoorSettings settings, String host, int port) {
        return prepare(context, settings).bind(new InetSocketAddress(host, port));
    }

    /** Builds the door without binding its port, so that a starting node can overlap this with other work. */
    public static Prepared prepare(KafkaDoorContext context, KafkaDoorSettings settings) {
        ThreadPoolExecutor workers = new ThreadPoolExecutor(
                settings.workers(),
                settings.workers(),
                WORKER_IDLE_SECONDS,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(settings.workersWaitingMax()),
                new DefaultThreadFactory("akkord-kafka-worker", true));
        workers.allowCoreThreadTimeOut(true);
        TransferCounters counters = new TransferCounters();
        RequestTable table = new RequestTable(context, settings.topicWaitMax());
        Services services = new Services(
                table,
                workers,
                new WelcomePage(context),
                counters,
                context.quotas(),
                context.memory(),
                context.roster(),
                node -> node != context.nodeId()
                        && context.metadata().image().nodes().containsKey(node),
                context.nodeCalls());
        return new Prepared(settings, services, workers, counters, table);
    }

    /** A door without a port; it holds no thread until there is one. */
    public static final class Prepared {

        private final KafkaDoorSettings settings;
        private final Services services;
        private final ThreadPoolExecutor workers;
        private final TransferCounters counters;
        private final RequestTable table;

        private Prepared(
                KafkaDoorSettings settings,
                Services services,
                ThreadPoolExecutor workers,
                TransferCounters counters,
                RequestTable table) {
            this.table = table;
            this.settings = settings;
            this.services = services;
            this.workers = workers;
            this.counters = counters;
        }

        /** Opens the port, as {@link KafkaDoor#bind}. */
        public CompletionStage<KafkaDoor> bind(InetSocketAddress address) {
            return bind(List.of(new ListenerPort(address, ListenerSecurity.OPEN)));
        }

        /** Opens a port for each listener; they share threads, memory and the limits on connections. */
        public CompletionStage<KafkaDoor> bind(List<ListenerPort> ports) {
            return Listener.bind(settings.listener(), services, settings.transport(), ports)
                    .thenApply(listener -> new KafkaDoor(listener, workers, counters, table, settings))
                    .whenComplete((door, failure) -> {
                        if (failure != null) workers.shutdown();
                    });
        }
    }

    public int port() {
        return listener.port();
    }

    public int openConnections() {
        return listener.openConnections();
    }

    Map<String, Integer> openConnectionsByListener() {
        return listener.openConnectionsByListener();
    }

    /** Resets the connections from an address that a node has left. */
    public void disconnect(InetAddress abandoned) {
        listener.disconnect(abandoned);
    }

    public void disconnectRemovedUsers() {
        listener.disconnectRemovedUsers();
    }

    /** Fetch sessions of the nodes that follow this one. */
    public int followerSessions() {
        return table.followerSessions();
    }

    public TransferCounters counters() {
        return counters;
    }

    /** The door's metrics. Idle ratios are measured from this call on. */
    public Reporter newMetrics() {
        return new KafkaDoorMetrics(this, settings);
    }

    /** Stops accepting requests, answers those in flight within the drain timeout, then closes all connections. */
    public CompletionStage<Void> close() {
        return listener.close().whenComplete((closed, failure) -> workers.shutdown());
    }
}
