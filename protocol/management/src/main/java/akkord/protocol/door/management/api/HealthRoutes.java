package akkord.protocol.door.management.api;

import akkord.protocol.memory.NodeMemory;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.metadata.StopRisk;
import akkord.protocol.net.ListenerUrl;
import akkord.protocol.services.exchange.VirtualHost;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Splitter;
import com.google.common.primitives.Longs;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;

/** The health checks. One that fails answers 503. */
final class HealthRoutes {
    static final List<Route> ALL = List.of(
            check("health/checks/alarms", HealthRoutes::alarm),
            check("health/checks/local-alarms", HealthRoutes::localAlarm),
            check("health/checks/virtual-hosts", HealthRoutes::hostProblem),
            check("health/checks/is-in-service", HealthRoutes::outOfService),
            check("health/checks/ready-to-serve-clients", HealthRoutes::hostProblem),
            check("health/checks/node-is-quorum-critical", HealthRoutes::stopRisk),
            check("health/checks/below-node-connection-limit", HealthRoutes::connectionLimit),
            check("healthchecks/node", HealthRoutes::outOfService),
            check("aliveness-test/:vhost", HealthRoutes::hostProblem),
            Route.of("GET health/checks/port-listener/:port", HealthRoutes::portListener),
            Route.of("GET health/checks/protocol-listener/:protocols", HealthRoutes::protocolListener));

    /** Enough for one more connection with TLS. */
    private static final long CONNECTION_BYTES = 64 << 10;

    private HealthRoutes() {}

    private static Route check(String path, Function<Call, Optional<String>> problem) {
        return Route.of("GET " + path, call -> reply(problem.apply(call), Json.object()));
    }

    private static Reply reply(Optional<String> problem, ObjectNode details) {
        return problem.isEmpty()
                ? Reply.ok(details.put("status", "ok"))
                : new Reply(503, details.put("status", "failed").put("reason", problem.get()), null);
    }

    private static Optional<String> outOfService(Call call) {
        if (!call.api.services.health().isServing()) return Optional.of("this node is stopping");
        return call.api.node.isCutOff().getAsBoolean()
                ? Optional.of("this node is cut off from most of the others")
                : Optional.empty();
    }

    /** A node opens a virtual host only while it has the current bindings, which it also needs for publishing. */
    private static Optional<String> hostProblem(Call call) {
        Optional<String> problem = outOfService(call);
        if (problem.isEmpty()) call.host(call.has("vhost") ? call.path("vhost") : VirtualHost.DEFAULT);
        return problem;
    }

    private static Optional<String> alarm(Call call) {
        Optional<String> local = localAlarm(call);
        if (local.isPresent() || !call.isMonitor()) return local;
        return NodeRoutes.nodes(call).stream()
                .filter(node -> node.path("disk_free_alarm").asBoolean())
                .findFirst()
                .map(node -> node.path("name").asText() + " is low on disk");
    }

    private static Optional<String> localAlarm(Call call) {
        if (isLowOnMemory(call)) return Optional.of("this node is low on memory");
        return call.api.node.folders().all().stream()
                .filter(folder ->
                        folder.failure() == null && folder.path().toFile().getUsableSpace() < diskFreeBytesMin(call))
                .findFirst()
                .map(full -> "this node is low on disk");
    }

    private static Optional<String> connectionLimit(Call call) {
        return NodeMemory.of(call.api.services.system()).available(Pool.DOOR_CONNECTIONS) < CONNECTION_BYTES
                ? Optional.of("this node has no memory for more connections")
                : Optional.empty();
    }

    private static Optional<String> stopRisk(Call call) {
        return call.api.node.stopRisks().get().stream()
                .filter(StopRisk::isTransient)
                .findFirst()
                .map(risk -> "stopping this node now would refuse writes: `akkord cluster can-stop` says why");
    }

    private static Reply portListener(Call call) {
        Long port = Longs.tryParse(call.path("port"));
        if (port == null) throw ApiError.badRequest("the port must be a number");
        List<Integer> ports = call.api.node.listeners().values().stream()
                .flatMap(List::stream)
                .map(ListenerUrl::port)
                .toList();
        if (ports.stream().anyMatch(open -> open == port.longValue()))
            return reply(Optional.empty(), Json.object().put("port", port));
        return reply(
                Optional.of("this node has no such listener"),
                Json.object().put("missing", port).set("ports", Json.of(ports)));
    }

    private static Reply protocolListener(Call call) {
        List<String> open = List.copyOf(call.api.node.listeners().keySet());
        List<String> wanted = Splitter.on(',')
                .splitToStream(call.path("protocols").toLowerCase(Locale.ROOT))
                .map(protocol -> protocol.replaceFirst("[-_.\\d]{1,6}$", ""))
                .toList();
        List<String> missing =
                wanted.stream().filter(protocol -> !open.contains(protocol)).toList();
        if (missing.isEmpty()) return reply(Optional.empty(), Json.object().set("protocols", Json.of(open)));
        ObjectNode details = Json.object().set("missing", Json.of(missing));
        return reply(Optional.of("this node has no such listener"), details.set("protocols", Json.of(open)));
    }

    private static boolean isLowOnMemory(Call call) {
        return NodeMemory.of(call.api.services.system()).available(Pool.IN_FLIGHT) <= 0;
    }

    static long diskFreeBytesMin(Call call) {
        return call.api.services.system().settings().config().getBytes("akkord.exchanges.disk-free-min");
    }
}
