package akkord.protocol.door.mqtt.packet;

import akkord.protocol.door.mqtt.packet.ClientPacket.ClientLimits;
import akkord.protocol.door.mqtt.packet.Message.UserProperty;
import akkord.protocol.door.mqtt.packet.ServerPacket.ConnAck;
import akkord.protocol.door.mqtt.packet.ServerPacket.Publish;
import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.stream.Stream;

/** Encodes packets for one client. */
public record PacketWriter(Version version, ClientLimits limits) {

    /** More than the fixed header, the packet id, the reason code and the lengths of any packet with a reason string. */
    private static final int AROUND_REASON_BYTES = 16;

    private static final int SUBSCRIPTION_FAILED = 0x80;

    private static final List<PacketWriter> USUAL = Stream.of(Version.values())
            .map(version -> new PacketWriter(version, ClientLimits.DEFAULT))
            .toList();

    /** Clients without limits of their own share a writer. */
    public static PacketWriter of(Version version, ClientLimits limits) {
        return limits.equals(ClientLimits.DEFAULT) ? USUAL.get(version.ordinal()) : new PacketWriter(version, limits);
    }

    /** The encoded size, for the client's maximum packet size. */
    public long size(Publish packet) {
        int length = remainingLength(packet, propertiesLength(packet));
        return 1L + variableBytes(length) + length;
    }

    /** Writes nothing if the version has no such packet. */
    public void write(ServerPacket packet, long nowMillis, ByteBuf out) {
        if (packet instanceof Publish publish) publish(publish, nowMillis, out);
        else if (packet instanceof ServerPacket.PubAck ack) ack(PacketType.PUBACK, ack.packetId(), ack.reason(), out);
        else if (packet instanceof ServerPacket.PubRec ack) ack(PacketType.PUBREC, ack.packetId(), ack.reason(), out);
        else if (packet instanceof ServerPacket.PubRel ack)
            ack(PacketType.PUBREL, ack.packetId(), new Reason(ack.code(), ""), out);
        else if (packet instanceof ServerPacket.PubComp ack)
            ack(PacketType.PUBCOMP, ack.packetId(), new Reason(ack.code(), ""), out);
        else if (packet instanceof ServerPacket.PingResp)
            out.writeByte(PacketType.PINGRESP.firstByte()).writeByte(0);
        else if (packet instanceof ServerPacket.SubAck ack)
            codes(PacketType.SUBACK, ack.packetId(), ack.codes(), ack.text(), out);
        else if (packet instanceof ServerPacket.UnsubAck ack)
            codes(PacketType.UNSUBACK, ack.packetId(), isV5() ? ack.codes() : List.of(), "", out);
        else if (packet instanceof ConnAck accepted) accepted(accepted, out);
        else if (packet instanceof ServerPacket.ConnRefused refused) refused(refused.reason(), out);
        else disconnect(((ServerPacket.Disconnect) packet).reason(), out);
    }

    private void publish(Publish packet, long nowMillis, ByteBuf out) {
        head(packet, nowMillis, 0, out);
        out.writeBytes(packet.message().payload().asReadOnlyByteBuffer());
    }

    /** Writes all of the packet but its payload, which must follow. */
    public void writeHead(Publish packet, long nowMillis, ByteBuf out) {
        head(packet, nowMillis, packet.message().payload().size(), out);
    }

    /** @param laterBytes the part of the packet for which the buffer needs no room */
    private void head(Publish packet, long nowMillis, int laterBytes, ByteBuf out) {
        int propertiesLength = propertiesLength(packet);
        int length = remainingLength(packet, propertiesLength);
        out.ensureWritable(1 + Fields.VARIABLE_BYTES_MAX + length - laterBytes);
        out.writeByte(PacketType.PUBLISH.firstByte()
                | (packet.dup() ? 8 : 0)
                | packet.qos() << 1
                | (packet.retain() ? 1 : 0));
        variable(length, out);
        text(packet.omitsTopic() ? "" : packet.message().topic(), out);
        if (packet.qos() > 0) out.writeShort(packet.packetId());
        if (isV5()) variable(propertiesLength, out);
        if (propertiesLength > 0) properties(packet, nowMillis, out);
    }

