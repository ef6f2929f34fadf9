package akkord.actors.group.core;

import akkord.actors.group.core.streams.StreamsCoordination;
import akkord.actors.group.core.streams.TaskAssignor;
import akkord.protocol.config.GroupConfigs;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.group.GroupListing;
import akkord.protocol.group.GroupPhase;
import akkord.protocol.group.GroupReply;
import akkord.protocol.group.GroupRequest;
import akkord.protocol.group.GroupType;
import akkord.protocol.group.StreamsDescribed;
import akkord.protocol.group.StreamsHeartbeat;
import akkord.protocol.group.StreamsHeartbeatSeen;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.transaction.TransactionMarker;
import akkord.protocol.transaction.TransactionReply;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of one group. Each method updates the state and returns the effects to run. The time passed in must
 * not decrease. Not thread-safe.
 */
public final class GroupCore {

    private final String group;
    private final Supplier<MetadataImage> metadata;
    private final GroupState state = new GroupState();
    private final Outbox out = new Outbox(state);
    private final Rebalance rebalance;
    private final JoinRules joining;
    private final Membership membership;
    private final Offsets offsets;
    private final TransactionalCommits transactionalCommits;
    private final ConsumerView view = new ConsumerView(state);
    private final ClosedConnections closedConnections;
    private final ShareStates shareStates = new ShareStates(state, out);
    private final Supplier<ConsumerProtocol> makeConsumers;
    private final Supplier<ShareProtocol> makeShares;
    private final Supplier<StreamsCoordination> makeStreams;

    /** Created lazily, because most of ten thousand groups have no members. */
    private @Nullable ConsumerProtocol consumers;

    private @Nullable ShareProtocol shares;

    private @Nullable StreamsCoordination streams;

    /**
     * @param memberIds creates a unique member id with the given prefix
     * @param metadata the current cluster metadata
     * @param configs the per-group settings, which may change at any time
     */
    public GroupCore(
            String group,
            GroupLimits limits,
            Function<String, String> memberIds,
            Supplier<MetadataImage> metadata,
            GroupConfigs configs) {
        this.group = group;
        this.metadata = metadata;
        RebalanceTimeline timeline = new RebalanceTimeline(group, out);
        rebalance = new Rebalance(state, limits, out, timeline);
        joining = new JoinRules(state, limits, out, rebalance, timeline, memberIds);
        membership = new Membership(state, out, rebalance, timeline);
        makeConsumers = () -> new ConsumerProtocol(
                group, state, limits, out, rebalance, timeline, joining, memberIds, metadata, configs);
        makeShares = () -> new ShareProtocol(group, state, limits, out, timeline, metadata, configs);
        makeStreams = () -> new StreamsCoordination(
                state.streams(),
                new StreamsProtocol(state, out, timeline),
                () -> limits.streams().with(configs.of(group)),
                metadata);
        closedConnections = new ClosedConnections(state, limits.closing(), rebalance);
        CommitRules commitRules =
                new CommitRules(state, limits, membership, () -> consumers().members, this::streams, metadata);
        offsets = new Offsets(state, limits, out, commitRules, () -> consumers().members, this::streams, view);
        transactionalCommits = new TransactionalCommits(state, out, commitRules);
    }

    private ConsumerProtocol consumers() {
        ConsumerProtocol made = consumers;
        if (made != null) return made;
        consumers = made = makeConsumers.get();
        return made;
    }

    private ShareProtocol shares() {
        ShareProtocol made = shares;
        if (made != null) return made;
        shares = made = makeShares.get();
        return made;
    }

    private StreamsCoordination streams() {
        StreamsCoordination made = streams;
        if (made != null) return made;
        streams = made = makeStreams.get();
        return made;
    }

    /** Applies a persisted event to a new core, oldest first. */
    public void replay(GroupEvent event) {
        state.apply(event);
    }

    public void load(GroupSnapshot snapshot) {
        state.load(snapshot);
    }

    /** Called after the last persisted event. Starts a full session for every member. */
    public void recovered(long nowMillis) {
        state.roster().all().forEach(member -> member.heard(nowMillis));
        if (!state.shares().isEmpty()) shares().heartbeats.recovered(nowMillis);
        else if (!state.streams().isEmpty()) streams().recovered(nowMillis);
        else if (state.consumers().isEmpty()) rebalance.recovered(nowMillis);
        else consumers().members.recovered(nowMillis);
    }

    /** Restarts the members' sessions after the coordinator was blocked and could not handle their heartbeats. */
    public void heldUp(long nowMillis) {
        for (Member member : state.roster().all()) if (!member.isNew()) member.heard(nowMillis);
        if (consumers != null) consumers.members.heardAll(nowMillis);
        if (shares != null) shares.heartbeats.heardAll(nowMillis);
        if (streams != null) streams.heldUp(nowMillis);
    }

