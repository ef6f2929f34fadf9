package akkord.protocol.services.queue.durable;

import akkord.protocol.config.TopicName;
import akkord.protocol.controller.ControllerCommand.AlterConfigs;
import akkord.protocol.controller.ControllerCommand.ConfigChange;
import akkord.protocol.controller.ControllerCommand.ConfigOp;
import akkord.protocol.controller.ControllerCommand.DeleteTopics;
import akkord.protocol.controller.ControllerCommand.TopicRef;
import akkord.protocol.controller.ControllerCommand.TopicResults;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicId;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.queue.QueueChange;
import akkord.protocol.queue.QueueConfig;
import akkord.protocol.queue.QueueName;
import akkord.protocol.queue.QueueOptions;
import akkord.protocol.time.Stages;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/** Finds, creates and deletes durable queues, which the cluster's metadata lists as topics. Any thread. */
final class QueueCatalog {

    private final DurableContext context;

    /** Saves parsing a definition for each message. */
    private final Map<String, StoredQueue> byName = new ConcurrentHashMap<>();

    private final Map<TopicId, StoredQueue> byId = new ConcurrentHashMap<>();

    QueueCatalog(DurableContext context) {
        this.context = context;
    }

    Optional<StoredQueue> find(String name) {
        MetadataImage image = context.metadata().image();
        StoredQueue known = byName.get(name);
        if (known != null && known.isCurrentIn(image)) return Optional.of(known);
        Optional<StoredQueue> found = QueueConfig.find(image, name).flatMap(topic -> of(topic, image));
        found.ifPresent(queue -> byName.put(name, queue));
        return found;
    }

    /** @throws RefusedException if it does not exist */
    StoredQueue require(String name) {
        return find(name).orElseThrow(() -> StoredQueue.missing(name));
    }

    /** @throws RefusedException if it does not exist */
    StoredQueue require(TopicId id) {
        return find(id).orElseThrow(() -> StoredQueue.missing(id.toString()));
    }

    Optional<StoredQueue> find(TopicId id) {
        MetadataImage image = context.metadata().image();
        return image.topic(id).flatMap(topic -> of(topic, image));
    }

    private Optional<StoredQueue> of(TopicImage topic, MetadataImage image) {
        StoredQueue known = byId.get(topic.id());
        if (known != null && known.isCurrentIn(image)) return Optional.of(known);
        Optional<StoredQueue> found = StoredQueue.of(topic, image.policies());
        found.ifPresent(queue -> byId.put(queue.id(), queue));
        return found;
    }

    List<StoredQueue> all() {
        MetadataImage image = context.metadata().image();
        return image.topics().values().stream()
                .flatMap(topic -> of(topic, image).stream())
                .sorted(Comparator.comparing(StoredQueue::name))
                .toList();
    }

    /** Drops the queues that were deleted or changed. */
    void forgetOutdated(MetadataImage image) {
        byName.values().removeIf(queue -> !queue.isCurrentIn(image));
        byId.values().removeIf(queue -> !queue.isCurrentIn(image));
    }

    CompletionStage<StoredQueue> declare(String name, QueueOptions options) {
        QueueName.refusal(name).ifPresent(QueueCatalog::refuse);
        if (options.kind() != QueueOptions.Kind.DURABLE)
            throw new RefusedException(ErrorCode.INVALID_CONFIG, "a durable queue cannot be exclusive or temporary");
        QueueConfig wanted = new QueueConfig(name, options);
        return find(name)
                .<CompletionStage<StoredQueue>>map(CompletableFuture::completedFuture)
                .orElseGet(() -> create(wanted))
                .thenApply(queue -> {
                    Optional<String> conflict = queue.source().own().conflictWith(options);
                    if (conflict.isEmpty()) return queue;
                    throw new RefusedException(
                            ErrorCode.TOPIC_ALREADY_EXISTS,
                            "the queue \"" + name + "\" exists with other options: " + conflict.get());
                });
    }

    /** Changes a queue's own options. The controller refuses the change if another one has come between. */
    CompletionStage<StoredQueue> alter(String name, QueueChange change) {
        StoredQueue queue = require(name);
        ConfigOp definition = new ConfigOp(
                QueueConfig.KEY,
                ConfigOp.Kind.SET,
                new QueueConfig(name, change.applyTo(queue.source().own())).text());
        List<ConfigChange> changes = List.of(new ConfigChange(queue.topic(), null, false, List.of(definition)));
        return context.controller()
                .<TopicResults>ask(replyTo -> new AlterConfigs(changes, false, replyTo))
                .thenCompose(results -> {
                    Refusal why = results.results().get(0).why();
                    if (why != null) refuse(why);
                    return context.metadata()
                            .await(
                                    image -> image.version()
                                            >= results.results().get(0).version(),
                                    context.settings().callTimeout());
                })
                .thenCompose(known -> context.metadata().spread())
                .thenApply(spread -> require(name));
    }

    /** Completes when this node knows of the deletion. */
    CompletionStage<?> delete(TopicId queue) {
        return context.controller()
                .<TopicResults>ask(replyTo -> new DeleteTopics(List.of(new TopicRef(null, queue)), replyTo))
                .thenCompose(results -> {
                    Refusal why = results.results().get(0).why();
                    if (why != null && why.code() != ErrorCode.UNKNOWN_TOPIC_ID) refuse(why);
                    return context.metadata()
                            .await(
                                    image -> !image.topicNames().containsKey(queue),
                                    context.settings().callTimeout());
                });
    }

    /** Falls back to the mapped name if the plain one differs from another topic's only in '.' and '_'. */
    private CompletionStage<StoredQueue> create(QueueConfig queue) {
        String topic = QueueName.topic(queue.name());
        return create(queue, topic).exceptionallyCompose(failure -> {
            boolean collides = Stages.cause(failure) instanceof RefusedException refused
                    && refused.refusal().code() == ErrorCode.INVALID_TOPIC_EXCEPTION
                    && TopicName.refusal(topic).isEmpty();
            return collides ? create(queue, QueueName.mapped(queue.name())) : CompletableFuture.failedFuture(failure);
        });
    }

    private CompletionStage<StoredQueue> create(QueueConfig queue, String topic) {
        Map<String, String> config = context.settings().topicConfig(queue);
        return context.creation().oneOfMany(topic, config).thenApply(created -> asQueue(created, queue.name()));
    }

    private StoredQueue asQueue(TopicImage topic, String name) {
        return of(topic, context.metadata().image())
                .filter(queue -> queue.name().equals(name))
                .orElseThrow(() -> new RefusedException(
                        ErrorCode.TOPIC_ALREADY_EXISTS,
                        "the topic \"" + topic.name() + "\" exists and is not this queue: choose another name"
                                + conversionHint(topic, name)));
    }

    /** A declaration never converts the topic by itself, because a queue deletes the records that the topic's readers still need. */
    private static String conversionHint(TopicImage topic, String name) {
        return topic.partitions().size() == 1 && topic.name().equals(name)
                ? ", or make its records the queue's messages with: akkord queue create " + name + " --from-topic"
                : "";
    }

    private static void refuse(Refusal why) {
        throw new RefusedException(why);
    }
}
