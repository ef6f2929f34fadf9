package akkord.protocol.services.group;

import akkord.protocol.domain.TopicPartition;
import akkord.protocol.group.GroupReply.KnownOffset;
import akkord.protocol.group.GroupRequest.OffsetToCommit;
import akkord.protocol.grpc.v1.Fetch;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.grpc.v1.SkippedBatches;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.services.client.EpochOffset;
import akkord.protocol.services.client.TopicCalls;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Gives a group's offsets their leader epochs, and checks them against the logs (decision 100). It asks the leaders, because this node's
 * image may be behind: with too old an epoch, a group would read records twice. No stage fails for lack of a leader.
 *
 * @param fetch reads from the partition's leader on any node, with the node's rights
 */
public record OffsetEpochs(Fetch fetch, MetadataCache metadata) {

    private static final long LEADER_WAIT_SECONDS = 3;

    /**
     * Adds the leader's present epoch to each offset that has none, or one that has not begun. An offset stays without an epoch if its
     * leader does not answer, or if the log has not reached it.
     */
    public CompletionStage<List<OffsetToCommit>> withEpochs(List<OffsetToCommit> offsets) {
        FetchRequest.Builder request =
                FetchRequest.newBuilder().setUntilEnd(true).setUncommitted(true).setWithLeaderEpochs(true);
        offsets.stream()
                .filter(offset -> offset.leaderEpoch() < 0 || offset.leaderEpoch() > epochInImage(offset.partition()))
                .map(OffsetToCommit::partition)
                .distinct()
                .forEach(partition -> request.addPartitions(TopicCalls.from(partition, TopicCalls.LATEST)));
        if (request.getPartitionsCount() == 0) return CompletableFuture.completedFuture(offsets);
        return ask(request).thenApply(ends -> offsets.stream()
                .map(offset -> new OffsetToCommit(
                        offset.partition(),
                        offset.topicId(),
                        offset.offset(),
                        epoch(offset, ends),
                        offset.metadata(),
                        offset.retentionMillis()))
                .toList());
    }

    private int epoch(OffsetToCommit offset, Map<TopicPartition, PartitionRecords> ends) {
        PartitionRecords end = ends.get(offset.partition());
        int present = end == null ? epochInImage(offset.partition()) : end.getLeaderEpoch();
        if (offset.leaderEpoch() >= 0 && offset.leaderEpoch() <= present) return offset.leaderEpoch();
        return end != null && offset.offset() <= end.getHighWatermark() ? present : EpochOffset.NO_EPOCH;
    }

    /**
     * Moves each offset back to the end of its epoch, if its log has lost records below it. This is for those who take an offset without
     * its epoch. An offset stays as it is if its leader does not answer.
     */
    public CompletionStage<List<KnownOffset>> withinEpochs(List<KnownOffset> offsets) {
        FetchRequest.Builder request = FetchRequest.newBuilder()
                .setUncommitted(true)
                .setSkip(SkippedBatches.SKIPPED_BATCHES_UNDECODABLE)
                .setReportSkipped(true);
        for (KnownOffset offset : offsets)
            if (offset.leaderEpoch() >= 0 && offset.leaderEpoch() < epochInImage(offset.partition()))
                request.addPartitions(TopicCalls.from(
                        offset.partition(), TopicCalls.at(new EpochOffset(offset.offset(), offset.leaderEpoch()))));
        if (request.getPartitionsCount() == 0) return CompletableFuture.completedFuture(offsets);
        return ask(request)
                .thenApply(starts ->
                        offsets.stream().map(offset -> lowered(offset, starts)).toList());
    }

    private static KnownOffset lowered(KnownOffset offset, Map<TopicPartition, PartitionRecords> starts) {
        PartitionRecords start = starts.get(offset.partition());
        if (start == null || TopicCalls.firstOffset(start) >= offset.offset()) return offset;
        return new KnownOffset(
                offset.partition(),
                offset.topicId(),
                TopicCalls.firstOffset(start),
                start.getLeaderEpoch(),
                offset.metadata());
    }

    private int epochInImage(TopicPartition partition) {
        return metadata.image()
                .partition(partition)
                .map(PartitionImage::leaderEpoch)
                .orElse(EpochOffset.NO_EPOCH);
    }

    /** The responses of the leaders that answer in time. */
    private CompletionStage<Map<TopicPartition, PartitionRecords>> ask(FetchRequest.Builder request) {
        return CompletableFuture.completedFuture(request.setMaxBytes(1).build())
                .thenCompose(fetch::fetch)
                .orTimeout(LEADER_WAIT_SECONDS, TimeUnit.SECONDS)
                .exceptionally(noLeader -> FetchResponse.getDefaultInstance())
                .thenApply(response -> {
                    Map<TopicPartition, PartitionRecords> answers = new HashMap<>();
                    for (PartitionRecords answer : response.getPartitionsList())
                        if (!answer.hasError() && answer.hasLeaderEpoch())
                            answers.put(TopicCalls.partition(answer), answer);
                    return answers;
                });
    }
}
