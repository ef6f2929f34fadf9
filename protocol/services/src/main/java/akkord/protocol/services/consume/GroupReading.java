package akkord.protocol.services.consume;

import akka.actor.typed.ActorSystem;
import akka.stream.Attributes;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.SinkQueueWithCancel;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.group.GroupReply.KnownOffset;
import akkord.protocol.grpc.v1.Assigned;
import akkord.protocol.grpc.v1.CommitPositions;
import akkord.protocol.grpc.v1.Fetch;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.grpc.v1.Position;
import akkord.protocol.grpc.v1.Start;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.services.client.EpochOffset;
import akkord.protocol.services.client.TopicCalls;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A member's assigned partitions, its position in each, and the fetch stream over them. Changed by its actor only. */
final class GroupReading {

    private static final long NOT_KNOWN = -1;

    private final Fetch fetch;
    private final Start start;
    private final int maxBytes;
    private final boolean uncommitted;
    private final Map<TopicPartition, Start> positions = new LinkedHashMap<>();
    /** The ids of the topics that the member reads or has read, to detect a topic recreated under the same name. */
    private final Map<String, TopicId> topics = new HashMap<>();

    /** The position that the member had in a partition before its log lost records. The client may still commit up to there. */
    private final Map<TopicPartition, EpochOffset> beforeLoss = new HashMap<>();

    private Set<String> read = Set.of();
    private final UnreadablePartitions unreadable = new UnreadablePartitions();
    private @Nullable SinkQueueWithCancel<FetchResponse> open;

    /**
     * @param start the start position for partitions without a committed offset
     * @param uncommitted whether to read open and aborted transactions too
     */
    GroupReading(Fetch fetch, Start start, int maxBytes, boolean uncommitted) {
        this.fetch = fetch;
        this.start = start.getAtCase() == Start.AtCase.AT_NOT_SET ? TopicCalls.EARLIEST : start;
        this.maxBytes = maxBytes;
        this.uncommitted = uncommitted;
    }

    /**
     * Sets the positions for a new assignment. Ignores offsets of a deleted topic with the same name. A member that
     * read that topic reads the new one from its start, because records may have been written before the group noticed
     * it.
     *
     * @param known the partitions that had committed offsets before the member joined
     */
    void from(
            List<TopicPartition> partitions, List<KnownOffset> committed, KnownPartitions known, MetadataImage image) {
        stop();
        positions.clear();
        beforeLoss.clear();
        unreadable.clear();
        for (TopicPartition partition : partitions) {
            boolean atStart = known.isNew(partition) || isMadeAnew(partition.topic(), image);
            positions.put(partition, atStart ? TopicCalls.EARLIEST : start);
        }
        for (KnownOffset offset : committed)
            if (KnownPartitions.counts(offset, image))
                positions.replace(
                        offset.partition(), TopicCalls.at(new EpochOffset(offset.offset(), offset.leaderEpoch())));
        read = partitions.stream().map(TopicPartition::topic).collect(Collectors.toSet());
        for (String name : read) image.topic(name).ifPresent(topic -> topics.put(name, topic.id()));
    }

    /** The topic ids as of the assignment. */
    Map<String, TopicId> topics() {
        return topics;
    }

    /** Whether an assigned topic has been recreated, which invalidates its offsets. */
    boolean isMadeAnew(MetadataImage image) {
        return read.stream().anyMatch(name -> isMadeAnew(name, image));
    }

    private boolean isMadeAnew(String name, MetadataImage image) {
        TopicId known = topics.get(name);
        return known != null
                && image.topic(name).filter(topic -> !topic.id().equals(known)).isPresent();
    }

    /** Asks the leaders to resolve positions that are not offsets yet, since "latest" keeps moving. */
    CompletionStage<FetchResponse> bounds() {
        FetchRequest.Builder request = FetchRequest.newBuilder()
                .setMaxBytes(1)
                .setUntilEnd(true)
                .setUncommitted(uncommitted)
                .setWithLeaderEpochs(true);
        // Fetching at the end also returns the log start offset, and no records.
        positions.forEach((partition, from) -> {
            if (!from.hasOffset())
                request.addPartitions(TopicCalls.from(partition, from.hasEarliest() ? TopicCalls.LATEST : from));
            if (from.hasLatest()) request.setExactEnd(true);
        });
        if (request.getPartitionsCount() == 0)
            return CompletableFuture.completedFuture(FetchResponse.getDefaultInstance());
        return fetch.fetch(request.build());
    }

    /** The start offsets from the response to {@link #bounds}, without the partitions that failed. */
    Map<TopicPartition, EpochOffset> beginnings(FetchResponse bounds) {
        Map<TopicPartition, EpochOffset> beginnings = new LinkedHashMap<>();
        for (PartitionRecords records : bounds.getPartitionsList()) {
            TopicPartition partition = new TopicPartition(records.getTopic(), records.getPartition());
            Start from = positions.get(partition);
            if (from != null && !records.hasError()) beginnings.put(partition, first(from, records));
        }
        return beginnings;
    }

    private static EpochOffset first(Start from, PartitionRecords records) {
        long offset = from.hasEarliest() ? records.getLogStartOffset() : TopicCalls.firstOffset(records);
        return new EpochOffset(offset, EpochOffset.after(records).epoch());
    }

    void begin(Map<TopicPartition, EpochOffset> beginnings) {
        beginnings.forEach((partition, offset) -> positions.replace(partition, TopicCalls.at(offset)));
    }

