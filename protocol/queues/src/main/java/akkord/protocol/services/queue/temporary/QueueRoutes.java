package akkord.protocol.services.queue.temporary;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.grpc.v1.QueueFrame;
import akkord.protocol.metadata.NodeStatus;
import akkord.protocol.queue.QueueName;
import akkord.protocol.services.queue.temporary.NameLookup.Location;
import akkord.protocol.time.Stages;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs each operation at the node that holds its queue, in the order of the calls for that name. A generated name carries its node.
 * A chosen name is looked up at all nodes, and its location is cached. Not thread-safe.
 */
final class QueueRoutes {

    /** How often an operation is sent, if its queue is gone each time by the time it arrives. */
    private static final int ATTEMPTS_MAX = 3;

    /** Each retry opens a connection, so a node that has just died is not asked at every tick. */
    private static final int RETRY_TICKS = 3;

    /**
     * Where an operation runs. If no node has the queue, that is this node, whose host refuses the request.
     *
     * @param queueId 0 for any queue of the name
     * @param isClaimed no node has the queue, and the operation may create it here
     */
    record Target(HostLink link, long queueId, boolean isClaimed) {}

    private final Nodes nodes;
    private final QueueHost host;
    private final TemporarySettings settings;
    /** The names with unfinished operations. */
    private final Map<String, Route> routes = new HashMap<>();
    /** Least recently used first. */
    private final Map<String, Location> locations = new LinkedHashMap<>(16, 0.75f, true);
    /** By node: the queues that were created here while that node could not be asked. */
    private final Map<Integer, Set<String>> unannounced = new HashMap<>();

    private long ticks;

    QueueRoutes(Nodes nodes, QueueHost host, TemporarySettings settings) {
        this.nodes = nodes;
        this.host = host;
        this.settings = settings;
    }

    /** @param claims whether the operation creates the queue if no node has it */
    <T> CompletableFuture<T> run(String name, boolean claims, Function<Target, CompletableFuture<T>> operation) {
        OptionalInt home = GeneratedNames.node(name);
        if (home.isPresent()) return operation.apply(generated(name, home.getAsInt()));
        if (!routes.containsKey(name) && host.idOf(name) != 0) return operation.apply(here(false));
        Operation<T> waiting = new Operation<>(claims, operation);
        Route route = routes.computeIfAbsent(name, Route::new);
        route.waiting.add(waiting);
        route.advance();
        return waiting.result;
    }

    /** Answers another node's LOCATE or CLAIM. */
    QueueFrame.Builder locate(QueueFrame request) {
        Route route = routes.get(request.getName());
        boolean isContended = request.getKind() == QueueFrame.Kind.KIND_CLAIM
                && route != null
                && route.lookup != null
                && route.lookup.beats(nodes.self(), request.getNode());
        return QueueFrame.newBuilder().setQueueId(host.idOf(request.getName())).setContended(isContended);
    }

    void tick() {
        ticks++;
        List.copyOf(routes.values()).forEach(Route::tick);
        if (ticks % RETRY_TICKS == 0) List.copyOf(unannounced.keySet()).forEach(this::announce);
    }

    boolean isIdle() {
        return routes.isEmpty();
    }

    private Target here(boolean isClaimed) {
        return new Target(nodes.link(nodes.self()), 0, isClaimed);
    }

    private Target generated(String name, int node) {
        NodeStatus status = nodes.status(node);
        if (node == nodes.self() || status == NodeStatus.DOWN) return here(false);
        if (status.serves()) return new Target(nodes.link(node), 0, false);
        throw new RefusedException(
                ErrorCode.LEADER_NOT_AVAILABLE,
                "node " + node + ", which holds queue \"" + name + "\", is unreachable");
    }

    /** Makes a node that serves again delete its queues whose names were claimed here meanwhile. */
    private void announce(int node) {
        Set<String> names = unannounced.getOrDefault(node, new HashSet<>());
        if (ticks % settings.answerTicks() < RETRY_TICKS || nodes.status(node).serves()) names.retainAll(host.names());
        if (!nodes.status(node).serves() && !names.isEmpty()) return;
        unannounced.remove(node);
        for (String name : names)
            nodes.link(node)
                    .call(request(QueueFrame.Kind.KIND_SUPERSEDE, name), null)
                    .whenComplete((response, failure) -> {
                        if (failure != null) announceLater(node, name);
                    });
    }

    private void announceLater(int node, String name) {
        unannounced.computeIfAbsent(node, first -> new HashSet<>()).add(name);
    }

    static QueueFrame.Builder request(QueueFrame.Kind kind, String name) {
        QueueFrame.Builder request = QueueFrame.newBuilder().setKind(kind).setName(name);
        return GeneratedNames.node(name).isEmpty()
                ? request
                : request.setName(QueueName.local(name)).setVirtualHost(QueueName.host(name));
    }

    static boolean isUnknownQueue(@Nullable Throwable failure) {
        return failure != null
                && Stages.cause(failure) instanceof RefusedException refused
                && refused.refusal().code() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    }

    private static final class Operation<T> {
        final boolean claims;
        final Function<Target, CompletableFuture<T>> body;
        final CompletableFuture<T> result = new CompletableFuture<>();
        int attempts;

