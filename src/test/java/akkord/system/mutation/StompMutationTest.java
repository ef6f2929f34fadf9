package akkord.system.mutation;

import akkord.protocol.door.stomp.destination.Destination;
import akkord.protocol.door.stomp.frame.FrameDecoder;
import akkord.protocol.door.stomp.frame.FrameLimits;
import akkord.protocol.door.stomp.frame.StompException;
import akkord.protocol.door.stomp.frame.Version;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Execution(ExecutionMode.CONCURRENT)
class StompMutationTest {

    @ParameterizedTest
    @EnumSource
    void framesThatArriveInTwoParts(Version version) throws Exception {
        List<byte[]> frames = Mutator.text(
                "CONNECT\naccept-version:1.2\nhost:/\n\n\0\n\nSUBSCRIBE\nid:1\ndestination:/topic/a.*\n\n\0",
                "SEND\ndestination:/queue/a\nk\\c:v\\n\\\\\ncontent-length:3\nreceipt:7\n\na\0b\0ACK\nid:1\n\n\0");
        Mutator.check(frames, StompException.class, input -> {
            FrameDecoder decoder = new FrameDecoder(new FrameLimits(64 << 10, 256, 1 << 20));
            decoder.useVersion(version);
            ByteBuf in = Unpooled.wrappedBuffer(input);
            for (ByteBuf part : List.of(in.readSlice(input.length / 2), in)) {
                decoder.append(part);
                while (decoder.next() != null) continue;
            }
        });
    }

    @Test
    void destinations() throws Exception {
        Mutator.checkText(
                List.of("/queue/a%2Fb", "/topic/a.*.#", "/exchange/e/key", "/amq/queue/q", "/log/orders"),
                StompException.class,
                Destination::parse);
    }
}
