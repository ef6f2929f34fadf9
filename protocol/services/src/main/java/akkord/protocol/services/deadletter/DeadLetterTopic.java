package akkord.protocol.services.deadletter;

import akkord.protocol.config.BrokerSettings;
import akkord.protocol.config.GroupConfig;
import akkord.protocol.config.TopicName;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.queue.QueueName;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Resolves and checks a group's dead-letter topic. Nodes may write to any topic, and any producer can cause dead
 * letters, so the topic must opt in and its name must have the configured prefix (KIP-1191).
 */
final class DeadLetterTopic {

    /** A group's setting: the name. */
    static final String NAME = "errors.deadletterqueue.topic.name";

    /** A group's setting: whether letters carry the record. */
    static final String COPY = "errors.deadletterqueue.copy.record.enable";

    /** A topic's setting. */
    static final String ENABLE = "errors.deadletterqueue.group.enable";

    private static final String PREFIX = "errors.deadletterqueue.topic.name.prefix";
    private static final String CREATE = "errors.deadletterqueue.auto.create.topics.enable";
    private static final String INTERNAL = "__";

    private final DeadLetterContext context;

    DeadLetterTopic(DeadLetterContext context) {
        this.context = context;
    }

    /**
     * Fails with a {@link RefusedException} whose message is meant for the group's operator.
     *
     * @param source the topic that the group reads
     */
    CompletionStage<TopicImage> of(String group, String source) {
        try {
            GroupConfig settings = context.groups().of(group);
            String name = settings.text(NAME);
            if (name.isEmpty()) return defaultOf(source);
            check(name, source);
            Optional<TopicImage> topic = context.metadata().image().topic(name);
            if (topic.isPresent()) return CompletableFuture.completedFuture(checked(topic.get()));
            if (!context.node().get().flag(CREATE))
                throw refused(
                        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                        "there is no topic \"" + name + "\": create it with " + ENABLE
                                + "=true, or let nodes create it (" + CREATE + ")");
            // the time of a letter is when it was written, whatever the node's default says
            return context.create()
                    .apply(name, Map.of(ENABLE, "true", "message.timestamp.type", "CreateTime"))
                    .thenApply(DeadLetterTopic::checked);
        } catch (RefusedException refused) {
            return CompletableFuture.failedFuture(refused);
        }
    }

    /**
     * The topic for the groups that name none. The node creates it, whatever the members' rights are, and it keeps its letters until they
     * are deleted. Only an ACL with its full name opens it.
     */
    private CompletionStage<TopicImage> defaultOf(String source) {
        String whole = TopicName.DEAD_LETTERS_PREFIX + source;
        String name = whole.length() <= TopicName.CHARS_MAX
                ? whole
                : TopicName.DEAD_LETTERS_PREFIX + QueueName.mapped(source);
        Optional<TopicImage> existing = context.metadata().image().topic(name);
        if (existing.isPresent()) return CompletableFuture.completedFuture(checked(existing.get()));
        Map<String, String> config = Map.of(
                ENABLE,
                "true",
                "message.timestamp.type",
                "CreateTime",
                "cleanup.policy",
                "delete",
                "retention.ms",
                "-1",
                "retention.bytes",
                "-1",
                "max.message.bytes",
                Integer.toString(context.settings().recordBytesMax()));
        return context.create().apply(name, config).thenApply(DeadLetterTopic::checked);
    }

    private void check(String name, String source) {
        BrokerSettings node = context.node().get();
        if (name.startsWith(INTERNAL))
            throw refused(
                    ErrorCode.INVALID_CONFIG,
                    "\"" + name + "\" begins with __ as the cluster's own topics do: choose another one (" + NAME
                            + ")");
        String prefix = String.valueOf(node.text(PREFIX));
        if (!name.startsWith(prefix))
            throw refused(
                    ErrorCode.INVALID_CONFIG,
                    "\"" + name + "\" does not begin with \"" + prefix
                            + "\", as dead-letter topics of this cluster must (" + PREFIX + "): choose another one ("
                            + NAME + ")");
        if (name.equals(source))
            throw refused(
                    ErrorCode.INVALID_CONFIG,
                    "\"" + name + "\" is the topic the group reads, and would be given its own dead letters: choose"
                            + " another one (" + NAME + ")");
    }

    private static TopicImage checked(TopicImage topic) {
        if (topic.internal() || !Boolean.parseBoolean(topic.config().get(ENABLE)))
            throw refused(
                    ErrorCode.POLICY_VIOLATION,
                    "topic \"" + topic.name() + "\" takes no dead letters: set " + ENABLE + "=true on it");
        return topic;
    }

    private static RefusedException refused(ErrorCode code, String why) {
        return new RefusedException(code, why);
    }
}
