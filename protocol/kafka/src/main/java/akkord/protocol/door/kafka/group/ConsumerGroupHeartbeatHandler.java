package akkord.protocol.door.kafka.group;

import static akkord.protocol.group.GroupRequest.ConsumerHeartbeat.LEAVES_FOR_NOW;

import akkord.protocol.door.kafka.connection.Call;
import akkord.protocol.door.kafka.connection.RequestHandler;
import akkord.protocol.door.kafka.handler.Ids;
import akkord.protocol.group.GroupCommand;
import akkord.protocol.group.GroupReply;
import akkord.protocol.group.GroupRequest.ConsumerHeartbeat;
import akkord.protocol.group.GroupType;
import akkord.protocol.group.TopicIdPartitions;
import java.util.List;
import java.util.UUID;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData.Assignment;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData.TopicPartitions;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Handles ConsumerGroupHeartbeat (KIP-848): a member joins, stays alive or leaves, and receives its assignment. */
final class ConsumerGroupHeartbeatHandler implements RequestHandler<ConsumerGroupHeartbeatRequestData> {

    /** The first version in which members generate their own ids. */
    private static final int OWN_ID_FROM = 1;

    private final GroupContext context;
    private final boolean enabled;

    ConsumerGroupHeartbeatHandler(GroupContext context) {
        this.context = context;
        this.enabled = Coordinators.offers(context.settings(), GroupType.CONSUMER);
    }

    @Override
    public void handle(Call call, ConsumerGroupHeartbeatRequestData request) {
        @Nullable String why = problem(call, request);
        if (!enabled) refuse(call, Errors.UNSUPPORTED_VERSION, Coordinators.PROTOCOLS + " does not name consumer");
        else if (!Coordinators.isName(request.groupId(), true))
            refuse(call, Errors.INVALID_REQUEST, "a group's name must not be empty or very long");
        else if (why != null) refuse(call, Errors.INVALID_REQUEST, why);
        else ask(call, request);
    }

    private void ask(Call call, ConsumerGroupHeartbeatRequestData request) {
        ConsumerHeartbeat heartbeat = heartbeat(call, request);
        ConnectionMembers.on(call, context.groups())
                .heartbeat(request.groupId(), heartbeat.memberId(), heartbeat.memberEpoch());
        context.groups()
                .onThisNode()
                .<GroupReply.ConsumerHeartbeatSeen>ask(
                        request.groupId(), replyTo -> new GroupCommand.ConsumerHeartbeat(heartbeat, replyTo))
                .whenComplete((seen, failure) -> call.answer(
                        failure == null
                                ? answer(seen)
                                : new ConsumerGroupHeartbeatResponseData().setErrorCode(Coordinators.code(failure))));
    }

    private static void refuse(Call call, Errors why, String message) {
        call.answer(new ConsumerGroupHeartbeatResponseData()
                .setErrorCode(why.code())
                .setErrorMessage(message));
    }

    /** Why the request is invalid for any group, or null. */
    private static @Nullable String problem(Call call, ConsumerGroupHeartbeatRequestData request) {
        boolean joins = request.memberEpoch() == ConsumerHeartbeat.JOINS;
        if (request.memberId().isEmpty() && !(joins && call.version() < OWN_ID_FROM))
            return "the member id must not be empty";
        if (isEmpty(request.instanceId())) return "an instance id must not be empty";
        if (isEmpty(request.rackId())) return "a rack must not be empty";
        if (request.memberEpoch() < LEAVES_FOR_NOW) return "there is no member epoch " + request.memberEpoch();
        if (request.memberEpoch() == LEAVES_FOR_NOW && request.instanceId() == null)
            return "only a member with an instance id can leave temporarily";
        return joins ? joinProblem(request) : null;
    }

    private static @Nullable String joinProblem(ConsumerGroupHeartbeatRequestData request) {
        if (request.rebalanceTimeoutMs() < 0) return "a joining member must send its rebalance timeout";
        if (request.topicPartitions() == null || !request.topicPartitions().isEmpty())
            return "a joining member must send an empty list of partitions";
        boolean subscribes = request.subscribedTopicNames() != null || request.subscribedTopicRegex() != null;
        return subscribes ? null : "a joining member must send its subscription";
    }

    private static boolean isEmpty(@Nullable String text) {
        return text != null && text.isEmpty();
    }

    private static ConsumerHeartbeat heartbeat(Call call, ConsumerGroupHeartbeatRequestData request) {
        return new ConsumerHeartbeat(
                request.memberId().isEmpty() ? UUID.randomUUID().toString() : request.memberId(),
                request.memberEpoch(),
                request.instanceId(),
                request.rackId(),
                call.clientId() == null ? "" : call.clientId(),
                call.clientAddress().toString(),
                request.rebalanceTimeoutMs(),
                request.subscribedTopicNames(),
                request.subscribedTopicRegex(),
                request.serverAssignor(),
                owned(request),
                call.rights().subject());
    }

    private static @Nullable List<TopicIdPartitions> owned(ConsumerGroupHeartbeatRequestData request) {
        if (request.topicPartitions() == null) return null;
        return request.topicPartitions().stream()
                .map(topic -> new TopicIdPartitions(Ids.ours(topic.topicId()), topic.partitions()))
                .toList();
    }

    private static ConsumerGroupHeartbeatResponseData answer(GroupReply.ConsumerHeartbeatSeen seen) {
        if (seen.why() != null)
            return new ConsumerGroupHeartbeatResponseData()
                    .setErrorCode(Coordinators.code(seen.why()))
                    .setErrorMessage(seen.why().message());
        return new ConsumerGroupHeartbeatResponseData()
                .setMemberId(seen.memberId())
                .setMemberEpoch(seen.memberEpoch())
                .setHeartbeatIntervalMs(seen.heartbeatIntervalMillis())
                .setAssignment(assignment(seen.assignment()));
    }

    private static @Nullable Assignment assignment(@Nullable List<TopicIdPartitions> assigned) {
        if (assigned == null) return null;
        return new Assignment()
                .setTopicPartitions(assigned.stream()
                        .map(topic -> new TopicPartitions()
                                .setTopicId(Ids.wire(topic.topic()))
                                .setPartitions(topic.partitions()))
                        .toList());
    }
}
