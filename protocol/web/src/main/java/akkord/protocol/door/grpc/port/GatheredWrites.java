package akkord.protocol.door.grpc.port;

import akka.stream.Attributes;
import akka.stream.FlowShape;
import akka.stream.Inlet;
import akka.stream.Outlet;
import akka.stream.stage.AbstractInHandler;
import akka.stream.stage.AbstractOutHandler;
import akka.stream.stage.GraphStage;
import akka.stream.stage.GraphStageLogic;
import akka.util.ByteString;
import java.util.function.BooleanSupplier;

/**
 * Joins a connection's outgoing frames while its socket is being written to. Otherwise each HTTP/2 frame of 16 KiB costs a system
 * call and a round trip to the socket's actor. It holds nothing until the connection has sent large responses and got memory for that.
 */
final class GatheredWrites extends GraphStage<FlowShape<ByteString, ByteString>> {

    private static final int FRAME_BYTES = 16 << 10;

    /** With one more frame, a write still fits Akka's direct buffer of 128 KiB. */
    private static final int GATHERED_BYTES_MAX = 112 << 10;

    /** One write is gathered here, one waits in Akka's TCP stage, and one is being written. */
    static final long HELD_BYTES_MAX = 3 * (GATHERED_BYTES_MAX + FRAME_BYTES);

    /** The objects of one element, so that many tiny frames also fill a write. */
    private static final int ELEMENT_BYTES = 64;

    /** The memory is requested after so many full frames. */
    private static final int FRAMES_BEFORE_GATHERING = 64;

    private final Inlet<ByteString> in = Inlet.create("GatheredWrites.in");
    private final Outlet<ByteString> out = Outlet.create("GatheredWrites.out");
    private final BooleanSupplier reserve;

    /** @param reserve tries to reserve {@link #HELD_BYTES_MAX} for the rest of the connection's life */
    GatheredWrites(BooleanSupplier reserve) {
        this.reserve = reserve;
    }

    @Override
    public FlowShape<ByteString, ByteString> shape() {
        return FlowShape.of(in, out);
    }

    @Override
    public GraphStageLogic createLogic(Attributes attributes) {
        return new Logic();
    }

    private final class Logic extends GraphStageLogic {

        private ByteString gathered = ByteString.emptyByteString();
        private int gatheredBytes;
        private boolean hasMemory;
        private int fullFrames;

        Logic() {
            super(shape());
            setHandler(in, new AbstractInHandler() {
                @Override
                public void onPush() {
                    ByteString bytes = grab(in);
                    if (!hasMemory && bytes.size() >= FRAME_BYTES && ++fullFrames % FRAMES_BEFORE_GATHERING == 0)
                        hasMemory = reserve.getAsBoolean();
                    gathered = gathered.concat(bytes);
                    if (bytes.nonEmpty()) gatheredBytes += bytes.size() + ELEMENT_BYTES;
                    advance();
                }

                @Override
                public void onUpstreamFinish() {
                    advance();
                }
            });
            setHandler(out, new AbstractOutHandler() {
                @Override
                public void onPull() {
                    advance();
                }
            });
        }

        private void advance() {
            if (isAvailable(out) && !gathered.isEmpty()) {
                push(out, gathered);
                gathered = ByteString.emptyByteString();
                gatheredBytes = 0;
            }
            boolean hasRoom = hasMemory ? gatheredBytes < GATHERED_BYTES_MAX : isAvailable(out);
            if (isClosed(in)) {
                if (gathered.isEmpty()) completeStage();
            } else if (hasRoom && !hasBeenPulled(in)) pull(in);
        }
    }
}
