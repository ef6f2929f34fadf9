package akkord.protocol.services.consume;

import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.Fetch;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.grpc.v1.SkippedBatches;
import akkord.protocol.grpc.v1.Start;
import akkord.protocol.services.client.TopicCalls;
import akkord.protocol.share.ReadableLog;
import akkord.protocol.share.ShareReply.AcquiredRange;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/** A share group member's requests to partition leaders, sent as ordinary fetches. Any thread. */
final class ShareFetch {

    private final Fetch fetch;
    /** The default that the gRPC API documents. */
    private static final long BYTES_DEFAULT = 1 << 20;

    /** The leader epoch comes from the metadata, just before each request to a keeper. */
    static final int NO_EPOCH = -1;

    private final long maxBytes;
    private final BooleanSupplier uncommitted;

    /**
     * @param maxBytes record bytes in a response, unsigned; 0 for the default
     * @param uncommitted whether the group currently also gets the records of open and aborted transactions
     */
    ShareFetch(Fetch fetch, int maxBytes, BooleanSupplier uncommitted) {
        this.fetch = fetch;
        this.uncommitted = uncommitted;
        this.maxBytes = maxBytes == 0 ? BYTES_DEFAULT : Integer.toUnsignedLong(maxBytes);
    }

    /** Fetches the partitions' readable ranges, for {@link #bounds} and {@link #refused}. */
    CompletionStage<FetchResponse> ends(List<SharePartition> partitions) {
        FetchRequest.Builder request = FetchRequest.newBuilder().setMaxBytes(1).setUntilEnd(true);
        partitions.forEach(each -> request.addPartitions(TopicCalls.from(each.name, TopicCalls.LATEST)));
        return ask(request);
    }

    private CompletionStage<FetchResponse> ask(FetchRequest.Builder request) {
        return fetch.fetch(request.setUncommitted(uncommitted.getAsBoolean()).build());
    }

    /**
     * Waits for records beyond the known ends. Returns the new readable ranges of the partitions that changed; fails as
     * soon as one cannot be read.
     */
    CompletionStage<Map<TopicPartition, ReadableLog>> news(List<SharePartition> partitions, Duration atMost) {
        FetchRequest.Builder request = FetchRequest.newBuilder().setMaxBytes(1).setMaxWaitMs((int) atMost.toMillis());
        partitions.forEach(each -> request.addPartitions(TopicCalls.from(
                each.name,
                TopicCalls.at(Objects.requireNonNull(each.readable, "the readable range is unknown")
                        .end()))));
        return ask(request).thenApply(response -> {
            if (response.getPartitionsList().stream().anyMatch(PartitionRecords::hasError))
                throw new CompletionException(new IllegalStateException("a partition cannot be read"));
            return bounds(response);
        });
    }

    /** The first offset that is not before {@code start}. */
    CompletionStage<Long> first(SharePartition partition, Start start) {
        FetchRequest.Builder request = FetchRequest.newBuilder()
                .setMaxBytes(1)
                .setUntilEnd(true)
                .setExactEnd(start.hasLatest())
                .addPartitions(TopicCalls.from(partition.name, start));
        return ask(request).thenApply(ShareFetch::firstOffset);
    }

    /** Returns the offset of the first record after an earlier leader epoch, or the log's end. */
    CompletionStage<Long> endOfEpoch(SharePartition partition, int leaderEpoch) {
        FetchRequest request = FetchRequest.newBuilder()
                .setMaxBytes(1)
                .setUntilEnd(true)
                .setUncommitted(true)
                .setSkip(SkippedBatches.SKIPPED_BATCHES_UNDECODABLE)
                .setReportSkipped(true)
                .addPartitions(TopicCalls.from(
                        partition.name,
                        Start.newBuilder().setAfterLeaderEpoch(leaderEpoch).build()))
                .build();
        return fetch.fetch(request).thenApply(ShareFetch::firstOffset);
    }

    private static long firstOffset(FetchResponse response) {
        PartitionRecords records = only(response);
        if (records.hasError())
            throw new CompletionException(
                    new IllegalStateException(records.getError().getMessage()));
        return TopicCalls.firstOffset(records);
    }

    /** Fetches from the first range's start to about the last range's end. The result may carry an error. */
    CompletionStage<PartitionRecords> records(SharePartition partition, List<AcquiredRange> ranges) {
        long offset = ranges.get(0).firstOffset();
        long span = ranges.get(ranges.size() - 1).lastOffset() - offset + 1;
        FetchRequest.Builder request = FetchRequest.newBuilder()
                .setMaxBytes((int) Math.min(maxBytes, partition.bytes(span)))
                .setSkip(SkippedBatches.SKIPPED_BATCHES_MALFORMED)
                .setWithLeaderEpochs(true)
                .addPartitions(TopicCalls.from(partition.name, TopicCalls.at(offset)));
        return ask(request).thenApply(ShareFetch::only);
    }

    long bytesMax() {
        return maxBytes;
    }

    private static PartitionRecords only(FetchResponse response) {
        if (response.getPartitionsCount() != 1)
            throw new CompletionException(new IllegalStateException("nothing could be read"));
        return response.getPartitions(0);
    }

    /** The partitions that returned an error. */
    static Map<TopicPartition, PartitionRecords> refused(FetchResponse response) {
        Map<TopicPartition, PartitionRecords> refused = new HashMap<>();
        for (PartitionRecords records : response.getPartitionsList())
            if (records.hasError())
                refused.put(new TopicPartition(records.getTopic(), records.getPartition()), records);
        return refused;
    }

    /** The readable ranges of the partitions without an error. */
    Map<TopicPartition, ReadableLog> bounds(FetchResponse response) {
        Map<TopicPartition, ReadableLog> bounds = new HashMap<>();
        for (PartitionRecords records : response.getPartitionsList())
            if (!records.hasError())
                bounds.put(new TopicPartition(records.getTopic(), records.getPartition()), readable(records));
        return bounds;
    }

    /** The partition's readable range at the time of this response. */
    ReadableLog readable(PartitionRecords records) {
        long end = uncommitted.getAsBoolean() ? records.getHighWatermark() : records.getLastStableOffset();
        return new ReadableLog(records.getLogStartOffset(), end, NO_EPOCH);
    }
}
