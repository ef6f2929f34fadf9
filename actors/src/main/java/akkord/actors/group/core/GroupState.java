package akkord.actors.group.core;

import akkord.actors.group.core.GroupEvent.Assigned;
import akkord.actors.group.core.GroupEvent.ConsumerMemberKept;
import akkord.actors.group.core.GroupEvent.ConsumerMemberRemoved;
import akkord.actors.group.core.GroupEvent.ConsumerMemberReplaced;
import akkord.actors.group.core.GroupEvent.ConsumerTargetSet;
import akkord.actors.group.core.GroupEvent.GenerationBegun;
import akkord.actors.group.core.GroupEvent.GroupDowngraded;
import akkord.actors.group.core.GroupEvent.GroupRemoved;
import akkord.actors.group.core.GroupEvent.MemberReplaced;
import akkord.actors.group.core.GroupEvent.OffsetsCommitted;
import akkord.actors.group.core.GroupEvent.OffsetsPending;
import akkord.actors.group.core.GroupEvent.OffsetsRemoved;
import akkord.actors.group.core.GroupEvent.ShareMemberKept;
import akkord.actors.group.core.GroupEvent.ShareMemberRemoved;
import akkord.actors.group.core.GroupEvent.ShareTargetSet;
import akkord.actors.group.core.GroupEvent.SharesDropped;
import akkord.actors.group.core.GroupEvent.SharesKept;
import akkord.actors.group.core.GroupEvent.StoredMember;
import akkord.actors.group.core.GroupEvent.StreamsEndAsked;
import akkord.actors.group.core.GroupEvent.StreamsMemberKept;
import akkord.actors.group.core.GroupEvent.StreamsMemberRemoved;
import akkord.actors.group.core.GroupEvent.StreamsMemberReplaced;
import akkord.actors.group.core.GroupEvent.StreamsTargetSet;
import akkord.actors.group.core.GroupEvent.StreamsTopologySet;
import akkord.actors.group.core.GroupEvent.TransactionEnded;
import akkord.actors.group.core.consumer.ConsumerGroup;
import akkord.actors.group.core.consumer.ConsumerSnapshot;
import akkord.actors.group.core.share.ShareGroup;
import akkord.actors.group.core.share.ShareSnapshot;
import akkord.actors.group.core.streams.StreamsGroup;
import akkord.actors.group.core.streams.StreamsSnapshot;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.group.ConsumerBytes;
import akkord.protocol.group.GroupPhase;
import akkord.protocol.group.GroupRevision;
import akkord.protocol.group.GroupType;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state of a group. Only events change the persistent part; the roster and the phase also have transient changes.
 */
final class GroupState {

    private static final long NEVER = -1;

    private final Roster roster = new Roster();
    private final ConsumerGroup consumers = new ConsumerGroup();
    private final ShareGroup shares = new ShareGroup();
    private final StreamsGroup streams = new StreamsGroup();
    private final Map<TopicPartition, CommittedOffset> offsets = new LinkedHashMap<>();
    private final PendingOffsets pending = new PendingOffsets();
    private GroupType type = GroupType.CLASSIC;
    private GroupPhase phase = GroupPhase.EMPTY;
    private int generation;
    private String protocolType = "";
    private @Nullable String protocol;
    private long emptySinceMillis = NEVER;
    private PersistedMembers persisted = PersistedMembers.NOBODY;

    /** The members as persisted. The roster also has those that are joining, and lacks those that have left since. */
    private record PersistedMembers(
            String protocolType,
            List<StoredMember> members,
            @Nullable String leader,
            boolean assigned,
            boolean rejoining) {

        static final PersistedMembers NOBODY = new PersistedMembers("", List.of(), null, false, false);
    }

    void apply(GroupEvent event) {
        if (event instanceof GenerationBegun begun) begin(begun);
        else if (event instanceof Assigned assigned) assign(assigned);
        else if (event instanceof MemberReplaced replaced) replace(replaced);
        else if (event instanceof GroupDowngraded downgraded) downgrade(downgraded);
        else if (event instanceof GroupRemoved) clear();
        else applyToOffsets(event);
    }

