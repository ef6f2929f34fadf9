package akkord.protocol.services.queue.durable;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.queue.QueueConfig;
import akkord.protocol.queue.QueueOptions;
import akkord.protocol.services.queue.QueueInfo;
import java.util.Optional;

/** A durable queue. The id tells it from an earlier or later one of the same name. */
record StoredQueue(TopicId id, String name, String topic, QueueOptions options) {

    static Optional<StoredQueue> of(TopicImage topic) {
        return QueueConfig.of(topic)
                .map(config -> new StoredQueue(topic.id(), config.name(), topic.name(), config.options()));
    }

    static RefusedException missing(String name) {
        return new RefusedException(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "there is no queue \"" + name + "\"");
    }

    RefusedException deleted() {
        return new RefusedException(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "the queue \"" + name + "\" was deleted");
    }

    boolean existsIn(MetadataImage image) {
        return image.topicNames().containsKey(id);
    }

    TopicPartition partition() {
        return new TopicPartition(topic, 0);
    }

    QueueInfo info() {
        return new QueueInfo(name, topic, options);
    }

    boolean deletesItself() {
        return options.autoDelete() || options.unusedMillis() != QueueOptions.NONE;
    }
}
