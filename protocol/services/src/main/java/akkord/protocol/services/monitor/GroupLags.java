package akkord.protocol.services.monitor;

import akkord.protocol.domain.TopicPartition;
import akkord.protocol.group.GroupListing;
import akkord.protocol.group.GroupPhase;
import akkord.protocol.group.GroupType;
import akkord.protocol.grpc.v1.DescribeGroupRequest;
import akkord.protocol.grpc.v1.DescribeGroupResponse;
import akkord.protocol.grpc.v1.GroupLag;
import akkord.protocol.grpc.v1.GroupMember;
import akkord.protocol.grpc.v1.GroupOffset;
import akkord.protocol.grpc.v1.GroupSummary;
import akkord.protocol.grpc.v1.MemberPartition;
import akkord.protocol.grpc.v1.ReadPosition;
import akkord.protocol.grpc.v1.TopicLag;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The lag of the groups that this node coordinates. Measured only on demand, in one round shared by all callers.
 * Describing a group wakes its actor, so resting groups (no members, unchanged offsets) are described rarely, and a few
 * at a time. On the monitor's thread only.
 */
final class GroupLags {

    private static final int ASKED_AT_A_TIME = 8;

    /** The next round waits so many times as long as the last one took, so that many groups do not keep a node busy. */
    private static final int PAUSE_FACTOR = 4;
    /** Bounds the memory of {@link #idle}. Larger groups are described for each sample. */
    private static final int IDLE_POSITIONS_MAX = 64;

    /** The totals of a group with more topics are added up under {@link #ALL_TOPICS}. */
    private static final int TOTALS_MAX = 16;

    /** The offset of an assigned partition in which the group has committed nothing. */
    static final long NO_COMMIT = -1;

    private static final String ALL_TOPICS = "(all)";

    private final MonitorContext context;
    private final PositionLags positions;
    private final LongSupplier nanos;
    private final long positionsMax;
    private final Map<String, Reading> readings = new HashMap<>();
    /** The groups without members among those of the last {@link #ofSome}. */
    private final Map<String, Idle> idle = new HashMap<>();

    private CompletableFuture<List<GroupLag>> round = CompletableFuture.completedFuture(List.of());
    private List<GroupLag> latest = List.of();
    private long staleAtNanos;
    /** The positions in {@link #readings}. */
    private long keptPositions;

    /**
     * @param hash of the positions
     * @param totals the lag when the group was read, if there was no room for its positions; those are then empty
     */
    private record Reading(
            GroupSummary group,
            int members,
            List<ReadPosition> positions,
            int hash,
            long atNanos,
            boolean rests,
            @Nullable GroupLag totals) {}

    /** Taken before a group is described. The metadata counts because a deleted topic takes its offsets with it. */
    private record Version(long ofGroup, long ofMetadata) {}

    private record Idle(Reading reading, Version version) {}

    /** @param positionsMax of all groups together; further groups are reported only by their totals */
    GroupLags(MonitorContext context, PositionLags positions, LongSupplier nanos, long positionsMax) {
        this.positionsMax = positionsMax;
        this.context = context;
        this.positions = positions;
        this.nanos = nanos;
        this.staleAtNanos = nanos.getAsLong();
    }

    /** Starts a round if one is due. If the round takes too long, returns the previous result while it continues. */
    CompletableFuture<List<GroupLag>> fresh() {
        if (round.isDone() && nanos.getAsLong() - staleAtNanos >= 0) round = newRound();
        // Half the timeout, since another node may be waiting for this response.
        return round.copy()
                .completeOnTimeout(latest, context.settings().answerWithin().toMillis() / 2, TimeUnit.MILLISECONDS);
    }

    /** Measures the current lag of any group in the cluster. */
    CompletionStage<List<GroupLag>> of(String group) {
        return describe(group)
                .thenComposeAsync(
                        described -> {
                            Reading reading = reading(described);
                            if (readings.containsKey(group) && fits(group, reading)) keep(group, reading);
                            return measure(List.of(reading));
                        },
                        context.thread());
    }

    private CompletableFuture<List<GroupLag>> newRound() {
        long began = nanos.getAsLong();
        return context.inTime(context.groupsHere())
                .thenComposeAsync(
                        listed -> listed.map(this::readAndMeasure)
                                .orElseGet(() -> CompletableFuture.completedFuture(List.of())),
                        context.thread())
                .thenApplyAsync(
                        lags -> {
                            long now = nanos.getAsLong();
                            long pause = Math.min(
                                    PAUSE_FACTOR * (now - began),
                                    context.settings().restingGroupsFreshFor().toNanos());
                            staleAtNanos = now
                                    + Math.max(context.settings().lagFreshFor().toNanos(), pause);
                            latest = lags;
                            return lags;
                        },
                        context.thread());
    }