    private void applyToOffsets(GroupEvent event) {
        if (event instanceof OffsetsCommitted committed) committed.offsets().forEach(this::commit);
        else if (event instanceof OffsetsRemoved removed) removed.partitions().forEach(this::removeOffset);
        else if (event instanceof OffsetsPending waiting) pending.add(waiting);
        else if (event instanceof TransactionEnded ended) end(ended);
        else applyToConsumers(event);
    }

    private void commit(CommittedOffset offset) {
        pending.drop(offset.partition());
        offsets.put(offset.partition(), offset);
    }

    private void removeOffset(TopicPartition partition) {
        pending.drop(partition);
        offsets.remove(partition);
    }

    private void end(TransactionEnded ended) {
        if (ended.commits())
            pending.commit(ended.producerId()).forEach(offset -> offsets.put(offset.partition(), offset));
        else pending.remove(ended.producerId());
    }

    private void applyToConsumers(GroupEvent event) {
        if (event instanceof ConsumerMemberKept kept) {
            becomeConsumers();
            consumers.keep(kept.member());
        } else if (event instanceof ConsumerMemberReplaced replaced)
            consumers.replace(replaced.formerId(), replaced.member());
        else if (event instanceof ConsumerMemberRemoved removed) {
            consumers.remove(removed.id());
            if (consumers.isEmpty()) emptySinceMillis = removed.atMillis();
        } else if (event instanceof ConsumerTargetSet set) {
            generation = set.target().epoch();
            consumers.setTarget(set.target());
        } else applyToShares(event);
    }

    private void applyToShares(GroupEvent event) {
        if (event instanceof ShareMemberKept kept) {
            becomeShares();
            shares.keep(kept.member());
        } else if (event instanceof ShareMemberRemoved removed) {
            shares.remove(removed.id());
            if (shares.isEmpty()) emptySinceMillis = removed.atMillis();
        } else if (event instanceof ShareTargetSet set) {
            generation = set.target().epoch();
            shares.setTarget(set.target());
        } else if (event instanceof SharesKept kept) {
            becomeShares();
            shares.keepShares(kept.partitions(), kept.metadataVersion());
        } else if (event instanceof SharesDropped dropped) shares.dropShares(dropped.topics());
        else applyToStreams(event);
    }

    private void applyToStreams(GroupEvent event) {
        if (event instanceof StreamsTopologySet set) {
            becomeStreams();
            streams.setTopology(set.topology());
        } else if (event instanceof StreamsMemberKept kept) {
            becomeStreams();
            streams.keep(kept.member());
        } else if (event instanceof StreamsMemberReplaced replaced)
            streams.replace(replaced.formerId(), replaced.member());
        else if (event instanceof StreamsMemberRemoved removed) {
            streams.remove(removed.id());
            if (streams.isEmpty()) emptySinceMillis = removed.atMillis();
        } else if (event instanceof StreamsTargetSet set) {
            generation = set.target().epoch();
            streams.setTarget(set.target());
        } else if (event instanceof StreamsEndAsked asked) streams.endAll(asked.memberId());
    }

    /** A share group keeps its type until it is deleted. */
    private void becomeShares() {
        emptySinceMillis = NEVER;
        if (type == GroupType.SHARE) return;
        type = GroupType.SHARE;
        protocolType = GroupType.SHARE.text();
        persisted = new PersistedMembers(protocolType, List.of(), null, false, false);
    }

    /** The generation continues as the group epoch. */
    private void becomeStreams() {
        emptySinceMillis = NEVER;
        if (type == GroupType.STREAMS) return;
        type = GroupType.STREAMS;
        phase = GroupPhase.EMPTY;
        roster.clear();
        consumers.clear();
        protocolType = GroupType.STREAMS.text();
        protocol = null;
        persisted = new PersistedMembers(protocolType, List.of(), null, false, false);
    }

