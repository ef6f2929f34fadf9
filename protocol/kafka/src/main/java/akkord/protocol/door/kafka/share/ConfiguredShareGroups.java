package akkord.protocol.door.kafka.share;

import akkord.protocol.config.GroupConfig;
import akkord.protocol.config.GroupConfigs;

/** Reads a share group's settings, falling back to the node's defaults. */
final class ConfiguredShareGroups implements ShareGroups {

    private static final byte READ_UNCOMMITTED = 0;
    private static final byte READ_COMMITTED = 1;

    private final GroupConfigs groups;

    ConfiguredShareGroups(GroupConfigs groups) {
        this.groups = groups;
    }

    @Override
    public Settings settings(String group) {
        GroupConfig config = groups.of(group);
        return new Settings(
                OffsetReset.of(config.text("share.auto.offset.reset")),
                config.readsUncommitted() ? READ_UNCOMMITTED : READ_COMMITTED,
                config.integer("share.record.lock.duration.ms"));
    }
}
