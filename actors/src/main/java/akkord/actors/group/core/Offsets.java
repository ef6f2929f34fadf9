package akkord.actors.group.core;

import akkord.actors.group.core.CommitRules.Checked;
import akkord.actors.group.core.GroupEvent.GroupRemoved;
import akkord.actors.group.core.GroupEvent.OffsetsCommitted;
import akkord.actors.group.core.GroupEvent.OffsetsRemoved;
import akkord.actors.group.core.streams.StreamsCoordination;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.group.ConsumerBytes;
import akkord.protocol.group.GroupPhase;
import akkord.protocol.group.GroupReply;
import akkord.protocol.group.GroupReply.KnownOffset;
import akkord.protocol.group.GroupRequest;
import akkord.protocol.group.GroupRevision;
import akkord.protocol.group.GroupType;
import akkord.protocol.metadata.MetadataImage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Commits, fetches, deletes and expires a group's offsets. */
final class Offsets {

    private static final long NO_EXPIRY = -1;

    private final GroupState state;
    private final GroupLimits limits;
    private final Outbox out;
    private final CommitRules rules;
    private final Supplier<ConsumerMembers> consumers;
    private final Supplier<StreamsCoordination> streams;
    private final ConsumerView view;

    Offsets(
            GroupState state,
            GroupLimits limits,
            Outbox out,
            CommitRules rules,
            Supplier<ConsumerMembers> consumers,
            Supplier<StreamsCoordination> streams,
            ConsumerView view) {
        this.state = state;
        this.limits = limits;
        this.out = out;
        this.rules = rules;
        this.consumers = consumers;
        this.streams = streams;
        this.view = view;
    }

    void commit(GroupRequest.CommitOffsets commit, Consumer<GroupReply.OffsetsCommitted> to, long now) {
        Checked checked = rules.check(commit, now);
        if (!checked.kept().isEmpty()) out.emit(new OffsetsCommitted(checked.kept()));
        out.answer(to, new GroupReply.OffsetsCommitted(checked.refusals()));
    }

    /** Leaves out the offsets of deleted topics. */
    void fetch(GroupRequest.FetchOffsets fetch, Consumer<GroupReply.OffsetsFetched> to, MetadataImage image, long now) {
        Refusal why = problem(fetch);
        if (why != null) {
            out.answer(to, new GroupReply.OffsetsFetched(why, List.of()));
            return;
        }
        List<TopicPartition> wanted = fetch.partitions();
        List<KnownOffset> known = known(
                image,
                now,
                wanted == null
                        ? state.offsets().values().stream()
                        : wanted.stream().distinct().map(state.offsets()::get).filter(Objects::nonNull));
        if (!fetch.stable() || state.pending().isEmpty()) {
            out.answer(to, new GroupReply.OffsetsFetched(null, known));
            return;
        }
        Collection<TopicPartition> asked = wanted == null ? state.pending().partitions() : wanted;
        List<KnownOffset> pending = known(
                image, now, asked.stream().distinct().flatMap(partition -> state.pending().of(partition).stream()));
        out.answer(to, new GroupReply.OffsetsFetched(null, known, pending));
    }

    private static List<KnownOffset> known(MetadataImage image, long now, Stream<CommittedOffset> offsets) {
        return offsets.filter(offset -> !offset.isOfDeletedTopic(image, now))
                .map(offset -> new KnownOffset(
                        offset.partition(), offset.topicId(), offset.offset(), offset.leaderEpoch(), offset.metadata()))
                .toList();
    }

    private @Nullable Refusal problem(GroupRequest.FetchOffsets fetch) {
        boolean fromOutside = fetch.memberId() == null && fetch.memberEpoch() < 0;
        String member = Objects.requireNonNullElse(fetch.memberId(), "");
        if (!fromOutside && state.type() == GroupType.STREAMS)
            return streams.get().epochProblem(member, fetch.memberEpoch());
        if (fromOutside || state.type() != GroupType.CONSUMER) return null;
        return consumers.get().epochProblem(member, fetch.memberEpoch());
    }

    void delete(GroupRequest.DeleteOffsets delete, Consumer<GroupReply.OffsetsDeleted> to) {
        Refusal why = deletionProblem();
        if (why != null) {
            out.answer(to, new GroupReply.OffsetsDeleted(why, List.of()));
            return;
        }
        Predicate<String> subscribed = subscribed();
        List<@Nullable Refusal> refusals = new ArrayList<>();
        Set<TopicPartition> removed = new LinkedHashSet<>();
        for (TopicPartition partition : delete.partitions()) {
            boolean isRead = subscribed.test(partition.topic());
            refusals.add(isRead ? GroupRefusals.subscribed(partition.topic()) : null);
            boolean isKept =
                    state.offsets().containsKey(partition) || state.pending().has(partition);
            if (!isRead && isKept) removed.add(partition);
        }
        if (!removed.isEmpty()) out.emit(new OffsetsRemoved(List.copyOf(removed)));
        out.answer(to, new GroupReply.OffsetsDeleted(null, refusals));
    }

