package akkord.protocol.services.mirror;

import akkord.protocol.config.BrokerSettings;
import akkord.protocol.config.ConfigKey;
import akkord.protocol.config.RoutingSettings;
import akkord.protocol.config.SchemaValidation;
import akkord.protocol.config.TieredTopics;
import akkord.protocol.config.TopicConfigSchema;
import akkord.protocol.controller.ControllerCommand;
import akkord.protocol.metadata.MirrorImage;
import akkord.protocol.queue.StreamName;
import akkord.protocol.services.mirror.source.SourceCalls;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** The settings that a mirrored topic takes from its source. Those of replication, flushing and tiers belong to each cluster. */
final class FollowedSettings {

    private static final Set<String> FOLLOWED = Set.of(
            "cleanup.policy",
            "retention.ms",
            "retention.bytes",
            "delete.retention.ms",
            "min.compaction.lag.ms",
            "max.compaction.lag.ms",
            "min.cleanable.dirty.ratio",
            "segment.bytes",
            "segment.ms",
            "max.message.bytes",
            "compression.type",
            "message.timestamp.type",
            "message.timestamp.before.max.ms",
            "message.timestamp.after.max.ms",
            "akkord.topic.retention.bytes",
            StreamName.KEY,
            RoutingSettings.BY,
            RoutingSettings.VALUES);

    /** Copied once, so that a move does not weaken it unnoticed, and an operator can still change it. */
    private static final String MIN_IN_SYNC = "min.insync.replicas";

    private final Set<String> names = new HashSet<>(FOLLOWED);
    private final BrokerSettings node;

    FollowedSettings(MirrorImage mirror, BrokerSettings node) {
        this.node = node;
        if (!mirror.schemaRegistry().isEmpty()) names.addAll(SchemaValidation.SETTINGS);
    }

    Map<String, String> ofNewTopic(Map<String, SourceCalls.Setting> source) {
        Map<String, String> settings = wanted(names, source);
        SourceCalls.Setting minInSync = source.get(MIN_IN_SYNC);
        if (minInSync != null && (minInSync.isOwn() || !minInSync.value().equals("1")))
            settings.putAll(wanted(Set.of(MIN_IN_SYNC), source));
        return settings;
    }

    List<ControllerCommand.ConfigOp> changes(Map<String, String> present, Map<String, SourceCalls.Setting> source) {
        Map<String, String> wanted = wanted(names, source);
        if (isCompactedOnlyAtSource(present, source)) keepUncompacted(wanted, source);
        List<ControllerCommand.ConfigOp> changes = new ArrayList<>();
        for (String name : names) {
            String value = wanted.get(name);
            if (Objects.equals(value, present.get(name))) continue;
            changes.add(new ControllerCommand.ConfigOp(
                    name,
                    value == null ? ControllerCommand.ConfigOp.Kind.DELETE : ControllerCommand.ConfigOp.Kind.SET,
                    value));
        }
        return changes;
    }

    /** A default of the source's brokers is copied if it differs from this cluster's. A value that is not valid here is left out. */
    private Map<String, String> wanted(Set<String> which, Map<String, SourceCalls.Setting> source) {
        Map<String, String> wanted = new HashMap<>();
        for (String name : which) {
            SourceCalls.Setting setting = source.get(name);
            ConfigKey key = TopicConfigSchema.key(name).orElseThrow();
            if (setting == null || key.whyNot(setting.value()).isPresent()) continue;
            if (setting.isOwn() || !setting.value().equals(TopicConfigSchema.effectiveText(key, Map.of(), node)))
                wanted.put(name, setting.value());
        }
        return wanted;
    }

    /** A tiered topic cannot be compacted. */
    static boolean isCompactedOnlyAtSource(Map<String, String> present, Map<String, SourceCalls.Setting> source) {
        return TieredTopics.isEnabled(present) && policy(source).contains("compact");
    }

    private static String policy(Map<String, SourceCalls.Setting> source) {
        SourceCalls.Setting policy = source.get("cleanup.policy");
        return policy == null ? "" : policy.value();
    }

    /** Retention does not apply to a source that only compacts, so it must not apply here after the promotion. */
    private static void keepUncompacted(Map<String, String> wanted, Map<String, SourceCalls.Setting> source) {
        wanted.put("cleanup.policy", "delete");
        if (policy(source).contains("delete")) return;
        for (String limit : List.of("retention.ms", "retention.bytes", "akkord.topic.retention.bytes"))
            wanted.put(limit, "-1");
    }
}