    /** The generation continues as the group epoch, and vice versa after a downgrade. */
    private void becomeConsumers() {
        emptySinceMillis = NEVER;
        // an empty consumer group may have classic members waiting for their first generation
        if (type == GroupType.CONSUMER && roster.isEmpty()) return;
        type = GroupType.CONSUMER;
        phase = GroupPhase.EMPTY;
        roster.clear();
        streams.clear();
        protocolType = ConsumerBytes.PROTOCOL_TYPE;
        protocol = null;
        persisted = new PersistedMembers(ConsumerBytes.PROTOCOL_TYPE, List.of(), null, false, false);
    }

    /** Keeps the objects of existing members, which may hold pending requests. */
    private void begin(GenerationBegun begun) {
        type = GroupType.CLASSIC;
        consumers.clear();
        streams.clear();
        generation = begun.generation();
        protocolType = begun.protocolType();
        protocol = begun.protocol();
        Set<String> ids = begun.members().stream().map(StoredMember::id).collect(Collectors.toSet());
        for (Member member : roster.list()) if (!ids.contains(member.id())) roster.remove(member);
        for (StoredMember stored : begun.members()) {
            Member known = roster.find(stored.id());
            if (known == null) roster.add(Member.of(stored));
            else known.becomeAs(stored);
        }
        roster.lead(begun.leader());
        phase = begun.members().isEmpty() ? GroupPhase.EMPTY : GroupPhase.COMPLETING_REBALANCE;
        emptySinceMillis = begun.members().isEmpty() ? begun.atMillis() : NEVER;
        persisted = new PersistedMembers(begun.protocolType(), begun.members(), begun.leader(), false, false);
    }

    private void downgrade(GroupDowngraded downgraded) {
        type = GroupType.CLASSIC;
        consumers.clear();
        roster.clear();
        downgraded.members().forEach(member -> roster.add(Member.of(member)));
        generation = downgraded.generation();
        protocolType = ConsumerBytes.PROTOCOL_TYPE;
        protocol = null;
        phase = GroupPhase.PREPARING_REBALANCE;
        emptySinceMillis = NEVER;
        persisted = new PersistedMembers(protocolType, downgraded.members(), roster.leader(), false, true);
    }

    private void assign(Assigned assigned) {
        for (Member member : roster.all())
            member.assign(assigned.assignments().getOrDefault(member.id(), Member.NOTHING));
        phase = GroupPhase.STABLE;
        keep(true);
    }

    private void replace(MemberReplaced replaced) {
        Member former = Objects.requireNonNull(roster.find(replaced.formerId()), "a member that was replaced is known");
        Member by = Member.of(replaced.member());
        roster.replace(former, by);
        roster.lead(replaced.leader());
        keep(persisted.assigned());
    }

    private void keep(boolean assigned) {
        List<StoredMember> members = roster.all().stream().map(Member::stored).toList();
        persisted = new PersistedMembers(
                persisted.protocolType(), members, roster.leader(), assigned, persisted.rejoining());
    }

    private void clear() {
        roster.clear();
        consumers.clear();
        shares.clear();
        streams.clear();
        offsets.clear();
        pending.clear();
        type = GroupType.CLASSIC;
        phase = GroupPhase.EMPTY;
        generation = 0;
        protocolType = "";
        protocol = null;
        emptySinceMillis = NEVER;
        persisted = PersistedMembers.NOBODY;
    }

