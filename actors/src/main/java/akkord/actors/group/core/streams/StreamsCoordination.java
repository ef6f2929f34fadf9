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

/** All that the coordinator of a streams group does. The time must not go back. */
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

    /** Topics that were to be made for the application, and were not. @param why by name; none: all were made */
    public void topicsRefused(Map<String, String> why) {
        targets.refused(why);
    }

    /** After a restart of the coordinator. */
    public void recovered(long nowMillis) {
        members.recovered(nowMillis);
    }

    /** For long nobody could be heard of, though they may have asked. */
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

    /** When members were last heard of. */
    public Liveness liveness() {
        return liveness;
    }

    /** Whether it may be dead when its connection closes: a static one is to restart unnoticed. */
    public boolean mayBeHastened(String memberId) {
        StreamsMember member = group.find(memberId);
        return member != null && member.instanceId() == null;
    }

    /** Of a commit of one partition; null: none. */
    public @Nullable Refusal commitProblem(String memberId, int epoch, TopicPartition partition) {
        StreamsMember member = group.find(memberId);
        return member != null && member.commits(epoch, group.topics().readerOf(partition))
                ? null
                : epochProblem(memberId, epoch);
    }

    /** Of a question for what was committed; null: none. */
    public @Nullable Refusal epochProblem(String memberId, int epoch) {
        StreamsMember member = group.find(memberId);
        if (member == null) return MemberRefusals.unknownMember(memberId);
        return member.epoch() == epoch ? null : MemberRefusals.staleEpoch(epoch, member.epoch());
    }

    /** @param phase of the group, as others are told */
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

    /** Without what they run: the classic protocol has no words for it. */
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

    /** With the partitions that topics of the application's own have. */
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