    private CompletableFuture<List<GroupLag>> readAndMeasure(List<GroupListing> listed) {
        readings.keySet().retainAll(listed.stream().map(GroupListing::group).collect(Collectors.toSet()));
        keptPositions = readings.values().stream().mapToLong(GroupLags::size).sum();
        return inLanes(due(listed), this::read)
                .thenComposeAsync(read -> measure(List.copyOf(readings.values())), context.thread());
    }

    /** Measures some of this node's groups, and wakes only those that may have changed. A group that does not answer is left out. */
    CompletableFuture<List<GroupLag>> ofSome(List<String> groups) {
        idle.keySet().retainAll(Set.copyOf(groups));
        List<Reading> answered = new ArrayList<>();
        Map<String, Version> due = new HashMap<>();
        for (String group : groups) {
            Version version = new Version(
                    context.groupVersion().applyAsLong(group),
                    context.metadata().image().version());
            Idle last = idle.get(group);
            if (last != null && last.version.equals(version)) answered.add(last.reading);
            else due.put(group, version);
        }
        AtomicLong room = new AtomicLong(positionsMax / 4);
        return inLanes(List.copyOf(due.keySet()), group -> context.inTime(() -> describe(group))
                        .thenComposeAsync(
                                answer -> {
                                    if (answer.isEmpty()) return CompletableFuture.allOf();
                                    Reading reading = reading(answer.get());
                                    keepIfIdle(reading, Objects.requireNonNull(due.get(group)));
                                    if (room.addAndGet(-size(reading)) < 0)
                                        return totals(reading).thenAcceptAsync(answered::add, context.thread());
                                    answered.add(reading);
                                    return CompletableFuture.allOf();
                                },
                                context.thread()))
                .thenComposeAsync(read -> measure(answered), context.thread());
    }

    /** A share group's positions are stored by its keepers, so its version does not cover them. */
    private void keepIfIdle(Reading reading, Version version) {
        if (version.ofGroup > 0
                && reading.members() == 0
                && reading.positions().size() <= IDLE_POSITIONS_MAX
                && !reading.group().getType().equals(GroupType.SHARE.text()))
            idle.put(reading.group().getName(), new Idle(reading, version));
    }

    private static CompletableFuture<Void> inLanes(List<String> due, Function<String, CompletableFuture<Void>> read) {
        CompletableFuture<?>[] lanes = new CompletableFuture<?>[ASKED_AT_A_TIME];
        Arrays.fill(lanes, CompletableFuture.completedFuture(true));
        for (int i = 0; i < due.size(); i++) {
            String group = due.get(i);
            lanes[i % lanes.length] = lanes[i % lanes.length].thenCompose(free -> read.apply(group));
        }
        return CompletableFuture.allOf(lanes);
    }

    private List<String> due(List<GroupListing> listed) {
        long now = nanos.getAsLong();
        List<String> due = new ArrayList<>();
        List<Reading> resting = new ArrayList<>();
        for (GroupListing group : listed) {
            Reading last = readings.get(group.group());
            if (last == null || !last.rests() || group.phase() != GroupPhase.EMPTY) due.add(group.group());
            else if (now - last.atNanos()
                    >= context.settings().restingGroupsFreshFor().toNanos()) resting.add(last);
        }
        resting.stream()
                .sorted(Comparator.comparingLong(reading -> reading.atNanos() - now))
                .limit(context.settings().restingGroupsAskedMax())
                .forEach(reading -> due.add(reading.group().getName()));
        return due;
    }

    /** A group that does not answer is left out: its former offsets would show a lag that it may not have. */
    private CompletableFuture<Void> read(String group) {
        return context.inTime(() -> describe(group))
                .thenComposeAsync(
                        answer -> {
                            Reading reading = answer.map(this::reading).orElse(null);
                            if (reading == null) keptPositions -= size(readings.remove(group));
                            else if (fits(group, reading)) keep(group, reading);
                            else return totals(reading).thenAcceptAsync(small -> keep(group, small), context.thread());
                            return CompletableFuture.allOf();
                        },
                        context.thread());
    }

