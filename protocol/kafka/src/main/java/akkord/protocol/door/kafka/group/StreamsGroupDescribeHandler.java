package akkord.protocol.door.kafka.group;

import akkord.protocol.door.kafka.connection.Call;
import akkord.protocol.door.kafka.connection.RequestHandler;
import akkord.protocol.door.kafka.handler.Answers;
import akkord.protocol.door.kafka.handler.Operations;
import akkord.protocol.group.GroupCommand;
import akkord.protocol.group.StreamsDescribed;
import akkord.protocol.group.streams.TaskIds;
import akkord.protocol.group.streams.TaskOffset;
import akkord.protocol.group.streams.Tasks;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Assignment;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Endpoint;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.KeyValue;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Member;
import org.apache.kafka.common.protocol.Errors;

/**
 * Describes streams groups with their topology and task assignments. Groups of other types are reported as not found.
 */
final class StreamsGroupDescribeHandler implements RequestHandler<StreamsGroupDescribeRequestData> {

    private static final int ASSIGNOR_FROM = 1;

    /** Akkord does not store the topology descriptions that clients may send. */
    private static final byte NOT_STORED = 1;

    private final GroupContext context;

    StreamsGroupDescribeHandler(GroupContext context) {
        this.context = context;
    }

    @Override
    public void handle(Call call, StreamsGroupDescribeRequestData request) {
        Answers.ofEach(new LinkedHashSet<>(request.groupIds()), group -> describe(call, group, request))
                .thenAccept(groups -> call.answer(new StreamsGroupDescribeResponseData().setGroups(groups)));
    }

    /** Never fails. */
    private CompletionStage<DescribedGroup> describe(Call call, String group, StreamsGroupDescribeRequestData request) {
        DescribedGroup answer = new DescribedGroup()
                .setGroupId(group)
                .setAuthorizedOperations(Operations.GROUP.bits(request.includeAuthorizedOperations()));
        if (request.includeTopologyDescription()) answer.setTopologyDescriptionStatus(NOT_STORED);
        if (!Coordinators.isName(group, true))
            return CompletableFuture.completedFuture(answer.setErrorCode(Errors.INVALID_GROUP_ID.code()));
        return context.groups()
                .<StreamsDescribed>ask(group, GroupCommand.DescribeStreams::new)
                .handle((described, failure) -> failure == null
                        ? fill(call, answer, described)
                        : answer.setErrorCode(Coordinators.code(failure)));
    }

    private static DescribedGroup fill(Call call, DescribedGroup answer, StreamsDescribed described) {
        if (described.why() != null)
            return answer.setErrorCode(Coordinators.code(described.why()))
                    .setErrorMessage(described.why().message());
        described.members().forEach(member -> answer.members().add(member(member)));
        if (call.version() >= ASSIGNOR_FROM) answer.setAssignorName(described.assignor());
        return answer.setGroupState(described.phase().text())
                .setGroupEpoch(described.epoch())
                .setAssignmentEpoch(described.assignmentEpoch())
                .setTopology(StreamsTopologies.described(described.topology()));
    }

    private static Member member(StreamsDescribed.Member described) {
        Member member = new Member()
                .setMemberId(described.memberId())
                .setMemberEpoch(described.memberEpoch())
                .setInstanceId(described.instanceId())
                .setRackId(described.rackId())
                .setClientId(described.clientId())
                .setClientHost(described.clientHost())
                .setTopologyEpoch(described.topologyEpoch())
                .setProcessId(described.processId())
                .setClientTags(described.clientTags().entrySet().stream()
                        .map(tag -> new KeyValue().setKey(tag.getKey()).setValue(tag.getValue()))
                        .toList())
                .setTaskOffsets(offsets(described.offsets()))
                .setTaskEndOffsets(offsets(described.endOffsets()))
                .setAssignment(assignment(described.assigned()))
                .setTargetAssignment(assignment(described.target()));
        if (described.endpoint() != null)
            member.setUserEndpoint(new Endpoint()
                    .setHost(described.endpoint().host())
                    .setPort(described.endpoint().port()));
        return member;
    }

    private static List<StreamsGroupDescribeResponseData.TaskOffset> offsets(List<TaskOffset> known) {
        return known.stream()
                .map(task -> new StreamsGroupDescribeResponseData.TaskOffset()
                        .setSubtopologyId(task.subtopology())
                        .setPartition(task.partition())
                        .setOffset(task.offset()))
                .toList();
    }

    private static Assignment assignment(Tasks tasks) {
        return new Assignment()
                .setActiveTasks(wire(tasks.active()))
                .setStandbyTasks(wire(tasks.standby()))
                .setWarmupTasks(wire(tasks.warmUp()));
    }

    private static List<StreamsGroupDescribeResponseData.TaskIds> wire(List<TaskIds> tasks) {
        return tasks.stream()
                .map(ids -> new StreamsGroupDescribeResponseData.TaskIds()
                        .setSubtopologyId(ids.subtopology())
                        .setPartitions(ids.partitions()))
                .toList();
    }
}
