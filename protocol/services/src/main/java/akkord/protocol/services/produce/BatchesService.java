package akkord.protocol.services.produce;

import akka.NotUsed;
import akka.stream.javadsl.Source;
import akkord.protocol.grpc.v1.Batches;
import akkord.protocol.grpc.v1.Compression;
import akkord.protocol.grpc.v1.Fetch;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.grpc.v1.LocateTopicRequest;
import akkord.protocol.grpc.v1.ProduceBatchesRequest;
import akkord.protocol.grpc.v1.ProduceBatchesResponse;
import akkord.protocol.grpc.v1.TopicLayout;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** The gRPC service {@code Batches}. It writes on the path of {@code Producer} and reads on that of {@code Fetch}. */
public final class BatchesService implements Batches {

    private final ProduceCall produce;
    private final ProducerService producer;
    private final ProduceContext context;
    private final Executor answering;
    private final TopicLayouts layouts;
    private final Fetch fetch;

    /** @param fetch returns stored batches for a request with {@code batch_codecs} */
    public BatchesService(
            ProduceCall produce,
            ProducerService producer,
            ProduceContext context,
            Fetch fetch,
            int nodeId,
            Executor answering) {
        this.produce = produce;
        this.producer = producer;
        this.context = context;
        this.fetch = fetch;
        this.answering = answering;
        this.layouts = new TopicLayouts(produce, context, nodeId, answering);
    }

    @Override
    public CompletionStage<TopicLayout> locate(LocateTopicRequest in) {
        return layouts.locate(in);
    }

    @Override
    public Source<ProduceBatchesResponse, NotUsed> produce(Source<ProduceBatchesRequest, NotUsed> in) {
        return producer.produceStream(in, () -> new BatchWrites(produce, context, answering));
    }

    @Override
    public Source<FetchResponse, NotUsed> fetch(FetchRequest in) {
        return fetch.fetchStream(
                in.toBuilder().addBatchCodecs(Compression.COMPRESSION_NONE).build());
    }
}
