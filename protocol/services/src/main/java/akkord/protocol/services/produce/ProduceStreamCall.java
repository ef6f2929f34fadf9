package akkord.protocol.services.produce;

import akka.NotUsed;
import akka.stream.javadsl.Source;
import akkord.protocol.services.common.GrpcStatuses;
import akkord.protocol.services.common.InFlightBytes;
import com.google.protobuf.MessageLite;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Writes a stream of requests, several at once: each is sent to its partitions before the next, and answers leave
 * in the order of the requests. A refused request is answered as such and ends nothing. While the door holds as
 * many bytes as it may, the stream is not read.
 */
final class ProduceStreamCall {

    private final InFlightBytes inFlight;
    private final ProduceSettings settings;

    ProduceStreamCall(InFlightBytes inFlight, ProduceSettings settings) {
        this.inFlight = inFlight;
        this.settings = settings;
    }

    /** @param writes creates the state of the stream when that starts */
    <Q extends MessageLite, R> Source<R, NotUsed> produceStream(
            Source<Q, NotUsed> requests, Supplier<StreamWrites<Q, R>> writes) {
        return Source.fromMaterializer((materializer, attributes) -> {
                    OneStream<Q, R> stream = new OneStream<>(writes.get());
                    return requests.mapAsync(1, stream::admit)
                            .mapAsync(settings.inFlightMax(), stream::produce)
                            .watchTermination((ignored, ended) -> {
                                ended.whenComplete((done, failure) -> stream.ended());
                                return NotUsed.getInstance();
                            });
                })
                .mapMaterializedValue(ignored -> NotUsed.getInstance());
    }

    /** A request and its memory reservation, which may have failed. */
    private record AdmittedRequest<Q>(Q request, int bytes, CompletionStage<Void> turn) {}

    /** Called by the stream, one request at a time, except for {@link #ended}. */
    private final class OneStream<Q extends MessageLite, R> {

        private final InFlightBytes.Share share = inFlight.share();
        private final StreamWrites<Q, R> writes;

        /** Completes when the request before has been sent to its partitions, or refused. */
        private CompletionStage<?> sent = CompletableFuture.completedFuture(null);

        /** Bytes admitted but not yet passed to {@link #produce}; released if the stream ends in between. */
        private long unused;

        private boolean over;

        OneStream(StreamWrites<Q, R> writes) {
            this.writes = writes;
        }

        CompletionStage<AdmittedRequest<Q>> admit(Q request) {
            int bytes = settings.weightBytes(request.getSerializedSize(), writes.partitionsMax(request));
            CompletionStage<Void> turn = share.take(bytes);
            return turn.handle((taken, refused) -> {
                if (refused == null) admitted(bytes);
                return new AdmittedRequest<>(request, bytes, turn);
            });
        }

        private synchronized void admitted(int bytes) {
            if (over) share.giveBack(bytes);
            else unused += bytes;
        }

        /** Takes over admitted bytes. False if the stream has ended and already released them. */
        private synchronized boolean used(int bytes) {
            if (!over) unused -= bytes;
            return !over;
        }

        private synchronized void ended() {
            over = true;
            share.giveBack(unused);
            unused = 0;
        }

        CompletionStage<R> produce(AdmittedRequest<Q> admitted) {
            Q request = admitted.request;
            CompletionStage<CompletionStage<R>> started = sent.thenCombine(admitted.turn, (before, turn) -> request)
                    .thenCompose(writes::start)
                    .exceptionally(failure -> CompletableFuture.completedFuture(refused(request, failure)));
            // Without the response, which an idle stream would keep.
            sent = started.thenRun(() -> {});
            CompletionStage<R> answer =
                    started.thenCompose(response -> response).exceptionally(failure -> refused(request, failure));
            if (admitted.turn.toCompletableFuture().isCompletedExceptionally()) return answer;
            int bytes = admitted.bytes;
            if (!used(bytes)) return answer;
            return answer.whenComplete((response, failure) -> share.giveBack(bytes));
        }

        private R refused(Q request, Throwable failure) {
            return writes.refused(request, GrpcStatuses.failure(GrpcStatuses.refusal(failure)));
        }
    }
}
