package akkord.protocol.queue;

import akkord.protocol.metadata.Feature;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.security.Resource;
import akkord.protocol.security.ResourceType;
import java.util.Optional;
import java.util.regex.Matcher;

/** Tells which stream of which virtual host a plain topic is. A stream's name in the cluster has the same form as a queue's. */
public final class StreamName {
    /** The topic setting with the stream's name in the cluster. */
    public static final String KEY = "akkord.stream";

    private StreamName() {}

    /** Returns the name in the cluster of the stream that the topic stores; empty if the topic was not declared as a stream. */
    public static Optional<String> of(TopicImage topic) {
        if (topic.config().containsKey(QueueConfig.KEY)) return Optional.empty();
        return Optional.ofNullable(topic.config().get(KEY)).or(() -> fromTopicName(topic.name()));
    }

    /**
     * Whether the topic may be a stream of the virtual host, although {@link #of} finds no name. That is so for a stream from below feature
     * level 6 whose name has characters that a topic's name cannot have.
     */
    public static boolean isUnnamedIn(String host, TopicImage topic) {
        return topic.name().startsWith(QueueName.legal(QueueName.in(host, "")))
                && QueueName.HOSTED_TOPIC.matcher(topic.name()).matches()
                && !topic.config().containsKey(QueueConfig.KEY)
                && of(topic).isEmpty();
    }

    /**
     * Returns the resource of a stream. The permissions of the default virtual host cover only the topics that were declared as streams,
     * because {@code .*} would otherwise open every plain topic. Nor can they take a name that an ACL has given to a writer, whose topic
     * may not exist yet.
     */
    public static Resource resource(String name, MetadataImage image) {
        Resource plain = new Resource(ResourceType.TOPIC, QueueName.topic(name));
        boolean belongsToHost = QueueName.hasHost(name)
                || image.topic(plain.name())
                        .map(found -> name.equals(found.config().get(KEY)))
                        .orElseGet(() -> image.allows(Feature.OWNERS)
                                && !name.startsWith("__")
                                && !image.security().acls().namesAWriterOf(plain));
        return belongsToHost ? QueueName.resource(name) : plain;
    }

    /** Any dash may be the one between the virtual host and the stream. The hash at the end shows which one is. */
    private static Optional<String> fromTopicName(String topic) {
        Matcher hosted = QueueName.HOSTED_TOPIC.matcher(topic);
        if (!hosted.matches()) return Optional.empty();
        String both = hosted.group(1);
        for (int dash = both.indexOf('-', 1); dash >= 0; dash = both.indexOf('-', dash + 1)) {
            String name = QueueName.in(both.substring(0, dash), both.substring(dash + 1));
            if (QueueName.topic(name).equals(topic)) return Optional.of(name);
        }
        return Optional.empty();
    }
}