    void load(GroupSnapshot snapshot) {
        clear();
        snapshot.members().forEach(member -> roster.add(Member.of(member)));
        roster.lead(snapshot.leader());
        generation = snapshot.generation();
        protocolType = snapshot.protocolType();
        protocol = snapshot.protocol();
        emptySinceMillis = snapshot.emptySinceMillis();
        if (!snapshot.members().isEmpty())
            phase = snapshot.rejoining()
                    ? GroupPhase.PREPARING_REBALANCE
                    : snapshot.assigned() ? GroupPhase.STABLE : GroupPhase.COMPLETING_REBALANCE;
        persisted = new PersistedMembers(
                snapshot.protocolType(),
                snapshot.members(),
                snapshot.leader(),
                snapshot.assigned(),
                snapshot.rejoining());
        snapshot.offsets().forEach(offset -> offsets.put(offset.partition(), offset));
        List<PendingOffset> keptPending = snapshot.pending();
        if (keptPending != null) keptPending.forEach(pending::add);
        ConsumerSnapshot keptConsumers = snapshot.consumers();
        ShareSnapshot keptShares = snapshot.shares();
        StreamsSnapshot keptStreams = snapshot.streams();
        if (keptConsumers != null) {
            type = GroupType.CONSUMER;
            consumers.load(keptConsumers);
        } else if (keptShares != null) {
            type = GroupType.SHARE;
            shares.load(keptShares);
        } else if (keptStreams != null) {
            type = GroupType.STREAMS;
            streams.load(keptStreams);
        }
    }

    GroupSnapshot snapshot() {
        return new GroupSnapshot(
                generation,
                persisted.protocolType(),
                protocol,
                persisted.leader(),
                persisted.assigned(),
                emptySinceMillis,
                persisted.members(),
                List.copyOf(offsets.values()),
                type == GroupType.CONSUMER ? consumers.snapshot() : null,
                type == GroupType.SHARE ? shares.snapshot() : null,
                persisted.rejoining(),
                pending.isEmpty() ? null : pending.stored(),
                type == GroupType.STREAMS ? streams.snapshot() : null);
    }

    Roster roster() {
        return roster;
    }

    Map<TopicPartition, CommittedOffset> offsets() {
        return offsets;
    }

    /** The committed offset of a partition, and its offsets in open transactions. */
    Stream<CommittedOffset> offsetsOf(TopicPartition partition) {
        return Stream.concat(Stream.ofNullable(offsets.get(partition)), pending.of(partition).stream());
    }

    /** The offsets of open transactions. */
    PendingOffsets pending() {
        return pending;
    }

    /** The members of a consumer-protocol group; empty for other types. */
    ConsumerGroup consumers() {
        return consumers;
    }

    /** The members of a share group and the partitions for which it keeps state; empty for other types. */
    ShareGroup shares() {
        return shares;
    }

    /** The members and topology of a streams group; empty for other types. */
    StreamsGroup streams() {
        return streams;
    }

    /** The group's type. An empty group keeps its last type. */
    GroupType type() {
        return roster.isEmpty() ? type : GroupType.CLASSIC;
    }

    GroupPhase phase() {
        if (!shares.isEmpty()) return GroupPhase.STABLE;
        if (!streams.isEmpty()) return streams.phase();
        if (consumers.isEmpty()) return phase;
        return consumers.settled() ? GroupPhase.STABLE : GroupPhase.RECONCILING;
    }

    void preparing() {
        phase = GroupPhase.PREPARING_REBALANCE;
    }

    /** Whether the members must rejoin after a downgrade, whatever their last member epoch was. */
    boolean rejoining() {
        return persisted.rejoining() && phase == GroupPhase.PREPARING_REBALANCE;
    }

    int generation() {
        return generation;
    }

    String protocolType() {
        return protocolType;
    }

    /** Set by the first member of an empty group. */
    void protocolType(String type) {
        protocolType = type;
    }

    @Nullable
    String protocol() {
        return protocol;
    }

    /** See {@link GroupRevision}. The times tell a group from an earlier one with the same offsets. */
    long revision() {
        long commits = 0;
        for (CommittedOffset each : offsets.values())
            commits += GroupRevision.of(
                    each.partition().topic().hashCode(),
                    each.partition().partition(),
                    each.offset(),
                    each.committedMillis());
        return GroupRevision.of(generation, emptySinceMillis, commits);
    }

    long emptySinceMillis() {
        return emptySinceMillis;
    }

    /** Whether the group exists. A request for its name alone does not create it. */
    boolean exists() {
        if (type == GroupType.SHARE || !pending.isEmpty()) return true;
        return generation > 0 || !offsets.isEmpty() || !roster.isEmpty() || !consumers.isEmpty() || roster.expectsAny();
    }
}
