package akkord.actors.group.core;

import akkord.actors.group.core.GroupEvent.ConsumerMemberKept;
import akkord.actors.group.core.GroupEvent.ConsumerTargetSet;
import akkord.actors.group.core.GroupEvent.GroupDowngraded;
import akkord.actors.group.core.GroupEvent.StoredMember;
import akkord.actors.group.core.consumer.ClassicPart;
import akkord.actors.group.core.consumer.ConsumerGroup;
import akkord.actors.group.core.consumer.ConsumerMember;
import akkord.actors.group.core.consumer.ConsumerTarget;
import akkord.actors.group.core.consumer.Liveness;
import akkord.actors.group.core.consumer.MemberProfile;
import akkord.actors.group.core.consumer.SubscribedTopic;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.group.ConsumerBytes;
import akkord.protocol.group.GroupPhase;
import akkord.protocol.group.TopicIdPartitions;
import akkord.protocol.metadata.MetadataImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Changes the protocol of a non-empty group (KIP-848). The first consumer-protocol member upgrades a classic group of
 * consumers, and the group is downgraded when the last one leaves. Offsets are kept, generations continue as epochs and
 * vice versa, and a member keeps every partition that it may be reading until it reports otherwise.
 */
final class Migration {

    private final GroupState state;
    private final GroupLimits limits;
    private final Outbox out;
    private final Rebalance rebalance;
    private final ConsumerTimeline timeline;
    private final Liveness liveness;
    private final Supplier<MetadataImage> metadata;

    Migration(
            GroupState state,
            GroupLimits limits,
            Outbox out,
            Rebalance rebalance,
            ConsumerTimeline timeline,
            Liveness liveness,
            Supplier<MetadataImage> metadata) {
        this.state = state;
        this.limits = limits;
        this.out = out;
        this.rebalance = rebalance;
        this.timeline = timeline;
        this.liveness = liveness;
        this.metadata = metadata;
    }

    MigrationPolicy policy() {
        return limits.consumers().migration();
    }

    /** Why the non-empty classic group cannot be upgraded; null if it can. */
    @Nullable
    Refusal upgradeProblem() {
        if (!policy().upgrades()) return GroupRefusals.ofClassicMembers();
        if (!state.protocolType().equals(ConsumerBytes.PROTOCOL_TYPE))
            return GroupRefusals.cannotUpgrade("its members are not consumers");
        int membersMax = limits.consumers().membersMax();
        if (state.roster().size() > membersMax)
            return GroupRefusals.cannotUpgrade(
                    "it has more members than the " + membersMax + " that group.consumer.max.size allows");
        if (state.roster().size() == membersMax) return GroupRefusals.fullOfConsumers(membersMax);
        for (Member member : state.roster().all()) {
            if (!ConsumerBytes.isSubscription(subscription(member)))
                return GroupRefusals.cannotUpgrade("the subscription of " + member.name() + " cannot be read");
            if (ConsumerBytes.hasUserData(member.assignment()))
                return GroupRefusals.cannotUpgrade("its assignor tells members more than their partitions, which would"
                        + " be lost: use an assignor of Kafka's own first");
        }
        return null;
    }

    private byte[] subscription(Member member) {
        String agreed = state.protocol();
        boolean known = agreed != null && member.knows(agreed);
        return member.metadata(known ? agreed : member.protocols().get(0).name());
    }

    /** Converts all members to the consumer protocol's group, with the last generation as their epoch. */
    void upgrade(long now) {
        MetadataImage image = metadata.get();
        ConsumerTarget target = currentAssignment(image);
        List<ConsumerMember> members = converted(image, target);
        refusePendingRequests();
        rebalance.handOver();
        for (ConsumerMember member : members) {
            out.emit(new ConsumerMemberKept(member));
            ClassicPart classic = member.classic();
            if (classic != null) liveness.heard(member.id(), now, classic.sessionTimeoutMillis());
        }
        out.emit(new ConsumerTargetSet(target));
        timeline.targetChanged();
    }

    private void refusePendingRequests() {
        for (Member member : state.roster().all()) member.refuse(GroupRefusals.rebalancing(), out);
    }

