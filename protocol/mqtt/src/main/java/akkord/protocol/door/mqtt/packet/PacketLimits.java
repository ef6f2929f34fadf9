package akkord.protocol.door.mqtt.packet;

/** The limits of the packets from clients. The settings in {@code akkord.mqtt} explain each. */
public record PacketLimits(
        int packetBytesMax, int connectBytesMax, int topicLevelsMax, int userPropertiesMax, int filtersMax) {}
