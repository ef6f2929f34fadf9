package akkord.protocol.services.relay;

import akka.stream.Attributes;
import akka.stream.FanInShape2;
import akka.stream.stage.AbstractInHandler;
import akka.stream.stage.AbstractOutHandler;
import akka.stream.stage.AsyncCallback;
import akka.stream.stage.GraphStage;
import akka.stream.stage.GraphStageLogic;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.grpc.v1.FoundRecord;
import akkord.protocol.grpc.v1.RelayRequest;
import akkord.protocol.grpc.v1.RelayResponse;
import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.services.fetch.FetchBytes;
import org.jspecify.annotations.Nullable;

/**
 * Passes responses on, but announces a large one and holds it until the calling node has reserved memory. A held response counts in
 * this node's budget like one for a client, so the stream fails if the caller stalls while others wait for memory.
 */
final class Announcements extends GraphStage<FanInShape2<RelayResponse, RelayRequest, RelayResponse>> {

    /** How much may be sent between two announcements. The fixed cost of the client's call covers it. */
    static final long UNANNOUNCED_BYTES_MAX = 64 << 10;

    private final FanInShape2<RelayResponse, RelayRequest, RelayResponse> shape = new FanInShape2<>("Announcements");
    private final MemoryBudget memory;
    private final Pool pool;
    private final boolean isSingle;

    /** @param isSingle there is one response, after which the caller ends its requests first; see {@link RelayedReads#fetch} */
    Announcements(MemoryBudget memory, Pool pool, boolean isSingle) {
        this.pool = pool;
        this.isSingle = isSingle;
        this.memory = memory;
    }

    /** The response's encoded bytes and its decoded form, which exist together while it is received. */
    static long weight(RelayResponse response) {
        if (response.hasFetched()) return response.getSerializedSize() + FetchBytes.weight(response.getFetched());
        long weight = 2L * response.getSerializedSize();
        for (FoundRecord found : response.getFound().getRecordsList())
            weight += FetchBytes.RECORD_BYTES * (2L + found.getRecord().getHeadersCount());
        return weight;
    }

    @Override
    public FanInShape2<RelayResponse, RelayRequest, RelayResponse> shape() {
        return shape;
    }

    @Override
    public GraphStageLogic createLogic(Attributes attributes) {
        return new Logic();
    }

    private final class Logic extends GraphStageLogic {
        private final AsyncCallback<Throwable> failure = createAsyncCallback(this::failStage);
        private final MemoryAccount account = memory.open(pool, () -> failure.invoke(MemoryAccount.refusal()));
        private long unannouncedBytes;
        private @Nullable RelayResponse held;
        private boolean isReserved;

        Logic() {
            super(shape);
            setHandler(shape.in0(), new AbstractInHandler() {
                @Override
                public void onPush() {
                    sendOrAnnounce(grab(shape.in0()));
                }

                @Override
                public void onUpstreamFinish() {
                    if (held == null && !isSingle) completeStage();
                }
            });
            setHandler(shape.in1(), new AbstractInHandler() {
                @Override
                public void onPush() {
                    isReserved = grab(shape.in1()).getReserved() && held != null;
                    pull(shape.in1());
                    sendHeld();
                }

                @Override
                public void onUpstreamFinish() {
                    if (isSingle && isClosed(shape.in0()) && held == null) completeStage();
                    else
                        failStage(new RefusedException(
                                ErrorCode.LEADER_NOT_AVAILABLE, "the requests of the relayed read have ended; retry"));
                }
            });
            setHandler(shape.out(), new AbstractOutHandler() {
                @Override
                public void onPull() {
                    if (held == null) tryPull(shape.in0());
                    else sendHeld();
                }
            });
        }

        @Override
        public void preStart() {
            pull(shape.in1());
        }

        private void sendOrAnnounce(RelayResponse response) {
            long weight = weight(response);
            unannouncedBytes += weight;
            if (unannouncedBytes <= UNANNOUNCED_BYTES_MAX) {
                push(shape.out(), response);
                return;
            }
            unannouncedBytes = 0;
            held = response;
            account.set(weight / 2);
            account.awaitClient();
            push(
                    shape.out(),
                    RelayResponse.newBuilder().setAnnouncedBytes(weight).build());
        }

        private void sendHeld() {
            RelayResponse response = held;
            if (response == null || !isReserved || !isAvailable(shape.out())) return;
            held = null;
            isReserved = false;
            account.clientTransferred(response.getSerializedSize());
            account.set(0);
            push(shape.out(), response);
            if (isClosed(shape.in0()) && !isSingle) completeStage();
        }

        @Override
        public void postStop() {
            account.close();
        }
    }
}
