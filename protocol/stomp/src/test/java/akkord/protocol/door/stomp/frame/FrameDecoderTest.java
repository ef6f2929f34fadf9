package akkord.protocol.door.stomp.frame;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class FrameDecoderTest {

    private static final FrameLimits LIMITS = new FrameLimits(6000, 8, 9000);
    private static final String CHARACTERS = "ab :\\\n\rcnä😀";
    private static final int ROUNDS = 3000;

    private final long seed = Long.getLong("seed", System.nanoTime());
    private final Random random = new Random(seed);

    @Test
    void eachVersionHasItsOwnEscapes() {
        String frame = "SEND\na\\cb:c\\\\d:e\\n\n\n\0";

        assertThat(only(Version.V1_0, frame).headers()).containsExactly(entry("a\\cb", "c\\\\d:e\\n"));
        assertThat(only(Version.V1_1, frame).headers()).containsExactly(entry("a:b", "c\\d:e\n"));
        assertThat(only(Version.V1_2, "SEND\na:\\r\n\n\0").header("a")).isEqualTo("\r");
        assertRefused(Version.V1_1, "SEND\na:\\r\n\n\0", "escape");
        assertRefused(Version.V1_2, "SEND\na:b\\\n\n\0", "escape");
    }

    @Test
    void connectHasNoEscapesButTheFrameRightBehindItHas() {
        FrameDecoder decoder = new FrameDecoder(LIMITS);
        decoder.append(Unpooled.copiedBuffer("CONNECT\npasscode:a\\c\\x\n\n\0SEND\nh:a\\c\n\n\0", ISO_8859_1));

        assertThat(decoder.next().header("passcode")).isEqualTo("a\\c\\x");
        decoder.useVersion(Version.V1_2);
        assertThat(decoder.next().header("h")).isEqualTo("a:");
    }

    @Test
    void theFirstOfRepeatedHeadersCountsAndSpacesStay() {
        assertThat(only(Version.V1_2, "\n\r\nSEND\r\na: 1 \r\na:2\r\nb:\r\n\r\nx\0\n")
                        .headers())
                .containsExactly(entry("a", " 1 "), entry("b", ""));
    }

    @Test
    void aBodyWithAContentLengthMayHoldNul() {
        assertThat(only(Version.V1_2, "SEND\ncontent-length:3\n\na\0b\0").body().toByteArray())
                .containsExactly('a', 0, 'b');
    }

    @Test
    void aFrameAboveALimitIsRefusedBeforeItEnds() {
        assertThat(only(Version.V1_2, "SEND\n\n" + "x".repeat(9000) + "\0")
                        .body()
                        .size())
                .isEqualTo(9000);
        assertRefused(Version.V1_2, "SEND\n\n" + "x".repeat(9001), "body-size-max");
        assertRefused(Version.V1_2, "SEND\ncontent-length:9001\n\n", "body-size-max");
        assertRefused(Version.V1_2, "SEND\na:" + "x".repeat(6000), "headers-size-max");
        assertRefused(Version.V1_2, "SEND\n" + "a:b\n".repeat(9), "headers-max");
        assertRefused(Version.V1_2, "x".repeat(17), "no command");
    }

    @Test
    void aMalformedFrameIsRefusedWithItsCause() {
        assertRefused(Version.V1_2, "GET / HTTP/1.1\r\n", "\"GET / HTTP/1.1\" is no command");
        assertRefused(Version.V1_2, "SEND\nno colon\n", "name:value");
        assertRefused(Version.V1_2, "SEND\na:b\0", "blank line");
        assertRefused(Version.V1_2, "SEND\na:ÿ\n", "UTF-8");
        assertRefused(Version.V1_2, "SEND\ncontent-length:-1\n\n", "content-length");
        assertRefused(Version.V1_2, "SEND\ncontent-length:1\n\nab\0", "longer than its content-length");
    }

    @Test
    void theMemoryToReserveCoversTheWholeFrame() {
        FrameDecoder decoder = decoder(Version.V1_2);
        decoder.append(Unpooled.copiedBuffer("SEND\ncontent-length:8000\n\n", ISO_8859_1));
        assertThat(decoder.next()).isNull();
        assertThat(decoder.expectedBytes()).isEqualTo(26 + 8000 + 1);

        decoder.append(Unpooled.wrappedBuffer(new byte[8001]));
        assertThat(decoder.next()).isNotNull();
        assertThat(decoder.next()).isNull();
        assertThat(decoder.expectedBytes()).isZero();
    }

    @Test
    void randomFramesSurviveEncodingAndAnySplit() {
        for (int round = 0; round < ROUNDS; round++) {
            List<Frame> sent = new ArrayList<>();
            byte[] bytes = randomFrames(sent);

            assertThat(decode(bytes, 1 + random.nextInt(200)))
                    .as("-Dseed=%d", seed)
                    .isEqualTo(sent);
        }
    }

    /** Any other exception fails the test. */
    @Test
    void damagedFramesGiveTheSameFramesAndRefusalHoweverTheyAreSplit() {
        int refused = 0;
        for (int round = 0; round < ROUNDS; round++) {
            byte[] bytes = randomFrames(new ArrayList<>());
            for (int damage = random.nextInt(3); damage >= 0; damage--)
                bytes[random.nextInt(Math.min(bytes.length, 300))] =
                        (byte) (random.nextBoolean() ? random.nextInt(256) : "\0\n\r:\\9".charAt(random.nextInt(6)));

            List<Object> whole = decode(bytes, Integer.MAX_VALUE);
            assertThat(decode(bytes, 1 + random.nextInt(50)))
                    .as("-Dseed=%d", seed)
                    .isEqualTo(whole);
            if (whole.stream().anyMatch(String.class::isInstance)) refused++;
        }
        assertThat(refused).as("-Dseed=%d", seed).isBetween(ROUNDS / 10, ROUNDS - 1);
    }

    private byte[] randomFrames(List<Frame> frames) {
        ByteArrayOutputStream wire = new ByteArrayOutputStream();
        for (int count = 1 + random.nextInt(4); count > 0; count--) {
            Command command = Command.values()[random.nextInt(Command.values().length)];
            FrameEncoder encoder = new FrameEncoder(Version.V1_2, command.name());
            Map<String, String> headers = new LinkedHashMap<>();
            for (int header = random.nextInt(6); header > 0; header--) headers.put(header + text(), text());
            headers.forEach(encoder::header);
            byte[] body = new byte[random.nextInt(random.nextInt(20) == 0 ? LIMITS.bodyBytesMax() : 40)];
            random.nextBytes(body);
            boolean hasLength = body.length > 0 || random.nextBoolean();
            if (hasLength) headers.put("content-length", Integer.toString(body.length));
            UnpooledByteBufAllocator memory = new UnpooledByteBufAllocator(false);
            byte[] frame = ByteBufUtil.getBytes(
                    hasLength ? encoder.withBody(memory, ByteString.copyFrom(body)) : encoder.withoutBody(memory));
            frames.add(new Frame(command, headers, ByteString.copyFrom(body), frame.length));
            wire.writeBytes(frame);
            wire.writeBytes("\n".repeat(random.nextInt(3)).getBytes(ISO_8859_1));
        }
        return wire.toByteArray();
    }

    private String text() {
        int[] all = CHARACTERS.codePoints().toArray();
        StringBuilder text = new StringBuilder();
        random.ints(random.nextInt(8), 0, all.length).forEach(index -> text.appendCodePoint(all[index]));
        return text.toString();
    }

    /** The frames, and then the message of the refusal if there is one. */
    private List<Object> decode(byte[] bytes, int pieceBytes) {
        FrameDecoder decoder = decoder(Version.V1_2);
        List<Object> results = new ArrayList<>();
        try {
            for (long at = 0; at < bytes.length; at += pieceBytes) {
                decoder.append(Unpooled.wrappedBuffer(bytes, (int) at, (int) Math.min(pieceBytes, bytes.length - at)));
                boolean isLast = at + pieceBytes >= bytes.length;
                // A connection that waits goes on receiving without decoding.
                if (!isLast && random.nextInt(4) == 0) continue;
                for (Frame frame = decoder.next(); frame != null; frame = decoder.next()) results.add(frame);
                assertThat(decoder.expectedBytes()).isGreaterThanOrEqualTo(decoder.bufferedBytes());
            }
        } catch (StompException refusal) {
            results.add(refusal.getMessage());
        }
        return results;
    }

    private static FrameDecoder decoder(Version version) {
        FrameDecoder decoder = new FrameDecoder(LIMITS);
        decoder.useVersion(version);
        return decoder;
    }

    private static Frame only(Version version, String bytes) {
        FrameDecoder decoder = decoder(version);
        decoder.append(Unpooled.copiedBuffer(bytes, ISO_8859_1));
        Frame frame = decoder.next();
        assertThat(decoder.next()).isNull();
        return frame;
    }

    private static void assertRefused(Version version, String bytes, String cause) {
        assertThatThrownBy(() -> only(version, bytes))
                .isInstanceOf(StompException.class)
                .hasMessageContaining(cause);
    }
}
