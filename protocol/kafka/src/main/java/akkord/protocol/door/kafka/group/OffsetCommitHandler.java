package akkord.protocol.door.kafka.group;

import akkord.protocol.door.kafka.connection.Call;
import akkord.protocol.door.kafka.connection.RequestHandler;
import akkord.protocol.group.GroupCommand;
import akkord.protocol.group.GroupReply;
import akkord.protocol.group.GroupRequest;
import akkord.protocol.group.GroupRequest.Dialect;
import akkord.protocol.metadata.TopicImage;
import java.time.Duration;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponsePartition;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/** Handles OffsetCommit: stores a group's committed offsets. */
final class OffsetCommitHandler implements RequestHandler<OffsetCommitRequestData> {

    private static final int TOPIC_IDS_FROM = 10;
    /** The first version whose generation may be the epoch of a member of the consumer protocol. */
    private static final int EPOCHS_FROM = 9;

    static final String TIMEOUT_MILLIS = "offsets.commit.timeout.ms";

    private final GroupContext context;
    private final Duration timeout;

    OffsetCommitHandler(GroupContext context) {
        this.context = context;
        this.timeout = Duration.ofMillis(context.settings().integer(TIMEOUT_MILLIS));
    }

    @Override
    public void handle(Call call, OffsetCommitRequestData request) {
        OffsetCommitResponseData response = new OffsetCommitResponseData();
        RequestedOffsets offsets = new RequestedOffsets(context.metadata().image(), call.version() >= TOPIC_IDS_FROM);
        for (OffsetCommitRequestTopic topic : request.topics()) {
            TopicImage known = offsets.topic(topic.name(), topic.topicId());
            OffsetCommitResponseTopic answers =
                    new OffsetCommitResponseTopic().setName(topic.name()).setTopicId(topic.topicId());
            response.topics().add(answers);
            for (OffsetCommitRequestPartition partition : topic.partitions()) {
                OffsetCommitResponsePartition place =
                        new OffsetCommitResponsePartition().setPartitionIndex(partition.partitionIndex());
                answers.partitions().add(place);
                offsets.add(
                        known,
                        partition.partitionIndex(),
                        partition.committedOffset(),
                        partition.committedLeaderEpoch(),
                        partition.committedMetadata(),
                        request.retentionTimeMs(),
                        place::setErrorCode);
            }
        }
        if (!Coordinators.isName(request.groupId(), false)) offsets.answerAll(Errors.INVALID_GROUP_ID.code());
        else if (!offsets.offsets().isEmpty()) {
            commit(call, request, offsets, response);
            return;
        }
        call.answer(response);
    }

    private void commit(
            Call call, OffsetCommitRequestData request, RequestedOffsets offsets, OffsetCommitResponseData response) {
        GroupRequest.CommitOffsets commit = new GroupRequest.CommitOffsets(
                request.memberId(),
                request.groupInstanceId(),
                request.generationIdOrMemberEpoch(),
                offsets.offsets(),
                call.version() < EPOCHS_FROM ? Dialect.GENERATIONS : Dialect.EPOCHS);
        context.groups()
                .onThisNode()
                .<GroupReply.OffsetsCommitted>ask(
                        request.groupId(), timeout, replyTo -> new GroupCommand.CommitOffsets(commit, replyTo))
                .whenComplete((committed, failure) -> {
                    if (failure == null) offsets.answer(committed.refusals(), Coordinators::code);
                    else offsets.answerAll(Coordinators.code(failure));
                    call.answer(response);
                });
    }
}
