package akkord.protocol.door.mqtt.session;

import akkord.protocol.door.mqtt.packet.PacketLimits;

/**
 * The limits of a session. The settings in {@code akkord.mqtt} explain each.
 *
 * @param bindsSessionsToUsers whether a client id is refused while another user has its session
 */
public record SessionSettings(
        PacketLimits packets,
        int receiveMaximum,
        int inFlightMax,
        int topicAliasesMax,
        int subscriptionsMax,
        long subscriptionsBytesMax,
        long unwrittenBytesMax,
        int keepAliveSecondsMax,
        long sessionExpirySecondsMax,
        long checkpointDelayMillis,
        long handoverTimeoutMillis,
        boolean bindsSessionsToUsers) {}
