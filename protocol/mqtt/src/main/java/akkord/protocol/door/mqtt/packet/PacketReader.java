package akkord.protocol.door.mqtt.packet;

import static akkord.protocol.door.mqtt.packet.Property.AUTHENTICATION_DATA;
import static akkord.protocol.door.mqtt.packet.Property.AUTHENTICATION_METHOD;
import static akkord.protocol.door.mqtt.packet.Property.CONTENT_TYPE;
import static akkord.protocol.door.mqtt.packet.Property.CORRELATION_DATA;
import static akkord.protocol.door.mqtt.packet.Property.MAXIMUM_PACKET_SIZE;
import static akkord.protocol.door.mqtt.packet.Property.MESSAGE_EXPIRY_INTERVAL;
import static akkord.protocol.door.mqtt.packet.Property.PAYLOAD_FORMAT_INDICATOR;
import static akkord.protocol.door.mqtt.packet.Property.REASON_STRING;
import static akkord.protocol.door.mqtt.packet.Property.RECEIVE_MAXIMUM;
import static akkord.protocol.door.mqtt.packet.Property.REQUEST_PROBLEM_INFORMATION;
import static akkord.protocol.door.mqtt.packet.Property.REQUEST_RESPONSE_INFORMATION;
import static akkord.protocol.door.mqtt.packet.Property.RESPONSE_TOPIC;
import static akkord.protocol.door.mqtt.packet.Property.SESSION_EXPIRY_INTERVAL;
import static akkord.protocol.door.mqtt.packet.Property.SUBSCRIPTION_IDENTIFIER;
import static akkord.protocol.door.mqtt.packet.Property.TOPIC_ALIAS;
import static akkord.protocol.door.mqtt.packet.Property.TOPIC_ALIAS_MAXIMUM;
import static akkord.protocol.door.mqtt.packet.Property.WILL_DELAY_INTERVAL;
import static akkord.protocol.door.mqtt.packet.ProtocolViolation.malformed;
import static akkord.protocol.door.mqtt.packet.ProtocolViolation.protocolError;

import akkord.protocol.door.mqtt.packet.ClientPacket.ClientLimits;
import akkord.protocol.door.mqtt.packet.ClientPacket.Filter;
import akkord.protocol.door.mqtt.packet.ClientPacket.RetainHandling;
import akkord.protocol.door.mqtt.packet.ClientPacket.Secret;
import akkord.protocol.door.mqtt.packet.ClientPacket.Will;
import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Decodes and validates the packets of one connection. The first must be CONNECT, which sets the version. */
public final class PacketReader {

    private static final Set<Property> OF_CONNECT = EnumSet.of(
            SESSION_EXPIRY_INTERVAL,
            RECEIVE_MAXIMUM,
            MAXIMUM_PACKET_SIZE,
            TOPIC_ALIAS_MAXIMUM,
            REQUEST_RESPONSE_INFORMATION,
            REQUEST_PROBLEM_INFORMATION,
            AUTHENTICATION_METHOD,
            AUTHENTICATION_DATA);
    private static final Set<Property> OF_WILL = ofMessageAnd(WILL_DELAY_INTERVAL);
    private static final Set<Property> OF_PUBLISH = ofMessageAnd(TOPIC_ALIAS);
    private static final Set<Property> OF_ACK = EnumSet.of(REASON_STRING);
    private static final Set<Property> OF_SUBSCRIBE = EnumSet.of(SUBSCRIPTION_IDENTIFIER);
    private static final Set<Property> OF_DISCONNECT = EnumSet.of(SESSION_EXPIRY_INTERVAL, REASON_STRING);

    /** Mosquitto's bridges add this to the protocol level of version 3, to ask for No Local and Retain As Published. */
    private static final int BRIDGE = 0x80;

    private final PacketLimits limits;
    private @Nullable Version version;
    private int incompleteBytes;
    private boolean isBridge;

    public PacketReader(PacketLimits limits) {
        this.limits = limits;
    }

    /** Null until the version in CONNECT has been read. */
    public @Nullable Version version() {
        return version;
    }

    /** The whole size of the packet for which {@link #read} last returned null; 0 if it is not known yet. */
    public int incompleteBytes() {
        return incompleteBytes;
    }

