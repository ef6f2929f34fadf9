package akkord.protocol.door.mqtt.packet;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** A packet from a client. Packets of version 3 have the values that give the same behaviour in version 5. */
public sealed interface ClientPacket {

    /** A session expiry interval: the session does not expire. */
    long FOREVER_SECONDS = 0xFFFF_FFFFL;

    record Connect(
            Version version,
            String clientId,
            boolean cleanStart,
            int keepAliveSeconds,
            long sessionExpirySeconds,
            ClientLimits limits,
            @Nullable Will will,
            @Nullable Secret secret)
            implements ClientPacket {}

    /** The limits of the packets that the client can receive. */
    record ClientLimits(int receiveMaximum, long packetBytesMax, int topicAliasMaximum, boolean wantsReasonStrings) {
        public static final ClientLimits DEFAULT = new ClientLimits(0xFFFF, Long.MAX_VALUE, 0, true);
    }

    /** @param expirySeconds counts from the time when the will is published; 0 for never */
    record Will(Message message, long delaySeconds, long expirySeconds) {}

    /** The parts that CONNECT omits are empty. */
    record Secret(String user, ByteString password) {
        @Override
        public String toString() {
            return "the credentials of " + Reason.quoted(user);
        }
    }

    /**
     * @param packetId 0 at QoS 0
     * @param topicAlias 0 for none; with an alias the message's topic may be empty
     */
    record Publish(Message message, int packetId, int topicAlias) implements ClientPacket {}

    record PubAck(int packetId) implements ClientPacket {}

    record PubRec(int packetId, boolean isRefused) implements ClientPacket {}

    record PubRel(int packetId) implements ClientPacket {}

    record PubComp(int packetId) implements ClientPacket {}

    /** @param identifier 0 for none */
    record Subscribe(int packetId, int identifier, List<Filter> filters) implements ClientPacket {}

    record Filter(String text, int qos, boolean noLocal, boolean retainAsPublished, RetainHandling retainHandling) {}

    /** When a subscription gets the retained messages, in the order of the option's values. */
    enum RetainHandling {
        ALWAYS,
        IF_NEW,
        NEVER
    }

    record Unsubscribe(int packetId, List<String> filters) implements ClientPacket {}

    record PingReq() implements ClientPacket {}

    record Disconnect(boolean keepsWill, OptionalLong sessionExpirySeconds) implements ClientPacket {}
}
