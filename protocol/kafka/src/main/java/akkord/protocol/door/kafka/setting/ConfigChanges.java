package akkord.protocol.door.kafka.setting;

import akkord.protocol.config.TopicName;
import akkord.protocol.controller.ControllerCommand.AlterConfigs;
import akkord.protocol.controller.ControllerCommand.ConfigChange;
import akkord.protocol.controller.ControllerCommand.ConfigOp;
import akkord.protocol.controller.ControllerCommand.TopicResults;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.door.kafka.handler.MetadataWait;
import akkord.protocol.group.GroupName;
import akkord.protocol.metadata.InternalTopics;
import akkord.protocol.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Collects a request's configuration changes and sends them to the controller. Each resource has its own outcome. */
final class ConfigChanges {

    private final SettingContext context;
    private final MetadataWait shown;
    private final @Nullable String clientId;
    private final List<@Nullable Refusal> outcomes = new ArrayList<>();
    private final List<Integer> places = new ArrayList<>();
    private final List<ConfigChange> changes = new ArrayList<>();
    private final LoggerChanges loggers;

    ConfigChanges(SettingContext context, MetadataWait shown, @Nullable String clientId) {
        this.clientId = clientId;
        this.context = context;
        this.shown = shown;
        this.loggers = new LoggerChanges(context.loggers());
    }

    /** Adds a resource. A {@link RefusedException} from {@code ops} becomes its outcome. */
    void add(byte type, String name, boolean replaceAll, Supplier<List<ConfigOp>> ops) {
        try {
            if (type == ResourceType.NODE_LOGGER && !replaceAll) {
                own(name);
                loggers.add(ops.get());
                outcomes.add(null);
                return;
            }
            ConfigChange change = change(type, name, replaceAll, ops.get());
            if (type == ResourceType.TOPIC && !onlyThrottles(change))
                InternalTopics.checkChange(context.metadata().image(), name, clientId);
            places.add(outcomes.size());
            changes.add(change);
            outcomes.add(null);
        } catch (RefusedException refused) {
            outcomes.add(refused.refusal());
        }
    }

    private ConfigChange change(byte type, String name, boolean replaceAll, List<ConfigOp> ops) {
        return switch (type) {
            case ResourceType.TOPIC -> new ConfigChange(existing(name), null, replaceAll, ops);
            case ResourceType.NODE -> new ConfigChange(null, node(name), replaceAll, ops);
            case ResourceType.GROUP -> ConfigChange.ofGroup(group(name), replaceAll, ops);
            default ->
                throw new RefusedException(
                        ErrorCode.INVALID_REQUEST, "settings of resources of type " + type + " cannot be changed here");
        };
    }

    /** Kafka's reassignment tool sets and removes these on every topic that it moves. */
    private static boolean onlyThrottles(ConfigChange change) {
        return !change.replaceAll()
                && change.ops().stream().allMatch(op -> op.name().endsWith(".replication.throttled.replicas"));
    }

    private String existing(String topic) {
        if (topic.isEmpty())
            throw new RefusedException(ErrorCode.INVALID_REQUEST, "topics have no common settings: name one");
        TopicName.refusal(topic).ifPresent(why -> {
            throw new RefusedException(why);
        });
        Optional<TopicImage> known = context.metadata().image().topic(topic);
        if (known.isEmpty())
            throw new RefusedException(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "there is no topic \"" + topic + "\"");
        return topic;
    }

    /** Validates the name. The group need not exist. */
    private static String group(String name) {
        if (name.isEmpty())
            throw new RefusedException(ErrorCode.INVALID_REQUEST, "groups have no common settings: name one");
        return GroupName.checked(name);
    }

    /**
     * Accepts only this node's id, or the empty name for all nodes. Kafka's clients send a node's changes to that node.
     */
    private int node(String name) {
        return name.isEmpty() ? NodeConfigs.ALL_NODES : own(name);
    }

    private int own(String name) {
        if (name.equals(Integer.toString(context.nodeId()))) return context.nodeId();
        throw new RefusedException(
                ErrorCode.INVALID_REQUEST,
                "this is node " + context.nodeId() + ", which cannot change node \"" + name
                        + "\"; ask that one, or the empty name for the settings of all nodes");
    }

    /** One outcome for each {@link #add}, in order; null for success. */
    CompletionStage<List<@Nullable Refusal>> apply(boolean validateOnly) {
        if (!validateOnly) loggers.make();
        if (changes.isEmpty()) return CompletableFuture.completedFuture(outcomes);
        return context.controller()
                .<TopicResults>ask(replyTo -> new AlterConfigs(changes, validateOnly, replyTo))
                .thenCompose(shown::shown)
                .thenApply(results -> {
                    for (int i = 0; i < results.results().size(); i++)
                        outcomes.set(
                                places.get(i),
                                wire(changes.get(i), results.results().get(i).why()));
                    return outcomes;
                });
    }

    /**
     * Like Kafka, reports a bad node setting as INVALID_REQUEST, and a bad topic or group setting as INVALID_CONFIG.
     */
    private static @Nullable Refusal wire(ConfigChange change, @Nullable Refusal why) {
        return why == null || change.node() == null || why.code() != ErrorCode.INVALID_CONFIG
                ? why
                : new Refusal(ErrorCode.INVALID_REQUEST, why.message());
    }
}
