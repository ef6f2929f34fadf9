package akkord.protocol.services.consume;

import akka.actor.typed.ActorRef;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RequestNumber;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.group.ConsumerBytes;
import akkord.protocol.group.GroupAccess;
import akkord.protocol.group.GroupCommand;
import akkord.protocol.group.GroupName;
import akkord.protocol.group.GroupReply;
import akkord.protocol.group.GroupRequest;
import akkord.protocol.group.GroupRequest.OffsetToCommit;
import akkord.protocol.group.RangeAssignment;
import akkord.protocol.grpc.v1.JoinConsumers;
import akkord.protocol.grpc.v1.Start;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.services.client.EpochOffset;
import akkord.protocol.services.group.OffsetEpochs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A stream's identity in its consumer group, and its requests to the coordinator. Changed by its actor only. */
final class Membership {

    private static final String CLIENT = "grpc";
    private static final long AS_SET = -1;

    /** Partitions in one message, which must not be large between nodes. */
    private static final int ASKED_AT_A_TIME = 500;

    private final GroupAccess groups;
    private final MetadataCache metadata;
    private final OffsetEpochs epochs;
    private final RequestNumber.Series commits = new RequestNumber.Series();
    private final String group;
    private final @Nullable String instanceId;
    private final List<String> topics;
    private final boolean beginsAtStart;
    private final int sessionMillis;
    private final int rebalanceMillis;
    private String memberId = "";
    private int generation = -1;
    /**
     * The ids of the assigned topics by name, so that commits do not apply to a topic recreated under the same name.
     */
    private Map<String, TopicId> topicsRead = Map.of();
    /** Partitions of each topic the group reads, as the leader knew them when it assigned. */
    private Map<String, Integer> assignedFrom = Map.of();

    Membership(ConsumeContext context, JoinConsumers join) {
        this.groups = context.groups();
        this.metadata = context.metadata();
        this.epochs = new OffsetEpochs(context.fetch(), metadata);
        this.group = join.getGroup();
        this.instanceId = join.getInstanceId().isEmpty() ? null : join.getInstanceId();
        this.topics = List.copyOf(join.getTopicsList());
        this.beginsAtStart = join.getStart().hasEarliest() || join.getStart().getAtCase() == Start.AtCase.AT_NOT_SET;
        this.sessionMillis = join.getSessionTimeoutMs() == 0
                ? (int) context.settings().sessionDefault().toMillis()
                : join.getSessionTimeoutMs();
        this.rebalanceMillis = (int) context.settings().rebalanceTimeout().toMillis();
    }

    /** Why the join request is invalid, or null. */
    static @Nullable Refusal problem(JoinConsumers join, MetadataImage image) {
        if (join.getGroup().isEmpty() || !GroupName.isPossible(join.getGroup()))
            return new Refusal(ErrorCode.INVALID_GROUP_ID, "the message does not name the group");
        if (join.getTopicsCount() == 0) return new Refusal(ErrorCode.INVALID_REQUEST, "the message names no topics");
        for (String topic : join.getTopicsList())
            if (image.topic(topic).isEmpty())
                return new Refusal(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "there is no topic \"" + topic + "\"");
        return null;
    }

    Duration beatEvery() {
        return Duration.ofMillis(Math.max(1, sessionMillis / 3));
    }

    String memberId() {
        return memberId;
    }

    void is(String id) {
        memberId = id;
    }

    void reads(Map<String, TopicId> topicIds) {
        topicsRead = Map.copyOf(topicIds);
    }

    int generation() {
        return generation;
    }

    private <R> CompletionStage<R> ask(Function<ActorRef<R>, GroupCommand> command) {
        return groups.ask(group, command);
    }

    CompletionStage<GroupReply.Joined> join() {
        GroupRequest.Join join = new GroupRequest.Join(
                memberId,
                instanceId,
                CLIENT,
                "/" + CLIENT,
                sessionMillis,
                rebalanceMillis,
                ConsumerBytes.PROTOCOL_TYPE,
                List.of(new GroupRequest.MemberProtocol(RangeAssignment.NAME, ConsumerBytes.subscription(topics))),
                true,
                true,
                "");
        return groups.ask(group, patience(), replyTo -> new GroupCommand.Join(join, replyTo));
    }

    /**
     * The timeout for join and sync: an empty group first waits up to one rebalance for more members, then for its
     * members to rejoin.
     */
    private Duration patience() {
        return Duration.ofMillis(3L * rebalanceMillis);
    }

    CompletionStage<GroupReply.Synced> sync(GroupReply.Joined joined, MetadataImage image) {
        memberId = joined.memberId();
        generation = joined.generation();
        boolean leads = memberId.equals(joined.leader());
        Map<String, byte[]> assignments = leads ? assign(joined.members(), image) : Map.of();
        if (!leads) assignedFrom = Map.of();
        GroupRequest.Sync sync = new GroupRequest.Sync(
                memberId,
                instanceId,
                generation,
                ConsumerBytes.PROTOCOL_TYPE,
                RangeAssignment.NAME,
                joined.skipAssignment() ? Map.of() : assignments);
        return groups.ask(group, patience(), replyTo -> new GroupCommand.Sync(sync, replyTo));
    }

    private Map<String, byte[]> assign(List<GroupReply.JoinedMember> members, MetadataImage image) {
        Map<String, Set<String>> subscriptions = new HashMap<>();
        members.forEach(member -> subscriptions.put(member.memberId(), ConsumerBytes.topics(member.metadata())));
        Map<String, Integer> counts = new HashMap<>();
        subscriptions.values().forEach(all -> all.forEach(topic -> counts.put(topic, partitions(topic, image))));
        assignedFrom = counts;
        Map<String, byte[]> bytes = new HashMap<>();
        RangeAssignment.of(subscriptions, topic -> counts.getOrDefault(topic, 0))
                .forEach((member, partitions) -> bytes.put(member, ConsumerBytes.assignment(partitions)));
        return bytes;
    }

