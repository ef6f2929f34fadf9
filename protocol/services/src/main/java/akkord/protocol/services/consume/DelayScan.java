package akkord.protocol.services.consume;

import akkord.protocol.codec.RecordHeader;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.Fetch;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.grpc.v1.SkippedBatches;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.offsets.Span;
import akkord.protocol.queue.MessageTerms;
import akkord.protocol.services.client.TopicCalls;
import akkord.protocol.services.common.RecordProtos;
import akkord.protocol.share.DelayedRecords;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Reads the delay headers of records with an ordinary fetch. Records that the node cannot decode count as not delayed. */
public record DelayScan(MetadataCache metadata, Fetch fetch) implements DelayedRecords {

    @Override
    public CompletionStage<Scan> scan(TopicIdPartition partition, long from, int recordsMax) {
        Scan nothing = new Scan(from, List.of());
        String topic = metadata.image().topicNames().get(partition.topic());
        if (topic == null) return CompletableFuture.completedFuture(nothing);
        // a delay on an aborted record does no harm: the record is skipped when it is due
        FetchRequest request = FetchRequest.newBuilder()
                .setUncommitted(true)
                .setSkip(SkippedBatches.SKIPPED_BATCHES_UNDECODABLE)
                .addPartitions(TopicCalls.from(new TopicPartition(topic, partition.partition()), TopicCalls.at(from)))
                .build();
        return fetch.fetch(request)
                .thenApply(response ->
                        response.getPartitionsCount() == 0 ? nothing : scan(response.getPartitions(0), recordsMax));
    }

    private static Scan scan(PartitionRecords read, int recordsMax) {
        List<Delay> delays = new ArrayList<>();
        int count = Math.min(recordsMax, read.getRecordsCount());
        for (FetchedRecord record : read.getRecordsList().subList(0, count)) {
            List<RecordHeader> headers = RecordProtos.headers(record.getHeadersList());
            long dueMillis = MessageTerms.dueMillis(headers, record.getTimestampMs());
            if (dueMillis > 0) delays.add(new Delay(new Span(record.getOffset(), 1), dueMillis));
        }
        return new Scan(
                count < read.getRecordsCount() ? read.getRecords(count).getOffset() : read.getNextOffset(), delays);
    }
}
