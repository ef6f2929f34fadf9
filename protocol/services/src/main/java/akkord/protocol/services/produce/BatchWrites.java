package akkord.protocol.services.produce;

import static akkord.protocol.grpc.v1.Acks.ACKS_ALL;
import static akkord.protocol.grpc.v1.Acks.ACKS_NONE;

import akkord.protocol.batch.RecordBatch;
import akkord.protocol.codec.BatchCompression;
import akkord.protocol.config.SchemaValidation;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.BatchesPart;
import akkord.protocol.grpc.v1.BatchesResult;
import akkord.protocol.grpc.v1.Failure;
import akkord.protocol.grpc.v1.PartitionBatches;
import akkord.protocol.grpc.v1.ProduceBatchesRequest;
import akkord.protocol.grpc.v1.ProduceBatchesResponse;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.partition.Acks;
import akkord.protocol.partition.AppendResult;
import akkord.protocol.partition.AppendResult.Appended;
import akkord.protocol.partition.AppendResult.NotAppended;
import akkord.protocol.services.common.GrpcStatuses;
import akkord.protocol.services.payload.SchemaEnforcer;
import akkord.protocol.time.SteadyTime;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Writes the requests of one stream of {@code Batches.Produce}. No batch is written unless all of its request pass the door's checks. */
final class BatchWrites implements StreamWrites<ProduceBatchesRequest, ProduceBatchesResponse> {

    private final ProduceCall produce;
    private final ProduceContext context;
    private final Executor answering;
    private final ProducedBatches checks = new ProducedBatches();

    /** Numbers the batches that have no producer id. Null until the first of them. */
    private @Nullable CompletionStage<@Nullable StreamProducer> producer;

    BatchWrites(ProduceCall produce, ProduceContext context, Executor answering) {
        this.produce = produce;
        this.context = context;
        this.answering = answering;
    }

    @Override
    public int partitionsMax(ProduceBatchesRequest request) {
        return request.getPartitionsCount();
    }

    @Override
    public CompletionStage<CompletionStage<ProduceBatchesResponse>> start(ProduceBatchesRequest request) {
        if (request.getPartitionsCount() == 0)
            throw new RefusedException(ErrorCode.INVALID_REQUEST, "the request has no batches");
        Acks acks = ProduceCall.acks(request.getAcks(), request.getAcksValue());
        List<ByteBuffer> batches = new ArrayList<>(request.getPartitionsCount());
        for (PartitionBatches sent : request.getPartitionsList()) batches.add(checks.checked(sent, acks));
        return context.topic(request.getTopic(), request.getExistingTopic())
                .thenCompose(topic -> validated(withLayout(topic, request.getLayoutVersion()), batches))
                .thenCombine(producerFor(request, batches), (topic, own) -> append(topic, request, batches, own));
    }

    @Override
    public ProduceBatchesResponse refused(ProduceBatchesRequest request, Failure why) {
        return ProduceBatchesResponse.newBuilder()
                .setCorrelationId(request.getCorrelationId())
                .setError(why)
                .build();
    }

    private TopicImage withLayout(TopicImage topic, long version) {
        if (version == 0
                || version == TopicLayouts.version(topic, context.metadata().image())) return topic;
        throw new RefusedException(
                ErrorCode.INVALID_UPDATE_VERSION,
                "the layout of topic \"" + topic.name() + "\" has changed: locate it again; nothing was written");
    }

    private CompletionStage<TopicImage> validated(TopicImage topic, List<ByteBuffer> batches) {
        SchemaValidation validation = SchemaValidation.of(topic.config());
        if (validation == null) return CompletableFuture.completedFuture(topic);
        SchemaEnforcer enforcer = new SchemaEnforcer(context.payloads().get());
        List<CompletableFuture<Optional<NotAppended>>> refusals = batches.stream()
                .map(some -> enforcer.validate(topic.name(), validation, some))
                .toList();
        return CompletableFuture.allOf(refusals.toArray(CompletableFuture[]::new))
                .thenApplyAsync(
                        all -> {
                            for (CompletableFuture<Optional<NotAppended>> refusal : refusals)
                                if (refusal.join().isPresent())
                                    throw new RefusedException(
                                            refusal.join().get().why());
                            return topic;
                        },
                        answering);
    }

    /** Completes with null if this node numbers none of the batches. */
    private CompletionStage<@Nullable StreamProducer> producerFor(
            ProduceBatchesRequest request, List<ByteBuffer> batches) {
        boolean retries = request.getAcks() == ACKS_ALL && !request.getOnlyHere();
        if (!retries || batches.stream().allMatch(BatchWrites::hasProducerId))
            return CompletableFuture.completedFuture(null);
        if (producer == null) producer = produce.producer();
        return producer;
    }

    private static boolean hasProducerId(ByteBuffer batches) {
        return RecordBatch.producerId(batches, 0) >= 0;
    }

    private CompletionStage<ProduceBatchesResponse> append(
            TopicImage topic, ProduceBatchesRequest request, List<ByteBuffer> checked, @Nullable StreamProducer own) {
        BatchCompression codec = ProducePlan.codec(
                request.getCompression(),
                request.getCompressionValue(),
                context.configs().of(topic));
        long timeoutMillis = ProduceCall.timeoutMillis(request.getTimeoutMs());
        long deadlineMillis = SteadyTime.millis() + timeoutMillis;
        List<CompletableFuture<BatchesResult>> results = new ArrayList<>(checked.size());
        for (int i = 0; i < checked.size(); i++) {
            TopicPartition partition =
                    new TopicPartition(topic.name(), request.getPartitions(i).getPartition());
            ByteBuffer batches = ProducedBatches.compressed(checked.get(i), codec);
            BatchesPart head = BatchesPart.newBuilder()
                    .setTopic(partition.topic())
                    .setPartition(partition.partition())
                    .setAcks(request.getAcks())
                    .setTimeoutMs(request.getTimeoutMs())
                    .build();
            Supplier<CompletableFuture<AppendResult>> attempt =
                    () -> produce.attempt(head, batches, request.getOnlyHere(), deadlineMillis);
            boolean isForwarded = !request.getOnlyHere() && context.leaders().elsewhere(partition) != null;
            CompletableFuture<AppendResult> result = own == null || hasProducerId(batches)
                    ? attempt.get()
                    : own.append(partition, batches, deadlineMillis, attempt);
            results.add(result.thenApply(appended -> result(appended, head, isForwarded)));
        }
        return CompletableFuture.allOf(results.toArray(CompletableFuture[]::new))
                .orTimeout(context.settings().answerSlack().toMillis() + timeoutMillis, TimeUnit.MILLISECONDS)
                .thenApply(all -> ProduceBatchesResponse.newBuilder()
                        .setCorrelationId(request.getCorrelationId())
                        .addAllResults(
                                results.stream().map(CompletableFuture::join).toList())
                        .build());
    }

    private static BatchesResult result(AppendResult result, BatchesPart head, boolean isForwarded) {
        BatchesResult.Builder answer =
                BatchesResult.newBuilder().setBaseOffset(-1).setAppendTimeMs(-1).setForwarded(isForwarded);
        if (result instanceof NotAppended not) answer.setError(GrpcStatuses.failure(not.why()));
        else if (result instanceof Appended appended) {
            answer.setAppendTimeMs(appended.logAppendTimeMillis());
            if (head.getAcks() != ACKS_NONE) answer.setBaseOffset(appended.baseOffset());
        }
        return answer.build();
    }
}
