package akkord.actors.group.core;

import akkord.actors.group.core.GroupEvent.ConsumerTargetSet;
import akkord.actors.group.core.consumer.AssignmentTask;
import akkord.actors.group.core.consumer.AssignmentTask.Candidate;
import akkord.actors.group.core.consumer.Assignor;
import akkord.actors.group.core.consumer.ConsumerGroup;
import akkord.actors.group.core.consumer.ConsumerMember;
import akkord.actors.group.core.consumer.ConsumerTarget;
import akkord.actors.group.core.consumer.MemberProfile;
import akkord.actors.group.core.consumer.Racks;
import akkord.actors.group.core.consumer.SubscribedTopic;
import akkord.actors.group.core.consumer.WantedTopics;
import akkord.protocol.group.TopicIdPartitions;
import akkord.protocol.metadata.MetadataImage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Computes the target assignment whenever members, subscriptions or topics change. Each target starts a new group
 * epoch.
 */
final class ConsumerTargets {

    private static final int TOPICS_TOLD_MAX = 5;
    private static final long NEVER = Long.MAX_VALUE;

    private final GroupState state;
    private final Supplier<ConsumerLimits> limits;
    private final Outbox out;
    private final ConsumerTimeline timeline;
    private final Supplier<MetadataImage> metadata;
    private final WantedTopics topics = new WantedTopics();

    /** When this coordinator last computed a target assignment. */
    private long assignedAtMillis = NEVER;

    /** When the delayed assignment for new members is due; NEVER if none is pending. */
    private long newcomersDueMillis = NEVER;

    ConsumerTargets(
            GroupState state,
            Supplier<ConsumerLimits> limits,
            Outbox out,
            ConsumerTimeline timeline,
            Supplier<MetadataImage> metadata) {
        this.state = state;
        this.limits = limits;
        this.out = out;
        this.timeline = timeline;
        this.metadata = metadata;
    }

    /**
     * A member has joined. Its assignment is delayed briefly after a recent one: otherwise each of n members that join
     * in a row would move partitions of all earlier ones, which revoke them one heartbeat at a time. There is no delay
     * in a group with classic members, which wait for their generation.
     */
    void joined(String reason, long nowMillis) {
        int members = state.consumers().size();
        boolean atOnce = state.consumers().target().assignor().isEmpty() || assignedAtMillis == NEVER || isMixed();
        long due = atOnce ? nowMillis : assignedAtMillis + limits.get().assignmentMillis(members);
        if (due <= nowMillis) {
            renew(List.of(reason), nowMillis);
            return;
        }
        timeline.begin(reason, nowMillis);
        newcomersDueMillis = Math.min(newcomersDueMillis, due);
    }

    private boolean isMixed() {
        return state.consumers().all().stream().anyMatch(member -> member.classic() != null);
    }

    /** After a restart of the coordinator, schedules an assignment if a member is missing from the target. */
    void recovered(long nowMillis) {
        ConsumerTarget target = state.consumers().target();
        boolean waiting = state.consumers().all().stream()
                .anyMatch(member -> !target.members().containsKey(member.id()));
        if (waiting) newcomersDueMillis = nowMillis;
    }

    /** Computes the delayed assignment if it is due. */
    void timePassed(long nowMillis) {
        if (newcomersDueMillis > nowMillis) return;
        newcomersDueMillis = NEVER;
        // the group may have become empty or been downgraded
        if (state.consumers().isEmpty()) return;
        renew(List.of(), nowMillis);
        timeline.endIfSettled(nowMillis);
    }

    /** When {@link #timePassed} is to be called; Long.MAX_VALUE: never. */
    long nextDeadlineMillis() {
        return newcomersDueMillis;
    }

    /**
     * Computes a new target after a change of members or subscriptions.
     *
     * @param reasons empty if they have been logged already
     */
    void renew(List<String> reasons, long nowMillis) {
        reasons.forEach(reason -> timeline.begin(reason, nowMillis));
        MetadataImage image = metadata.get();
        topics.membersChanged(profiles());
        setTarget(image, wanted(image), nowMillis);
    }