    private int remainingLength(Publish packet, int propertiesLength) {
        return (packet.omitsTopic() ? 2 : textBytes(packet.message().topic()))
                + (packet.qos() > 0 ? 2 : 0)
                + (isV5() ? variableBytes(propertiesLength) + propertiesLength : 0)
                + packet.message().payload().size();
    }

    /** Must agree with {@link #properties}. */
    private int propertiesLength(Publish packet) {
        if (!isV5()) return 0;
        Message.Properties own = packet.message().properties();
        int length = (own.isText() ? 2 : 0) + (own.expiresAtMillis() != 0 ? 5 : 0) + (packet.topicAlias() != 0 ? 3 : 0);
        if (own.contentType() != null) length += 1 + textBytes(own.contentType());
        if (own.responseTopic() != null) length += 1 + textBytes(own.responseTopic());
        if (own.correlationData() != null) length += 3 + own.correlationData().size();
        for (UserProperty each : own.user()) length += 1 + textBytes(each.name()) + textBytes(each.value());
        for (int id : packet.subscriptionIds()) length += 1 + variableBytes(id);
        return length;
    }

    private static void properties(Publish packet, long nowMillis, ByteBuf out) {
        Message.Properties own = packet.message().properties();
        if (own.isText()) id(Property.PAYLOAD_FORMAT_INDICATOR, out).writeByte(1);
        if (own.expiresAtMillis() != 0) {
            long leftSeconds = Math.max(1, (own.expiresAtMillis() - nowMillis + 999) / 1000);
            id(Property.MESSAGE_EXPIRY_INTERVAL, out)
                    .writeInt((int) Math.min(leftSeconds, ClientPacket.FOREVER_SECONDS));
        }
        if (packet.topicAlias() != 0) id(Property.TOPIC_ALIAS, out).writeShort(packet.topicAlias());
        if (own.contentType() != null) text(own.contentType(), id(Property.CONTENT_TYPE, out));
        if (own.responseTopic() != null) text(own.responseTopic(), id(Property.RESPONSE_TOPIC, out));
        ByteString correlation = own.correlationData();
        if (correlation != null)
            id(Property.CORRELATION_DATA, out)
                    .writeShort(correlation.size())
                    .writeBytes(correlation.asReadOnlyByteBuffer());
        for (UserProperty each : own.user()) {
            text(each.name(), id(Property.USER_PROPERTY, out));
            text(each.value(), out);
        }
        for (int identifier : packet.subscriptionIds()) variable(identifier, id(Property.SUBSCRIPTION_IDENTIFIER, out));
    }

    private void ack(PacketType type, int packetId, Reason reason, ByteBuf out) {
        if (!isV5() || reason.code() == ReasonCode.SUCCESS) {
            out.writeByte(type.firstByte()).writeByte(2).writeShort(packetId);
            return;
        }
        ByteBuf body =
                Unpooled.buffer().writeShort(packetId).writeByte(reason.code().value());
        reasonString(limits.wantsReasonStrings() ? reason.text() : "", 0, body);
        packet(type, body, out);
    }

    private void codes(PacketType type, int packetId, List<ReasonCode> codes, String text, ByteBuf out) {
        ByteBuf body = Unpooled.buffer().writeShort(packetId);
        if (isV5()) reasonString(limits.wantsReasonStrings() ? text : "", codes.size(), body);
        for (ReasonCode code : codes) body.writeByte(isV5() || !code.isError() ? code.value() : SUBSCRIPTION_FAILED);
        packet(type, body, out);
    }

