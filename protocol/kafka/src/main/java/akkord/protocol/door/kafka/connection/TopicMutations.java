package akkord.protocol.door.kafka.connection;

import akkord.protocol.domain.TopicId;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.quota.PartitionCounts;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** The partitions that requests create and delete, for {@code controller_mutation_rate} (KIP-599). */
final class TopicMutations {
    private TopicMutations() {}

    /** By the topic's name; empty for other requests, and for those that only validate. */
    static Map<String, Long> asked(ApiMessage request, Supplier<PartitionCounts> cluster) {
        Map<String, Long> asked = new HashMap<>();
        if (request instanceof CreateTopicsRequestData create && !create.validateOnly()) {
            for (var topic : create.topics())
                asked.put(
                        topic.name(),
                        cluster.get()
                                .created(Math.max(
                                        topic.numPartitions(),
                                        topic.assignments().size())));
        } else if (request instanceof CreatePartitionsRequestData more && !more.validateOnly()) {
            for (var topic : more.topics())
                asked.put(topic.name(), cluster.get().added(topic.name(), topic.count()));
        } else if (request instanceof DeleteTopicsRequestData delete) {
            PartitionCounts counts = cluster.get();
            Stream.concat(
                            delete.topicNames().stream(),
                            delete.topics().stream().map(topic -> name(topic, counts.image())))
                    .forEach(name -> asked.put(name, counts.deleted(name)));
        }
        return asked;
    }

    private static String name(DeleteTopicsRequestData.DeleteTopicState topic, MetadataImage image) {
        if (topic.name() != null) return topic.name();
        TopicId id = new TopicId(
                topic.topicId().getMostSignificantBits(), topic.topicId().getLeastSignificantBits());
        return image.topic(id).map(TopicImage::name).orElse("");
    }

    /** The topics that the answer says were changed. */
    static Stream<String> done(ApiMessage answer) {
        if (answer instanceof CreateTopicsResponseData created)
            return created.topics().stream()
                    .filter(topic -> isDone(topic.errorCode()))
                    .map(topic -> topic.name());
        if (answer instanceof CreatePartitionsResponseData grown)
            return grown.results().stream()
                    .filter(topic -> isDone(topic.errorCode()))
                    .map(topic -> topic.name());
        return ((DeleteTopicsResponseData) answer)
                .responses().stream().filter(topic -> isDone(topic.errorCode())).map(topic -> topic.name());
    }

    private static boolean isDone(short errorCode) {
        return errorCode == Errors.NONE.code();
    }

    /** Whether the version has THROTTLING_QUOTA_EXCEEDED. Older requests are served and then throttled. */
    static boolean mayBeRefused(Call call) {
        return switch (call.key()) {
            case CREATE_TOPICS -> call.version() >= 6;
            case CREATE_PARTITIONS -> call.version() >= 3;
            case DELETE_TOPICS -> call.version() >= 5;
            default -> false;
        };
    }
}
