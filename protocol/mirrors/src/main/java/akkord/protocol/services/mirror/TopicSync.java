package akkord.protocol.services.mirror;

import akkord.protocol.config.TopicName;
import akkord.protocol.config.TopicSettings;
import akkord.protocol.controller.ControllerCommand;
import akkord.protocol.controller.ControllerCommand.ConfigChange;
import akkord.protocol.controller.ControllerCommand.MorePartitions;
import akkord.protocol.controller.ControllerCommand.NewTopic;
import akkord.protocol.controller.ControllerCommand.TopicResult;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.TopicId;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.MirrorImage;
import akkord.protocol.metadata.MirroredTopic;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.services.mirror.source.SourceCalls;
import akkord.protocol.services.mirror.source.SourceException;
import akkord.protocol.services.mirror.source.SourceMetadata;
import akkord.protocol.services.mirror.source.SourceResult;
import akkord.protocol.services.mirror.source.SourceTopic;
import com.google.common.collect.Lists;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** One comparison of a mirror's topics with the source's: new topics, more partitions, and changed settings. */
final class TopicSync {

    private static final Pattern OLD_FORMAT = Pattern.compile("0\\.(8|9|10)\\..*");

    /** These hold the source's topic ids and fences, so a copy of their records would be wrong here. */
    private static final Set<String> NODES_OWN = Set.of("__live_queries", "__mqtt_state", "__mqtt_retained");

    final SourceMetadata metadata;
    /** The source's topics that can be copied, and are not here yet. */
    final List<NewTopic> missing = new ArrayList<>();
    /** The topics of the same names that are here, and that the mirror does not copy. */
    final List<TopicImage> foreign = new ArrayList<>();
    /** Why topics or their changes do not follow. */
    final List<String> problems = new ArrayList<>();

    /** Differences from the source that lose no record. */
    private final List<String> remarks = new ArrayList<>();

    /** What only a mirror of the site would copy, by the topics that store it and match the pattern. */
    private final Map<String, String> ofSite = new TreeMap<>();

    private final TargetCluster target;
    private final MirrorImage mirror;
    private final List<MorePartitions> grown = new ArrayList<>();
    private final List<ConfigChange> changed = new ArrayList<>();

    /** Reads the source, and changes nothing. */
    TopicSync(MirrorContext context, TargetCluster target, MirrorImage mirror, SourceCalls source)
            throws SourceException {
        this.target = target;
        this.mirror = mirror;
        this.metadata = source.metadata(null);
        MetadataImage image = context.metadata().image();
        Predicate<String> pattern = NamePattern.of(mirror.topics());
        List<String> names = new ArrayList<>();
        for (SourceTopic topic : metadata.topics().values()) {
            TopicImage local = image.topics().get(topic.name());
            if (NODES_OWN.contains(topic.name()) && pattern.test(topic.name()))
                ofSite.put(topic.name(), topic.name().equals(TopicName.LIVE_QUERIES) ? "live queries" : "MQTT's state");
            boolean isOurs = local != null && local.isOfMirror(mirror.name());
            if (isOurs ? isFollowing(local, topic) : !isInternal(topic, mirror) && pattern.test(topic.name()))
                names.add(topic.name());
        }
        Map<String, SourceResult<Map<String, SourceCalls.Setting>>> settings = source.settings(metadata, names);
        FollowedSettings followed =
                new FollowedSettings(mirror, context.nodeSettings().now());
        for (String name : names) {
            SourceResult<Map<String, SourceCalls.Setting>> result = settings.get(name);
            Map<String, SourceCalls.Setting> own = result == null ? null : result.value();
            if (own == null)
                problems.add(
                        "topic " + name + ": " + (result == null ? "the source tells no settings" : result.problem()));
            else compare(Objects.requireNonNull(metadata.topics().get(name)), own, image, followed);
        }
        if (mirror.coversSite()) ofSite.clear();
    }

    /** Akkord's own topics, and those of Kafka and its tools, begin with two underscores. A pattern that spells those out asks for such topics. */
    private static boolean isInternal(SourceTopic topic, MirrorImage mirror) {
        if (topic.internal() || NODES_OWN.contains(topic.name())) return true;
        if (mirror.coversSite()) return MirroredSite.isInSnapshot(topic.name());
        return topic.name().startsWith("__") && !mirror.topics().contains("__");
    }

