package akkord.protocol.services.produce;

import akka.NotUsed;
import akka.stream.javadsl.Source;
import akkord.protocol.grpc.v1.Failure;
import akkord.protocol.grpc.v1.ProduceRequest;
import akkord.protocol.grpc.v1.ProduceResponse;
import akkord.protocol.services.transaction.WritingCall;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Writes a stream of requests, several at once: each is sent to its partitions before the next, and answers leave
 * in the order of the requests. A refused request is answered as such and ends nothing. While the door holds as
 * many bytes as it may, the stream is not read.
 */
final class ProduceStreamCall {

    private final ProduceCall produce;
    private final InFlightBytes inFlight;
    private final int inFlightMax;

    ProduceStreamCall(ProduceCall produce, InFlightBytes inFlight, int inFlightMax) {
        this.produce = produce;
        this.inFlight = inFlight;
        this.inFlightMax = inFlightMax;
    }

    Source<ProduceResponse, NotUsed> produceStream(Source<ProduceRequest, NotUsed> requests) {
        return Source.fromMaterializer((materializer, attributes) -> {
                    OneStream stream = new OneStream();
                    return requests.mapAsync(1, stream::admit)
                            .mapAsync(inFlightMax, stream::produce)
                            .watchTermination((ignored, ended) -> {
                                ended.whenComplete((done, failure) -> stream.ended());
                                return NotUsed.getInstance();
                            });
                })
                .mapMaterializedValue(ignored -> NotUsed.getInstance());
    }

    /** A request and its memory reservation, which may have failed. */
    private record AdmittedRequest(ProduceRequest request, CompletionStage<Void> turn) {}

    /** Called by the stream, one request at a time, except for {@link #ended}. */
    private final class OneStream {

        private final InFlightBytes.Share share = inFlight.share();
        private final WritingCall writing = produce.begin();

        private final CompletionStage<@Nullable StreamProducer> producer = produce.producer();

        /** Completes when the request before has been sent to its partitions, or refused. */
        private CompletionStage<?> sent = producer;

        /** Bytes admitted but not yet passed to {@link #produce}; released if the stream ends in between. */
        private long unused;

        private boolean over;

        CompletionStage<AdmittedRequest> admit(ProduceRequest request) {
            CompletionStage<Void> turn = share.take(request.getSerializedSize());
            return turn.handle((taken, refused) -> {
                if (refused == null) admitted(request.getSerializedSize());
                return new AdmittedRequest(request, turn);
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

        CompletionStage<ProduceResponse> produce(AdmittedRequest admitted) {
            ProduceRequest request = admitted.request;
            CompletionStage<CompletionStage<ProduceResponse>> started = sent.thenCombine(
                            admitted.turn, (before, turn) -> request)
                    .thenCompose(next -> producer.thenCompose(own -> produce.start(next, writing, own)))
                    .exceptionally(failure -> CompletableFuture.completedFuture(refused(request, failure)));
            // Without the response, which an idle stream would keep.
            sent = started.thenRun(() -> {});
            CompletionStage<ProduceResponse> answer = started.thenCompose(response -> response)
                    .exceptionally(failure -> ProduceCall.refused(request, failure))
                    .whenComplete((response, impossible) -> {
                        if (response.hasError()) note(request, response.getError());
                    });
            if (admitted.turn.toCompletableFuture().isCompletedExceptionally()) return answer;
            int bytes = request.getSerializedSize();
            if (!used(bytes)) return answer;
            return answer.whenComplete((response, failure) -> share.giveBack(bytes));
        }

        /** Records the refusal before the next request is processed. */
        private ProduceResponse refused(ProduceRequest request, Throwable failure) {
            ProduceResponse response = ProduceCall.refused(request, failure);
            note(request, response.getError());
            return response;
        }

        private void note(ProduceRequest request, Failure refusal) {
            if (request.hasTransaction()) writing.positions().refused(request.getTransaction(), refusal);
        }
    }
}
