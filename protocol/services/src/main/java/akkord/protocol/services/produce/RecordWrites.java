package akkord.protocol.services.produce;

import akkord.protocol.grpc.v1.Failure;
import akkord.protocol.grpc.v1.ProduceRequest;
import akkord.protocol.grpc.v1.ProduceResponse;
import akkord.protocol.services.transaction.WritingCall;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Writes the requests of one {@code ProduceStream}, as one idempotent producer or in their transaction. */
final class RecordWrites implements StreamWrites<ProduceRequest, ProduceResponse> {

    private final ProduceCall produce;
    private final WritingCall writing;
    private final CompletionStage<@Nullable StreamProducer> producer;

    RecordWrites(ProduceCall produce) {
        this.produce = produce;
        this.writing = produce.begin();
        this.producer = produce.producer();
    }

    @Override
    public int partitionsMax(ProduceRequest request) {
        return produce.partitionsMax(request);
    }

    @Override
    public CompletionStage<CompletionStage<ProduceResponse>> start(ProduceRequest request) {
        return producer.thenCompose(own -> produce.start(request, writing, own))
                .thenApply(answer -> answer.thenApply(response -> noted(request, response)));
    }

    @Override
    public ProduceResponse refused(ProduceRequest request, Failure why) {
        return noted(
                request,
                ProduceResponse.newBuilder()
                        .setCorrelationId(request.getCorrelationId())
                        .setError(why)
                        .build());
    }

    /** Records a refusal in a transaction, whose later requests are then refused too. */
    private ProduceResponse noted(ProduceRequest request, ProduceResponse response) {
        if (response.hasError() && request.hasTransaction())
            writing.positions().refused(request.getTransaction(), response.getError());
        return response;
    }
}
