package akkord.protocol.door.grpc.port;

import static org.assertj.core.api.Assertions.assertThat;

import akka.util.ByteString;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class HeaderBlockBoundTest {
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int CONTINUATION = 9;
    private static final int END = 4;

    private static ByteString frame(int type, int flags, int length) {
        byte[] bytes = new byte[9 + length];
        Arrays.fill(bytes, (byte) 1);
        ByteBuffer.wrap(bytes).putInt(length << 8 | type).put((byte) flags);
        return ByteString.fromArray(bytes);
    }

    /** The same however the network cuts it. */
    private static void assertAdmitted(boolean expected, ByteString... frames) {
        ByteString all =
                Stream.of(frames).reduce(ByteString.fromArray(new byte[24]), (some, more) -> some.concat(more));
        for (int cut = 1; cut <= all.size(); cut++) {
            HeaderBlockBound bound = new HeaderBlockBound(100);
            boolean admitted = true;
            for (int at = 0; at < all.size(); at += cut) admitted = bound.admits(all.slice(at, at + cut));
            assertThat(admitted).as("in parts of %d", cut).isEqualTo(expected);
        }
    }

    @Test
    void blocksWithinTheBoundAndDataOfAnySizePass() {
        assertAdmitted(
                true,
                frame(HEADERS, END, 91),
                frame(DATA, 0, 700),
                frame(HEADERS, 0, 41),
                frame(CONTINUATION, END, 41),
                frame(HEADERS, END, 91));
    }

    @Test
    void continuationsCountTogetherAlsoWithOtherFramesBetweenThem() {
        assertAdmitted(false, frame(HEADERS, 0, 41), frame(CONTINUATION, END, 42), frame(HEADERS, END, 1));
        assertAdmitted(false, frame(HEADERS, 0, 41), frame(77, END, 0), frame(CONTINUATION, 0, 41));
        assertAdmitted(false, frame(HEADERS, 0, 80), frame(CONTINUATION, 0, 0), frame(CONTINUATION, 0, 0));
    }

    @Test
    void aFrameIsRefusedForWhatItAnnounces() {
        assertAdmitted(false, frame(HEADERS, END, 70_000).take(9));
    }
}
