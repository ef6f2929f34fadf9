package akkord.protocol.services.produce;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.config.RoutingSettings;
import akkord.protocol.config.SchemaValidation;
import akkord.protocol.grpc.v1.LocateTopicRequest;
import akkord.protocol.grpc.v1.NewRecord;
import akkord.protocol.grpc.v1.TopicLayout;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.services.common.RecordProtos;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.ToIntFunction;

/** Answers {@code Batches.Locate}: a topic's partitions, leaders and limits, for a client that builds its own batches. */
final class TopicLayouts {

    private final ProduceCall produce;
    private final ProduceContext context;
    private final int nodeId;
    private final Executor answering;

    TopicLayouts(ProduceCall produce, ProduceContext context, int nodeId, Executor answering) {
        this.produce = produce;
        this.context = context;
        this.nodeId = nodeId;
        this.answering = answering;
    }

    /** Depends only on the metadata, so that all nodes with the same metadata agree on it. */
    static long version(TopicImage topic, MetadataImage image) {
        RoutingSettings routing = RoutingSettings.of(topic.config());
        Hasher version = Hashing.farmHashFingerprint64()
                .newHasher()
                .putInt(topic.partitions().size())
                .putUnencodedChars(topic.id() + "\n" + routing.by() + "\n" + routing.values() + "\n")
                .putUnencodedChars(topic.config().getOrDefault("max.message.bytes", ""));
        new TreeMap<>(image.nodeConfig()).forEach((node, config) -> {
            String bytesMax = config.get("message.max.bytes");
            if (bytesMax != null) version.putInt(node).putUnencodedChars(bytesMax);
        });
        return 1 | version.hash().asLong();
    }

    CompletionStage<TopicLayout> locate(LocateTopicRequest request) {
        CompletionStage<TopicImage> topic = context.topic(request.getTopic(), request.getExistingTopic());
        CompletionStage<Optional<Long>> producerId = request.getNewProducerId()
                ? produce.spareProducerId()
                : CompletableFuture.completedFuture(Optional.empty());
        return topic.thenCombineAsync(
                producerId, (found, id) -> layout(found, request.getRecordsList(), id), answering);
    }

    private TopicLayout layout(TopicImage topic, List<NewRecord> records, Optional<Long> producerId) {
        MetadataImage image = context.metadata().image();
        TopicLayout.Builder layout = TopicLayout.newBuilder()
                .setVersion(version(topic, image))
                .setBatchBytesMax(context.configs().of(topic).maxMessageBytes())
                .setHasRoutingRule(!RoutingSettings.of(topic.config()).equals(RoutingSettings.DEFAULT))
                .setRequiresSchemas(SchemaValidation.of(topic.config()) != null)
                .setClusterId(image.clusterId())
                .setNode(nodeId);
        producerId.ifPresent(layout::setProducerId);
        topic.partitions().forEach(partition -> layout.addLeaders(partition.leader()));
        for (int leader : new TreeSet<>(layout.getLeadersList())) {
            NodeImage node = image.nodes().get(leader);
            if (node != null)
                layout.addAddressesBuilder()
                        .setNode(leader)
                        .setHost(node.host())
                        .setGrpcPort(node.grpcPort());
        }
        if (!records.isEmpty()) {
            ToIntFunction<LogRecord> router = produce.router(topic);
            for (NewRecord record : records) layout.addRecordPartitions(router.applyAsInt(RecordProtos.record(record)));
        }
        return layout.setTimeMs(System.currentTimeMillis()).build();
    }
}
