package akkord.protocol.queue;

import akkord.protocol.config.TopicSettings;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.order.OrderBy;
import akkord.protocol.security.Operation;
import akkord.protocol.security.QueueOwners;
import akkord.protocol.security.Resource;
import akkord.protocol.security.Rights;
import com.google.common.collect.Interner;
import com.google.common.collect.Interners;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A durable queue's definition, as its topic's setting {@value #KEY} stores it: the name and the options that differ from their
 * defaults, in the form of a URL's query. {@code name=orders&ttl-ms=60000} is one.
 */
public record QueueConfig(String name, QueueOptions options) {

    public static final String KEY = TopicSettings.QUEUE_KEY;

    /** The topic settings that keep a message until it is settled, and that date it by the leader's clock. */
    public static final Map<String, String> REQUIRED = Map.of(
            "cleanup.policy", "delete",
            "retention.ms", "-1",
            "retention.bytes", "-1",
            "akkord.topic.retention.bytes", "-1",
            "message.timestamp.type", "LogAppendTime");

    /** The argument in which a node keeps the virtual host of a temporary queue with a generated name. */
    public static final String HOST_ARGUMENT = "vhost";

    /** The argument with the principal to whom a subscription's queue belongs. */
    public static final String OWNER_ARGUMENT = "owner";

    private static final int TEXT_CHARS_MAX = 8_192;

    /** Most queues have equal options. */
    private static final Interner<QueueOptions> SHARED_OPTIONS = Interners.newWeakInterner();

    private static final String ARGUMENT = "argument.";
    private static final String AUTO_DELETE = "auto-delete";

    /** The queue that a topic stores, if any. */
    public static Optional<QueueConfig> of(TopicImage topic) {
        return of(topic.config());
    }

    /** The queue that these topic settings define; empty if they define none, or a malformed one. */
    public static Optional<QueueConfig> of(Map<String, String> topicConfig) {
        String text = topicConfig.get(KEY);
        try {
            return text == null ? Optional.empty() : Optional.of(parse(text));
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    /** The topic of the durable queue of that name. */
    public static Optional<TopicImage> find(MetadataImage image, String name) {
        return stores(image, QueueName.topic(name), name).or(() -> stores(image, QueueName.mapped(name), name));
    }

    /**
     * Why the caller may not give a topic these settings. A queue's dead letters are written on its creator's behalf, and a queue of a virtual
     * host needs a right there, which the topic's name alone does not show.
     */
    public static Optional<Refusal> refusalOfRights(Map<String, String> topicConfig, Rights rights) {
        QueueConfig queue = of(topicConfig).orElse(null);
        if (queue == null) return Optional.empty();
        // The settings can name any owner, and the rules of the space are not known here.
        if ((QueueOwners.isSubscription(queue.name) || queue.sendsDeadLettersToSpace())
                && !rights.authorize(Operation.ALTER, Resource.CLUSTER))
            return Optional.of(Rights.refusal(Operation.ALTER, Resource.CLUSTER));
        Resource own = QueueName.resource(queue.name);
        if (own.hostedName() != null
                && !rights.allows(Operation.CREATE, Resource.CLUSTER)
                && !rights.allows(Operation.ALTER_CONFIGS, own)
                && !rights.authorize(Operation.CREATE, own)) return Optional.of(Rights.refusal(Operation.CREATE, own));
        return queue.deadLetterResource()
                .filter(target -> !rights.authorize(Operation.WRITE, target))
                .map(target -> Rights.refusal(Operation.WRITE, target));
    }

    private boolean sendsDeadLettersToSpace() {
        return "amq.topic".equals(options.deadLetterExchange()) && host().equals(QueueName.DEFAULT_HOST);
    }

    /** The queue or exchange on which the queue's creator needs WRITE, because dead letters will go there. */
    public Optional<String> deadLetterTarget() {
        String exchange = options.deadLetterExchange();
        String key = options.deadLetterKey();
        if (exchange == null)
            return Optional.of(options.deadLetterQueue())
                    .filter(queue -> !queue.isEmpty())
                    .or(() -> DefaultDeadLetters.queueOf(this));
        return Optional.of(
                exchange.isEmpty() && key != null ? QueueName.in(host(), key) : QueueName.ofExchange(host(), exchange));
    }

    /** The resource of {@link #deadLetterTarget}. A subscription needs no right to write to its owner's default dead-letter queue. */
    public Optional<Resource> deadLetterResource() {
        if (owner().isPresent() && !options.hasDeadLetters()) return Optional.empty();
        return deadLetterTarget()
                .map(target -> "".equals(options.deadLetterExchange())
                        ? QueueName.behindDefaultExchange(host(), target)
                        : QueueName.resource(target));
    }

    /** The queue's virtual host. */
    public String host() {
        return options.kind() != QueueOptions.Kind.DURABLE && name.startsWith("amq.gen-")
                ? options.arguments().getOrDefault(HOST_ARGUMENT, QueueName.DEFAULT_HOST)
                : QueueName.host(name);
    }

    /** The user whose subscription this queue is. Empty if it was created without an authorizer, below feature level 6, or by an import. */
    public Optional<String> owner() {
        return Optional.ofNullable(options.arguments().get(OWNER_ARGUMENT));
    }

    /** Whether the queue is another user's, or the node's own. */
    public boolean isClosedTo(String principal) {
        return QueueName.isPrivate(name)
                ? !owner().equals(Optional.of(principal))
                : QueueOwners.isAnothers(name, principal);
    }

    /** Why a topic with these settings cannot exist: INVALID_CONFIG. Empty for a topic that is no queue. */
    public static Optional<Refusal> refusal(String topic, int partitions, Map<String, String> topicConfig) {
        String text = topicConfig.get(KEY);
        if (text == null) return Optional.empty();
        try {
            QueueConfig queue = parse(text);
            require(text.length() <= TEXT_CHARS_MAX, "its definition has more than " + TEXT_CHARS_MAX + " characters");
            queue.check(topic);
            require(partitions == 1, "its topic has exactly one partition");
            new TreeMap<>(REQUIRED)
                    .forEach((key, value) ->
                            require(value.equals(topicConfig.get(key)), "its topic needs " + key + "=" + value));
            return Optional.empty();
        } catch (IllegalArgumentException wrong) {
            return Optional.of(new Refusal(
                    ErrorCode.INVALID_CONFIG, "\"" + topic + "\" cannot be such a queue: " + wrong.getMessage()));
        }
    }

    /** The settings of the queue's topic. */
    public Map<String, String> topicConfig() {
        Map<String, String> config = new HashMap<>(REQUIRED);
        config.put(KEY, text());
        return config;
    }

    /** The value of {@value #KEY}. */
    public String text() {
        Map<String, String> fields = new HashMap<>();
        for (QueueOption option : QueueOption.ALL)
            option.valueIn(options).ifPresent(value -> fields.put(option.name(), value));
        fields.put("name", name);
        if (options.autoDelete()) fields.put(AUTO_DELETE, "true");
        options.arguments().forEach((key, value) -> fields.put(ARGUMENT + key, value));
        return HeaderTypes.encode(fields);
    }

    private static Optional<TopicImage> stores(MetadataImage image, String topic, String name) {
        return image.topic(topic)
                .filter(found ->
                        of(found).filter(queue -> queue.name.equals(name)).isPresent());
    }

    private static QueueConfig parse(String text) {
        Map<String, String> fields = HeaderTypes.decode(text);
        require(fields.size() == text.split("&", -1).length, "its definition is no list of distinct KEY=VALUE pairs");
        String name = fields.remove("name");
        if (name == null) throw new IllegalArgumentException("its definition has no name");
        QueueOptions.Builder options = QueueOptions.builder().autoDelete(fields.remove(AUTO_DELETE, "true"));
        Map<String, String> arguments = new HashMap<>();
        fields.forEach((key, value) -> {
            if (key.startsWith(ARGUMENT)) arguments.put(key.substring(ARGUMENT.length()), value);
            else
                QueueOption.named(key)
                        .orElseThrow(() -> new IllegalArgumentException("there is no option " + key))
                        .set(options, value);
        });
        return new QueueConfig(
                name, SHARED_OPTIONS.intern(options.arguments(arguments).build()));
    }

    private void check(String topic) {
        boolean isUnordered = options.orderBy().equals(OrderBy.NONE);
        require(
                isUnordered || options.orderBy().equals(OrderBy.MESSAGE_GROUP) || options.priorityMax() == 0,
                "max-priority contradicts order-by, because a message cannot overtake those of its key: leave one out");
        require(!isUnordered || !options.holdsKeys(), "at-delivery-limit=hold needs an order-by other than none");
        require(
                options.deadLetterExchange() == null
                        || options.deadLetterQueue().isEmpty(),
                "it has both a dead-letter queue and a dead-letter exchange");
        require(
                options.deadLetterExchange() != null || options.deadLetterKey() == null,
                "dead-letter-key needs dead-letter-exchange");
        Stream.of(name, options.deadLetterQueue().isEmpty() ? name : options.deadLetterQueue())
                .flatMap(each -> QueueName.refusal(each).stream())
                .forEach(refusal -> require(false, refusal.message()));
        require(
                topic.equals(QueueName.topic(name)) || topic.equals(QueueName.mapped(name)),
                "the topic of that queue is called " + QueueName.topic(name));
    }

    private static void require(boolean condition, String problem) {
        if (!condition) throw new IllegalArgumentException(problem);
    }
}
