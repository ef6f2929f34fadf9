package akkord.actors.group.core;

import akkord.actors.group.core.consumer.MemberRefusals;
import akkord.actors.group.core.streams.StreamsCoordination;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RequestNumber;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.group.GroupPhase;
import akkord.protocol.group.GroupRequest.CommitOffsets;
import akkord.protocol.group.GroupRequest.Dialect;
import akkord.protocol.group.GroupRequest.OffsetToCommit;
import akkord.protocol.group.GroupType;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.MirroredTopic;
import akkord.protocol.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Validates offset commits. Members must be in their current generation or epoch; non-members may commit only to an
 * empty group.
 */
final class CommitRules {

    private static final long NO_EXPIRY = -1;

    private final GroupState state;
    private final GroupLimits limits;
    private final Membership membership;
    private final Supplier<ConsumerMembers> consumers;
    private final Supplier<StreamsCoordination> streams;
    private final Supplier<MetadataImage> metadata;

    CommitRules(
            GroupState state,
            GroupLimits limits,
            Membership membership,
            Supplier<ConsumerMembers> consumers,
            Supplier<StreamsCoordination> streams,
            Supplier<MetadataImage> metadata) {
        this.state = state;
        this.limits = limits;
        this.membership = membership;
        this.consumers = consumers;
        this.streams = streams;
        this.metadata = metadata;
    }

    /**
     * The accepted offsets and the errors of a commit.
     *
     * @param refusals in the order of the request; null for an offset in {@code kept}
     */
    record Checked(List<CommittedOffset> kept, List<@Nullable Refusal> refusals) {}

    /** Validates one offset; null means valid. */
    @FunctionalInterface
    private interface Check {
        @Nullable
        Refusal problem(OffsetToCommit offset);
    }

    Checked check(CommitOffsets commit, long now) {
        return each(commit, whose(commit, now), now);
    }

    /**
     * A producer may omit the member, as Kafka's did before 2.5; it is then fenced by its transaction coordinator
     * alone. Transactional commits are accepted during a rebalance, because the clients could not continue otherwise.
     */
    Checked checkInTransaction(CommitOffsets commit, long now) {
        boolean unsaid = isFromOutside(commit)
                && commit.memberId().isEmpty()
                && commit.instanceId() == null
                && commit.dialect() != Dialect.MEMBERS
                && state.type() != GroupType.SHARE;
        return each(commit, unsaid ? this::noteProblem : whoseInTransaction(commit, now), now);
    }

    private Checked each(CommitOffsets commit, Check check, long now) {
        MetadataImage image = metadata.get();
        List<CommittedOffset> kept = new ArrayList<>();
        List<@Nullable Refusal> refusals = new ArrayList<>();
        for (OffsetToCommit offset : commit.offsets()) {
            Refusal refused = check.problem(offset);
            if (refused == null && isOvertaken(commit.number(), offset.partition()))
                refused = GroupRefusals.overtaken();
            if (refused == null && isOfMirror(commit.number())) refused = mirrorProblem(offset, image);
            refusals.add(refused);
            if (refused == null) kept.add(committed(offset, commit.number(), image, now));
        }
        return new Checked(kept, refusals);
    }

    private static boolean isOfMirror(@Nullable RequestNumber number) {
        return number != null && number.sender() == MirroredTopic.OFFSET_SENDER;
    }

    /**
     * A mirror replaces only its own offsets, and those from before it took the topic over. So a group that reads here keeps its
     * position while it has no members. A commit that arrives after the topic's promotion changes nothing.
     */
    private @Nullable Refusal mirrorProblem(OffsetToCommit offset, MetadataImage image) {
        MirroredTopic topic =
                image.topic(offset.topicId()).map(TopicImage::mirror).orElse(null);
        if (topic == null || topic.phase() != MirroredTopic.Phase.MIRRORING)
            return new Refusal(
                    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                    "topic " + offset.partition().topic() + " is not being mirrored");
        boolean readsHere = state.offsetsOf(offset.partition())
                .anyMatch(stored -> !isOfMirror(stored.number()) && stored.committedMillis() >= topic.sinceMillis());
        return readsHere
                ? new Refusal(ErrorCode.NON_EMPTY_GROUP, "the group has committed offsets of its own here")
                : null;
    }

