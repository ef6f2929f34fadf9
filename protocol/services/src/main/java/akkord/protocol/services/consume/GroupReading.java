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
import akkord.protocol.grpc.v1.Earliest;
import akkord.protocol.grpc.v1.Fetch;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.grpc.v1.Latest;
import akkord.protocol.grpc.v1.PartitionFetch;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.grpc.v1.Position;
import akkord.protocol.grpc.v1.Start;
import akkord.protocol.metadata.MetadataImage;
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

/** The partitions a member has, where it stands in each, and the fetch that is open over them. Changed by its actor only. */
final class GroupReading {

    private static final long NOT_KNOWN = -1;

    private static final Start EARLIEST =
            Start.newBuilder().setEarliest(Earliest.getDefaultInstance()).build();
    private static final Start LATEST =
            Start.newBuilder().setLatest(Latest.getDefaultInstance()).build();

    private final Fetch fetch;
    private final Start start;
    private final int maxBytes;
    private final boolean uncommitted;
    private final Map<TopicPartition, Start> positions = new LinkedHashMap<>();
    /** That it reads or has read, by name: another one may take the place of each. */
    private final Map<String, TopicId> topics = new HashMap<>();

    private Set<String> read = Set.of();
    private final UnreadablePartitions unreadable = new UnreadablePartitions();
    private @Nullable SinkQueueWithCancel<FetchResponse> open;

    /** @param start in partitions of which nothing is committed @param uncommitted as in a fetch */
    GroupReading(Fetch fetch, Start start, int maxBytes, boolean uncommitted) {
        this.fetch = fetch;
        this.start = start.getAtCase() == Start.AtCase.AT_NOT_SET ? EARLIEST : start;
        this.maxBytes = maxBytes;
        this.uncommitted = uncommitted;
    }

    /**
     * What was committed for a topic of the same name that is no more does not count. Whoever read that one reads the new one from
     * its start: records may have been written before anybody saw that it is there.
     *
     * @param known what the group had committed before the member joined
     */
    void from(
            List<TopicPartition> partitions, List<KnownOffset> committed, KnownPartitions known, MetadataImage image) {
        stop();
        positions.clear();
        unreadable.clear();
        for (TopicPartition partition : partitions) {
            boolean atStart = known.isNew(partition) || isMadeAnew(partition.topic(), image);
            positions.put(partition, atStart ? EARLIEST : start);
        }
        for (KnownOffset offset : committed)
            if (KnownPartitions.counts(offset, image)) positions.replace(offset.partition(), at(offset.offset()));
        read = partitions.stream().map(TopicPartition::topic).collect(Collectors.toSet());
        for (String name : read) image.topic(name).ifPresent(topic -> topics.put(name, topic.id()));
    }

    /** As they were when it was told what it has. */
    Map<String, TopicId> topics() {
        return topics;
    }

    /** Whether there is another topic now in the place of one that it reads: offsets of the former say nothing there. */
    boolean isMadeAnew(MetadataImage image) {
        return read.stream().anyMatch(name -> isMadeAnew(name, image));
    }

    private boolean isMadeAnew(String name, MetadataImage image) {
        TopicId known = topics.get(name);
        return known != null
                && image.topic(name).filter(topic -> !topic.id().equals(known)).isPresent();
    }

    /** Asks the leaders where positions are that are not offsets: the latest record is another one a moment later. */
    CompletionStage<FetchResponse> bounds() {
        FetchRequest.Builder request =
                FetchRequest.newBuilder().setMaxBytes(1).setUntilEnd(true).setUncommitted(uncommitted);
        // of a partition that is asked for its end the answer has its beginning, too, and no records
        positions.forEach((partition, from) -> {
            if (!from.hasOffset()) request.addPartitions(of(partition, from.hasEarliest() ? LATEST : from));
        });
        if (request.getPartitionsCount() == 0)
            return CompletableFuture.completedFuture(FetchResponse.getDefaultInstance());
        return fetch.fetch(request.build());
    }

    /** Where it is to begin, by the leaders' answers to {@link #bounds}; without those that did not say. */
    Map<TopicPartition, Long> beginnings(FetchResponse bounds) {
        Map<TopicPartition, Long> beginnings = new LinkedHashMap<>();
        for (PartitionRecords records : bounds.getPartitionsList()) {
            TopicPartition partition = new TopicPartition(records.getTopic(), records.getPartition());
            Start from = positions.get(partition);
            if (from != null && !records.hasError()) beginnings.put(partition, first(from, records));
        }
        return beginnings;
    }

    private static long first(Start from, PartitionRecords records) {
        if (from.hasEarliest()) return records.getLogStartOffset();
        return records.getRecordsCount() > 0 ? records.getRecords(0).getOffset() : records.getNextOffset();
    }

    void begin(Map<TopicPartition, Long> beginnings) {
        beginnings.forEach((partition, offset) -> positions.replace(partition, at(offset)));
    }

    /** Where to go on behind these. */
    static Map<TopicPartition, Long> behind(FetchResponse records) {
        Map<TopicPartition, Long> offsets = new LinkedHashMap<>();
        for (PartitionRecords each : records.getPartitionsList())
            offsets.put(new TopicPartition(each.getTopic(), each.getPartition()), each.getNextOffset());
        return offsets;
    }

    private static PartitionFetch of(TopicPartition partition, Start from) {
        return PartitionFetch.newBuilder()
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .setStart(from)
                .build();
    }

    private static Start at(long offset) {
        return Start.newBuilder().setOffset(offset).build();
    }

    /** Why the member cannot commit these; empty if it can. */
    String problem(CommitPositions commit) {
        return commit.getPositionsList().stream()
                .filter(position -> position.getOffset() < 0 || !positions.containsKey(of(position)))
                .findFirst()
                .map(position -> of(position) + " is not this member's, or its offset is below zero")
                .orElse("");
    }

    static Map<TopicPartition, Long> offsets(CommitPositions commit) {
        Map<TopicPartition, Long> offsets = new LinkedHashMap<>();
        for (Position position : commit.getPositionsList()) offsets.put(of(position), position.getOffset());
        return offsets;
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
        positions.forEach((partition, from) -> assigned.addPartitions(Position.newBuilder()
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .setOffset(from.getAtCase() == Start.AtCase.OFFSET ? from.getOffset() : NOT_KNOWN)));
        return assigned.build();
    }

    boolean isOpen() {
        return open != null;
    }

    void open(ActorSystem<?> system) {
        if (positions.isEmpty()) return;
        FetchRequest.Builder request =
                FetchRequest.newBuilder().setMaxBytes(maxBytes).setUncommitted(uncommitted);
        // where the end is not known yet its leader refuses, and is asked again: nothing is read that is not on record
        positions.forEach(
                (partition, from) -> request.addPartitions(of(partition, from.hasLatest() ? at(NOT_KNOWN) : from)));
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

    private long position(TopicPartition partition) {
        Start from = positions.get(partition);
        return from != null && from.hasOffset() ? from.getOffset() : NOT_KNOWN;
    }

    /** What of an answer goes to the client, and whether all partitions can be read on. */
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
                    good.addPartitions(records.toBuilder().setNextOffset(position(partition)));
            } else {
                unreadable.isReadable(partition);
                // what is left out is to be committed, too, or the group would seem to lag behind
                boolean hasMoved = position(partition) != records.getNextOffset();
                positions.replace(partition, at(records.getNextOffset()));
                if (records.getRecordsCount() > 0 || hasMoved) good.addPartitions(records);
            }
        }
        return new TakenRecords(good.build(), whole);
    }
}
