package akkord.protocol.services.client;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.Done;
import akka.NotUsed;
import akka.japi.pf.PFBuilder;
import akka.stream.OverflowStrategy;
import akka.stream.javadsl.Source;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.Fetch;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.grpc.v1.PartitionDescription;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.grpc.v1.Start;
import akkord.protocol.grpc.v1.TopicDescription;
import akkord.protocol.memory.AssignmentMemory;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.services.common.RecordProtos;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Follows a topic for one client with a sequence of FetchStreams. A new fetch starts when a partition was refused, when the topic has
 * other leaders or more partitions, or when the client has taken the records that were read ahead. The position moves only when an
 * event is emitted, so the next fetch reads exactly the records that the client has not got.
 *
 * <p>A fetch is cancelled instead of waiting for a slow client, because its stages would hold responses outside the memory budget.
 */
final class TopicTail {

    /** Runs when the client has room for an event. */
    private interface Step extends Supplier<List<TailEvent>> {}

    private static final int SMALL_RESPONSE_BYTES_MAX = 2 << 20;

    private final TopicCalls topics;
    private final FollowSettings settings;
    private final HeldRecords.Share share;
    private final MemoryBudget budget;
    /** Counts only while the stream runs. A stream whose client has left earlier never ends. */
    private final AssignmentMemory memory;

    private final String name;
    private final Set<Integer> chosen;
    private final StreamPosition position;
    private final boolean withEpochs;

    /** The partition that was read last comes last in the next fetch, so that a busy partition does not starve the others. */
    private final Map<TopicPartition, Long> readAt = new HashMap<>();

    /** The leaders whose turn is still to come. While the client is behind, the nearest leader would otherwise fill every fetch. */
    private final Queue<Integer> turns = new ArrayDeque<>();

    private boolean isBehind;
    private long reads;
    private volatile CompletionStage<?> handedOn = completedFuture(Done.done());
    private volatile boolean isIncomplete;
    private volatile boolean isOutOfRange;

    /** @param chosen the partitions to read; if empty, all, including those that are added later */
    TopicTail(
            TopicCalls topics,
            FollowSettings settings,
            HeldRecords.Share share,
            MemoryBudget budget,
            String name,
            Set<Integer> chosen,
            StreamPosition position,
            boolean withEpochs) {
        this.withEpochs = withEpochs;
        this.topics = topics;
        this.settings = settings;
        this.share = share;
        this.budget = budget;
        this.memory = new AssignmentMemory(budget);
        this.name = name;
        this.chosen = chosen;
        this.position = position;
    }

    /** The events from the topic's present end on. */
    CompletionStage<Source<TailEvent, NotUsed>> fromEnd(TopicDescription topic) {
        List<TopicPartition> partitions = partitions(topic);
        return AssignmentMemory.during(budget, partitions.size(), () -> topics.exactBounds(partitions))
                .thenApply(all -> {
                    all.forEach((partition, bounds) -> position.move(partition.partition(), at(bounds, bounds.end())));
                    return events(List.of());
                });
    }

    /** The events from the position on. Fails on a permanent error, but not for a missing leader, since browsers do not retry. */
    CompletionStage<Source<TailEvent, NotUsed>> fromPosition(TopicDescription topic) {
        return AssignmentMemory.during(budget, partitions(topic).size(), () -> skipDeleted(topic))
                .thenApply(this::events);
    }

    private Source<TailEvent, NotUsed> events(List<TailEvent> gaps) {
        Source<Queue<Step>, NotUsed> fetches = Source.repeat(name)
                .flatMapConcat(again -> Source.completionStage(handedOn).flatMapConcat(all -> next()));
        return Source.single(steps(gaps))
                .concat(Source.single(steps(List.of(new TailEvent.Started(position.toString())))))
                .concatLazy(fetches)
                .recover(new PFBuilder<Throwable, Queue<Step>>()
                        .matchAny(TopicTail::failing)
                        .build())
                .buffer(Integer.MAX_VALUE, OverflowStrategy.backpressure())
                .via(QueuedElements.<Step>oneByOne())
                .map(Step::get)
                .via(QueuedElements.<TailEvent>ofLists())
                .watchTermination((ignored, ended) -> {
                    ended.whenComplete((done, failure) -> {
                        share.close();
                        memory.close();
                    });
                    return NotUsed.getInstance();
                });
    }

