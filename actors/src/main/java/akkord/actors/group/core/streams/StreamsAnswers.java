package akkord.actors.group.core.streams;

import akkord.protocol.domain.TopicPartition;
import akkord.protocol.group.StreamsHeartbeat;
import akkord.protocol.group.StreamsHeartbeatSeen;
import akkord.protocol.group.streams.Endpoint;
import akkord.protocol.group.streams.EndpointPartitions;
import akkord.protocol.group.streams.StreamsStatus;
import akkord.protocol.group.streams.StreamsStatus.Kind;
import akkord.protocol.group.streams.TaskId;
import akkord.protocol.group.streams.TaskIds;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Builds heartbeat responses, with all changes that the member has not received yet. */
final class StreamsAnswers {

    private final StreamsGroup group;
    private final Supplier<StreamsLimits> limits;
    private final StreamsTargets targets;

    StreamsAnswers(StreamsGroup group, Supplier<StreamsLimits> limits, StreamsTargets targets) {
        this.group = group;
        this.limits = limits;
        this.targets = targets;
    }

    StreamsHeartbeatSeen to(StreamsMember member, StreamsHeartbeat beat, long nowMillis) {
        boolean joins = beat.memberEpoch() == StreamsHeartbeat.JOINS;
        boolean tellsTasks = joins || beat.heardRevision() < member.toldIn();
        boolean tellsEndpoints =
                group.endpointsRevision() > 0 && (joins || beat.heardRevision() < group.endpointsRevision());
        long delayMillis = targets.delayMillis(member, nowMillis);
        List<StreamsStatus> status = status(member, delayMillis > 0);
        return new StreamsHeartbeatSeen(
                null,
                member.id(),
                member.epoch(),
                heartbeatMillis(status, delayMillis),
                group.revision(),
                tellsTasks ? member.assigned() : null,
                tellsEndpoints ? endpoints() : null,
                status,
                limits.get().offsetIntervalMillis(),
                limits.get().acceptableLag());
    }

    /**
     * Avoids needless heartbeats: Kafka's client fails if source topics are missing for two heartbeats, and logs a
     * warning for every other status in each response.
     */
    private int heartbeatMillis(List<StreamsStatus> status, long delayMillis) {
        boolean patient = status.stream().anyMatch(each -> each.kind() == Kind.MISSING_SOURCE_TOPICS);
        int most = limits.get().heartbeatMillis();
        if (patient) return most;
        return delayMillis > 0
                ? (int) Math.min(most, delayMillis)
                : limits.get().heartbeatMillis(group.size());
    }

    private List<StreamsStatus> status(StreamsMember member, boolean isDelayed) {
        List<StreamsStatus> status = new ArrayList<>();
        StreamsStatus problem = targets.problem();
        if (problem != null) status.add(problem);
        if (isDelayed)
            status.add(
                    new StreamsStatus(Kind.ASSIGNMENT_DELAYED, "more members may come: tasks are given in a moment"));
        String endedBy = group.endedBy();
        if (endedBy != null)
            status.add(new StreamsStatus(
                    Kind.SHUTDOWN_APPLICATION, "member " + endedBy + " has asked that the whole application end"));
        List<String> untagged = limits.get().rules().spreadBy().stream()
                .filter(tag -> !member.profile().clientTags().containsKey(tag))
                .toList();
        if (!untagged.isEmpty())
            status.add(new StreamsStatus(
                    Kind.MISSING_CLIENT_TAGS,
                    "copies of state are spread by tags that the member does not have: set client.tag."
                            + String.join(", client.tag.", untagged)));
        return status;
    }

    /** One entry for each member. The receiver merges the entries of members in the same process. */
    private List<EndpointPartitions> endpoints() {
        List<EndpointPartitions> all = new ArrayList<>();
        for (StreamsMember member : group.all()) {
            Endpoint endpoint = member.profile().endpoint();
            if (endpoint == null) continue;
            Set<TaskId> copies = TaskIds.each(member.assigned().standby());
            copies.addAll(TaskIds.each(member.assigned().warmUp()));
            all.add(new EndpointPartitions(
                    endpoint, read(TaskIds.each(member.assigned().active())), read(copies)));
        }
        return all;
    }

    private Map<String, List<Integer>> read(Collection<TaskId> tasks) {
        Map<String, List<Integer>> byTopic = new TreeMap<>();
        for (TopicPartition partition : group.topics().readBy(tasks))
            byTopic.computeIfAbsent(partition.topic(), first -> new ArrayList<>())
                    .add(partition.partition());
        return byTopic;
    }
}
