package akkord.protocol.services.topic;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.DeleteRecordsRequest;
import akkord.protocol.grpc.v1.DeleteRecordsResponse;
import akkord.protocol.grpc.v1.PartitionStart;
import akkord.protocol.grpc.v1.Topics;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.partition.PartitionCommand.DeleteRecords;
import akkord.protocol.partition.PartitionCommand.DeleteRecordsResult;
import akkord.protocol.services.common.GrpcStatuses;
import akkord.protocol.services.common.LocalLeaders;
import akkord.protocol.time.SteadyTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Deletes the oldest records of a topic's partitions, each at its leader. A partition that fails does not stop the others. */
final class RecordDeletion {

    /** How long a leader waits for its followers to delete the records, too. */
    private static final Duration REPLICATED_WITHIN = Duration.ofSeconds(15);

    /** Longer, so that a leader's own timeout is reported as such. */
    private static final Duration ANSWER_WITHIN = REPLICATED_WITHIN.plusSeconds(5);

    /** As {@link DeleteRecords#beforeOffset}. */
    private static final long HIGH_WATERMARK = -1;

    private final LocalLeaders leaders;
    private final Function<NodeImage, Topics> peers;

    RecordDeletion(LocalLeaders leaders, Function<NodeImage, Topics> peers) {
        this.leaders = leaders;
        this.peers = peers;
    }

    CompletionStage<DeleteRecordsResponse> delete(DeleteRecordsRequest in) {
        if (in.getBeforeOffset() < 0)
            throw new RefusedException(
                    ErrorCode.INVALID_REQUEST, "before_offset is negative: leave it out to delete all records");
        TopicImage topic = leaders.topic(in.getName());
        List<CompletableFuture<List<PartitionStart>>> parts = new ArrayList<>();
        Map<NodeImage, List<Integer>> forwarded = new HashMap<>();
        for (int number : partitions(topic, in)) {
            TopicPartition partition = new TopicPartition(topic.name(), number);
            NodeImage leader = in.getOnlyHere() ? null : leaders.elsewhere(partition);
            if (leader == null) parts.add(deleteHere(topic, partition, in));
            else forwarded.computeIfAbsent(leader, node -> new ArrayList<>()).add(number);
        }
        forwarded.forEach((leader, numbers) -> parts.add(forward(leader, numbers, in)));
        return CompletableFuture.allOf(parts.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> DeleteRecordsResponse.newBuilder()
                        .addAllPartitions(parts.stream()
                                .flatMap(part -> part.join().stream())
                                .sorted(Comparator.comparingInt(PartitionStart::getPartition))
                                .toList())
                        .build());
    }

    private static List<Integer> partitions(TopicImage topic, DeleteRecordsRequest in) {
        int count = topic.partitions().size();
        if (in.getPartitionsCount() == 0)
            return IntStream.range(0, count).boxed().toList();
        for (int number : in.getPartitionsList())
            if (number < 0 || number >= count)
                throw new RefusedException(
                        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                        "topic \"" + topic.name() + "\" has no partition " + number + ": it has " + count
                                + ", numbered from 0");
        return in.getPartitionsList().stream().distinct().toList();
    }

    private CompletableFuture<List<PartitionStart>> deleteHere(
            TopicImage topic, TopicPartition partition, DeleteRecordsRequest in) {
        CompletableFuture<DeleteRecordsResult> result = new CompletableFuture<>();
        long before = in.hasBeforeOffset() ? in.getBeforeOffset() : HIGH_WATERMARK;
        long deadlineMillis = SteadyTime.millis() + REPLICATED_WITHIN.toMillis();
        try {
            leaders.partition(partition, topic.id())
                    .actor()
                    .tell(new DeleteRecords(before, deadlineMillis, result::complete));
        } catch (RefusedException notLeader) {
            result.completeExceptionally(notLeader);
        }
        return result.orTimeout(ANSWER_WITHIN.toMillis(), TimeUnit.MILLISECONDS)
                .thenApply(deleted -> {
                    if (deleted.why() != null) throw new RefusedException(deleted.why());
                    return PartitionStart.newBuilder()
                            .setPartition(partition.partition())
                            .setLogStartOffset(deleted.logStartOffset())
                            .build();
                })
                .exceptionally(failure -> failed(partition.partition(), GrpcStatuses.refusal(failure)))
                .thenApply(List::of);
    }

    private CompletableFuture<List<PartitionStart>> forward(
            NodeImage leader, List<Integer> numbers, DeleteRecordsRequest in) {
        DeleteRecordsRequest request = in.toBuilder()
                .clearPartitions()
                .addAllPartitions(numbers)
                .setOnlyHere(true)
                .build();
        return peers.apply(leader)
                .deleteRecords(request)
                .toCompletableFuture()
                .orTimeout(ANSWER_WITHIN.toMillis(), TimeUnit.MILLISECONDS)
                .thenApply(DeleteRecordsResponse::getPartitionsList)
                .exceptionally(failure -> {
                    Refusal why = new Refusal(
                            ErrorCode.LEADER_NOT_AVAILABLE,
                            "its leader, node " + leader.id() + ", did not confirm the deletion: "
                                    + GrpcStatuses.of(failure).getDescription());
                    return numbers.stream().map(number -> failed(number, why)).toList();
                });
    }

    private static PartitionStart failed(int partition, Refusal why) {
        return PartitionStart.newBuilder()
                .setPartition(partition)
                .setError(GrpcStatuses.failure(why))
                .build();
    }
}