    /**
     * Takes the next packet from the buffer, or returns null and takes nothing if the packet is incomplete.
     *
     * @throws ProtocolViolation the reader must not be used again
     */
    public @Nullable ClientPacket read(ByteBuf in, long nowMillis) {
        incompleteBytes = 0;
        if (!in.isReadable()) return null;
        int start = in.readerIndex();
        int first = in.getUnsignedByte(start);
        if (version == null && first != PacketType.CONNECT.firstByte())
            throw protocolError(
                    "the first packet must be CONNECT; is this an MQTT client, with the port's TLS setting?");
        int length = 0;
        int headerBytes = 1;
        for (boolean hasMore = true; hasMore; headerBytes++) {
            if (headerBytes > Fields.VARIABLE_BYTES_MAX)
                throw malformed("the remaining length has more than four bytes");
            if (headerBytes == in.readableBytes()) return null;
            int next = in.getUnsignedByte(start + headerBytes);
            length |= (next & 0x7F) << (7 * (headerBytes - 1));
            hasMore = next >= 0x80;
        }
        checkSize(headerBytes + length);
        if (in.readableBytes() < headerBytes + length) {
            incompleteBytes = headerBytes + length;
            return null;
        }
        Fields body = new Fields(in.skipBytes(headerBytes).readSlice(length));
        ClientPacket packet = packet(first, body, nowMillis);
        if (body.hasMore()) throw malformed(PacketType.of(first) + " has bytes after its last field");
        return packet;
    }

    private void checkSize(int bytes) {
        int max = version == null ? limits.connectBytesMax() : limits.packetBytesMax();
        if (bytes > max)
            throw new ProtocolViolation(
                    ReasonCode.PACKET_TOO_LARGE,
                    "a packet of " + bytes + " bytes exceeds the limit of " + max + " (akkord.mqtt."
                            + (version == null ? "connect" : "packet") + "-size-max)");
    }

    private ClientPacket packet(int first, Fields in, long nowMillis) {
        PacketType type = PacketType.of(first);
        // A client of 3.1 sets DUP on a repeated PUBREL, SUBSCRIBE or UNSUBSCRIBE.
        int checked = version == Version.V3_1 ? first & ~0b1000 : first;
        if (type != PacketType.PUBLISH && checked != type.firstByte())
            throw malformed(type + " has reserved flags set");
        return switch (type) {
            case CONNECT -> connect(in);
            case PUBLISH -> publish(first, in, nowMillis);
            case PUBACK, PUBREC, PUBREL, PUBCOMP -> acknowledgement(type, in);
            case SUBSCRIBE -> subscribe(in);
            case UNSUBSCRIBE -> unsubscribe(in);
            case PINGREQ -> new ClientPacket.PingReq();
            case DISCONNECT -> disconnect(in);
            case AUTH -> throw protocolError("AUTH is not allowed without an authentication method");
            case RESERVED -> throw malformed("the packet type 0 is reserved");
            case CONNACK, SUBACK, UNSUBACK, PINGRESP -> throw protocolError("only a server sends " + type);
        };
    }

    private ClientPacket connect(Fields in) {
        if (version != null) throw protocolError("a connection sends CONNECT only once");
        Version own = readVersion(in);
        int flags = in.oneByte();
        boolean cleanStart = (flags & 0x02) != 0;
        boolean hasWill = (flags & 0x04) != 0;
        boolean hasPassword = (flags & 0x40) != 0;
        boolean hasUser = (flags & 0x80) != 0;
        if ((flags & 0x01) != 0) throw malformed("CONNECT has its reserved flag set");
        if (!hasWill && (flags & 0x38) != 0) throw malformed("CONNECT has a will's QoS or retain flag, but no will");
        if (hasPassword && !hasUser && own != Version.V5) throw malformed("CONNECT has a password, but no user name");
        int keepAliveSeconds = in.twoBytes();
        PropertyValues properties = properties(in, OF_CONNECT);
        if (properties.has(AUTHENTICATION_METHOD))
            throw new ProtocolViolation(
                    ReasonCode.BAD_AUTHENTICATION_METHOD,
                    "there is no enhanced authentication: send a user name and a password, or a token as the password");
        if (properties.has(AUTHENTICATION_DATA)) throw protocolError("CONNECT has authentication data, but no method");
        String clientId = in.text();
        Will will = hasWill ? will(flags, in) : null;
        String user = hasUser ? in.text() : "";
        Secret secret = hasUser || hasPassword ? new Secret(user, hasPassword ? in.binary() : ByteString.EMPTY) : null;
        long expirySeconds = own == Version.V5 || cleanStart
                ? properties.number(SESSION_EXPIRY_INTERVAL, 0)
                : ClientPacket.FOREVER_SECONDS;
        return new ClientPacket.Connect(
                own, clientId, cleanStart, keepAliveSeconds, expirySeconds, clientLimits(properties), will, secret);
    }

