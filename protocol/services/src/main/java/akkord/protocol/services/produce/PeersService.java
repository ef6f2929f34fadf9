package akkord.protocol.services.produce;

import akka.NotUsed;
import akka.stream.javadsl.Source;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.grpc.v1.BatchesAppended;
import akkord.protocol.grpc.v1.BatchesPart;
import akkord.protocol.grpc.v1.FenceRequest;
import akkord.protocol.grpc.v1.FenceResponse;
import akkord.protocol.grpc.v1.Peers;
import akkord.protocol.grpc.v1.QueueFramesPart;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.partition.AppendResult;
import akkord.protocol.partition.AppendResult.Appended;
import akkord.protocol.partition.AppendResult.NotAppended;
import akkord.protocol.services.common.GrpcStatuses;
import akkord.protocol.services.common.InFlightBytes;
import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/**
 * Appends the batches that other nodes forward. Has its own in-flight limit: if it shared the clients', two nodes could
 * deadlock.
 */
public final class PeersService implements Peers {

    private final ProduceCall produce;
    private final InFlightBytes inFlight;

    /** Requests of one node that may wait for a partition. */
    private final int waitingMax;

    private final UnaryOperator<Source<QueueFramesPart, NotUsed>> temporaryQueues;

    /** @param temporaryQueues serves the method of that name */
    public PeersService(
            ProduceCall produce,
            ProduceSettings settings,
            MemoryBudget memory,
            UnaryOperator<Source<QueueFramesPart, NotUsed>> temporaryQueues) {
        this.temporaryQueues = temporaryQueues;
        this.produce = produce;
        this.inFlight = new InFlightBytes(
                Math.min(settings.inFlightBytesMax(), memory.limits().max(Pool.FORWARDED)),
                settings.waitingMax(),
                memory.open(Pool.FORWARDED)::set);
        this.waitingMax = settings.waitingMax();
        produce.shortAppends().serve(this::appendUnlessFull);
    }

    /** Answers a short call, whose request has one part. Without room for it, the caller is sent to the stream, which can wait. */
    private CompletionStage<BatchesAppended> appendUnlessFull(BatchesPart whole) {
        if (!inFlight.tryTake(whole.getBatches().size()))
            throw new RefusedException(ErrorCode.LEADER_NOT_AVAILABLE, "too many forwarded requests are under way");
        // The call may be cancelled, which must not skip the stage that gives the bytes back.
        return appendReserved(new ForwardedRequest(whole, whole.getBatches()))
                .toCompletableFuture()
                .copy();
    }

    @Override
    public Source<BatchesAppended, NotUsed> append(Source<BatchesPart, NotUsed> in) {
        return in.statefulMapConcat(() -> new Parts()::take)
                .mapAsync(1, this::begin)
                .mapAsyncUnordered(PeerLink.PARTITIONS_MAX * waitingMax, pending -> pending.answer);
    }

    @Override
    public Source<QueueFramesPart, NotUsed> temporaryQueues(Source<QueueFramesPart, NotUsed> in) {
        return temporaryQueues.apply(in);
    }

    @Override
    public CompletionStage<FenceResponse> fence(FenceRequest in) {
        return produce.fenceHere(in);
    }

    /** An append that was sent to its partition, in stream order. */
    private record PendingAppend(CompletionStage<BatchesAppended> answer) {}

    private CompletionStage<PendingAppend> begin(ForwardedRequest request) {
        int bytes = request.batches.size();
        return inFlight.take(bytes).handle((turn, refused) -> {
            if (refused != null)
                return new PendingAppend(CompletableFuture.completedFuture(
                        answer(request, new NotAppended(GrpcStatuses.refusal(refused)))));
            return new PendingAppend(appendReserved(request));
        });
    }

    /** Appends a request whose bytes are reserved, and gives them back afterwards. Never fails. */
    private CompletionStage<BatchesAppended> appendReserved(ForwardedRequest request) {
        return append(request).handle((result, failure) -> {
            inFlight.giveBack(request.batches.size());
            return answer(request, failure == null ? result : new NotAppended(GrpcStatuses.refusal(failure)));
        });
    }

    private CompletionStage<AppendResult> append(ForwardedRequest request) {
        try {
            return produce.append(request.head, ByteBuffer.wrap(request.batches.toByteArray()));
        } catch (RuntimeException refused) {
            return CompletableFuture.failedFuture(refused);
        }
    }

    private static BatchesAppended answer(ForwardedRequest request, AppendResult result) {
        BatchesAppended.Builder answer =
                BatchesAppended.newBuilder().setNumber(request.head.getNumber()).setBaseOffset(-1);
        if (result instanceof Appended appended)
            answer.setBaseOffset(appended.baseOffset()).setAppendTimeMs(appended.logAppendTimeMillis());
        else if (result instanceof NotAppended not) {
            Refusal why = not.why();
            answer.setError(GrpcStatuses.failure(why));
        }
        return answer.build();
    }

    /** A whole request. */
    private record ForwardedRequest(BatchesPart head, ByteString batches) {}

    /** The parts of the request that is coming in. */
    private static final class Parts {
        private BatchesPart head = BatchesPart.getDefaultInstance();
        private ByteString batches = ByteString.EMPTY;

        List<ForwardedRequest> take(BatchesPart part) {
            if (batches.isEmpty()) head = part.toBuilder().clearBatches().build();
            batches = batches.concat(part.getBatches());
            if (batches.size() < head.getSize()) return List.of();
            ForwardedRequest whole = new ForwardedRequest(head, batches);
            batches = ByteString.EMPTY;
            return List.of(whole);
        }
    }
}
