package akkord.actors.tier;

import akkord.persistence.tier.RemoteReads;
import akkord.protocol.domain.TopicId;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.metrics.Family;
import akkord.protocol.metrics.Metric;
import akkord.protocol.partition.TierStatus;
import com.google.common.base.CaseFormat;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/** The metrics of tiered storage, under Kafka's names. */
final class TierMetrics {

    private static final String TOPICS = "kafka.server:type=BrokerTopicMetrics,name=";

    private TierMetrics() {}

    /** @param led the status of each tiered partition that this node leads, by topic */
    static List<Family> report(
            MetadataImage image, Map<TopicId, List<TierStatus>> led, TierCounts counts, RemoteReads reads) {
        Set<TopicId> ids = new HashSet<>(counts.retain(image.topicNames().keySet()));
        ids.addAll(led.keySet());
        List<TopicImage> topics =
                ids.stream().flatMap(id -> image.topic(id).stream()).toList();
        List<Family> families = new ArrayList<>();
        for (TierCounts.Operation operation : TierCounts.Operation.values()) {
            String name = "Remote" + CaseFormat.UPPER_UNDERSCORE.to(CaseFormat.UPPER_CAMEL, operation.name());
            String what =
                    switch (operation) {
                                case COPY -> "uploads to";
                                case FETCH -> "downloads from";
                                case DELETE -> "deletions in";
                            }
                            + " the object store.";
            Function<TopicImage, TierCounts.Count> count = topic -> counts.of(operation, topic.id());
            families.add(byTopic(
                    Metric.Kind.COUNTER, name + "RequestsPerSec", "The " + what, topics, topic -> count.apply(topic)
                            .requests()
                            .sum()));
            families.add(byTopic(
                    Metric.Kind.COUNTER, name + "ErrorsPerSec", "Failed " + what, topics, topic -> count.apply(topic)
                            .errors()
                            .sum()));
            if (operation != TierCounts.Operation.DELETE)
                families.add(byTopic(
                        Metric.Kind.COUNTER, name + "BytesPerSec", "Bytes of " + what, topics, topic -> count.apply(
                                        topic)
                                .bytes()
                                .sum()));
        }
        families.add(sum(
                "RemoteCopyLagBytes",
                "Bytes of closed segments that wait for their upload.",
                topics,
                led,
                TierStatus::lagBytes));
        families.add(sum(
                "RemoteCopyLagSegments",
                "Closed segments that wait for their upload.",
                topics,
                led,
                TierStatus::lagSegments));
        families.add(sum(
                "RemoteLogSizeBytes",
                "Bytes in the object store, of the partitions led here.",
                topics,
                led,
                TierStatus::remoteBytes));
        families.add(sum(
                "RemoteLogMetadataCount",
                "Segments in the object store, of the partitions led here.",
                topics,
                led,
                TierStatus::remoteSegments));
        families.add(Metric.of(
                        Metric.Kind.GAUGE,
                        "org.apache.kafka.storage.internals.log:type=RemoteStorageThreadPool,name=RemoteLogReaderTaskQueueSize",
                        "Downloads that are running or waiting.")
                .is(reads.pending()));
        families.add(Metric.named(
                        Metric.Kind.GAUGE, "akkord_store_cache_bytes", "Remote records cached on this node's disk.")
                .is((double) reads.cachedBytes()));
        return families;
    }

    /** What the loss of the cluster would cost now, of the tiered partitions that this node leads. */
    static List<Family> unsaved(List<PartitionTiering.Unsaved> partitions) {
        return List.of(
                Metric.named(
                                Metric.Kind.GAUGE,
                                "akkord_store_waiting_records",
                                "Records of the tiered partitions led here that are not in the object store.")
                        .is((double) partitions.stream()
                                .mapToLong(PartitionTiering.Unsaved::offsets)
                                .sum()),
                Metric.named(
                                Metric.Kind.GAUGE,
                                "akkord_store_waiting_seconds",
                                "How long the oldest record that is not in the object store has waited.")
                        .is(partitions.stream()
                                        .mapToLong(PartitionTiering.Unsaved::millis)
                                        .max()
                                        .orElse(0)
                                / 1000.0));
    }

    private static Family sum(
            String name,
            String help,
            List<TopicImage> topics,
            Map<TopicId, List<TierStatus>> led,
            ToLongFunction<TierStatus> value) {
        return byTopic(Metric.Kind.GAUGE, name, help, topics, topic -> led.getOrDefault(topic.id(), List.of()).stream()
                .mapToLong(value)
                .sum());
    }

    private static Family byTopic(
            Metric.Kind kind, String name, String help, List<TopicImage> topics, ToLongFunction<TopicImage> value) {
        return Metric.of(kind, TOPICS + name, help, "topic")
                .over(topics, topic -> List.of(topic.name()), topic -> (double) value.applyAsLong(topic));
    }
}