    private Source<Queue<Step>, ?> next() {
        Source<String, ?> due = isIncomplete || !share.mayRead()
                ? Source.tick(settings.retryAfter(), settings.retryAfter(), name)
                        .filter(same -> share.mayRead())
                        .take(1)
                : Source.single(name);
        isIncomplete = false;
        return due.mapAsync(1, topics::describe).flatMapConcat(this::resume);
    }

    private Source<Queue<Step>, NotUsed> resume(TopicDescription topic) {
        position.checkIsIn(topic);
        memory.require(chosen.isEmpty() ? topic.getPartitionsCount() : chosen.size());
        CompletionStage<List<TailEvent>> gaps = isOutOfRange ? skipDeleted(topic) : completedFuture(List.of());
        isOutOfRange = false;
        return Source.completionStage(gaps)
                .flatMapConcat(skipped -> Source.single(steps(skipped)).concatLazy(fetch(topic)));
    }

    private Source<Queue<Step>, ?> fetch(TopicDescription topic) {
        FetchRequest.Builder request = FetchRequest.newBuilder().setMaxBytes(share.readable(settings.fetchBytes()));
        Integer turn = nextTurn(topic);
        request.setUntilEnd(turn != null);
        List<TopicPartition> inTurn = partitions(topic).stream()
                .filter(partition -> turn == null || turn == leader(topic, partition))
                .sorted(Comparator.comparing(partition -> readAt.getOrDefault(partition, 0L)))
                .toList();
        for (TopicPartition partition : inTurn) request.addPartitions(TopicCalls.from(partition, start(partition)));
        long largeBytes = Math.max(SMALL_RESPONSE_BYTES_MAX, settings.readAheadBytes());
        return Source.lazySource(() -> topics.services().service(Fetch.class).fetchStream(request.build()))
                .recover(new PFBuilder<Throwable, FetchResponse>()
                        .matchAny(this::failed)
                        .build())
                // Otherwise merge would start the next read, which releases a large response's memory too early.
                .takeWhile(answer -> answer.getSerializedSize() <= largeBytes, true)
                .merge(untilOutdated(topic), true)
                .map(answer -> share.take(answer.getPartitionsList()))
                .takeWhile(this::readsOn, true)
                .map(this::steps);
    }

    private Start start(TopicPartition partition) {
        Start.Builder start = position.offset(partition.partition())
                .map(from -> TopicCalls.at(from).toBuilder())
                .orElseGet(() -> TopicCalls.EARLIEST.toBuilder().setLeaderEpoch(EpochOffset.NO_EPOCH));
        return (withEpochs ? start : start.clearLeaderEpoch()).build();
    }

    private EpochOffset at(TopicCalls.Bounds bounds, long offset) {
        return withEpochs ? bounds.at(offset) : new EpochOffset(offset, EpochOffset.NO_EPOCH);
    }

    private boolean readsOn(HeldRecords.Taken taken) {
        boolean hasRoom = taken.isAll() && share.bytes() < settings.readAheadBytes();
        isBehind |= !hasRoom;
        return hasRoom;
    }

    /** The leader whose partitions are read next, up to their ends; null to follow all partitions. */
    private @Nullable Integer nextTurn(TopicDescription topic) {
        List<Integer> leaders = partitions(topic).stream()
                .map(partition -> leader(topic, partition))
                .filter(leader -> leader >= 0)
                .distinct()
                .toList();
        turns.retainAll(leaders);
        if (turns.isEmpty()) {
            if (isBehind && leaders.size() > 1) turns.addAll(leaders);
            isBehind = false;
        }
        return turns.poll();
    }

    private static int leader(TopicDescription topic, TopicPartition partition) {
        return topic.getPartitions(partition.partition()).getLeader();
    }

    /** Emits nothing, and completes when the fetch must be replaced. Until then the readable partitions are still read. */
    private Source<FetchResponse, ?> untilOutdated(TopicDescription topic) {
        List<Integer> leaders = leaders(topic);
        return Source.tick(settings.checkInterval(), settings.checkInterval(), name)
                .mapAsync(1, topics::describe)
                .takeWhile(now -> !isIncomplete && leaders(now).equals(leaders))
                .mapConcat(same -> List.<FetchResponse>of());
    }

    private Queue<Step> steps(List<TailEvent> events) {
        Queue<Step> steps = new ArrayDeque<>();
        steps.add(() -> events);
        return ended(steps, 0);
    }