    public GroupSnapshot snapshot() {
        return state.snapshot();
    }

    public List<GroupEffect> join(GroupRequest.Join join, Consumer<GroupReply.Joined> to, long nowMillis) {
        if (state.consumers().isEmpty()) joining.join(join, to, nowMillis);
        else consumers().classicMembers.join(join, to, nowMillis);
        return out.drain();
    }

    public List<GroupEffect> sync(GroupRequest.Sync sync, Consumer<GroupReply.Synced> to, long nowMillis) {
        if (state.consumers().isEmpty()) membership.sync(sync, to, nowMillis);
        else consumers().classicMembers.sync(sync, to, nowMillis);
        return out.drain();
    }

    public List<GroupEffect> heartbeat(
            GroupRequest.Heartbeat heartbeat, Consumer<GroupReply.HeartbeatSeen> to, long nowMillis) {
        if (state.consumers().isEmpty()) membership.heartbeat(heartbeat, to, nowMillis);
        else consumers().classicMembers.heartbeat(heartbeat, to, nowMillis);
        return out.drain();
    }

    public List<GroupEffect> leave(GroupRequest.Leave leave, Consumer<GroupReply.Left> to, long nowMillis) {
        if (state.consumers().isEmpty()) membership.leave(leave, to, nowMillis);
        else consumers().members.leave(leave, to, nowMillis);
        return out.drain();
    }

    public List<GroupEffect> consumerHeartbeat(
            GroupRequest.ConsumerHeartbeat heartbeat, Consumer<GroupReply.ConsumerHeartbeatSeen> to, long nowMillis) {
        consumers().heartbeats.heartbeat(heartbeat, to, nowMillis);
        return out.drain();
    }

    public List<GroupEffect> describeConsumers(Consumer<GroupReply.ConsumersDescribed> to) {
        out.answer(to, view.consumers());
        return out.drain();
    }

    public List<GroupEffect> shareHeartbeat(
            GroupRequest.ShareHeartbeat heartbeat, Consumer<GroupReply.ConsumerHeartbeatSeen> to, long nowMillis) {
        shares().heartbeats.heartbeat(heartbeat, to, nowMillis);
        return out.drain();
    }

    public List<GroupEffect> describeSharers(Consumer<GroupReply.ConsumersDescribed> to) {
        out.answer(to, shareStates.members());
        return out.drain();
    }

    public List<GroupEffect> describeShares(@Nullable TopicIdPartition only, Consumer<GroupReply.SharesDescribed> to) {
        shareStates.describe(only, to);
        return out.drain();
    }

    public List<GroupEffect> keepShares(GroupRequest.KeepShares keep, Consumer<GroupReply.SharesChanged> to) {
        shareStates.keep(keep, to);
        return out.drain();
    }

    public List<GroupEffect> dropShares(GroupRequest.DropShares drop, Consumer<GroupReply.SharesChanged> to) {
        shareStates.drop(drop, to);
        return out.drain();
    }

    public List<GroupEffect> streamsHeartbeat(
            StreamsHeartbeat heartbeat, Consumer<StreamsHeartbeatSeen> to, long nowMillis) {
        boolean isOther = state.type() != GroupType.STREAMS && state.phase() != GroupPhase.EMPTY;
        if (isOther || state.type() == GroupType.SHARE)
            out.answer(to, StreamsHeartbeatSeen.refused(GroupRefusals.notOfStreams()));
        else streams().heartbeat(heartbeat, to, nowMillis);
        return out.drain();
    }

    public List<GroupEffect> describeStreams(Consumer<StreamsDescribed> to) {
        boolean known = state.exists() && state.type() == GroupType.STREAMS;
        out.answer(
                to,
                known
                        ? streams().describe(state.phase())
                        : StreamsDescribed.refused(
                                state.exists() ? GroupRefusals.notOfStreams() : GroupRefusals.noSuchGroup()));
        return out.drain();
    }

    /**
     * Reports the result of {@link GroupEffect.MakeTopics}.
     *
     * @param refused the errors, by topic name
     */
    public void topicsMade(Map<String, String> refused) {
        streams().topicsRefused(refused);
    }

    /** The clients of these members have closed their connections. Some ids may no longer be members. */
    public List<GroupEffect> connectionClosed(Collection<String> memberIds, long nowMillis) {
        closedConnections.closed(memberIds, consumers, shares, streams, nowMillis);
        return out.drain();
    }

    public List<GroupEffect> commit(
            GroupRequest.CommitOffsets commit, Consumer<GroupReply.OffsetsCommitted> to, long nowMillis) {
        offsets.commit(commit, to, nowMillis);
        return out.drain();
    }

