package akkord.protocol.door.grpc;

import akka.stream.Attributes;
import akka.stream.FlowShape;
import akka.stream.Inlet;
import akka.stream.Outlet;
import akka.stream.stage.AbstractInHandler;
import akka.stream.stage.AbstractOutHandler;
import akka.stream.stage.AsyncCallback;
import akka.stream.stage.GraphStage;
import akka.stream.stage.GraphStageLogic;
import akka.util.ByteString;
import akkord.protocol.door.grpc.port.Exchange;
import akkord.protocol.memory.MemoryAccount;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/**
 * Cuts a request into whole gRPC messages. A message is read only once its announced length is reserved, so half-received messages
 * never wait for each other. Malformed input is passed on unchanged for {@link FrameGuard} to refuse.
 */
final class MessageFrames extends GraphStage<FlowShape<ByteString, ByteString>> {

    static final int PREFIX_BYTES = 5;

    /** The best ratio that deflate can reach. */
    private static final long GZIP_RATIO_MAX = 1032;

    private final Inlet<ByteString> in = Inlet.create("MessageFrames.in");
    private final Outlet<ByteString> out = Outlet.create("MessageFrames.out");
    private final Exchange exchange;
    private final int messageBytesMax;

    MessageFrames(Exchange exchange, int messageBytesMax) {
        this.exchange = exchange;
        this.messageBytesMax = messageBytesMax;
    }

    @Override
    public FlowShape<ByteString, ByteString> shape() {
        return FlowShape.of(in, out);
    }

    @Override
    public GraphStageLogic createLogic(Attributes attributes) {
        return new Logic();
    }

    private enum Phase {
        PREFIX,
        RESERVING,
        MESSAGE,
        PASSING
    }

    private final class Logic extends GraphStageLogic {
        private final MemoryAccount account = exchange.receiving();
        private final AsyncCallback<Boolean> reserved = createAsyncCallback(this::reserved);
        private Phase phase = Phase.PREFIX;
        private ByteString buffer = ByteString.emptyByteString();
        private int frameBytes;
        /** The bytes of this frame that no longer count as buffered by HTTP/2. */
        private int readBytes;

        private boolean awaitsClient;

        Logic() {
            super(shape());
            setHandler(in, new AbstractInHandler() {
                @Override
                public void onPush() {
                    ByteString chunk = grab(in);
                    if (awaitsClient) account.clientTransferred(chunk.size());
                    buffer = buffer.concat(chunk);
                    advance();
                }

                @Override
                public void onUpstreamFinish() {
                    if (buffer.isEmpty()) completeStage();
                    else advance();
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
            if (!isAvailable(out)) return;
            if (phase == Phase.PREFIX && buffer.size() >= PREFIX_BYTES) beginMessage();
            switch (phase) {
                case PREFIX -> readMore();
                case RESERVING -> {}
                case MESSAGE -> continueMessage();
                case PASSING -> {
                    if (buffer.isEmpty()) readMore();
                    else emit(buffer.size());
                }
            }
        }

        private void beginMessage() {
            ByteBuffer prefix = buffer.take(PREFIX_BYTES).toByteBuffer();
            boolean isCompressed = prefix.get() != 0;
            long length = Integer.toUnsignedLong(prefix.getInt());
            if (length > messageBytesMax || (isCompressed && buffer.apply(0) != 1)) {
                phase = Phase.PASSING;
                return;
            }
            frameBytes = (int) Math.min(Integer.MAX_VALUE, PREFIX_BYTES + length);
            phase = Phase.MESSAGE;
            if (!isCompressed && buffer.size() >= frameBytes) {
                account.set(frameBytes);
                return;
            }
            account.set(0);
            CompletableFuture<Long> reservation = account.reserve(
                    isCompressed ? 2 * length + Math.min(messageBytesMax, GZIP_RATIO_MAX * length) : frameBytes);
            if (reservation.isDone() && !reservation.isCompletedExceptionally()) return;
            phase = Phase.RESERVING;
            reservation.whenComplete((bytes, closed) -> reserved.invoke(closed == null));
        }

        /** Without a reservation the call has ended, and the rest of its request is drained. */
        private void reserved(boolean isGranted) {
            phase = isGranted ? Phase.MESSAGE : Phase.PASSING;
            advance();
        }

        private void continueMessage() {
            if (buffer.size() >= frameBytes) {
                phase = Phase.PREFIX;
                emit(frameBytes);
                return;
            }
            exchange.read(buffer.size() - readBytes);
            readBytes = buffer.size();
            account.awaitClient();
            awaitClient(true);
            readMore();
        }

        private void readMore() {
            if (!isClosed(in)) {
                if (!hasBeenPulled(in)) pull(in);
            } else if (buffer.isEmpty()) completeStage();
            else emit(buffer.size());
        }

        private void emit(int bytes) {
            awaitClient(false);
            exchange.read(bytes - readBytes);
            readBytes = 0;
            push(out, buffer.take(bytes));
            buffer = bytes < buffer.size() ? buffer.drop(bytes) : ByteString.emptyByteString();
            if (buffer.isEmpty() && isClosed(in)) completeStage();
        }

        private void awaitClient(boolean awaits) {
            if (awaits != awaitsClient) exchange.expectData(awaits);
            awaitsClient = awaits;
        }

        @Override
        public void postStop() {
            awaitClient(false);
        }
    }
}
