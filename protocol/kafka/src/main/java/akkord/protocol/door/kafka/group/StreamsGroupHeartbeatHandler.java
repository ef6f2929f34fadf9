package akkord.protocol.door.kafka.group;

import static akkord.protocol.group.StreamsHeartbeat.JOINS;
import static akkord.protocol.group.StreamsHeartbeat.LEAVES_FOR_NOW;

import akkord.protocol.door.kafka.connection.Call;
import akkord.protocol.door.kafka.connection.RequestHandler;
import akkord.protocol.group.GroupCommand;
import akkord.protocol.group.GroupType;
import akkord.protocol.group.StreamsHeartbeat;
import akkord.protocol.group.StreamsHeartbeatSeen;
import akkord.protocol.group.streams.Endpoint;
import akkord.protocol.group.streams.EndpointPartitions;
import akkord.protocol.group.streams.StreamsStatus;
import akkord.protocol.group.streams.TaskId;
import akkord.protocol.group.streams.TaskIds;
import akkord.protocol.group.streams.TaskOffset;
import akkord.protocol.group.streams.Tasks;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData.EndpointToPartitions;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData.Status;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Handles StreamsGroupHeartbeat (KIP-1071): a member joins, stays alive or leaves, and receives its tasks. */
final class StreamsGroupHeartbeatHandler implements RequestHandler<StreamsGroupHeartbeatRequestData> {

    /** The first version with the status MISSING_CLIENT_TAGS and a 64-bit acceptable recovery lag. */
    private static final int KNOWS_TAGS_AND_LAG_FROM = 1;

    private final GroupContext context;
    private final boolean enabled;

    StreamsGroupHeartbeatHandler(GroupContext context) {
        this.context = context;
        this.enabled = Coordinators.offers(context.settings(), GroupType.STREAMS);
    }

    @Override
    public void handle(Call call, StreamsGroupHeartbeatRequestData request) {
        @Nullable String why = problem(request);
        @Nullable
        String unclear =
                why == null && request.topology() != null ? StreamsTopologies.problem(request.topology()) : null;
        if (!enabled) refuse(call, Errors.UNSUPPORTED_VERSION, Coordinators.PROTOCOLS + " does not name streams");
        else if (why != null) refuse(call, Errors.INVALID_REQUEST, why);
        else if (unclear != null) refuse(call, Errors.STREAMS_INVALID_TOPOLOGY, unclear);
        else ask(call, request);
    }

    private static void refuse(Call call, Errors why, String message) {
        call.answer(new StreamsGroupHeartbeatResponseData()
                .setErrorCode(why.code())
                .setErrorMessage(message)
                .setStatus(List.of()));
    }

    /** Why the request is invalid for any group, or null. */
    private static @Nullable String problem(StreamsGroupHeartbeatRequestData request) {
        if (!Coordinators.isName(request.groupId(), true)) return "a group's name must not be empty or very long";
        if (request.memberId().isBlank()) return "the member id must not be empty";
        if (isEmpty(request.instanceId())) return "an instance id must not be empty";
        if (isEmpty(request.rackId())) return "a rack must not be empty";
        if (request.memberEpoch() < LEAVES_FOR_NOW) return "there is no member epoch " + request.memberEpoch();
        if (request.memberEpoch() == LEAVES_FOR_NOW && request.instanceId() == null)
            return "only a member with an instance id can leave temporarily";
        if (request.memberEpoch() != JOINS)
            return request.topology() == null ? null : "only a joining member may send a topology";
        if (request.rebalanceTimeoutMs() < 0) return "a joining member must send its rebalance timeout";
        if (!runsNothing(request)) return "a joining member must send empty lists of tasks";
        return request.topology() == null || request.topology().subtopologies().isEmpty()
                ? "a joining member must send its topology"
                : null;
    }

    private static boolean runsNothing(StreamsGroupHeartbeatRequestData request) {
        return request.activeTasks() != null
                && request.activeTasks().isEmpty()
                && request.standbyTasks() != null
                && request.standbyTasks().isEmpty()
                && request.warmupTasks() != null
                && request.warmupTasks().isEmpty();
    }

    private static boolean isEmpty(@Nullable String text) {
        return text != null && text.isBlank();
    }

    private void ask(Call call, StreamsGroupHeartbeatRequestData request) {
        StreamsHeartbeat heartbeat = heartbeat(call, request);
        ConnectionMembers heard = ConnectionMembers.on(call, context.groups());
        if (heartbeat.memberEpoch() < JOINS) heard.left(request.groupId(), heartbeat.memberId());
        else heard.heard(request.groupId(), heartbeat.memberId());
        context.groups()
                .onThisNode()
                .<StreamsHeartbeatSeen>ask(
                        request.groupId(), replyTo -> new GroupCommand.StreamsBeat(heartbeat, replyTo))
                .whenComplete((seen, failure) -> call.answer(
                        failure == null
                                ? answer(call, seen)
                                : new StreamsGroupHeartbeatResponseData()
                                        .setErrorCode(Coordinators.code(failure))
                                        .setStatus(List.of())));
    }