    /** A group grows only by half of what is left, so that large groups leave room for small ones. */
    private boolean fits(String group, Reading reading) {
        return size(reading) - size(readings.get(group)) <= (positionsMax - keptPositions) / 2;
    }

    private void keep(String group, Reading reading) {
        keptPositions += size(reading) - size(readings.put(group, reading));
    }

    private static long size(@Nullable Reading reading) {
        return reading == null ? 0 : reading.positions().size();
    }

    /** Measures the group now, and drops its positions. */
    private CompletableFuture<Reading> totals(Reading whole) {
        return measure(List.of(whole))
                .thenApply(one -> new Reading(
                        whole.group(),
                        whole.members(),
                        List.of(),
                        whole.hash(),
                        whole.atNanos(),
                        whole.rests(),
                        totals(one.get(0))));
    }

    private static GroupLag totals(GroupLag whole) {
        GroupLag.Builder totals = whole.toBuilder().clearTopics();
        TopicLag.Builder all = TopicLag.newBuilder().setTopic(ALL_TOPICS);
        for (TopicLag topic : whole.getTopicsList()) {
            totals.addTopics(topic.toBuilder().clearPositions());
            all.setLag(all.getLag() + topic.getLag())
                    .setLagMs(Math.max(all.getLagMs(), topic.getLagMs()))
                    .setUnknown(all.getUnknown() + topic.getUnknown());
        }
        return (totals.getTopicsCount() <= TOTALS_MAX
                        ? totals
                        : totals.clearTopics().addTopics(all))
                .build();
    }

    private CompletionStage<DescribeGroupResponse> describe(String group) {
        return context.describeGroup()
                .apply(DescribeGroupRequest.newBuilder().setName(group).build());
    }

    private Reading reading(DescribeGroupResponse described) {
        List<ReadPosition> read = positions(described);
        Reading before = readings.get(described.getGroup().getName());
        int hash = read.hashCode();
        boolean rests = described.getMembersCount() == 0 && before != null && before.hash() == hash;
        return new Reading(
                described.getGroup(), described.getMembersCount(), read, hash, nanos.getAsLong(), rests, null);
    }

    /** Returns the committed offsets, and the assigned partitions without one, in which all records count as unread. */
    private static List<ReadPosition> positions(DescribeGroupResponse described) {
        Map<TopicPartition, ReadPosition> positions = new LinkedHashMap<>();
        for (GroupOffset offset : described.getOffsetsList())
            positions.put(
                    new TopicPartition(offset.getTopic(), offset.getPartition()),
                    position(offset.getTopic(), offset.getPartition(), offset.getOffset())
                            .setDone(offset.getDone())
                            .build());
        for (GroupMember member : described.getMembersList())
            for (MemberPartition assigned : member.getPartitionsList())
                positions.computeIfAbsent(
                        new TopicPartition(assigned.getTopic(), assigned.getPartition()),
                        added -> position(added.topic(), added.partition(), NO_COMMIT)
                                .build());
        return List.copyOf(positions.values());
    }

    private static ReadPosition.Builder position(String topic, int partition, long offset) {
        return ReadPosition.newBuilder()
                .setTopic(topic.intern())
                .setPartition(partition)
                .setOffset(offset);
    }

    private CompletableFuture<List<GroupLag>> measure(List<Reading> groups) {
        Set<ReadPosition> all =
                groups.stream().flatMap(group -> group.positions().stream()).collect(Collectors.toSet());
        return positions
                .everywhere(all)
                .thenApplyAsync(
                        measured -> groups.stream()
                                .map(group -> lag(group, measured))
                                .toList(),
                        context.thread());
    }

    private static GroupLag lag(Reading reading, Map<ReadPosition, ReadPosition> measured) {
        if (reading.totals != null) return reading.totals;
        Map<String, TopicLag.Builder> topics = new TreeMap<>();
        for (ReadPosition asked : reading.positions()) {
            ReadPosition position = measured.getOrDefault(asked, asked);
            TopicLag.Builder topic = topics.computeIfAbsent(
                    asked.getTopic(), name -> TopicLag.newBuilder().setTopic(name));
            topic.addPositions(position)
                    .setLag(topic.getLag() + position.getLag())
                    .setLagMs(Math.max(topic.getLagMs(), position.getLagMs()))
                    .setUnknown(topic.getUnknown() + (position.hasEndOffset() ? 0 : 1));
        }
        GroupLag.Builder lag = GroupLag.newBuilder().setGroup(reading.group()).setMembers(reading.members());
        topics.values().forEach(lag::addTopics);
        return lag.build();
    }
}