    /** A target equal to the current assignment. */
    private ConsumerTarget currentAssignment(MetadataImage image) {
        Map<String, List<TopicIdPartitions>> has = new HashMap<>();
        Map<TopicId, SubscribedTopic> topics = new HashMap<>();
        Set<TopicIdPartition> taken = new HashSet<>();
        for (Member member : state.roster().all()) {
            SortedSet<TopicIdPartition> own = assigned(member, image);
            // a custom assignor may have assigned a partition twice
            own.removeIf(each -> !taken.add(each));
            has.put(member.id(), TopicIdPartitions.of(own));
            for (String name : ConsumerBytes.topics(subscription(member)))
                image.topic(name)
                        .ifPresent(topic -> topics.put(
                                topic.id(),
                                new SubscribedTopic(
                                        name, topic.id(), topic.partitions().size())));
        }
        return new ConsumerTarget(state.generation(), "", image.version(), List.copyOf(topics.values()), has);
    }

    /**
     * A member that has rejoined, or awaits the next assignment, has only the partitions that its join reported as
     * owned.
     */
    private SortedSet<TopicIdPartition> assigned(Member member, MetadataImage image) {
        return hasRejoined(member) ? owned(member, image) : given(member, image);
    }

    private boolean hasRejoined(Member member) {
        return state.phase() == GroupPhase.COMPLETING_REBALANCE
                || (state.phase() == GroupPhase.PREPARING_REBALANCE && member.isJoining());
    }

    private SortedSet<TopicIdPartition> owned(Member member, MetadataImage image) {
        return TopicIds.of(ConsumerBytes.owned(subscription(member)), image);
    }

    private static SortedSet<TopicIdPartition> given(Member member, MetadataImage image) {
        return TopicIds.of(ConsumerBytes.assigned(member.assignment()), image);
    }

    private List<ConsumerMember> converted(MetadataImage image, ConsumerTarget has) {
        Set<TopicIdPartition> taken = new HashSet<>();
        has.members().values().forEach(own -> taken.addAll(TopicIdPartitions.each(own)));
        List<ConsumerMember> members = new ArrayList<>();
        for (Member member : state.roster().all()) {
            // a cooperative member reads a revoked partition until it has received its new assignment
            SortedSet<TopicIdPartition> gives = hasRejoined(member) ? new TreeSet<>() : owned(member, image);
            gives.removeIf(each -> !taken.add(each));
            members.add(ConsumerMember.ofClassic(
                    member.id(),
                    member.instanceId(),
                    profile(member),
                    new ClassicPart(member.sessionTimeoutMillis(), member.protocols()),
                    state.generation(),
                    has.of(member.id()),
                    TopicIdPartitions.of(gives)));
        }
        return members;
    }

    private MemberProfile profile(Member member) {
        return MemberProfile.ofClassic(
                member.clientId(),
                member.clientHost(),
                member.rebalanceTimeoutMillis(),
                ConsumerBytes.topics(subscription(member)));
    }

    /**
     * Downgrades the group if only classic members remain and the policy allows it. They must then rejoin.
     *
     * @param reasons for the cluster log
     * @return whether the group was downgraded
     */
    boolean downgradeIfDue(List<String> reasons, long now) {
        ConsumerGroup group = state.consumers();
        boolean due = !group.isEmpty()
                && group.all().stream().allMatch(member -> member.classic() != null)
                && policy().downgrades()
                && group.size() <= limits.membersMax();
        if (!due) return false;
        Map<TopicId, String> names = timeline.names();
        List<StoredMember> members =
                group.all().stream().map(member -> stored(member, names)).toList();
        group.list().forEach(member -> liveness.forget(member.id()));
        out.emit(new GroupDowngraded(state.generation(), members, now));
        rebalance.joinAnew(reasons, now);
        return true;
    }

    private static StoredMember stored(ConsumerMember member, Map<TopicId, String> names) {
        ClassicPart classic = member.classic();
        if (classic == null) throw new IllegalStateException(member.id() + " is not a member of the classic protocol");
        return new StoredMember(
                member.id(),
                member.instanceId(),
                member.profile().clientId(),
                member.profile().clientHost(),
                classic.sessionTimeoutMillis(),
                member.profile().rebalanceTimeoutMillis(),
                classic.protocols(),
                ConsumerView.assignment(member.held(), names));
    }
}
