package akkord.actors.group.core.streams;

import akkord.actors.group.core.consumer.SubscribedTopic;
import akkord.actors.group.core.consumer.WantedTopics;
import akkord.protocol.group.streams.InternalTopic;
import akkord.protocol.group.streams.StreamsStatus;
import akkord.protocol.group.streams.Subtopology;
import akkord.protocol.group.streams.TaskIds;
import akkord.protocol.group.streams.Tasks;
import akkord.protocol.group.streams.Topology;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.security.AclSubject;
import akkord.protocol.security.Acls;
import akkord.protocol.security.Rights;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Computes the target assignment of tasks whenever members, topics or settings change. Each target starts a new group
 * epoch.
 */
final class StreamsTargets {

    private static final int TOPICS_TOLD_MAX = 5;
    private static final long NEVER = Long.MAX_VALUE;

    /** The retry interval for creating internal topics. */
    private static final long MAKE_AGAIN_MILLIS = 5_000;

    private final StreamsGroup group;
    private final StreamsPort port;
    private final Supplier<StreamsLimits> limits;
    private final StreamsTimeline timeline;
    private final StreamsReports reports;
    private final Supplier<MetadataImage> metadata;

    /** The last image checked. Images are immutable, so it is compared by identity. */
    private @Nullable MetadataImage seen;

    /** When the delayed assignment for new members is due; NEVER if none is pending. */
    private long newcomersDueMillis = NEVER;

    private List<InternalTopic> asked = List.of();
    private long makeAgainMillis;

    /** Why internal topics could not be created, by name. */
    private Map<String, String> refused = Map.of();

    /**
     * The rights of the last heartbeat's sender, with which topics are created. Null until this coordinator's first
     * heartbeat.
     */
    private @Nullable Function<Acls, Rights> maker;

    private List<String> forbidden = List.of();

    StreamsTargets(
            StreamsGroup group,
            StreamsPort port,
            Supplier<StreamsLimits> limits,
            StreamsTimeline timeline,
            StreamsReports reports,
            Supplier<MetadataImage> metadata) {
        this.group = group;
        this.port = port;
        this.limits = limits;
        this.timeline = timeline;
        this.reports = reports;
        this.metadata = metadata;
    }

    /**
     * A member has joined. Each thread of an instance is a member, so more are likely to follow: the assignment is
     * delayed while the existing members keep working. Moving a stateful task twice would cost more than the delay.
     */
    void joined(String reason, long nowMillis) {
        boolean first = group.size() == 1;
        long wait = first ? limits.get().initialDelayMillis() : limits.get().assignmentIntervalMillis();
        if (wait == 0) {
            renew(List.of(reason), nowMillis);
            return;
        }
        timeline.begin(reason, nowMillis);
        if (newcomersDueMillis == NEVER) newcomersDueMillis = nowMillis + wait;
        // an empty target gives the waiting members an epoch
        if (first) setTarget(Map.of(), nowMillis);
    }

    /** After a restart of the coordinator, schedules an assignment if a member is missing from the target. */
    void recovered(long nowMillis) {
        if (waits()) newcomersDueMillis = nowMillis;
    }

    void heardFrom(@Nullable AclSubject member) {
        maker = acls -> Rights.of(member, acls);
    }

    private boolean waits() {
        return group.all().stream().anyMatch(member -> !group.target().members().containsKey(member.id()));
    }

    /** Computes the delayed assignment if it is due. */
    void timePassed(long nowMillis) {
        if (newcomersDueMillis > nowMillis) return;
        newcomersDueMillis = NEVER;
        if (group.isEmpty()) return;
        renew(List.of(), nowMillis);
        timeline.endIfSettled(nowMillis);
    }

    /** When {@link #timePassed} is to be called; Long.MAX_VALUE: never. */
    long nextDeadlineMillis() {
        return newcomersDueMillis;
    }

    /** The remaining delay of a new member's assignment; zero if there is none. */
    long delayMillis(StreamsMember member, long nowMillis) {
        boolean waits = newcomersDueMillis != NEVER && !group.target().members().containsKey(member.id());
        return waits ? Math.max(1, newcomersDueMillis - nowMillis) : 0;
    }

    /**
     * Clears the target assignment, because the old task ids may mean something else, or nothing, in the new topology.
     */
    void topologyChanged() {
        StreamsTarget former = group.target();
        if (!former.members().isEmpty()) port.setTarget(former.withMembers(Map.of()));
    }

    /**
     * Computes a new target after a change of members.
     *
     * @param reasons empty if they have been logged already
     */
    void renew(List<String> reasons, long nowMillis) {
        reasons.forEach(reason -> timeline.begin(reason, nowMillis));
        setTarget(null, nowMillis);
    }

    /** Computes a new target if topics or settings have changed, or retries the creation of missing internal topics. */
    void review(long nowMillis) {
        MetadataImage image = metadata.get();
        StreamsTarget former = group.target();
        boolean otherRules = !former.rules().equals(limits.get().rules());
        if (otherRules) timeline.begin("the group's settings have changed", nowMillis);
        if (image != seen && image.version() >= former.metadataVersion()) {
            seen = image;
            List<String> changes = WantedTopics.changes(former.topics(), topics(image));
            changes.stream().limit(TOPICS_TOLD_MAX).forEach(change -> timeline.begin(change, nowMillis));
            otherRules |= !changes.isEmpty();
        }
        if (otherRules) setTarget(newcomersDueMillis == NEVER ? null : stillThere(former.members()), nowMillis);
        else if (isMissingOwn(former.problem()) && nowMillis >= makeAgainMillis) make(plan(topics(image)), nowMillis);
    }