    private @Nullable Refusal deletionProblem() {
        if (!state.exists()) return GroupRefusals.noSuchGroup();
        if (state.type() == GroupType.SHARE) return GroupRefusals.notOfConsumers();
        boolean mayHaveReaders = state.phase() != GroupPhase.EMPTY && !isOfConsumers();
        return mayHaveReaders ? GroupRefusals.notEmpty() : null;
    }

    /** Whether the members' subscriptions can be parsed. */
    private boolean isOfConsumers() {
        return state.protocolType().equals(ConsumerBytes.PROTOCOL_TYPE) || state.type() == GroupType.STREAMS;
    }

    /**
     * Tests whether a topic is subscribed. Every topic counts as subscribed if a custom assignor's metadata cannot be
     * parsed.
     */
    private Predicate<String> subscribed() {
        Set<String> topics = new HashSet<>(view.topics());
        if (!state.streams().isEmpty()) topics.addAll(state.streams().topics().all());
        for (Member member : state.roster().all()) {
            if (!member.saysTopics(state.protocol())) return any -> true;
            member.protocols().forEach(protocol -> topics.addAll(ConsumerBytes.topics(protocol.metadata())));
        }
        return topics::contains;
    }

    void deleteGroup(long ifRevision, Consumer<GroupReply.Deleted> to, long now) {
        Refusal why = !state.exists()
                ? GroupRefusals.noSuchGroup()
                : state.phase() != GroupPhase.EMPTY || state.roster().expectsAny() ? GroupRefusals.notEmpty() : null;
        if (why == null && ifRevision != GroupRevision.NONE && ifRevision != state.revision())
            why = GroupRevision.CHANGED;
        if (why == null) out.emit(new GroupRemoved(now));
        out.answer(to, new GroupReply.Deleted(why));
    }

    /**
     * Removes the offsets of deleted topics from the state, unless they are all that an empty group has. That group stays until
     * they expire, so that deleting a topic does not delete groups.
     */
    void removeOfDeletedTopics(MetadataImage image, long now) {
        List<TopicPartition> deleted = state.offsets().keySet().stream()
                .filter(partition -> state.offsetsOf(partition).allMatch(offset -> offset.isOfDeletedTopic(image, now)))
                .toList();
        boolean endsGroup = state.phase() == GroupPhase.EMPTY
                && deleted.size() == state.offsets().size();
        if (!deleted.isEmpty() && !endsGroup) out.emit(new OffsetsRemoved(deleted));
    }

    /** Removes expired offsets, and an empty group with its last offset. The state of share groups never expires. */
    void sweep(long now) {
        if (state.type() == GroupType.SHARE) return;
        Predicate<String> subscribed = subscribed();
        List<TopicPartition> expired = state.offsets().values().stream()
                .filter(offset -> expiresMillis(offset, subscribed) <= now)
                .map(CommittedOffset::partition)
                .toList();
        if (!expired.isEmpty()) out.emit(new OffsetsRemoved(expired));
        boolean isOver = state.phase() == GroupPhase.EMPTY
                && state.offsets().isEmpty()
                && state.pending().isEmpty()
                && state.generation() > 0
                && !state.roster().expectsAny();
        if (isOver) out.emit(new GroupRemoved(now));
    }

    /**
     * The next time at which {@link #sweep} may remove something, unless the group changes; Long.MAX_VALUE for never.
     */
    long nextExpiryMillis() {
        if (state.type() == GroupType.SHARE) return Long.MAX_VALUE;
        if (state.phase() == GroupPhase.EMPTY && state.offsets().isEmpty())
            return state.generation() > 0 && state.pending().isEmpty() ? state.emptySinceMillis() : Long.MAX_VALUE;
        Predicate<String> subscribed = subscribed();
        return state.offsets().values().stream()
                .mapToLong(offset -> expiresMillis(offset, subscribed))
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /**
     * Follows KIP-211. In an empty group, retention starts when the last member left, or at the commit if that is later
     * or the group never had members. In a stable group only offsets of unsubscribed topics expire. An offset does not
     * expire while an open transaction has one for the same partition.
     */
    private long expiresMillis(CommittedOffset offset, Predicate<String> subscribed) {
        boolean isEmpty = state.phase() == GroupPhase.EMPTY;
        boolean isUnread = state.phase() == GroupPhase.STABLE
                && isOfConsumers()
                && !subscribed.test(offset.partition().topic());
        if ((!isEmpty && !isUnread) || state.pending().has(offset.partition())) return Long.MAX_VALUE;
        if (offset.expiresMillis() != NO_EXPIRY) return offset.expiresMillis();
        long since = isEmpty ? Math.max(state.emptySinceMillis(), offset.committedMillis()) : offset.committedMillis();
        return since + limits.offsetsRetentionMillis();
    }
}
