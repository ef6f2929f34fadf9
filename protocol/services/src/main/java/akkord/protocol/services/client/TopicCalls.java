package akkord.protocol.services.client;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.Condition;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.DescribeTopicRequest;
import akkord.protocol.grpc.v1.DescribeTopicResponse;
import akkord.protocol.grpc.v1.Earliest;
import akkord.protocol.grpc.v1.Fetch;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.grpc.v1.Latest;
import akkord.protocol.grpc.v1.ListTopicsRequest;
import akkord.protocol.grpc.v1.ListTopicsResponse;
import akkord.protocol.grpc.v1.PartitionDescription;
import akkord.protocol.grpc.v1.PartitionFetch;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.grpc.v1.Start;
import akkord.protocol.grpc.v1.TopicDescription;
import akkord.protocol.grpc.v1.TopicSummary;
import akkord.protocol.grpc.v1.Topics;
import akkord.protocol.services.access.CallerServices;
import akkord.protocol.services.common.RecordProtos;
import com.google.common.collect.ImmutableSortedMap;
import io.grpc.Status;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** Topic and log lookups for the routes, with the caller's rights. No method throws; its stage fails instead. */
public record TopicCalls(CallerServices services) {

    public static final Start EARLIEST =
            Start.newBuilder().setEarliest(Earliest.getDefaultInstance()).build();
    public static final Start LATEST =
            Start.newBuilder().setLatest(Latest.getDefaultInstance()).build();

    /**
     * @param end of the committed records: the high watermark, or where the first open transaction begins
     * @param epochs has the ends of earlier epochs only from {@link #boundsWithEpochEnds}
     */
    public record Bounds(long start, long end, long highWatermark, boolean hasOpenTransaction, LeaderEpochs epochs) {
        public EpochOffset at(long offset) {
            return new EpochOffset(offset, epochs.current());
        }
    }

    public static Start at(long offset) {
        return Start.newBuilder().setOffset(offset).build();
    }

    /** Starts at the position, or where its epoch ended if the log has lost records below it. The responses name their epoch. */
    public static Start at(EpochOffset position) {
        return Start.newBuilder()
                .setOffset(position.offset())
                .setLeaderEpoch(position.epoch())
                .build();
    }

    /** The offset at which a partition's response begins: that of its first record or skipped batch, or else its next offset. */
    public static long firstOffset(PartitionRecords records) {
        if (records.getRecordsCount() > 0) return records.getRecords(0).getOffset();
        return records.hasSkippedOffset() ? records.getSkippedOffset() : records.getNextOffset();
    }

    public static PartitionFetch from(TopicPartition partition, Start start) {
        return PartitionFetch.newBuilder()
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .setStart(start)
                .build();
    }

    public static TopicPartition partition(PartitionRecords records) {
        return new TopicPartition(records.getTopic(), records.getPartition());
    }

    public static PartitionDescription partitionOf(TopicDescription topic, int number) {
        if (number < topic.getPartitionsCount()) return topic.getPartitions(number);
        throw new CallFailure(
                Status.Code.NOT_FOUND,
                Condition.UNKNOWN_PARTITION,
                "topic \"%s\" has the partitions 0 to %d, not %d"
                        .formatted(topic.getName(), topic.getPartitionsCount() - 1, number));
    }

    public CompletionStage<List<TopicSummary>> list() {
        return completedFuture(ListTopicsRequest.getDefaultInstance())
                .thenCompose(services.service(Topics.class)::list)
                .thenApply(ListTopicsResponse::getTopicsList);
    }

    public CompletionStage<TopicDescription> describe(String topic) {
        return completedFuture(DescribeTopicRequest.newBuilder().setName(topic).build())
                .thenCompose(services.service(Topics.class)::describe)
                .thenApply(DescribeTopicResponse::getTopic);
    }

    public CompletionStage<PartitionDescription> describe(TopicPartition partition) {
        return describe(partition.topic()).thenApply(topic -> partitionOf(topic, partition.partition()));
    }

    public CompletionStage<List<PartitionRecords>> fetch(FetchRequest.Builder request) {
        if (request.getPartitionsCount() == 0) return completedFuture(List.of());
        return completedFuture(request.build())
                .thenCompose(services.service(Fetch.class)::fetch)
                .thenApply(FetchResponse::getPartitionsList);
    }

    /** The first batch from this offset on, or no records if there is none yet. */
    public CompletionStage<List<LogRecord>> fetchAt(TopicPartition partition, long offset) {
        return fetch(FetchRequest.newBuilder().setMaxBytes(1).addPartitions(from(partition, at(offset))))
                .thenApply(answers -> {
                    if (answers.isEmpty()) return List.of();
                    if (answers.get(0).hasError())
                        throw CallFailure.of(answers.get(0).getError());
                    return RecordProtos.records(answers.get(0));
                });
    }

    /** For each partition the offset of its first record at or after the time, or its end if there is none. */
    public CompletionStage<Map<TopicPartition, Long>> offsetsAt(Map<TopicPartition, Long> timestampsMillis) {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        CompletionStage<Map<TopicPartition, Long>> found = completedFuture(offsets);
        for (Map.Entry<TopicPartition, Long> time : timestampsMillis.entrySet()) {
            Start start = Start.newBuilder().setTimestampMs(time.getValue()).build();
            found = found.thenCompose(before -> offsetAt(time.getKey(), start)).thenApply(offset -> {
                offsets.put(time.getKey(), offset);
                return offsets;
            });
        }
        return found;
    }

