package akkord.actors.controller;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.metadata.Feature;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.queue.QueueChange;
import akkord.protocol.queue.QueueConfig;
import akkord.protocol.queue.QueueName;
import akkord.protocol.queue.StreamName;
import java.util.Map;

/** The rules for a topic that stores a durable queue or a stream. Each check throws a {@link RefusedException}. */
final class QueueTopics {

    private QueueTopics() {}

    /** Checks a topic as it would be after its creation or a change. */
    static void check(ControllerState state, String topic, int partitions, Map<String, String> config) {
        TopicImage before = state.topics().get(topic);
        String defined = before == null ? null : before.config().get(QueueConfig.KEY);
        if (defined != null && !defined.equals(config.get(QueueConfig.KEY))) checkChange(topic, defined, config);
        String stream = config.get(StreamName.KEY);
        if (stream != null) checkStream(state, topic, stream);
        if (!config.containsKey(QueueConfig.KEY)) return;
        QueueConfig.refusal(topic, partitions, config).ifPresent(QueueTopics::refuse);
    }

    private static void checkStream(ControllerState state, String topic, String stream) {
        Feature.OWNERS.refusalAt(state.featureLevel()).ifPresent(QueueTopics::refuse);
        if (!QueueName.topic(stream).equals(topic))
            refuse(new Refusal(
                    ErrorCode.INVALID_CONFIG,
                    "the topic of the stream \"" + stream + "\" is called " + QueueName.topic(stream) + ", not "
                            + topic));
    }

    private static void checkChange(String topic, String defined, Map<String, String> config) {
        QueueConfig from = QueueConfig.of(Map.of(QueueConfig.KEY, defined)).orElse(null);
        if (from == null
                || QueueConfig.of(config)
                        .filter(to -> QueueChange.leads(from, to))
                        .isEmpty())
            refuse(
                    new Refusal(
                            ErrorCode.INVALID_CONFIG,
                            QueueConfig.KEY + " of topic " + topic
                                    + " cannot change in this way, or has just been changed by another request: use `akkord queue alter`"));
    }

    private static void refuse(Refusal why) {
        throw new RefusedException(why);
    }
}