    /** The next offset of each partition after these records. */
    static Map<TopicPartition, EpochOffset> behind(FetchResponse records) {
        Map<TopicPartition, EpochOffset> offsets = new LinkedHashMap<>();
        for (PartitionRecords each : records.getPartitionsList())
            offsets.put(new TopicPartition(each.getTopic(), each.getPartition()), EpochOffset.after(each));
        return offsets;
    }

    /** Why the member cannot commit these; empty if it can. */
    String problem(CommitPositions commit) {
        return commit.getPositionsList().stream()
                .filter(position -> position.getOffset() < 0 || !positions.containsKey(of(position)))
                .findFirst()
                .map(position -> of(position) + " is not this member's, or its offset is below zero")
                .orElse("");
    }

    /** The commit's offsets, each with the client's epoch or else the one in which this member has read up to it. */
    Map<TopicPartition, EpochOffset> offsets(CommitPositions commit) {
        Map<TopicPartition, EpochOffset> offsets = new LinkedHashMap<>();
        for (Position position : commit.getPositionsList())
            offsets.put(
                    of(position),
                    position.hasLeaderEpoch() ? EpochOffset.of(position) : asRead(of(position), position.getOffset()));
        return offsets;
    }

    private EpochOffset asRead(TopicPartition partition, long offset) {
        EpochOffset reached = position(partition);
        if (offset > reached.offset()) reached = beforeLoss.getOrDefault(partition, reached);
        return new EpochOffset(offset, offset <= reached.offset() ? reached.epoch() : EpochOffset.NO_EPOCH);
    }

    static Map<TopicPartition, String> notes(CommitPositions commit) {
        Map<TopicPartition, String> notes = new HashMap<>();
        for (Position position : commit.getPositionsList()) notes.put(of(position), position.getMetadata());
        return notes;
    }

    private static TopicPartition of(Position position) {
        return new TopicPartition(position.getTopic(), position.getPartition());
    }

    /** Whether it has an offset in each of its partitions. */
    boolean hasBegun() {
        return positions.values().stream().allMatch(Start::hasOffset);
    }

    boolean isEmpty() {
        return positions.isEmpty();
    }

    Assigned assigned(int generation, String memberId) {
        Assigned.Builder assigned =
                Assigned.newBuilder().setGeneration(generation).setMemberId(memberId);
        for (TopicPartition partition : positions.keySet()) {
            EpochOffset from = position(partition);
            Position.Builder start = assigned.addPartitionsBuilder()
                    .setTopic(partition.topic())
                    .setPartition(partition.partition())
                    .setOffset(from.offset());
            if (from.hasEpoch()) start.setLeaderEpoch(from.epoch());
        }
        return assigned.build();
    }

    boolean isOpen() {
        return open != null;
    }

    void open(ActorSystem<?> system) {
        if (positions.isEmpty()) return;
        FetchRequest.Builder request = FetchRequest.newBuilder()
                .setMaxBytes(maxBytes)
                .setUncommitted(uncommitted)
                .setWithLeaderEpochs(true);
        // An unresolved "latest" is sent as an invalid offset and retried, so nothing is read before its start is
        // committed.
        positions.forEach((partition, from) ->
                request.addPartitions(TopicCalls.from(partition, from.hasLatest() ? TopicCalls.at(NOT_KNOWN) : from)));
        open = fetch.fetchStream(request.build())
                .runWith(Sink.<FetchResponse>queue().withAttributes(Attributes.inputBuffer(1, 1)), system);
    }

    /** Only while it is open, and one at a time. */
    CompletionStage<Optional<FetchResponse>> pull() {
        SinkQueueWithCancel<FetchResponse> now = open;
        if (now == null) throw new IllegalStateException("nothing is read");
        return now.pull();
    }

    void stop() {
        SinkQueueWithCancel<FetchResponse> now = open;
        open = null;
        if (now != null) now.cancel();
    }

    private EpochOffset position(TopicPartition partition) {
        Start from = positions.get(partition);
        if (from == null || !from.hasOffset()) return new EpochOffset(NOT_KNOWN, EpochOffset.NO_EPOCH);
        return new EpochOffset(from.getOffset(), from.hasLeaderEpoch() ? from.getLeaderEpoch() : EpochOffset.NO_EPOCH);
    }

    /** The part of a response that goes to the client, and whether no partition failed. */
    record TakenRecords(FetchResponse records, boolean isWhole) {}

    TakenRecords take(FetchResponse response) {
        FetchResponse.Builder good = FetchResponse.newBuilder();
        boolean whole = true;
        for (PartitionRecords records : response.getPartitionsList()) {
            TopicPartition partition = new TopicPartition(records.getTopic(), records.getPartition());
            if (records.hasError()) {
                whole = false;
                if (records.getError().getReason().equals(ErrorCode.OFFSET_OUT_OF_RANGE.name()))
                    positions.replace(partition, start);
                else if (unreadable.tell(partition, records.getError()))
                    good.addPartitions(records.toBuilder()
                            .setNextOffset(position(partition).offset()));
            } else {
                unreadable.isReadable(partition);
                // Report skipped offsets too, so that the client commits them and the group shows no false lag.
                EpochOffset before = position(partition);
                boolean hasMoved = before.offset() != records.getNextOffset();
                if (TopicCalls.firstOffset(records) < before.offset()) beforeLoss.put(partition, before);
                positions.replace(partition, TopicCalls.at(EpochOffset.after(records)));
                if (records.getRecordsCount() > 0 || hasMoved) good.addPartitions(records);
            }
        }
        return new TakenRecords(good.build(), whole);
    }
}