    private static boolean isMissingOwn(@Nullable StreamsStatus problem) {
        return problem != null && problem.kind() == StreamsStatus.Kind.MISSING_INTERNAL_TOPICS;
    }

    /** The topology's topics that exist. */
    private SortedMap<String, SubscribedTopic> topics(MetadataImage image) {
        StreamsTarget former = group.target();
        SortedMap<String, SubscribedTopic> topics = new TreeMap<>();
        // a coordinator that has just moved may have older metadata than its predecessor
        if (image.version() < former.metadataVersion())
            former.topics().forEach(topic -> topics.put(topic.name(), topic));
        for (String name : names())
            image.topic(name)
                    .ifPresent(topic -> topics.putIfAbsent(
                            name,
                            new SubscribedTopic(
                                    name, topic.id(), topic.partitions().size())));
        return topics;
    }

    private Set<String> names() {
        Set<String> names = new TreeSet<>();
        Topology topology = group.topology();
        if (topology == null) return names;
        for (Subtopology each : topology.subtopologies()) {
            names.addAll(each.reads());
            each.changelogs().stream().map(InternalTopic::name).forEach(names::add);
        }
        return names;
    }

    private PartitionPlan plan(SortedMap<String, SubscribedTopic> topics) {
        Topology topology = group.topology();
        if (topology == null) throw new IllegalStateException("who joins says the topology");
        Map<String, Integer> partitions = new HashMap<>();
        topics.forEach((name, topic) -> partitions.put(name, topic.partitions()));
        return PartitionPlan.of(topology, partitions);
    }

    /** @param shares the tasks of each member; null to run the assignor */
    private void setTarget(@Nullable Map<String, Tasks> shares, long nowMillis) {
        MetadataImage image = metadata.get();
        StreamsTarget former = group.target();
        SortedMap<String, SubscribedTopic> topics = topics(image);
        PartitionPlan plan = plan(topics);
        if (shares == null) newcomersDueMillis = NEVER;
        // while topics are missing or do not fit, members keep their tasks, get no new ones and receive a status
        Map<String, Tasks> members =
                shares != null ? shares : plan.problem() == null ? shares(plan) : stillThere(former.members());
        port.setTarget(new StreamsTarget(
                port.generation() + 1,
                Math.max(image.version(), former.metadataVersion()),
                List.copyOf(topics.values()),
                plan.problem(),
                plan.tasks(),
                limits.get().rules(),
                members));
        timeline.targetChanged();
        make(plan, nowMillis);
    }

    private Map<String, Tasks> stillThere(Map<String, Tasks> members) {
        Map<String, Tasks> there = new HashMap<>(members);
        there.keySet().removeIf(id -> group.find(id) == null);
        return there;
    }

    void refused(Map<String, String> why) {
        refused = Map.copyOf(why);
    }

    /** Why the application cannot run; null if it can. */
    @Nullable
    StreamsStatus problem() {
        StreamsStatus problem = group.target().problem();
        if (!isMissingOwn(problem) || problem == null) return problem;
        if (!forbidden.isEmpty())
            return new StreamsStatus(
                    problem.kind(), problem.detail() + "; not authorized: this needs CREATE on " + forbidden);
        if (refused.isEmpty()) return problem;
        return new StreamsStatus(problem.kind(), problem.detail() + "; refused: " + new TreeMap<>(refused));
    }

    private void make(PartitionPlan plan, long nowMillis) {
        boolean underWay = plan.missing().equals(asked) && nowMillis < makeAgainMillis;
        if (plan.missing().isEmpty() || underWay || maker == null) return;
        asked = plan.missing();
        makeAgainMillis = nowMillis + MAKE_AGAIN_MILLIS;
        Rights rights = maker.apply(metadata.get().security().acls());
        forbidden = asked.stream()
                .map(InternalTopic::name)
                .filter(name -> !rights.authorizeCreation(name))
                .toList();
        if (forbidden.isEmpty()) port.makeTopics(asked);
    }

    private Map<String, Tasks> shares(PartitionPlan plan) {
        Topology topology = group.topology();
        Set<String> stateful = topology == null
                ? Set.of()
                : topology.subtopologies().stream()
                        .filter(Subtopology::isStateful)
                        .map(Subtopology::id)
                        .collect(Collectors.toSet());
        Map<String, Workload.Worker> workers = new HashMap<>();
        for (StreamsMember member : group.all()) {
            Tasks had = group.target().of(member.id());
            workers.put(
                    member.id(),
                    new Workload.Worker(
                            member.profile().processId(),
                            member.profile().clientTags(),
                            TaskIds.each(had.active()),
                            TaskIds.each(had.standby()),
                            reports.state(member.id())));
        }
        return TaskAssignor.assign(
                Workload.of(plan.tasks(), stateful, workers, limits.get().rules()));
    }
}