    public List<GroupEffect> commitInTransaction(UnverifiedCommit commit) {
        transactionalCommits.commit(commit);
        return out.drain();
    }

    /** Once for each {@link GroupEffect.VerifyTransaction}. */
    public List<GroupEffect> verified(UnverifiedCommit commit, TransactionReply.Joined answer, long nowMillis) {
        transactionalCommits.verified(commit, answer, nowMillis);
        return out.drain();
    }

    public List<GroupEffect> endTransaction(TransactionMarker marker, Consumer<GroupReply.TransactionEnded> to) {
        transactionalCommits.end(marker, to);
        return out.drain();
    }

    public List<GroupEffect> fetch(
            GroupRequest.FetchOffsets fetch, Consumer<GroupReply.OffsetsFetched> to, long nowMillis) {
        offsets.fetch(fetch, to, metadata.get(), nowMillis);
        return out.drain();
    }

    public List<GroupEffect> deleteOffsets(GroupRequest.DeleteOffsets delete, Consumer<GroupReply.OffsetsDeleted> to) {
        offsets.delete(delete, to);
        return out.drain();
    }

    public List<GroupEffect> delete(long ifRevision, Consumer<GroupReply.Deleted> to, long nowMillis) {
        offsets.deleteGroup(ifRevision, to, nowMillis);
        return out.drain();
    }

    public List<GroupEffect> describe(Consumer<GroupReply.Described> to) {
        out.answer(
                to,
                new GroupReply.Described(
                        state.type(),
                        state.exists() ? state.phase() : GroupPhase.DEAD,
                        state.generation(),
                        state.protocolType(),
                        assignment(),
                        members(),
                        state.revision()));
        return out.drain();
    }

    private @Nullable String assignment() {
        if (!state.shares().isEmpty()) return state.shares().target().assignor();
        if (!state.streams().isEmpty()) return TaskAssignor.NAME;
        return state.consumers().isEmpty()
                ? state.protocol()
                : state.consumers().target().assignor();
    }

    private List<GroupReply.DescribedMember> members() {
        if (!state.consumers().isEmpty()) return view.members();
        if (!state.shares().isEmpty()) return shareStates.classicMembers();
        if (!state.streams().isEmpty()) return streams().classicMembers();
        boolean stable = state.phase() == GroupPhase.STABLE;
        return state.roster().all().stream()
                .map(member -> member.described(state.protocol(), stable))
                .toList();
    }

    /** Handles expired sessions and rebalance timeouts. */
    public List<GroupEffect> timePassed(long nowMillis) {
        membership.timePassed(nowMillis);
        rebalance.timePassed(nowMillis);
        if (consumers != null) consumers.members.timePassed(nowMillis);
        if (shares != null) shares.heartbeats.timePassed(nowMillis);
        if (streams != null) streams.timePassed(nowMillis);
        return out.drain();
    }

    /** Removes expired offsets and the state of deleted topics. */
    public List<GroupEffect> sweep(long nowMillis) {
        offsets.removeOfDeletedTopics(metadata.get(), nowMillis);
        offsets.sweep(nowMillis);
        if (state.type() == GroupType.SHARE) shares().heartbeats.sweep(nowMillis);
        return out.drain();
    }

    /** When {@link #timePassed} is to be called, at the latest; Long.MAX_VALUE: never. */
    public long nextDeadlineMillis() {
        long classic = Math.min(state.roster().nextDeadlineMillis(), rebalance.nextDeadlineMillis());
        long ofConsumers = consumers == null ? Long.MAX_VALUE : consumers.members.nextDeadlineMillis();
        long ofSharers = shares == null ? Long.MAX_VALUE : shares.heartbeats.nextDeadlineMillis();
        long ofStreams = streams == null ? Long.MAX_VALUE : streams.nextDeadlineMillis();
        return Math.min(Math.min(classic, ofStreams), Math.min(ofConsumers, ofSharers));
    }

    /**
     * The next time at which {@link #sweep} may remove something, unless the group changes; Long.MAX_VALUE for never.
     */
    public long nextExpiryMillis() {
        return offsets.nextExpiryMillis();
    }

    /** Whether the group has no members, no pending members and no open request to a transaction coordinator. */
    public boolean isIdle() {
        return state.phase() == GroupPhase.EMPTY && !state.roster().expectsAny() && transactionalCommits.isQuiet();
    }

    /** The group's directory entry. Its phase is DEAD if the group does not exist. */
    public GroupListing listing() {
        return new GroupListing(
                group, state.protocolType(), state.exists() ? state.phase() : GroupPhase.DEAD, state.type());
    }

    public GroupSize size() {
        return new GroupSize(state, metadata);
    }
}
