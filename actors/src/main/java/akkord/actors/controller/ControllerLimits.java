package akkord.actors.controller;

import com.typesafe.config.Config;

/**
 * The controller's limits per request and for the cluster. Defaults and meaning are in {@code reference.conf} under
 * {@code akkord.controller}.
 */
public record ControllerLimits(
        int topicsPerRequestMax,
        int partitionsPerRequestMax,
        int partitionsMax,
        int producerIdsPerBlock,
        int groupsWithSettingsMax,
        long securityBytesMax) {

    /** Without a limit on users, ACLs and quotas. */
    public ControllerLimits(
            int topicsPerRequestMax,
            int partitionsPerRequestMax,
            int partitionsMax,
            int producerIdsPerBlock,
            int groupsWithSettingsMax) {
        this(
                topicsPerRequestMax,
                partitionsPerRequestMax,
                partitionsMax,
                producerIdsPerBlock,
                groupsWithSettingsMax,
                Long.MAX_VALUE);
    }

    /** @param config the block {@code akkord.controller} */
    public static ControllerLimits from(Config config) {
        return new ControllerLimits(
                config.getInt("topics-per-request-max"),
                config.getInt("partitions-per-request-max"),
                config.getInt("partitions-max"),
                config.getInt("producer-ids-per-block"),
                config.getInt("groups-with-settings-max"),
                config.getBytes("security-bytes-max"));
    }
}
