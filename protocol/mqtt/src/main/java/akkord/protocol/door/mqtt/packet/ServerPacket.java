package akkord.protocol.door.mqtt.packet;

import java.util.List;

/** A packet to a client. {@link PacketWriter} omits what the client's version lacks. */
public sealed interface ServerPacket {

    /**
     * A CONNACK that accepts the connection.
     *
     * @param assignedClientId empty if the client chose one
     * @param keepAliveSeconds -1 if the client's value applies
     * @param sessionExpirySeconds -1 if the client's value applies
     */
    record ConnAck(
            boolean sessionPresent,
            String assignedClientId,
            int keepAliveSeconds,
            long sessionExpirySeconds,
            int receiveMaximum,
            int packetBytesMax,
            int topicAliasMaximum)
            implements ServerPacket {}

    /** A CONNACK that refuses the connection. */
    record ConnRefused(Reason reason) implements ServerPacket {}

    /**
     * @param topicAlias 0 for none
     * @param omitsTopic the client knows the alias already
     */
    record Publish(
            Message message,
            int qos,
            boolean retain,
            boolean dup,
            int packetId,
            List<Integer> subscriptionIds,
            int topicAlias,
            boolean omitsTopic)
            implements ServerPacket {}

    record PubAck(int packetId, Reason reason) implements ServerPacket {}

    record PubRec(int packetId, Reason reason) implements ServerPacket {}

    record PubRel(int packetId, ReasonCode code) implements ServerPacket {}

    record PubComp(int packetId, ReasonCode code) implements ServerPacket {}

    /** @param text explains the first refusal; may be empty */
    record SubAck(int packetId, List<ReasonCode> codes, String text) implements ServerPacket {}

    record UnsubAck(int packetId, List<ReasonCode> codes) implements ServerPacket {}

    record PingResp() implements ServerPacket {}

    record Disconnect(Reason reason) implements ServerPacket {}
}