        Operation(boolean claims, Function<Target, CompletableFuture<T>> body) {
            this.claims = claims;
            this.body = body;
        }

        CompletableFuture<T> attempt(Target target) {
            attempts++;
            try {
                return body.apply(target);
            } catch (RuntimeException refused) {
                return CompletableFuture.failedFuture(refused);
            }
        }

        void finish(T value, @Nullable Throwable failure) {
            if (failure == null) result.complete(value);
            else result.completeExceptionally(failure);
        }

        void runOnce(Target target) {
            attempt(target).whenComplete(this::finish);
        }
    }

    /** The unfinished operations for one chosen name. */
    private final class Route {
        final String name;
        final Deque<Operation<?>> waiting = new ArrayDeque<>();
        /** Sent to an outdated location. They are sent again, before the waiting ones, once no other is under way. */
        final List<Operation<?>> misdirected = new ArrayList<>();

        int underWay;

        @Nullable
        NameLookup lookup;
        /** The lookup answers only the operations that were waiting when it began. A later one may follow a declaration elsewhere. */
        int covered;

        long lookupTick;
        boolean isAdvancing;

        Route(String name) {
            this.name = name;
        }

        void advance() {
            if (isAdvancing) return;
            isAdvancing = true;
            try {
                boolean hasMoved = true;
                while (hasMoved) hasMoved = lookup == null ? startNext() : finishLookup(lookup);
            } finally {
                isAdvancing = false;
            }
            if (waiting.isEmpty() && misdirected.isEmpty() && underWay == 0) routes.remove(name, this);
        }

        private boolean startNext() {
            if (underWay == 0)
                while (!misdirected.isEmpty()) waiting.addFirst(misdirected.remove(misdirected.size() - 1));
            if (waiting.isEmpty() || !misdirected.isEmpty()) return false;
            Location cached = host.idOf(name) == 0 ? locations.get(name) : null;
            if (cached != null && nodes.status(cached.node()).serves()) send(waiting.remove(), cached);
            else if (underWay > 0) return false;
            else if (host.idOf(name) != 0) waiting.remove().runOnce(here(false));
            else {
                covered = waiting.size();
                lookupTick = ticks;
                beginLookup(waiting.stream().anyMatch(operation -> operation.claims));
            }
            return true;
        }

        private <T> void send(Operation<T> operation, Location to) {
            underWay++;
            operation
                    .attempt(new Target(nodes.link(to.node()), to.queueId(), false))
                    .whenComplete((value, failure) -> {
                        underWay--;
                        if (isUnknownQueue(failure)) locations.remove(name, to);
                        if (isUnknownQueue(failure) && operation.attempts < ATTEMPTS_MAX) misdirected.add(operation);
                        else operation.finish(value, failure);
                        advance();
                    });
        }

        private void beginLookup(boolean isClaim) {
            NameLookup begun = new NameLookup(isClaim, nodes.others());
            lookup = begun;
            begun.skipUnless(node -> nodes.status(node).serves());
            ask(begun);
        }

        private void ask(NameLookup asking) {
            QueueFrame.Kind kind = asking.isClaim() ? QueueFrame.Kind.KIND_CLAIM : QueueFrame.Kind.KIND_LOCATE;
            for (int node : asking.takeUnsent())
                nodes.link(node)
                        .call(request(kind, name).setNode(nodes.self()), null)
                        .whenComplete((response, failure) -> {
                            if (failure == null) asking.answered(node, response);
                            // a stopping node closes its port before the metadata shows it as down
                            else if (nodes.status(node) == NodeStatus.LEAVING)
                                asking.skipUnless(other -> other != node);
                            else asking.failed(node);
                            if (asking.equals(lookup)) advance();
                        });
        }

        private boolean finishLookup(NameLookup ended) {
            Location found = ended.found();
            if (found == null && !ended.isAbsent()) return false;
            lookup = null;
            if (found != null) {
                locations.put(name, found);
                if (locations.size() > Math.max(1, settings.locationsMax()))
                    locations.remove(locations.keySet().iterator().next());
                return true;
            }
            for (int i = 0; i < covered; i++) waiting.remove().runOnce(here(ended.isClaim() && host.idOf(name) == 0));
            if (host.idOf(name) != 0) ended.skipped().forEach(node -> announceLater(node, name));
            return true;
        }

        void tick() {
            NameLookup running = lookup;
            if (running == null) return;
            running.skipUnless(node -> nodes.status(node).serves());
            if (ticks - lookupTick > settings.answerTicks()) giveUp(running);
            else if (running.isLost()) beginLookup(true);
            else if (ticks % RETRY_TICKS == 0) ask(running);
            advance();
        }

        private void giveUp(NameLookup overdue) {
            lookup = null;
            RefusedException timeout = new RefusedException(
                    ErrorCode.LEADER_NOT_AVAILABLE,
                    "the nodes " + overdue.awaited() + " did not say in time whether they have queue \"" + name
                            + "\"; try again");
            for (int i = 0; i < covered; i++) waiting.remove().result.completeExceptionally(timeout);
        }
    }
}