    private void accepted(ConnAck ack, ByteBuf out) {
        ByteBuf body = Unpooled.buffer()
                .writeBoolean(ack.sessionPresent() && version != Version.V3_1)
                .writeByte(0);
        if (isV5()) {
            ByteBuf own = Unpooled.buffer();
            id(Property.RECEIVE_MAXIMUM, own).writeShort(ack.receiveMaximum());
            id(Property.MAXIMUM_PACKET_SIZE, own).writeInt(ack.packetBytesMax());
            id(Property.TOPIC_ALIAS_MAXIMUM, own).writeShort(ack.topicAliasMaximum());
            if (!ack.assignedClientId().isEmpty())
                text(ack.assignedClientId(), id(Property.ASSIGNED_CLIENT_IDENTIFIER, own));
            if (ack.keepAliveSeconds() >= 0) id(Property.SERVER_KEEP_ALIVE, own).writeShort(ack.keepAliveSeconds());
            if (ack.sessionExpirySeconds() >= 0)
                id(Property.SESSION_EXPIRY_INTERVAL, own).writeInt((int) ack.sessionExpirySeconds());
            variable(own.readableBytes(), body);
            body.writeBytes(own);
        }
        packet(PacketType.CONNACK, body, out);
    }

    private void refused(Reason reason, ByteBuf out) {
        int code = isV5() ? reason.code().value() : returnCode(reason.code());
        if (code == 0) return;
        ByteBuf body = Unpooled.buffer().writeByte(0).writeByte(code);
        if (isV5()) reasonString(reason.text(), 0, body);
        packet(PacketType.CONNACK, body, out);
    }

    /** The return codes of version 3. 0 if there is none, so that the connection is only closed. */
    private static int returnCode(ReasonCode code) {
        return switch (code) {
            case UNSUPPORTED_PROTOCOL_VERSION -> 1;
            case CLIENT_IDENTIFIER_NOT_VALID -> 2;
            case SERVER_UNAVAILABLE, SERVER_BUSY, QUOTA_EXCEEDED -> 3;
            case BAD_USER_NAME_OR_PASSWORD -> 4;
            case NOT_AUTHORIZED -> 5;
            default -> 0;
        };
    }

    private void disconnect(Reason reason, ByteBuf out) {
        if (!isV5()) return;
        ByteBuf body = Unpooled.buffer().writeByte(reason.code().value());
        reasonString(reason.text(), 0, body);
        packet(PacketType.DISCONNECT, body, out);
    }

    /** Writes a list of properties. It is empty if the text would make the packet too large for the client. */
    private void reasonString(String text, int otherBytes, ByteBuf body) {
        if (text.isEmpty() || (long) AROUND_REASON_BYTES + otherBytes + textBytes(text) > limits.packetBytesMax()) {
            body.writeByte(0);
            return;
        }
        variable(1 + textBytes(text), body);
        text(text, id(Property.REASON_STRING, body));
    }

    private boolean isV5() {
        return version == Version.V5;
    }

    private static void packet(PacketType type, ByteBuf body, ByteBuf out) {
        variable(body.readableBytes(), out.writeByte(type.firstByte()));
        out.writeBytes(body);
    }

    private static ByteBuf id(Property property, ByteBuf out) {
        return out.writeByte(property.id);
    }

    private static void text(String text, ByteBuf out) {
        int bytes = ByteBufUtil.utf8Bytes(text);
        ByteBufUtil.reserveAndWriteUtf8(out.writeShort(bytes), text, bytes);
    }

    private static int textBytes(String text) {
        return 2 + ByteBufUtil.utf8Bytes(text);
    }

    private static void variable(int value, ByteBuf out) {
        int rest = value;
        for (; rest >= 0x80; rest >>>= 7) out.writeByte((rest & 0x7F) | 0x80);
        out.writeByte(rest);
    }

    private static int variableBytes(int value) {
        return value < 1 << 7 ? 1 : value < 1 << 14 ? 2 : value < 1 << 21 ? 3 : 4;
    }
}