    private static boolean isFollowing(@Nullable TopicImage local, SourceTopic source) {
        MirroredTopic mirrored = local == null ? null : local.mirror();
        return mirrored != null
                && mirrored.phase() == MirroredTopic.Phase.MIRRORING
                && !MirrorContext.isRecreated(mirrored.sourceId(), source);
    }

    private void compare(
            SourceTopic topic,
            Map<String, SourceCalls.Setting> settings,
            MetadataImage image,
            FollowedSettings followed) {
        String name = topic.name();
        TopicImage local = image.topics().get(name);
        SourceCalls.Setting format = settings.get("message.format.version");
        // The records of a durable queue mean nothing without its keeper's state.
        if (settings.containsKey(TopicSettings.QUEUE_KEY)) {
            ofSite.put(name, "a durable queue");
            return;
        }
        if (format != null && OLD_FORMAT.matcher(format.value()).matches()) {
            problems.add("topic " + name + " has message.format.version " + format.value()
                    + ", and a mirror needs 0.11 or later");
        } else if (local == null) {
            int replicas = mirror.replicationFactor() > 0
                    ? mirror.replicationFactor()
                    : Math.min(topic.replicationFactor(), image.nodes().size());
            missing.add(new NewTopic(
                    name, topic.partitions().size(), replicas, List.of(), followed.ofNewTopic(settings), false));
        } else if (!local.isOfMirror(mirror.name())) {
            foreign.add(local);
        } else {
            if (topic.partitions().size() > local.partitions().size())
                grown.add(new MorePartitions(name, topic.partitions().size(), List.of(), mirror.name()));
            if (FollowedSettings.isCompactedOnlyAtSource(local.config(), settings))
                remarks.add("topic " + name
                        + " is compacted at the source; here it is tiered, and keeps the older values of its keys");
            List<ControllerCommand.ConfigOp> changes = followed.changes(local.config(), settings);
            if (!changes.isEmpty()) changed.add(new ConfigChange(name, null, false, changes));
        }
    }

    TopicId sourceId(String topic) {
        return Objects.requireNonNull(metadata.topics().get(topic)).id();
    }

    /** Makes the changes, and adds those that are refused to the problems. */
    void apply() {
        for (List<NewTopic> some : Lists.partition(missing, TargetCluster.TOPICS_PER_COMMAND)) {
            Map<String, TopicId> ids =
                    some.stream().collect(Collectors.toMap(NewTopic::name, topic -> sourceId(topic.name())));
            note(target.ask(replyTo -> new ControllerCommand.CreateMirroredTopics(
                    mirror.name(), List.copyOf(some), ids, System.currentTimeMillis(), replyTo)));
        }
        for (List<MorePartitions> some : Lists.partition(grown, TargetCluster.TOPICS_PER_COMMAND))
            note(target.ask(replyTo -> new ControllerCommand.CreatePartitions(List.copyOf(some), false, replyTo)));
        for (List<ConfigChange> some : Lists.partition(changed, TargetCluster.TOPICS_PER_COMMAND))
            note(target.ask(replyTo -> new ControllerCommand.AlterConfigs(List.copyOf(some), false, replyTo)));
    }

    /** Another node may have made the same change a moment earlier. If not, the next comparison finds the topic foreign. */
    private void note(List<TopicResult> results) {
        for (TopicResult result : results) {
            Refusal why = result.why();
            if (why != null && why.code() != ErrorCode.TOPIC_ALREADY_EXISTS)
                problems.add("topic " + result.name() + ": " + why.message());
        }
    }

    /** Whether every topic that the mirror's pattern names follows the source. */
    boolean coversAll() {
        return problems.isEmpty() && foreign.isEmpty() && ofSite.isEmpty();
    }

    /** The problems, the topics that are left out, and the differences from the source. */
    List<String> notes() {
        List<String> notes = new ArrayList<>(problems);
        notes.addAll(remarks);
        ofSite.forEach((topic, state) -> notes.add("topic " + topic + " is not mirrored, because it stores " + state
                + "; a mirror with --site copies that"));
        for (TopicImage topic : foreign)
            notes.add("topic " + topic.name() + " is not mirrored, because it exists here already");
        return notes;
    }
}