    /** Computes a new target if there is none yet, or if a new metadata image changes the subscribed topics. */
    void review(long nowMillis) {
        if (state.consumers().target().assignor().isEmpty()) {
            renew(List.of("the group has members of the consumer protocol"), nowMillis);
            return;
        }
        MetadataImage image = metadata.get();
        ConsumerTarget former = state.consumers().target();
        if (!topics.isNewImage(image, former)) return;
        SortedMap<String, SubscribedTopic> wanted = wanted(image);
        List<String> changes = WantedTopics.changes(former, wanted);
        if (changes.isEmpty() && hasLostRights(image, wanted)) changes = List.of("a member may no longer see a topic");
        if (changes.isEmpty()) return;
        changes.stream().limit(TOPICS_TOLD_MAX).forEach(change -> timeline.begin(change, nowMillis));
        setTarget(image, wanted, nowMillis);
    }

    private SortedMap<String, SubscribedTopic> wanted(MetadataImage image) {
        return topics.of(profiles(), state.consumers().target(), image);
    }

    /**
     * Whether a member has lost access to a topic in its target. The group's topics do not show this while other
     * members still have access.
     */
    private boolean hasLostRights(MetadataImage image, SortedMap<String, SubscribedTopic> wanted) {
        for (ConsumerMember member : state.consumers().all()) {
            if (member.profile().subject() == null) continue;
            List<TopicIdPartitions> share = state.consumers().target().of(member.id());
            Candidate now = topics.candidate(member.profile(), member.instanceId(), share, wanted, image);
            if (!share.stream().map(TopicIdPartitions::topic).allMatch(now.topics()::contains)) return true;
        }
        return false;
    }

    private List<MemberProfile> profiles() {
        return state.consumers().all().stream().map(ConsumerMember::profile).toList();
    }

    private void setTarget(MetadataImage image, SortedMap<String, SubscribedTopic> wanted, long nowMillis) {
        assignedAtMillis = nowMillis;
        newcomersDueMillis = NEVER;
        ConsumerTarget former = state.consumers().target();
        Assignor assignor = favourite();
        Map<String, List<TopicIdPartitions>> members = new HashMap<>();
        assignor.assign(task(image, wanted)).forEach((id, share) -> members.put(id, TopicIdPartitions.of(share)));
        out.emit(new ConsumerTargetSet(new ConsumerTarget(
                state.generation() + 1,
                assignor.name(),
                Math.max(image.version(), former.metadataVersion()),
                List.copyOf(wanted.values()),
                members)));
        timeline.targetChanged();
    }

    private AssignmentTask task(MetadataImage image, SortedMap<String, SubscribedTopic> wanted) {
        ConsumerGroup group = state.consumers();
        Map<String, Candidate> members = new HashMap<>();
        Map<String, String> racks = new HashMap<>();
        for (ConsumerMember member : group.all()) {
            String rack = member.profile().rackId();
            if (rack != null) racks.put(member.id(), rack);
            members.put(
                    member.id(),
                    topics.candidate(
                            member.profile(),
                            member.instanceId(),
                            group.target().of(member.id()),
                            wanted,
                            image));
        }
        return WantedTopics.task(members, wanted, Racks.of(racks, wanted.values(), image));
    }

    /** The assignor that most members request. In a tie, or without requests, the first in the settings wins. */
    private Assignor favourite() {
        Map<String, Long> votes = state.consumers().all().stream()
                .map(member -> String.valueOf(member.profile().assignor()))
                .collect(Collectors.groupingBy(Function.identity(), Collectors.counting()));
        String favourite = limits.get().assignors().get(0);
        for (String name : limits.get().assignors())
            if (votes.getOrDefault(name, 0L) > votes.getOrDefault(favourite, 0L)) favourite = name;
        String chosen = favourite;
        return Assignor.ALL.stream()
                .filter(assignor -> assignor.name().equals(chosen))
                .findFirst()
                .orElse(Assignor.ALL.get(0));
    }
}