    private Version readVersion(Fields in) {
        String name = in.text();
        int level = in.oneByte();
        if (!name.equals("MQTT") && !name.equals("MQIsdp"))
            throw protocolError("the protocol name is " + Reason.quoted(name) + ", not \"MQTT\"");
        isBridge = level == BRIDGE + Version.V3_1.level() || level == BRIDGE + Version.V3_1_1.level();
        Version known = Version.ofLevel(isBridge ? level - BRIDGE : level)
                .filter(found -> (found == Version.V3_1) == name.equals("MQIsdp"))
                .orElseThrow(() -> new ProtocolViolation(
                        ReasonCode.UNSUPPORTED_PROTOCOL_VERSION,
                        "the protocol level " + level + " is not supported: use MQTT 3.1.1 or 5"));
        version = known;
        return known;
    }

    private static ClientLimits clientLimits(PropertyValues properties) {
        ClientLimits defaults = ClientLimits.DEFAULT;
        if (properties.values().isEmpty()) return defaults;
        return new ClientLimits(
                (int) properties.nonZero(RECEIVE_MAXIMUM, defaults.receiveMaximum()),
                properties.nonZero(MAXIMUM_PACKET_SIZE, defaults.packetBytesMax()),
                (int) properties.number(TOPIC_ALIAS_MAXIMUM, 0),
                properties.number(REQUEST_PROBLEM_INFORMATION, 1) == 1);
    }

    private Will will(int flags, Fields in) {
        PropertyValues properties = properties(in, OF_WILL);
        String topic = topicName(in.text());
        Message message =
                new Message(topic, in.binary(), qos(flags >> 3), (flags & 0x20) != 0, ofMessage(properties, 0), "");
        return new Will(
                message, properties.number(WILL_DELAY_INTERVAL, 0), properties.number(MESSAGE_EXPIRY_INTERVAL, 0));
    }

    private ClientPacket publish(int first, Fields in, long nowMillis) {
        int qos = qos(first >> 1);
        if (qos == 0 && (first & 0b1000) != 0) throw malformed("PUBLISH has the DUP flag at QoS 0");
        String topic = in.text();
        int packetId = qos == 0 ? 0 : packetId(in);
        PropertyValues properties = properties(in, OF_PUBLISH);
        int alias = (int) properties.number(TOPIC_ALIAS, 0);
        if (alias == 0 && properties.has(TOPIC_ALIAS))
            throw new ProtocolViolation(ReasonCode.TOPIC_ALIAS_INVALID, "a topic alias must not be 0");
        if (topic.isEmpty() && alias == 0) throw protocolError("PUBLISH has neither a topic nor a topic alias");
        if (!topic.isEmpty()) topicName(topic);
        long expirySeconds = properties.number(MESSAGE_EXPIRY_INTERVAL, 0);
        Message.Properties own = ofMessage(properties, expirySeconds == 0 ? 0 : nowMillis + 1000 * expirySeconds);
        return new ClientPacket.Publish(new Message(topic, in.rest(), qos, (first & 1) != 0, own, ""), packetId, alias);
    }

    private static Message.Properties ofMessage(PropertyValues properties, long expiresAtMillis) {
        if (properties.values().isEmpty() && properties.user().isEmpty()) return Message.Properties.NONE;
        String responseTopic = properties.text(RESPONSE_TOPIC);
        if (responseTopic != null && !TopicFilters.isName(responseTopic))
            throw protocolError("a response topic must not be empty or contain wildcards");
        return new Message.Properties(
                properties.number(PAYLOAD_FORMAT_INDICATOR, 0) == 1,
                expiresAtMillis,
                properties.text(CONTENT_TYPE),
                responseTopic,
                properties.binary(CORRELATION_DATA),
                List.copyOf(properties.user()));
    }

