package akkord.protocol.door.http.topic;

import static java.util.Objects.requireNonNull;

import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpResponse;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.http.HttpCall;
import akkord.protocol.door.http.HttpError;
import akkord.protocol.door.http.Json;
import akkord.protocol.door.http.Route;
import akkord.protocol.door.http.Schema;
import akkord.protocol.door.http.format.BinaryMode;
import akkord.protocol.door.http.format.CloudEvent;
import akkord.protocol.door.http.format.RecordFormat;
import akkord.protocol.door.http.format.RestV2;
import akkord.protocol.grpc.v1.Cluster;
import akkord.protocol.grpc.v1.DescribeClusterRequest;
import akkord.protocol.grpc.v1.NodeDescription;
import akkord.protocol.grpc.v1.PartitionDescription;
import akkord.protocol.grpc.v1.TopicDescription;
import akkord.protocol.grpc.v1.TopicSummary;
import akkord.protocol.services.client.TopicCalls;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** The REST Proxy's routes for topics, partitions and brokers, and single records as CloudEvents. */
public final class TopicRoutes {

    private static final Schema PARTITION = Schema.OBJECT
            .with("partition", Schema.INTEGER)
            .with("leader", Schema.INTEGER.meaning("-1: none now"))
            .with(
                    "replicas",
                    Schema.arrayOf(Schema.OBJECT
                            .with("broker", Schema.INTEGER)
                            .with("leader", Schema.BOOLEAN)
                            .with("in_sync", Schema.BOOLEAN)));
    private static final Schema TOPIC = Schema.OBJECT
            .with("name", Schema.TEXT)
            .with("configs", Schema.OBJECT)
            .with("partitions", Schema.arrayOf(PARTITION));
    private static final Schema OFFSETS =
            Schema.OBJECT.with("beginning_offset", Schema.INTEGER).with("end_offset", Schema.INTEGER);

    private TopicRoutes() {}

    public static List<Route> all() {
        return List.of(
                Route.get("/brokers", "The ids of the nodes that serve")
                        .answers(Schema.OBJECT.with("brokers", Schema.arrayOf(Schema.INTEGER)), RestV2.TYPE)
                        .to(TopicRoutes::brokers),
                Route.get("/topics", "The names of the topics")
                        .answers(Schema.arrayOf(Schema.TEXT), RestV2.TYPE)
                        .to(TopicRoutes::names),
                Route.get("/topics/{topic}", "A topic with its settings and partitions")
                        .answers(TOPIC, RestV2.TYPE)
                        .to(call ->
                                topics(call).describe(call.path("topic")).thenApply(topic -> RestV2.ok(json(topic)))),
                Route.get("/topics/{topic}/partitions", "The partitions of a topic")
                        .answers(Schema.arrayOf(PARTITION), RestV2.TYPE)
                        .to(call -> topics(call)
                                .describe(call.path("topic"))
                                .thenApply(topic -> RestV2.ok(partitions(topic)))),
                Route.get("/topics/{topic}/partitions/{partition}", "A partition with its replicas")
                        .answers(PARTITION, RestV2.TYPE)
                        .to(call -> topics(call).describe(partition(call)).thenApply(found -> RestV2.ok(json(found)))),
                Route.get("/topics/{topic}/partitions/{partition}/offsets", "Where a partition begins and ends")
                        .answers(OFFSETS, RestV2.TYPE)
                        .to(TopicRoutes::offsets),
                Route.get(
                                "/topics/{topic}/partitions/{partition}/events/{offset}",
                                "A record as a CloudEvent: structured if Accept asks for that, else binary")
                        .answers(CloudEvent.SCHEMA, CloudEvent.TYPE)
                        .answers(Schema.ANY, Route.ANY_TYPE)
                        .to(TopicRoutes::event));
    }

    /** The partition that the request's path names. */
    public static TopicPartition partition(HttpCall call) {
        return new TopicPartition(
                call.path("topic"), (int) HttpCall.number("the partition", call.path("partition"), Integer.MAX_VALUE));
    }

    private static CompletionStage<HttpResponse> brokers(HttpCall call) {
        return call.service(Cluster.class)
                .describe(DescribeClusterRequest.getDefaultInstance())
                .thenApply(cluster -> {
                    List<Integer> ids = cluster.getNodesList().stream()
                            .filter(node -> node.getStatus().equals("up"))
                            .map(NodeDescription::getId)
                            .toList();
                    return RestV2.ok(Map.of("brokers", ids));
                });
    }

    private static CompletionStage<HttpResponse> names(HttpCall call) {
        return topics(call)
                .list()
                .thenApply(
                        all -> RestV2.ok(all.stream().map(TopicSummary::getName).toList()));
    }

    private static CompletionStage<HttpResponse> offsets(HttpCall call) {
        TopicPartition partition = partition(call);
        return topics(call)
                .describe(partition)
                .thenCompose(exists -> topics(call).allBounds(List.of(partition)))
                .thenApply(all -> requireNonNull(all.get(partition)))
                .thenApply(bounds -> RestV2.ok(Json.object()
                        .put("beginning_offset", bounds.start())
                        .put("end_offset", bounds.highWatermark())));
    }

    private static CompletionStage<HttpResponse> event(HttpCall call) {
        TopicPartition partition = partition(call);
        long offset = HttpCall.number("the offset", call.path("offset"), Long.MAX_VALUE);
        return topics(call)
                .describe(partition)
                .thenCompose(exists -> topics(call).fetchAt(partition, offset))
                .thenApply(records -> {
                    if (records.isEmpty() || records.get(0).offset() != offset)
                        throw new HttpError(404, partition + " has no committed record at offset " + offset);
                    RecordFormat.CLOUDEVENTS.checkSize(partition, records.get(0));
                    CloudEvent event = CloudEvent.of(partition, records.get(0));
                    return call.header("Accept").orElse("").contains(CloudEvent.TYPE)
                            ? HttpResponse.create()
                                    .withEntity(ContentTypes.parse(CloudEvent.TYPE), Json.inPieces(event::write))
                            : BinaryMode.response(event);
                });
    }

    private static TopicCalls topics(HttpCall call) {
        return call.client().topics();
    }

    private static ArrayNode partitions(TopicDescription topic) {
        return Json.array()
                .addAll(topic.getPartitionsList().stream()
                        .map(TopicRoutes::json)
                        .toList());
    }

    private static ObjectNode json(TopicDescription topic) {
        ObjectNode json = Json.object().put("name", topic.getName());
        ObjectNode configs = json.putObject("configs");
        topic.getConfigList().forEach(entry -> configs.put(entry.getName(), entry.getValue()));
        return json.set("partitions", partitions(topic));
    }

    private static ObjectNode json(PartitionDescription partition) {
        ObjectNode json =
                Json.object().put("partition", partition.getPartition()).put("leader", partition.getLeader());
        ArrayNode replicas = json.putArray("replicas");
        for (int node : partition.getReplicasList())
            replicas.addObject()
                    .put("broker", node)
                    .put("leader", node == partition.getLeader())
                    .put("in_sync", partition.getInSyncReplicasList().contains(node));
        return json;
    }
}
