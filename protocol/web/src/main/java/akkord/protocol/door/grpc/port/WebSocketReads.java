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
import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.core.Pool;
import org.jspecify.annotations.Nullable;

/**
 * Passes a WebSocket's reads on in small pieces, and counts the rest in the memory budget. A read of the socket has up to 128 KiB, and
 * each of Akka HTTP's stages would otherwise keep one while the WebSocket's receiver waits. Other connections' reads pass unchanged.
 */
final class WebSocketReads extends GraphStage<FlowShape<ByteString, ByteString>> {

    private static final int PIECE_BYTES = 8 << 10;

    private final Inlet<ByteString> in = Inlet.create("WebSocketReads.in");
    private final Outlet<ByteString> out = Outlet.create("WebSocketReads.out");
    private final PortConnection connection;
    private final MemoryBudget memory;

    WebSocketReads(PortConnection connection, MemoryBudget memory) {
        this.connection = connection;
        this.memory = memory;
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

        private ByteString rest = ByteString.emptyByteString();

        /** Counts the whole read until its last piece has gone, because the rest is a view of it. */
        private @Nullable MemoryAccount account;

        Logic() {
            super(shape());
            setHandler(in, new AbstractInHandler() {
                @Override
                public void onPush() {
                    ByteString read = grab(in);
                    if (read.size() > PIECE_BYTES && connection.isWebSocket()) hold(read);
                    else push(out, read);
                }

                @Override
                public void onUpstreamFinish() {
                    if (rest.isEmpty()) completeStage();
                }
            });
            setHandler(out, new AbstractOutHandler() {
                @Override
                public void onPull() {
                    if (rest.isEmpty()) pull(in);
                    else pushPiece();
                }
            });
        }

        private void hold(ByteString read) {
            if (account == null) account = memory.open(Pool.WEBSOCKET_READS);
            if (!account.addUnlessOverdrawn(read.size())) {
                failStage(connection.close(
                        "its unread messages do not fit this node's memory for clients (akkord.memory)"));
                return;
            }
            rest = read;
            pushPiece();
        }

        private void pushPiece() {
            push(out, ByteString.fromArrayUnsafe(rest.take(PIECE_BYTES).toArray()));
            rest = rest.drop(PIECE_BYTES);
            if (!rest.isEmpty()) return;
            if (account != null) account.set(0);
            if (isClosed(in)) completeStage();
        }

        @Override
        public void postStop() {
            if (account != null) account.close();
        }
    }
}
