package akkord.actors.controller;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.metadata.Feature;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.queue.QueueConfig;
import java.util.Map;
import java.util.Objects;

/** The rules for a topic that stores a durable queue. Each check throws a {@link RefusedException}. */
final class QueueTopics {

    private QueueTopics() {}

    static void checkNew(ControllerState state, String topic, int partitions, Map<String, String> config) {
        if (!config.containsKey(QueueConfig.KEY)) return;
        Feature.QUEUES.refusalAt(state.featureLevel()).ifPresent(QueueTopics::refuse);
        QueueConfig.refusal(topic, partitions, config).ifPresent(QueueTopics::refuse);
    }

    static void checkChange(TopicImage topic, int partitions, Map<String, String> config) {
        if (!Objects.equals(topic.config().get(QueueConfig.KEY), config.get(QueueConfig.KEY)))
            refuse(new Refusal(
                    ErrorCode.INVALID_CONFIG,
                    QueueConfig.KEY + " of topic " + topic.name() + " cannot change: create another queue"));
        if (config.containsKey(QueueConfig.KEY))
            QueueConfig.refusal(topic.name(), partitions, config).ifPresent(QueueTopics::refuse);
    }

    private static void refuse(Refusal why) {
        throw new RefusedException(why);
    }
}
