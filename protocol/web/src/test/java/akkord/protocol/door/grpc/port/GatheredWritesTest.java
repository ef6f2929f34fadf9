package akkord.protocol.door.grpc.port;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorSystem;
import akka.stream.Attributes;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.SinkQueueWithCancel;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class GatheredWritesTest {

    private static final int FRAME_BYTES = (16 << 10) + FrameHeads.HEAD_BYTES;
    private static final List<ByteString> FRAMES =
            IntStream.range(0, 200).mapToObj(GatheredWritesTest::frame).toList();

    private static ActorSystem system;

    @BeforeAll
    static void start() {
        system = ActorSystem.create("gathered-writes");
    }

    @AfterAll
    static void stop() {
        system.terminate();
    }

    @Test
    void framesAreJoinedInOrderWithinOneDirectBuffer() {
        List<ByteString> writes = writes(true);
        assertThat(joined(writes)).isEqualTo(joined(FRAMES));
        assertThat(writes.stream().mapToInt(ByteString::size).max()).hasValue(7 * FRAME_BYTES);
    }

    @Test
    void withoutMemoryEachFrameIsWrittenAlone() {
        assertThat(writes(false)).isEqualTo(FRAMES);
    }

    /** The socket asks for one write at a time, from outside the stream. */
    private static List<ByteString> writes(boolean hasMemory) {
        SinkQueueWithCancel<ByteString> socket = Source.from(FRAMES)
                .via(new GatheredWrites(() -> hasMemory))
                .runWith(Sink.<ByteString>queue().withAttributes(Attributes.inputBuffer(1, 1)), system);
        return Stream.generate(() -> socket.pull().toCompletableFuture().join())
                .takeWhile(Optional::isPresent)
                .map(Optional::get)
                .toList();
    }

    private static ByteString frame(int number) {
        byte[] bytes = new byte[FRAME_BYTES];
        Arrays.fill(bytes, (byte) number);
        return ByteString.fromArrayUnsafe(bytes);
    }

    private static byte[] joined(List<ByteString> parts) {
        return parts.stream()
                .reduce(ByteString.emptyByteString(), ByteString::concat)
                .toArray();
    }
}
