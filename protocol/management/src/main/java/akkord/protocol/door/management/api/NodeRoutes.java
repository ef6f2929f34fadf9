package akkord.protocol.door.management.api;

import static akkord.protocol.door.management.api.Call.await;

import akkord.protocol.exchange.ExchangeType;
import akkord.protocol.grpc.v1.FolderUsage;
import akkord.protocol.grpc.v1.MeasureNodesRequest;
import akkord.protocol.grpc.v1.Monitor;
import akkord.protocol.grpc.v1.NodeUsage;
import akkord.protocol.metadata.NodeStatus;
import akkord.protocol.services.queue.QueueInfo;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.primitives.Ints;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The overview, and the endpoints of nodes. */
final class NodeRoutes {
    static final List<Route> ALL = List.of(
            Route.object("overview", NodeRoutes::overview),
            Route.object("cluster-name", call -> Json.object()
                    .put("name", call.image().clusterId())),
            Route.list("nodes", NodeRoutes::nodes),
            Route.object("nodes/:node", call -> nodes(call).stream().findFirst().orElseThrow(ApiError::notFound)),
            Route.list("feature-flags", call -> featureFlags()));

    /** Health checks ask for the overview, so it does not wait long. A sum that would lack a queue is left out. */
    static final Duration TOTALS_WITHIN = Duration.ofSeconds(2);

    private static final String RATES_MODE = "basic";

    private NodeRoutes() {}

    private static ObjectNode overview(Call call) {
        ThisNode node = call.api.node;
        ObjectNode json = Json.object()
                .put("product_name", "Akkord")
                .put("product_version", node.version())
                .put("rabbitmq_version", ThisNode.RABBITMQ_VERSION)
                .put("management_version", ThisNode.RABBITMQ_VERSION)
                .put("cluster_name", call.image().clusterId())
                .put("node", ThisNode.name(node.id()))
                .put("rates_mode", RATES_MODE)
                .put("default_queue_type", "classic")
                .put("disable_stats", false)
                .put("enable_queue_totals", false)
                .put("is_op_policy_updating_enabled", true);
        ArrayNode types = json.putArray("exchange_types");
        for (ExchangeType type : ExchangeType.values())
            types.addObject().put("name", type.text()).put("enabled", true);
        List<QueueInfo> queues = call.queues();
        ObjectNode totals = json.putObject("object_totals")
                .put("queues", queues.size())
                .put(
                        "exchanges",
                        call.hosts().stream()
                                .mapToInt(host -> await(
                                                call.host(host).exchanges().list())
                                        .size())
                                .sum());
        Collection<QueueSamples.Sample> samples =
                call.api.samples.of(call, queues, TOTALS_WITHIN).values();
        ObjectNode lengths = json.putObject("queue_totals");
        if (samples.size() == queues.size()) {
            QueueSamples.putLengths(lengths, samples);
            QueueSamples.putTraffic(json, samples);
            totals.put(
                    "consumers",
                    samples.stream()
                            .mapToInt(sample -> sample.counts().consumers())
                            .sum());
        }
        if (!call.isMonitor()) return json;
        ConnectionRoutes.putTotals(call, totals);
        ArrayNode listeners = json.putArray("listeners");
        node.listeners()
                .forEach((protocol, urls) -> urls.forEach(url -> listeners
                        .addObject()
                        .put("node", ThisNode.name(node.id()))
                        .put("protocol", protocol)
                        .put("ip_address", url.host())
                        .put("port", url.port())));
        return json;
    }

    static List<ObjectNode> nodes(Call call) {
        Map<Integer, NodeUsage> usages = new HashMap<>();
        await(call.client.service(Monitor.class).measureNodes(MeasureNodesRequest.getDefaultInstance()))
                .getNodesList()
                .forEach(usage -> usages.put(usage.getId(), usage));
        return call.image().nodes().keySet().stream()
                .sorted()
                .filter(id -> call.selects("node", ThisNode.name(id)))
                .map(id -> json(call, id, usages.get(id)))
                .toList();
    }

    private static ObjectNode json(Call call, int id, @Nullable NodeUsage usage) {
        ObjectNode json =
                Json.object().put("name", ThisNode.name(id)).put("type", "disc").put("running", usage != null);
        if (usage == null) return json;
        long freeBytes = usage.getFoldersList().stream()
                .filter(folder -> folder.getFailure().isEmpty())
                .mapToLong(FolderUsage::getUsableBytes)
                .min()
                .orElse(0);
        long freeBytesMin = HealthRoutes.diskFreeBytesMin(call);
        json.putArray("partitions");
        // rabbitmqadmin 2 reads no node without these fields of Erlang and its plug-ins.
        json.put("run_queue", 0).put("proc_total", 0).putArray("enabled_plugins");
        return json.put("uptime", usage.getUptimeMs())
                .put("processors", usage.getProcessors())
                .put("os_pid", Long.toString(usage.getProcessId()))
                .put("fd_total", Ints.saturatedCast(usage.getOpenFilesMax()))
                .put("rates_mode", RATES_MODE)
                .put(
                        "being_drained",
                        Optional.ofNullable(call.image().nodes().get(id))
                                .filter(node -> node.status() == NodeStatus.LEAVING)
                                .isPresent())
                .put("mem_alarm", usage.getLowOnMemory())
                .put("mem_used", usage.getHeapUsedBytes())
                .put("mem_limit", usage.getHeapMaxBytes())
                .put("disk_free", freeBytes)
                .put("disk_free_limit", freeBytesMin)
                .put("disk_free_alarm", freeBytes < freeBytesMin);
    }

    /** NServiceBus does not start without these two. */
    private static List<ObjectNode> featureFlags() {
        return Stream.of("quorum_queue", "stream_queue")
                .map(name -> Json.object()
                        .put("name", name)
                        .put("state", "enabled")
                        .put("stability", "required")
                        .put("desc", "")
                        .put("doc_url", "")
                        .put("provided_by", "akkord"))
                .toList();
    }
}
