package akkord.protocol.door.amqp.v091.frame;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class CommandDecoderTest {

    private static final int FRAME_BYTES = 4096;
    private static final FrameLimits LIMITS = new FrameLimits(FRAME_BYTES, 20_000, 30_000, 8);

    private final ByteBuf wire = Unpooled.buffer();
    private final FrameWriter frames = new FrameWriter(wire);

    @Test
    void aMessageKeepsItsPropertiesAndTypesHoweverItsBytesAreSplit() {
        Content sent = new Content(allProperties(), ByteString.copyFromUtf8("größe".repeat(2_000)));
        publish(1).content(1, sent, FRAME_BYTES);
        CommandDecoder decoder = decoder();
        ByteBuf arrived = Unpooled.buffer();
        List<Command> commands = new ArrayList<>();

        while (wire.isReadable()) commands.addAll(all(decoder, arrived.writeByte(wire.readByte())));

        assertThat(commands).extracting(Command::content).containsExactly(sent);
        assertThat(commands.get(0).method()).isEqualTo(new Method.Publish("logs", "key", true, false));
        assertThat(decoder.expectedBytes()).isZero();
    }

    @Test
    void theFramesOfTwoChannelsMayBeInterleaved() {
        publish(1);
        header(1, 2);
        publish(2);
        frame(FrameType.BODY, 1, new byte[] {'a'});
        header(2, 0);
        frames.heartbeat();
        frame(FrameType.BODY, 1, new byte[] {'b'});

        List<Command> commands = all(decoder(), wire);

        assertThat(commands).extracting(Command::channel).containsExactly(2, 1);
        assertThat(commands.get(1).content()).isEqualTo(new Content(Properties.NONE, ByteString.copyFromUtf8("ab")));
    }

    @Test
    void aBodyAboveTheLimitIsReportedAtItsHeaderAndSkipped() {
        publish(1).content(1, new Content(Properties.NONE, ByteString.copyFrom(new byte[20_001])), FRAME_BYTES);
        frames.method(1, MethodId.TX_SELECT, fields -> {});
        CommandDecoder decoder = decoder();

        List<Command> commands = all(decoder, wire);

        assertThat(commands).extracting(Command::id).containsExactly(MethodId.BASIC_PUBLISH, MethodId.TX_SELECT);
        assertThat(commands.get(0).content()).isNull();
        assertThat(decoder.expectedBytes()).isZero();
    }

    @Test
    void messagesThatArriveAtOnceAreLimitedTogether() {
        publish(1);
        header(1, 20_000);
        publish(2);
        header(2, 20_000);

        assertRefused("RESOURCE_ERROR");
    }

    @Test
    void aFrameAboveTheLimitIsRefusedBeforeItArrives() {
        wire.writeByte(FrameType.METHOD).writeShort(1).writeInt(-1);

        assertRefused("FRAME_ERROR - a frame has 4294967295 bytes, and the limit is 4096");
    }

    @Test
    void deeplyNestedTablesAreRefused() {
        Object nested = List.of(1);
        for (int depth = 0; depth < 7; depth++) nested = List.of(nested);
        Map<String, Object> table = Map.of("deep", nested);
        frames.method(
                1,
                MethodId.QUEUE_DECLARE,
                fields -> fields.shortInt(0).shortString("q").octet(0).table(table));

        assertRefused("SYNTAX_ERROR - tables and arrays are nested more than 8 deep");
    }

    @Test
    void aMethodInTheMiddleOfAMessageIsUnexpected() {
        publish(1);
        publish(1);

        assertRefused("UNEXPECTED_FRAME");
    }

    @Test
    void aShortStringIsCutBetweenCharacters() {
        new FieldWriter(wire).shortString("ü".repeat(200));

        assertThat(new FieldReader(wire, 1).shortString()).isEqualTo("ü".repeat(127));
    }

    @Test
    void damagedInputYieldsCommandsOrAReplyCode() {
        long seed = Long.getLong("seed", System.nanoTime());
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        publish(1).content(1, new Content(allProperties(), ByteString.copyFromUtf8("body")), FRAME_BYTES);
        for (MethodId id : MethodId.values())
            if (id != MethodId.BASIC_PUBLISH && id != MethodId.NONE)
                frames.method(2, id, fields -> fields.longLong(0).longLong(0));
        byte[] valid = ByteBufUtil.getBytes(wire);
        Set<ReplyCode> seen = new HashSet<>();

        for (int round = 0; round < 20_000; round++) {
            byte[] damaged = valid.clone();
            for (int change = random.nextInt(4); change >= 0; change--)
                damaged[random.nextInt(damaged.length)] = (byte) random.nextInt(random.nextBoolean() ? 4 : 256);
            try {
                all(decoder(), Unpooled.wrappedBuffer(damaged));
            } catch (AmqpException refused) {
                seen.add(refused.code());
            }
        }

        assertThat(seen).contains(ReplyCode.FRAME_ERROR, ReplyCode.SYNTAX_ERROR, ReplyCode.UNEXPECTED_FRAME);
    }

    private static Properties allProperties() {
        Map<String, @Nullable Object> headers = new LinkedHashMap<>();
        headers.put("null", null);
        headers.put("numbers", List.of((byte) -1, (short) -2, -3, -4L, 1.5f, 2.5, new BigDecimal("-12.34")));
        headers.put("table", new TreeMap<>(Map.of("time", Instant.ofEpochSecond(1_700_000_000), "flag", true)));
        headers.put("bytes", ByteString.copyFrom(new byte[] {0, -1}));
        return new Properties("text/plain", "gzip", headers, 2, 9, "c", "r", "100", "m", 17L, "t", "u", "a", "x", null);
    }

    private void assertRefused(String text) {
        assertThatThrownBy(() -> all(decoder(), wire)).hasMessageStartingWith(text);
    }

    private FrameWriter publish(int channel) {
        return frames.method(channel, MethodId.BASIC_PUBLISH, fields -> fields.shortInt(0)
                .shortString("logs")
                .shortString("key")
                .octet(1));
    }

    private void header(int channel, long bodyBytes) {
        ByteBuf payload = Unpooled.buffer().writeShort(MethodId.BASIC_CLASS).writeShort(0);
        frame(
                FrameType.HEADER,
                channel,
                ByteBufUtil.getBytes(payload.writeLong(bodyBytes).writeShort(0)));
    }

    private void frame(int type, int channel, byte[] payload) {
        wire.writeByte(type)
                .writeShort(channel)
                .writeInt(payload.length)
                .writeBytes(payload)
                .writeByte(FrameType.END);
    }

    private static CommandDecoder decoder() {
        CommandDecoder decoder = new CommandDecoder(LIMITS);
        decoder.tune(FRAME_BYTES, 10);
        decoder.acceptContent();
        return decoder;
    }

    private static List<Command> all(CommandDecoder decoder, ByteBuf input) {
        List<Command> commands = new ArrayList<>();
        for (Command next = decoder.next(input); next != null; next = decoder.next(input)) commands.add(next);
        return commands;
    }
}