    private Queue<Step> steps(HeldRecords.Taken taken) {
        Queue<Step> steps = new ArrayDeque<>();
        for (PartitionRecords answer : taken.partitions()) {
            TopicPartition partition = TopicCalls.partition(answer);
            EpochOffset next = EpochOffset.after(answer);
            if (answer.getRecordsCount() > 0) readAt.put(partition, ++reads);
            for (FetchedRecord record : answer.getRecordsList())
                steps.add(() -> List.of(event(partition, record, next.epoch())));
            if (answer.hasError()) refused(CallFailure.of(answer.getError()));
            else steps.add(() -> passTo(partition, next));
        }
        return ended(steps, taken.bytes());
    }

    /** Fails the stream after the events that were read before the failure. */
    private static Queue<Step> failing(Throwable failure) {
        Queue<Step> steps = new ArrayDeque<>();
        steps.add(() -> {
            throw CallFailure.of(failure);
        });
        return steps;
    }

    private Queue<Step> ended(Queue<Step> steps, long heldBytes) {
        CompletableFuture<Done> all = new CompletableFuture<>();
        handedOn = all;
        steps.add(() -> {
            share.giveBack(heldBytes);
            all.complete(Done.done());
            return List.of();
        });
        return steps;
    }

    private TailEvent event(TopicPartition partition, FetchedRecord record, int leaderEpoch) {
        position.move(partition.partition(), new EpochOffset(record.getOffset() + 1, leaderEpoch));
        return new TailEvent.Fetched(position.toString(), partition, RecordProtos.record(record));
    }

    /** Moves the position past markers, aborted records and the gaps of compaction. */
    private List<TailEvent> passTo(TopicPartition partition, EpochOffset offset) {
        position.move(partition.partition(), offset);
        return List.of();
    }

    private FetchResponse failed(Throwable failure) {
        refused(CallFailure.of(failure));
        return FetchResponse.getDefaultInstance();
    }

    private void refused(CallFailure why) {
        if (!why.isRecoverable()) throw why;
        isIncomplete = true;
        if (why.code() == Status.Code.OUT_OF_RANGE) isOutOfRange = true;
    }

    private CompletionStage<List<TailEvent>> skipDeleted(TopicDescription topic) {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        for (TopicPartition partition : partitions(topic))
            offsets.put(
                    partition,
                    position.offset(partition.partition())
                            .map(EpochOffset::offset)
                            .orElse(0L));
        return topics.outOfRange(offsets).thenApply(outside -> {
            List<TailEvent> gaps = new ArrayList<>();
            outside.forEach((partition, bounds) -> position.offset(partition.partition())
                    .filter(from -> !isBeyondItsEpoch(from, bounds))
                    .ifPresent(from -> gaps.add(skip(partition, from.offset(), bounds))));
            return gaps;
        });
    }

    /** Whether a position is out of range because the log has lost records. The fetch then goes on where its epoch ended. */
    private boolean isBeyondItsEpoch(EpochOffset from, TopicCalls.Bounds bounds) {
        return withEpochs
                && from.offset() > bounds.start()
                && from.hasEpoch()
                && from.epoch() < bounds.epochs().current();
    }

    private TailEvent skip(TopicPartition partition, long offset, TopicCalls.Bounds bounds) {
        if (offset > bounds.start())
            throw new CallFailure(
                    Status.Code.OUT_OF_RANGE,
                    partition + " ends at offset " + bounds.highWatermark() + ", before " + offset);
        position.move(partition.partition(), at(bounds, bounds.start()));
        return new TailEvent.Gap(position.toString(), partition.partition(), offset, bounds.start());
    }

    private List<TopicPartition> partitions(TopicDescription topic) {
        List<TopicPartition> partitions = IntStream.range(0, topic.getPartitionsCount())
                .filter(number -> chosen.isEmpty() || chosen.contains(number))
                .mapToObj(number -> new TopicPartition(name, number))
                .toList();
        if (partitions.size() > settings.partitionsMax())
            throw new CallFailure(
                    Status.Code.INVALID_ARGUMENT,
                    "a stream follows at most " + settings.partitionsMax()
                            + " partitions; choose some, as in ?partitions=0,1,2");
        return partitions;
    }

    private static List<Integer> leaders(TopicDescription topic) {
        return topic.getPartitionsList().stream()
                .map(PartitionDescription::getLeader)
                .toList();
    }
}