    /** Whether a later request of the same sender has set the partition's offset, committed or pending. */
    private boolean isOvertaken(@Nullable RequestNumber number, TopicPartition partition) {
        return number != null && state.offsetsOf(partition).anyMatch(stored -> number.precedes(stored.number()));
    }

    private Check whose(CommitOffsets commit, long now) {
        Check whose = ofAnyType(commit);
        if (whose != null) return whose;
        if (!state.exists()) return all(GroupRefusals.staleGeneration(commit.generation(), 0));
        if (isFromOutside(commit) && commit.memberId().isEmpty() && commit.instanceId() == null)
            return all(MemberRefusals.unknownMember(""));
        Refusal why = membership.hear(commit.memberId(), commit.instanceId(), commit.generation(), now);
        if (why != null) return all(why);
        return state.phase() == GroupPhase.COMPLETING_REBALANCE ? all(GroupRefusals.rebalancing()) : this::noteProblem;
    }

    private Check whoseInTransaction(CommitOffsets commit, long now) {
        Check whose = ofAnyType(commit);
        if (whose != null) return whose;
        if (!state.exists()) return all(GroupRefusals.noSuchGroup());
        Refusal why = membership.hear(commit.memberId(), commit.instanceId(), commit.generation(), now);
        return why == null ? this::noteProblem : all(why);
    }

    /** The check for empty and non-classic groups; null for a classic group, where the caller validates the member. */
    private @Nullable Check ofAnyType(CommitOffsets commit) {
        if (state.type() == GroupType.SHARE) return all(GroupRefusals.notOfConsumers());
        if (isFromOutside(commit) && state.phase() == GroupPhase.EMPTY) return this::noteProblem;
        if (state.type() == GroupType.STREAMS) return offset -> streamsProblem(commit, offset);
        return state.type() == GroupType.CONSUMER ? offset -> consumerProblem(commit, offset) : null;
    }

    private static boolean isFromOutside(CommitOffsets commit) {
        return commit.generation() < 0;
    }

    private static Check all(Refusal why) {
        return any -> why;
    }

    private @Nullable Refusal consumerProblem(CommitOffsets commit, OffsetToCommit offset) {
        TopicIdPartition partition =
                new TopicIdPartition(offset.topicId(), offset.partition().partition());
        Refusal why = consumers.get().commitProblem(commit, partition);
        return why == null ? noteProblem(offset) : why;
    }

    private @Nullable Refusal streamsProblem(CommitOffsets commit, OffsetToCommit offset) {
        Refusal why = streams.get().commitProblem(commit.memberId(), commit.generation(), offset.partition());
        return why == null ? noteProblem(offset) : why;
    }

    private @Nullable Refusal noteProblem(OffsetToCommit offset) {
        int length = offset.metadata().length();
        return length > limits.noteLengthMax() ? GroupRefusals.longNote(length, limits.noteLengthMax()) : null;
    }

    private long topicSeenVersion(OffsetToCommit offset, MetadataImage image) {
        if (image.topicNames().containsKey(offset.topicId())) return image.version();
        CommittedOffset former = state.offsets().get(offset.partition());
        return former != null && former.topicId().equals(offset.topicId()) ? former.topicSeenVersion() : 0;
    }

    private CommittedOffset committed(
            OffsetToCommit offset, @Nullable RequestNumber number, MetadataImage image, long now) {
        return new CommittedOffset(
                offset.partition(),
                offset.topicId(),
                offset.offset(),
                offset.leaderEpoch(),
                offset.metadata(),
                now,
                offset.retentionMillis() < 0 ? NO_EXPIRY : now + offset.retentionMillis(),
                topicSeenVersion(offset, image),
                number);
    }
}