    private static StreamsHeartbeat heartbeat(Call call, StreamsGroupHeartbeatRequestData request) {
        return new StreamsHeartbeat(
                request.memberId(),
                request.memberEpoch(),
                request.instanceId(),
                request.rackId(),
                call.clientId() == null ? "" : call.clientId(),
                call.clientAddress().toString(),
                request.endpointInformationEpoch(),
                request.rebalanceTimeoutMs(),
                request.topology() == null ? null : StreamsTopologies.ours(request.topology()),
                owned(request),
                request.processId(),
                request.userEndpoint() == null
                        ? null
                        : new Endpoint(
                                request.userEndpoint().host(),
                                request.userEndpoint().port()),
                tags(request.clientTags()),
                offsets(request.taskOffsets()),
                offsets(request.taskEndOffsets()),
                request.shutdownApplication(),
                call.rights().subject());
    }

    /** Null unless the request lists active, standby and warm-up tasks. */
    private static @Nullable Tasks owned(StreamsGroupHeartbeatRequestData request) {
        if (request.activeTasks() == null || request.standbyTasks() == null || request.warmupTasks() == null)
            return null;
        return Tasks.of(each(request.activeTasks()), each(request.standbyTasks()), each(request.warmupTasks()));
    }

    private static List<TaskId> each(List<StreamsGroupHeartbeatRequestData.TaskIds> some) {
        List<TaskId> tasks = new ArrayList<>();
        for (StreamsGroupHeartbeatRequestData.TaskIds ids : some)
            for (int partition : ids.partitions()) tasks.add(new TaskId(ids.subtopologyId(), partition));
        return tasks;
    }

    private static @Nullable Map<String, String> tags(@Nullable List<StreamsGroupHeartbeatRequestData.KeyValue> sent) {
        if (sent == null) return null;
        Map<String, String> tags = new HashMap<>();
        sent.forEach(tag -> tags.put(tag.key(), tag.value()));
        return tags;
    }

    private static @Nullable List<TaskOffset> offsets(
            @Nullable List<StreamsGroupHeartbeatRequestData.TaskOffset> sent) {
        if (sent == null) return null;
        return sent.stream()
                .map(task -> new TaskOffset(task.subtopologyId(), task.partition(), task.offset()))
                .toList();
    }

    private static StreamsGroupHeartbeatResponseData answer(Call call, StreamsHeartbeatSeen seen) {
        if (seen.why() != null)
            return new StreamsGroupHeartbeatResponseData()
                    .setErrorCode(Coordinators.code(seen.why()))
                    .setErrorMessage(seen.why().message())
                    .setStatus(List.of());
        boolean isNew = call.version() >= KNOWS_TAGS_AND_LAG_FROM;
        StreamsGroupHeartbeatResponseData answer = new StreamsGroupHeartbeatResponseData()
                .setMemberId(seen.memberId())
                .setMemberEpoch(seen.memberEpoch())
                .setHeartbeatIntervalMs(seen.heartbeatIntervalMillis())
                .setTaskOffsetIntervalMs(seen.offsetIntervalMillis())
                .setEndpointInformationEpoch(seen.revision())
                .setPartitionsByUserEndpoint(endpoints(seen.endpoints()))
                .setStatus(seen.status().stream()
                        .filter(status -> isNew || status.kind() != StreamsStatus.Kind.MISSING_CLIENT_TAGS)
                        .map(status -> new Status().setStatusCode(status.code()).setStatusDetail(status.detail()))
                        .toList());
        if (isNew) answer.setAcceptableRecoveryLag(seen.acceptableLag());
        else answer.setAcceptableRecoveryLagLegacy((int) Math.min(Integer.MAX_VALUE, seen.acceptableLag()));
        Tasks tasks = seen.tasks();
        if (tasks == null) return answer;
        return answer.setActiveTasks(wire(tasks.active()))
                .setStandbyTasks(wire(tasks.standby()))
                .setWarmupTasks(wire(tasks.warmUp()));
    }

    private static List<StreamsGroupHeartbeatResponseData.TaskIds> wire(List<TaskIds> tasks) {
        return tasks.stream()
                .map(ids -> new StreamsGroupHeartbeatResponseData.TaskIds()
                        .setSubtopologyId(ids.subtopology())
                        .setPartitions(ids.partitions()))
                .toList();
    }

    private static @Nullable List<EndpointToPartitions> endpoints(@Nullable List<EndpointPartitions> known) {
        if (known == null) return null;
        return known.stream()
                .map(each -> new EndpointToPartitions()
                        .setUserEndpoint(new StreamsGroupHeartbeatResponseData.Endpoint()
                                .setHost(each.endpoint().host())
                                .setPort(each.endpoint().port()))
                        .setActivePartitions(partitions(each.active()))
                        .setStandbyPartitions(partitions(each.standby())))
                .toList();
    }

    private static List<TopicPartition> partitions(Map<String, List<Integer>> byTopic) {
        return byTopic.entrySet().stream()
                .map(topic -> new TopicPartition().setTopic(topic.getKey()).setPartitions(topic.getValue()))
                .toList();
    }
}
