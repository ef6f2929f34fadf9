package akkord.protocol.door.mqtt.cluster;

import akkord.protocol.config.TopicName;
import akkord.protocol.door.mqtt.packet.ClientPacket;
import akkord.protocol.door.mqtt.packet.PacketLimits;
import akkord.protocol.door.mqtt.session.SessionSettings;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import java.time.Duration;

/**
 * The block {@code akkord.mqtt}; reference.conf explains each setting.
 *
 * @param heapBytesMax for the sessions of this node's connections
 */
public record MqttSettings(
        SessionSettings session,
        String defaultTopic,
        int defaultTopicPartitions,
        int recordBytesMax,
        int replicationFactor,
        int clientIdCharsMax,
        int routesMax,
        int orderedTopicsMax,
        int orderedPartitionsMax,
        boolean overtakesOfflinePartitions,
        int rulesMax,
        int sharedSubscriptionsMax,
        long sessionsBytesMax,
        long retainedBytesMax,
        long heapBytesMax,
        int batchBytesMax,
        Duration idleCheckpointInterval,
        Duration sweepInterval,
        Duration nodeTimeout,
        Duration claimTimeout,
        Duration backlogRetention,
        Duration retryAfter,
        Duration stateTimeout,
        Duration drainTimeout) {

    private static final int ORDERED_TOPICS_MAX = 256;
    private static final int ORDERED_PARTITIONS_MAX = 1024;
    private static final int TWO_BYTES_MAX = 0xFFFF;
    private static final int PACKET_BYTES_MAX = 256 << 20;

    /** @param stateBytesMax the memory for sessions and retained messages together */
    static MqttSettings from(Config root, boolean hasAuthorizer, long stateBytesMax) {
        Config mqtt = root.getConfig("akkord.mqtt");
        String chosenTopic = mqtt.getString("default-topic");
        String defaultTopic = chosenTopic.isEmpty() ? "mqtt" : chosenTopic;
        TopicName.refusal(defaultTopic).ifPresent(why -> {
            throw new ConfigException.BadValue("akkord.mqtt.default-topic", why.message());
        });
        int orderedTopicsMax = number(mqtt, "ordered-topics-max", 0, ORDERED_TOPICS_MAX);
        return new MqttSettings(
                // A message is held several times on its way to the log and back.
                session(mqtt, hasAuthorizer, stateBytesMax / 3),
                defaultTopic,
                number(mqtt, "default-topic-partitions", 1, Integer.MAX_VALUE),
                bytes(mqtt, "packet-size-max") + MqttTopics.RECORD_OVERHEAD_BYTES,
                number(mqtt, "replication-factor", 1, Short.MAX_VALUE),
                mqtt.getInt("client-id-length-max"),
                mqtt.getInt("routes-max"),
                orderedTopicsMax,
                orderedTopicsMax == 0 ? 0 : number(mqtt, "ordered-partitions-max", 1, ORDERED_PARTITIONS_MAX),
                mqtt.getBoolean("overtake-offline-partitions"),
                mqtt.getInt("rules-max"),
                mqtt.getInt("shared-subscriptions-max"),
                mqtt.getBytes("sessions-size-max"),
                mqtt.getBytes("retained-size-max"),
                stateBytesMax / 2,
                bytes(mqtt, "batch-size-max"),
                mqtt.getDuration("idle-checkpoint-interval"),
                mqtt.getDuration("sweep-interval"),
                mqtt.getDuration("node-timeout"),
                mqtt.getDuration("claim-timeout"),
                mqtt.getDuration("backlog-retention"),
                mqtt.getDuration("retry-after"),
                mqtt.getDuration("state-timeout"),
                root.getDuration("akkord.doors.drain-timeout"));
    }

    private static SessionSettings session(Config mqtt, boolean hasAuthorizer, long affordablePacketBytes) {
        int subscriptionsMax = number(mqtt, "subscriptions-max", 1, Integer.MAX_VALUE);
        long expirySecondsMax = mqtt.getDuration("session-expiry-max").toSeconds();
        return new SessionSettings(
                new PacketLimits(
                        (int) Math.min(affordablePacketBytes, bytes(mqtt, "packet-size-max")),
                        bytes(mqtt, "connect-size-max"),
                        mqtt.getInt("topic-levels-max"),
                        mqtt.getInt("user-properties-max"),
                        subscriptionsMax),
                number(mqtt, "receive-maximum", 1, TWO_BYTES_MAX),
                number(mqtt, "in-flight-max", 1, TWO_BYTES_MAX / 2),
                number(mqtt, "topic-aliases-max", 0, TWO_BYTES_MAX),
                subscriptionsMax,
                mqtt.getBytes("subscriptions-size-max"),
                Math.max(1, mqtt.getBytes("unwritten-size-max")),
                (int) Math.min(TWO_BYTES_MAX, mqtt.getDuration("keep-alive-max").toSeconds()),
                expirySecondsMax <= 0
                        ? ClientPacket.FOREVER_SECONDS
                        : Math.min(expirySecondsMax, ClientPacket.FOREVER_SECONDS),
                mqtt.getDuration("checkpoint-delay").toMillis(),
                mqtt.getDuration("handover-timeout").toMillis(),
                hasAuthorizer);
    }

    private static int number(Config mqtt, String path, int least, int most) {
        int value = mqtt.getInt(path);
        if (value < least || value > most)
            throw new ConfigException.BadValue("akkord.mqtt." + path, "must be from " + least + " to " + most);
        return value;
    }

    private static int bytes(Config mqtt, String path) {
        return (int) Math.min(PACKET_BYTES_MAX, mqtt.getBytes(path));
    }
}