    /** Whether this member leads and topics have other partitions than it has assigned. */
    boolean mustAssignAnew(MetadataImage image) {
        return assignedFrom.entrySet().stream()
                .anyMatch(topic -> partitions(topic.getKey(), image) != topic.getValue());
    }

    private static int partitions(String topic, MetadataImage image) {
        return image.topic(topic).map(known -> known.partitions().size()).orElse(0);
    }

    CompletionStage<GroupReply.HeartbeatSeen> beat() {
        GroupRequest.Heartbeat beat = new GroupRequest.Heartbeat(memberId, instanceId, generation);
        return ask(replyTo -> new GroupCommand.Heartbeat(beat, replyTo));
    }

    /**
     * Finds the partitions with committed offsets. Call before joining, because other members then commit start
     * offsets.
     */
    CompletionStage<KnownPartitions> known(MetadataImage image) {
        // Not needed if every partition is read from its start anyway.
        if (beginsAtStart) return CompletableFuture.completedFuture(KnownPartitions.NONE);
        CompletionStage<KnownPartitions> known = CompletableFuture.completedFuture(KnownPartitions.NONE);
        for (String topic : topics) {
            int count = partitions(topic, image);
            for (int from = 0; from < count; from += ASKED_AT_A_TIME) {
                List<TopicPartition> some = IntStream.range(from, Math.min(count, from + ASKED_AT_A_TIME))
                        .mapToObj(number -> new TopicPartition(topic, number))
                        .toList();
                known = known.thenCompose(
                        before -> committed(some).thenApply(fetched -> before.with(fetched.offsets(), image)));
            }
        }
        return known;
    }

    /** Fetches the committed offsets, and those pending in open transactions. */
    CompletionStage<GroupReply.OffsetsFetched> committed(List<TopicPartition> partitions) {
        GroupRequest.FetchOffsets fetch = GroupRequest.FetchOffsets.toResume(partitions);
        return ask(replyTo -> new GroupCommand.FetchOffsets(fetch, replyTo));
    }

    /** See {@link OffsetEpochs#withinEpochs}. */
    CompletionStage<List<GroupReply.KnownOffset>> withinEpochs(List<GroupReply.KnownOffset> committed) {
        return epochs.withinEpochs(committed);
    }

    CompletionStage<GroupReply.OffsetsCommitted> commit(int inGeneration, Map<TopicPartition, EpochOffset> positions) {
        return commit(inGeneration, positions, Map.of());
    }

    /** @param notes the metadata to store with the offsets */
    CompletionStage<GroupReply.OffsetsCommitted> commit(
            int inGeneration, Map<TopicPartition, EpochOffset> positions, Map<TopicPartition, String> notes) {
        List<OffsetToCommit> offsets = new ArrayList<>();
        positions.forEach((partition, position) -> {
            TopicId topic = topicsRead.get(partition.topic());
            // a deleted topic has no offsets, and its name may belong to a new topic by now
            if (topic != null && metadata.image().topicNames().containsKey(topic))
                offsets.add(new OffsetToCommit(
                        partition,
                        topic,
                        position.offset(),
                        position.epoch(),
                        notes.getOrDefault(partition, ""),
                        AS_SET));
        });
        String member = memberId;
        RequestNumber number = commits.next();
        return epochs.withEpochs(offsets).thenCompose(withEpochs -> {
            GroupRequest.CommitOffsets commit =
                    new GroupRequest.CommitOffsets(member, instanceId, inGeneration, withEpochs).numbered(number);
            return ask(replyTo -> new GroupCommand.CommitOffsets(commit, replyTo));
        });
    }

    /**
     * Commits the start offsets, so that the partitions' next owner continues from there.
     *
     * @return the first refusal, or null on success
     */
    CompletionStage<@Nullable Refusal> begin(Map<TopicPartition, EpochOffset> positions) {
        CompletionStage<@Nullable Refusal> done = CompletableFuture.completedFuture(null);
        Map<TopicPartition, EpochOffset> some = new HashMap<>();
        for (var position : positions.entrySet()) {
            some.put(position.getKey(), position.getValue());
            if (some.size() < ASKED_AT_A_TIME) continue;
            done = begin(done, Map.copyOf(some));
            some.clear();
        }
        return some.isEmpty() ? done : begin(done, some);
    }

    private CompletionStage<@Nullable Refusal> begin(
            CompletionStage<@Nullable Refusal> before, Map<TopicPartition, EpochOffset> positions) {
        return before.thenCompose(why -> why != null
                ? CompletableFuture.completedFuture(why)
                : commit(generation, positions).thenApply(kept -> kept.refusals().stream()
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElse(null)));
    }

    /**
     * The first error message of a commit; empty on success.
     *
     * @param answer null if the coordinator did not respond
     */
    static String refusal(GroupReply.@Nullable OffsetsCommitted answer) {
        if (answer == null) return "no coordinator of the group has answered";
        return answer.refusals().stream()
                .filter(Objects::nonNull)
                .map(Refusal::message)
                .findFirst()
                .orElse("");
    }

    /** Static members keep their places for as long as their sessions last. */
    CompletionStage<?> leave() {
        if (memberId.isEmpty() || instanceId != null) return CompletableFuture.allOf();
        GroupRequest.Leave leave =
                new GroupRequest.Leave(List.of(new GroupRequest.Leaver(memberId, null, "the stream has ended")));
        return this.<GroupReply.Left>ask(replyTo -> new GroupCommand.Leave(leave, replyTo));
    }
}
