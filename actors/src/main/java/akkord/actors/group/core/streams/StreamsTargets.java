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

/** Decides who is to run what, whenever members, the application's topics or the settings have changed. Each time is an epoch. */
final class StreamsTargets {

    private static final int TOPICS_TOLD_MAX = 5;
    private static final long NEVER = Long.MAX_VALUE;

    /** Topics that could not be made are tried again after that time. */
    private static final long MAKE_AGAIN_MILLIS = 5_000;

    private final StreamsGroup group;
    private final StreamsPort port;
    private final Supplier<StreamsLimits> limits;
    private final StreamsTimeline timeline;
    private final StreamsReports reports;
    private final Supplier<MetadataImage> metadata;

    /** The image that was looked at last; images do not change. */
    private @Nullable MetadataImage seen;

    /** When those who have just joined get tasks; NEVER: nobody waits. */
    private long newcomersDueMillis = NEVER;

    private List<InternalTopic> asked = List.of();
    private long makeAgainMillis;

    /** Why topics of the application's own could not be made, by name. */
    private Map<String, String> refused = Map.of();

    /** Topics are made with the rights of the member heard last; none before the first, after a restart of the coordinator. */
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
     * A member has come. Others are likely to come with it, for each thread of an instance is a member: they wait for one another,
     * while those before them go on. To move a task that has a state twice costs more than the wait.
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
        // an epoch that members can be in
        if (first) setTarget(Map.of(), nowMillis);
    }

    /** After a restart of the coordinator: whether somebody waits who has no place in the target. */
    void recovered(long nowMillis) {
        if (waits()) newcomersDueMillis = nowMillis;
    }

    void heardFrom(@Nullable AclSubject member) {
        maker = acls -> Rights.of(member, acls);
    }

    private boolean waits() {
        return group.all().stream().anyMatch(member -> !group.target().members().containsKey(member.id()));
    }

    /** Newcomers have waited long enough. */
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

    /** How long the member is to wait for its tasks, since more may come; zero: it is not. */
    long delayMillis(StreamsMember member, long nowMillis) {
        boolean waits = newcomersDueMillis != NEVER && !group.target().members().containsKey(member.id());
        return waits ? Math.max(1, newcomersDueMillis - nowMillis) : 0;
    }

    /** What somebody was to run of the former topology may mean something else now, or nothing that its process knows. */
    void topologyChanged() {
        StreamsTarget former = group.target();
        if (!former.members().isEmpty()) port.setTarget(former.withMembers(Map.of()));
    }

    /** Members are not who they were. @param reasons none: they are known */
    void renew(List<String> reasons, long nowMillis) {
        reasons.forEach(reason -> timeline.begin(reason, nowMillis));
        setTarget(null, nowMillis);
    }

    /** Looks whether topics and settings are what they were, and whether missing topics are to be asked for again. */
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

    /** Of all that the application needs, what is there. */
    private SortedMap<String, SubscribedTopic> topics(MetadataImage image) {
        StreamsTarget former = group.target();
        SortedMap<String, SubscribedTopic> topics = new TreeMap<>();
        // a coordinator that has just moved here may know less of the cluster than its predecessor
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

    /** @param shares what each is to run; null: to be decided */
    private void setTarget(@Nullable Map<String, Tasks> shares, long nowMillis) {
        MetadataImage image = metadata.get();
        StreamsTarget former = group.target();
        SortedMap<String, SubscribedTopic> topics = topics(image);
        PartitionPlan plan = plan(topics);
        if (shares == null) newcomersDueMillis = NEVER;
        // without its topics nobody can be given more; what is run goes on, and its members are told what is wrong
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

    /** Why the application cannot work; null: it can. */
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