    /** The offset of the first record from this start on, or the partition's end if there is none. */
    public CompletionStage<Long> offsetAt(TopicPartition partition, Start start) {
        return fetch(FetchRequest.newBuilder().setMaxBytes(1).setUntilEnd(true).addPartitions(from(partition, start)))
                .thenApply(answers -> {
                    if (answers.isEmpty()) throw withoutLeader(partition);
                    PartitionRecords answer = answers.get(0);
                    if (answer.hasError()) throw CallFailure.of(answer.getError());
                    return answer.getRecordsCount() > 0 ? answer.getRecords(0).getOffset() : answer.getNextOffset();
                });
    }

    private static CallFailure withoutLeader(TopicPartition partition) {
        return new CallFailure(Status.Code.UNAVAILABLE, partition + " has no leader that answers now; try again");
    }

    /** The log bounds of the partitions whose leaders respond. */
    public CompletionStage<Map<TopicPartition, Bounds>> bounds(Collection<TopicPartition> partitions) {
        return bounds(partitions, FetchRequest.newBuilder());
    }

    /** As {@link #bounds(Collection)}, with the ends of the earlier leader epochs. */
    public CompletionStage<Map<TopicPartition, Bounds>> boundsWithEpochEnds(Collection<TopicPartition> partitions) {
        return bounds(partitions, FetchRequest.newBuilder().setWithEpochEnds(true));
    }

    private CompletionStage<Map<TopicPartition, Bounds>> bounds(
            Collection<TopicPartition> partitions, FetchRequest.Builder request) {
        request.setMaxBytes(1).setUntilEnd(true).setWithLeaderEpochs(true);
        for (TopicPartition partition : partitions) request.addPartitions(from(partition, LATEST));
        return fetch(request).handle((answers, failure) -> {
            Map<TopicPartition, Bounds> bounds = new HashMap<>();
            if (failure != null) checkRecoverable(CallFailure.of(failure));
            else
                for (PartitionRecords answer : answers) {
                    if (answer.hasError()) checkRecoverable(CallFailure.of(answer.getError()));
                    else
                        bounds.put(
                                partition(answer),
                                new Bounds(
                                        answer.getLogStartOffset(),
                                        answer.getNextOffset(),
                                        answer.getHighWatermark(),
                                        answer.getLastStableOffset() < answer.getHighWatermark(),
                                        new LeaderEpochs(
                                                answer.getLeaderEpoch(),
                                                ImmutableSortedMap.copyOf(answer.getEpochEndsMap()))));
                }
            return bounds;
        });
    }

    /** The log bounds of the partitions whose leaders respond and know what is committed. */
    public CompletionStage<Map<TopicPartition, Bounds>> knownBounds(Collection<TopicPartition> partitions) {
        return bounds(partitions, FetchRequest.newBuilder().setExactEnd(true));
    }

    /** Fails unless all leaders answer. */
    public CompletionStage<Map<TopicPartition, Bounds>> allBounds(Collection<TopicPartition> partitions) {
        return bounds(partitions).thenApply(bounds -> complete(partitions, bounds));
    }

    /** Fails unless all leaders answer and know what is committed, so the bounds include every acknowledged record. */
    public CompletionStage<Map<TopicPartition, Bounds>> exactBounds(Collection<TopicPartition> partitions) {
        return knownBounds(partitions).thenApply(bounds -> complete(partitions, bounds));
    }

    private static Map<TopicPartition, Bounds> complete(
            Collection<TopicPartition> partitions, Map<TopicPartition, Bounds> bounds) {
        for (TopicPartition partition : partitions) if (!bounds.containsKey(partition)) throw withoutLeader(partition);
        return bounds;
    }

    /**
     * The bounds of the logs for which these positions are out of range. Checks each suspect separately, because a
     * failed fetch reports one error for all partitions and a new leader's high watermark may lag.
     */
    public CompletionStage<Map<TopicPartition, Bounds>> outOfRange(Map<TopicPartition, Long> positions) {
        return bounds(positions.keySet()).thenCompose(all -> {
            Map<TopicPartition, Bounds> outside = new HashMap<>();
            CompletionStage<Map<TopicPartition, Bounds>> asked = completedFuture(outside);
            for (Map.Entry<TopicPartition, Long> position : positions.entrySet()) {
                Bounds bounds = all.get(position.getKey());
                long offset = position.getValue();
                if (bounds == null || (offset >= bounds.start() && offset <= bounds.highWatermark())) continue;
                asked = asked.thenCompose(before -> fetchAt(position.getKey(), offset))
                        .handle((records, failure) -> {
                            if (failure != null && CallFailure.of(failure).code() == Status.Code.OUT_OF_RANGE)
                                outside.put(position.getKey(), bounds);
                            return outside;
                        });
            }
            return asked;
        });
    }

    private static void checkRecoverable(CallFailure error) {
        if (!error.isRecoverable()) throw error;
    }
}
