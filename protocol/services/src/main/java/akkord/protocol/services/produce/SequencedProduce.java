package akkord.protocol.services.produce;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.ProduceRequest;
import akkord.protocol.services.client.SequencedWrites;
import akkord.protocol.services.common.RecordProtos;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Sequenced writes on the path of all other records, with the same checks and forwarding. */
public record SequencedProduce(ProduceCall produce) implements SequencedWrites {

    @Override
    public CompletionStage<Long> newProducerId() {
        return produce.newProducerId();
    }

    @Override
    public CompletionStage<Long> append(TopicPartition partition, LogRecord record, long producerId, int sequence) {
        ProduceRequest request = ProduceRequest.newBuilder()
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .setExistingTopic(true)
                .addRecords(RecordProtos.proto(record))
                .build();
        return CompletableFuture.completedFuture(request)
                .thenCompose(one -> produce.produce(one, producerId, sequence))
                .thenApply(response -> response.getPositionsCount() == 0
                        ? -1
                        : response.getPositions(0).getOffset());
    }
}
