package akkord.protocol.door.mqtt.packet;

import static akkord.protocol.door.mqtt.packet.ReasonCode.MALFORMED_PACKET;
import static akkord.protocol.door.mqtt.packet.ReasonCode.PROTOCOL_ERROR;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import akkord.protocol.door.mqtt.packet.ClientPacket.ClientLimits;
import akkord.protocol.door.mqtt.packet.Message.UserProperty;
import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class PacketReaderTest {

    private static final PacketLimits LIMITS = new PacketLimits(100_000, 200, 4, 2, 2);
    private static final String V4 = "10 0d 0004 4d515454 04 02 0000 0001 61 ";
    private static final String V5 = "10 0e 0004 4d515454 05 02 0000 00 0001 61 ";

    static Stream<Arguments> violations() {
        return Stream.of(
                arguments("PINGREQ before CONNECT", "c0 00", PROTOCOL_ERROR),
                arguments("a large CONNECT", "10 ff01", ReasonCode.PACKET_TOO_LARGE),
                arguments("a reserved flag in CONNECT", "10 0d 0004 4d515454 04 03 0000 0001 61", MALFORMED_PACKET),
                arguments("a will's QoS without a will", "10 0d 0004 4d515454 04 0a 0000 0001 61", MALFORMED_PACKET),
                arguments("a receive maximum of 0", "10 11 0004 4d515454 05 02 0000 03 210000 0001 61", PROTOCOL_ERROR),
                arguments(
                        "enhanced authentication",
                        "10 12 0004 4d515454 05 02 0000 04 15000178 0001 61",
                        ReasonCode.BAD_AUTHENTICATION_METHOD),
                arguments("a second CONNECT", V4 + V4, PROTOCOL_ERROR),
                arguments("a length of five bytes", V4 + "30 ffffffff01", MALFORMED_PACKET),
                arguments("QoS 3", V4 + "36 05 0001 61 0001", MALFORMED_PACKET),
                arguments("DUP at QoS 0", V4 + "38 03 0001 61", MALFORMED_PACKET),
                arguments("the packet id 0", V4 + "32 05 0001 61 0000", PROTOCOL_ERROR),
                arguments("a surrogate in a topic", V4 + "30 05 0003 eda080", MALFORMED_PACKET),
                arguments("U+0000 in a topic", V4 + "30 03 0001 00", MALFORMED_PACKET),
                arguments("a topic that is cut off", V4 + "30 03 0009 61", MALFORMED_PACKET),
                arguments("too many levels", V4 + "30 06 0004 2f2f2f2f", ReasonCode.TOPIC_NAME_INVALID),
                arguments("a repeated property", V5 + "30 08 0001 61 04 0101 0101", PROTOCOL_ERROR),
                arguments("a subscription identifier in PUBLISH", V5 + "30 06 0001 61 02 0b01", MALFORMED_PACKET),
                arguments("a wildcard in a response topic", V5 + "30 08 0001 61 04 08000123", PROTOCOL_ERROR),
                arguments(
                        "too many user properties",
                        V5 + "30 13 0001 61 0f 2600000000 2600000000 2600000000",
                        ReasonCode.QUOTA_EXCEEDED),
                arguments("SUBSCRIBE with wrong flags", V4 + "80 06 0001 0001 61 00", MALFORMED_PACKET),
                arguments("SUBSCRIBE without a filter", V4 + "82 02 0001", PROTOCOL_ERROR),
                arguments("options of version 5 in version 3", V4 + "82 06 0001 0001 61 04", MALFORMED_PACKET),
                arguments("retain handling 3", V5 + "82 07 0001 00 0001 61 30", PROTOCOL_ERROR),
                arguments("bytes after PINGREQ", V4 + "c0 01 00", MALFORMED_PACKET),
                arguments("a server's packet", V5 + "d0 00", PROTOCOL_ERROR));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("violations")
    void aViolationHasItsReasonCode(String name, String hex, ReasonCode code) {
        ByteBuf bytes = bytes(hex);
        PacketReader reader = new PacketReader(LIMITS);

        ProtocolViolation violation = catchThrowableOfType(ProtocolViolation.class, () -> readAll(reader, bytes));

        assertThat(violation).isNotNull();
        assertThat(violation.reason().code()).isEqualTo(code);
    }

    @Test
    void aWrittenMessageIsReadBackFromSingleBytes() {
        Message.Properties properties = new Message.Properties(
                true,
                5000,
                "text/plain",
                "reply",
                ByteString.copyFromUtf8("\0"),
                List.of(new UserProperty("größe", "😀")));
        Message message = new Message("a/ü", ByteString.copyFrom(new byte[20_000]), 1, true, properties, "");
        ServerPacket.Publish packet = new ServerPacket.Publish(message, 1, true, false, 7, List.of(), 3, false);
        PacketWriter writer = new PacketWriter(Version.V5, ClientLimits.DEFAULT);
        ByteBuf whole = bytes(V5);
        int connectBytes = whole.readableBytes();
        writer.write(packet, 0, whole);
        assertThat(writer.size(packet)).isEqualTo(whole.readableBytes() - connectBytes);

        PacketReader reader = new PacketReader(LIMITS);
        ByteBuf arrived = Unpooled.buffer();
        List<ClientPacket> read = new ArrayList<>();
        while (whole.isReadable()) read.addAll(readAll(reader, arrived.writeByte(whole.readByte())));

        assertThat(read).hasSize(2).last().isEqualTo(new ClientPacket.Publish(message, 7, 3));
    }

    @Test
    void aMessageIsTheSameAfterBeingARecord() {
        List<UserProperty> user = Stream.of("mqtt-qos", "mqtt-user-x", "reply-to", "plain", "")
                .map(name -> new UserProperty(name, "0"))
                .toList();
        Message.Properties properties =
                new Message.Properties(true, 99, "", "r", ByteString.copyFrom(new byte[] {-1}), user);
        Message message = new Message("a/b", ByteString.EMPTY, 1, true, properties, "client");

        var record = MessageRecords.record(message);

        assertThat(MessageRecords.message("a/b", record.valueOrEmpty(), record.headers()))
                .isEqualTo(message);
    }

    private static List<ClientPacket> readAll(PacketReader reader, ByteBuf bytes) {
        List<ClientPacket> packets = new ArrayList<>();
        for (ClientPacket next = reader.read(bytes, 0); next != null; next = reader.read(bytes, 0)) packets.add(next);
        return packets;
    }

    private static ByteBuf bytes(String hex) {
        return Unpooled.buffer().writeBytes(HexFormat.of().parseHex(hex.replace(" ", "")));
    }
}
