package akkord.actors.group.core.streams;

import akkord.actors.group.core.consumer.Liveness;
import akkord.actors.group.core.consumer.MemberRefusals;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.group.GroupPhase;
import akkord.protocol.group.GroupReply.DescribedMember;
import akkord.protocol.group.StreamsDescribed;
import akkord.protocol.group.StreamsHeartbeat;
import akkord.protocol.group.StreamsHeartbeatSeen;
import akkord.protocol.group.streams.InternalTopic;
import akkord.protocol.group.streams.Subtopology;
import akkord.protocol.group.streams.Topology;
import akkord.protocol.metadata.MetadataImage;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The entry point to the rules of a streams group. The time passed in must not decrease. */
public final class StreamsCoordination {

    private static final byte[] NOTHING = {};

    private final StreamsGroup group;
    private final StreamsPort port;
    private final Liveness liveness = new Liveness();
    private final StreamsReports reports = new StreamsReports();
    private final StreamsTargets targets;
    private final StreamsMembers members;
    private final StreamsHeartbeats heartbeats;

    public StreamsCoordination(
            StreamsGroup group, StreamsPort port, Supplier<StreamsLimits> limits, Supplier<MetadataImage> metadata) {
        this.group = group;
        this.port = port;
        StreamsTimeline timeline = new StreamsTimeline(group, port);
        targets = new StreamsTargets(group, port, limits, timeline, reports, metadata);
        members = new StreamsMembers(group, port, limits, targets, timeline, reports, liveness);
        StreamsAnswers answers = new StreamsAnswers(group, limits, targets);
        heartbeats = new StreamsHeartbeats(group, port, limits, targets, members, timeline, reports, liveness, answers);
    }

    public void heartbeat(StreamsHeartbeat beat, Consumer<StreamsHeartbeatSeen> to, long nowMillis) {
        heartbeats.heartbeat(beat, to, nowMillis);
    }

    /**
     * Reports the internal topics that could not be created.
     *
     * @param why the errors by topic name; empty if all were created
     */
    public void topicsRefused(Map<String, String> why) {
        targets.refused(why);
    }

    /** After a restart of the coordinator. */
    public void recovered(long nowMillis) {
        members.recovered(nowMillis);
    }

    /** Restarts the members' sessions after the coordinator was blocked and could not handle their heartbeats. */
    public void heldUp(long nowMillis) {
        members.heardAll(nowMillis);
    }

    public void timePassed(long nowMillis) {
        members.timePassed(nowMillis);
    }

    /** When {@link #timePassed} is to be called, at the latest; Long.MAX_VALUE: never. */
    public long nextDeadlineMillis() {
        return members.nextDeadlineMillis();
    }

    /** The members' sessions. */
    public Liveness liveness() {
        return liveness;
    }

    /** Whether a closed connection shortens the member's session. A static member may restart without a rebalance. */
    public boolean mayShortenSession(String memberId) {
        StreamsMember member = group.find(memberId);
        return member != null && member.instanceId() == null;
    }

    /** Validates the commit of one partition; null means valid. */
    public @Nullable Refusal commitProblem(String memberId, int epoch, TopicPartition partition) {
        StreamsMember member = group.find(memberId);
        return member != null && member.commits(epoch, group.topics().readerOf(partition))
                ? null
                : epochProblem(memberId, epoch);
    }

    /** Validates the member epoch of an offset fetch or commit; null means valid. */
    public @Nullable Refusal epochProblem(String memberId, int epoch) {
        StreamsMember member = group.find(memberId);
        if (member == null) return MemberRefusals.unknownMember(memberId);
        return member.epoch() == epoch ? null : MemberRefusals.staleEpoch(epoch, member.epoch());
    }

    /** @param phase the group's phase to report */
    public StreamsDescribed describe(GroupPhase phase) {
        return new StreamsDescribed(
                null,
                phase,
                port.generation(),
                group.target().epoch(),
                topology(),
                TaskAssignor.NAME,
                group.all().stream().map(this::described).toList());
    }

    /** The members without their tasks, which the classic protocol cannot express. */
    public List<DescribedMember> classicMembers() {
        return group.all().stream()
                .map(member -> new DescribedMember(
                        member.id(),
                        member.instanceId(),
                        member.profile().clientId(),
                        member.profile().clientHost(),
                        NOTHING,
                        NOTHING))
                .toList();
    }

    private StreamsDescribed.Member described(StreamsMember member) {
        StreamsProfile profile = member.profile();
        return new StreamsDescribed.Member(
                member.id(),
                member.instanceId(),
                profile.rackId(),
                member.epoch(),
                profile.clientId(),
                profile.clientHost(),
                profile.topologyEpoch(),
                profile.processId(),
                profile.endpoint(),
                profile.clientTags(),
                reports.offsets(member.id()),
                reports.endOffsets(member.id()),
                member.assigned(),
                group.target().of(member.id()));
    }

    /** The topology, with the actual partition counts of its internal topics. */
    private @Nullable Topology topology() {
        Topology topology = group.topology();
        if (topology == null) return null;
        Map<String, Integer> partitions = group.topics().partitions();
        return new Topology(
                topology.epoch(),
                topology.subtopologies().stream()
                        .map(each -> new Subtopology(
                                each.id(),
                                each.sources(),
                                counted(each.repartitionSources(), partitions),
                                each.repartitionSinks(),
                                counted(each.changelogs(), partitions),
                                each.copartitioned()))
                        .toList());
    }

    private static List<InternalTopic> counted(Collection<InternalTopic> topics, Map<String, Integer> partitions) {
        return topics.stream()
                .map(topic -> topic.withPartitions(partitions.getOrDefault(topic.name(), topic.partitions())))
                .toList();
    }
}