    private ClientPacket acknowledgement(PacketType type, Fields in) {
        int packetId = packetId(in);
        int code = reasonCode(in);
        if (version == Version.V5 && in.hasMore()) properties(in, OF_ACK);
        return switch (type) {
            case PUBACK -> new ClientPacket.PubAck(packetId);
            case PUBREC -> new ClientPacket.PubRec(packetId, code >= ReasonCode.FIRST_ERROR);
            case PUBREL -> new ClientPacket.PubRel(packetId);
            default -> new ClientPacket.PubComp(packetId);
        };
    }

    private ClientPacket subscribe(Fields in) {
        int packetId = packetId(in);
        int identifier = (int) properties(in, OF_SUBSCRIBE).nonZero(SUBSCRIPTION_IDENTIFIER, 0);
        List<Filter> filters = new ArrayList<>();
        do {
            String text = filter(in, filters.size());
            int options = in.oneByte();
            if ((options & (version == Version.V5 ? 0xC0 : 0xFC)) != 0)
                throw malformed("a subscription has reserved options set");
            if (options >> 4 == 3) throw protocolError("there is no retain handling 3");
            boolean noLocal = (options & 0x04) != 0;
            if (noLocal && TopicFilters.isShared(text))
                throw protocolError("a shared subscription cannot have No Local");
            filters.add(new Filter(
                    text,
                    qos(options),
                    noLocal || (isBridge && !TopicFilters.isShared(text)),
                    isBridge || (options & 0x08) != 0,
                    RetainHandling.values()[options >> 4]));
        } while (in.hasMore());
        return new ClientPacket.Subscribe(packetId, identifier, filters);
    }

    private ClientPacket unsubscribe(Fields in) {
        int packetId = packetId(in);
        properties(in, Set.of());
        List<String> filters = new ArrayList<>();
        do filters.add(filter(in, filters.size()));
        while (in.hasMore());
        return new ClientPacket.Unsubscribe(packetId, filters);
    }

    private String filter(Fields in, int earlier) {
        if (!in.hasMore()) throw protocolError("the packet has no topic filter");
        if (earlier == limits.filtersMax())
            throw new ProtocolViolation(
                    ReasonCode.QUOTA_EXCEEDED,
                    "a packet has at most " + limits.filtersMax() + " topic filters (akkord.mqtt.subscriptions-max)");
        return in.text();
    }

    private ClientPacket disconnect(Fields in) {
        int code = reasonCode(in);
        PropertyValues properties = in.hasMore() ? properties(in, OF_DISCONNECT) : PropertyValues.NONE;
        return new ClientPacket.Disconnect(
                code != 0,
                properties.has(SESSION_EXPIRY_INTERVAL)
                        ? OptionalLong.of(properties.number(SESSION_EXPIRY_INTERVAL, 0))
                        : OptionalLong.empty());
    }

    private int reasonCode(Fields in) {
        return version == Version.V5 && in.hasMore() ? in.oneByte() : 0;
    }

    private PropertyValues properties(Fields in, Set<Property> allowed) {
        return version == Version.V5
                ? PropertyValues.read(in, allowed, limits.userPropertiesMax())
                : PropertyValues.NONE;
    }

    private String topicName(String topic) {
        if (!TopicFilters.isName(topic))
            throw new ProtocolViolation(
                    ReasonCode.TOPIC_NAME_INVALID,
                    "the topic " + Reason.quoted(topic) + " is empty or contains a wildcard");
        if (TopicFilters.levelCount(topic) > limits.topicLevelsMax())
            throw new ProtocolViolation(
                    ReasonCode.TOPIC_NAME_INVALID,
                    "a topic has at most " + limits.topicLevelsMax() + " levels (akkord.mqtt.topic-levels-max)");
        return topic;
    }

    private static int packetId(Fields in) {
        int id = in.twoBytes();
        if (id == 0) throw protocolError("a packet identifier must not be 0");
        return id;
    }

    private static int qos(int bits) {
        if ((bits & 3) == 3) throw malformed("there is no QoS 3");
        return bits & 3;
    }

    private static Set<Property> ofMessageAnd(Property more) {
        return EnumSet.of(
                more,
                PAYLOAD_FORMAT_INDICATOR,
                MESSAGE_EXPIRY_INTERVAL,
                CONTENT_TYPE,
                RESPONSE_TOPIC,
                CORRELATION_DATA);
    }
}
