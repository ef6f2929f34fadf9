package akkord.protocol.door.grpc.port;

import akka.http.javadsl.model.HttpEntity.ChunkStreamPart;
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
import akkord.protocol.memory.MemoryAccount;

/**
 * Counts each response message in the budget until the connection has taken it, and reports how fast the client reads.
 * A large message is sent in pieces. The last ones are copies, since a slice in a later stage would retain the whole message
 * when it is no longer counted.
 */
final class CountedBody extends GraphStage<FlowShape<ChunkStreamPart, ChunkStreamPart>> {

    private final Inlet<ChunkStreamPart> in = Inlet.create("CountedBody.in");
    private final Outlet<ChunkStreamPart> out = Outlet.create("CountedBody.out");
    private final Exchange exchange;
    private final int pieceBytesMax;
    private final int copiedTailBytes;

    /** @param copiedTailBytes more than the later stages hold of one response without copying it */
    CountedBody(Exchange exchange, int pieceBytesMax, int copiedTailBytes) {
        this.copiedTailBytes = copiedTailBytes;
        this.exchange = exchange;
        this.pieceBytesMax = pieceBytesMax;
    }

    @Override
    public FlowShape<ChunkStreamPart, ChunkStreamPart> shape() {
        return FlowShape.of(in, out);
    }

    @Override
    public GraphStageLogic createLogic(Attributes attributes) {
        return new Logic();
    }

    private final class Logic extends GraphStageLogic {
        private final MemoryAccount account = exchange.inFlight();
        private ByteString unsent = ByteString.emptyByteString();
        private long heldBytes;
        private int lastPieceBytes;

        Logic() {
            super(shape());
            setHandler(in, new AbstractInHandler() {
                @Override
                public void onPush() {
                    send(grab(in));
                }

                @Override
                public void onUpstreamFinish() {
                    if (unsent.isEmpty()) completeStage();
                }
            });
            setHandler(out, new AbstractOutHandler() {
                @Override
                public void onPull() {
                    taken();
                }
            });
        }

        @Override
        public void preStart() {
            AsyncCallback<Throwable> abort = createAsyncCallback(this::failStage);
            exchange.responseStarted(() -> abort.invoke(MemoryAccount.refusal()));
        }

        private void send(ChunkStreamPart message) {
            if (message.isLastChunk()) {
                push(out, message);
                return;
            }
            heldBytes = exchange.holdResponseMessage(message.data().size());
            if (heldBytes < 0) failStage(MemoryAccount.refusal());
            else if (message.data().size() <= pieceBytesMax) pushPiece(message);
            else {
                unsent = message.data();
                pushNextPiece();
            }
        }

        private void taken() {
            exchange.setSending(false);
            if (heldBytes > 0) account.clientTransferred(lastPieceBytes);
            if (!unsent.isEmpty()) {
                pushNextPiece();
                return;
            }
            account.release(heldBytes);
            heldBytes = 0;
            if (isClosed(in)) completeStage();
            else pull(in);
        }

        private void pushNextPiece() {
            ByteString piece = unsent.take(pieceBytesMax);
            if (unsent.size() - pieceBytesMax <= copiedTailBytes) piece = ByteString.fromArrayUnsafe(piece.toArray());
            unsent = unsent.size() > pieceBytesMax ? unsent.drop(pieceBytesMax) : ByteString.emptyByteString();
            pushPiece(ChunkStreamPart.create(piece));
        }

        private void pushPiece(ChunkStreamPart piece) {
            exchange.setSending(true);
            lastPieceBytes = piece.data().size();
            if (heldBytes > 0) account.awaitClient();
            push(out, piece);
        }

        @Override
        public void postStop() {
            unsent = ByteString.emptyByteString();
            exchange.end();
        }
    }
}
