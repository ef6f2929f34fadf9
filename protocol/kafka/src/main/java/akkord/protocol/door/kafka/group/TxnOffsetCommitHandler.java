package akkord.protocol.door.kafka.group;

import akkord.protocol.domain.Refusal;
import akkord.protocol.door.kafka.connection.Call;
import akkord.protocol.door.kafka.connection.RequestHandler;
import akkord.protocol.door.kafka.handler.TransactionErrors;
import akkord.protocol.group.GroupCommand;
import akkord.protocol.group.GroupReply;
import akkord.protocol.group.GroupRequest;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.transaction.TransactionalProducer;
import java.time.Duration;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponsePartition;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Handles TxnOffsetCommit: the offsets take effect when the transaction commits. From version 5 on this adds the group
 * to the transaction; older producers must send AddOffsetsToTxn first.
 */
final class TxnOffsetCommitHandler implements RequestHandler<TxnOffsetCommitRequestData> {

    private static final int LOADING_FROM = 2;
    /** The first version whose clients retry on CONCURRENT_TRANSACTIONS. */
    private static final int RETRIED_FROM = 4;

    private static final int JOINS_FROM = 5;
    private static final int TOPIC_IDS_FROM = 6;
    private static final long RETENTION_AS_SET = -1;

    /** No version of this request returns PRODUCER_FENCED. */
    private static final TransactionErrors ERRORS = new TransactionErrors(Integer.MAX_VALUE, 4);

    private final GroupContext context;
    private final Duration timeout;

    TxnOffsetCommitHandler(GroupContext context) {
        this.context = context;
        // The group first asks the transaction coordinator, which may wait for the previous transaction to end.
        this.timeout = Duration.ofMillis(3L * context.settings().integer(OffsetCommitHandler.TIMEOUT_MILLIS));
    }

    @Override
    public void handle(Call call, TxnOffsetCommitRequestData request) {
        TxnOffsetCommitResponseData response = new TxnOffsetCommitResponseData();
        RequestedOffsets offsets = new RequestedOffsets(context.metadata().image(), call.version() >= TOPIC_IDS_FROM);
        for (TxnOffsetCommitRequestTopic topic : request.topics()) {
            TopicImage known = offsets.topic(topic.name(), topic.topicId());
            TxnOffsetCommitResponseTopic answers =
                    new TxnOffsetCommitResponseTopic().setName(topic.name()).setTopicId(topic.topicId());
            response.topics().add(answers);
            for (TxnOffsetCommitRequestPartition partition : topic.partitions()) {
                TxnOffsetCommitResponsePartition place =
                        new TxnOffsetCommitResponsePartition().setPartitionIndex(partition.partitionIndex());
                answers.partitions().add(place);
                offsets.add(
                        known,
                        partition.partitionIndex(),
                        partition.committedOffset(),
                        partition.committedLeaderEpoch(),
                        partition.committedMetadata(),
                        RETENTION_AS_SET,
                        place::setErrorCode);
            }
        }
        if (!Coordinators.isName(request.groupId(), true)) offsets.answerAll(Errors.INVALID_GROUP_ID.code());
        else if (request.transactionalId().isEmpty()) offsets.answerAll(Errors.INVALID_REQUEST.code());
        else if (!offsets.offsets().isEmpty()) {
            commit(call, request, offsets, response);
            return;
        }
        call.answer(response);
    }

    private void commit(
            Call call,
            TxnOffsetCommitRequestData request,
            RequestedOffsets offsets,
            TxnOffsetCommitResponseData response) {
        GroupRequest.CommitOffsets commit = new GroupRequest.CommitOffsets(
                request.memberId(), request.groupInstanceId(), request.generationIdOrMemberEpoch(), offsets.offsets());
        TransactionalProducer producer =
                new TransactionalProducer(request.transactionalId(), call.version() >= JOINS_FROM);
        context.groups()
                .onThisNode()
                .<GroupReply.OffsetsCommitted>ask(
                        request.groupId(),
                        timeout,
                        replyTo -> new GroupCommand.CommitInTransaction(
                                commit, producer, request.producerId(), request.producerEpoch(), replyTo))
                .whenComplete((committed, failure) -> {
                    if (failure == null) offsets.answer(committed.refusals(), why -> code(why, call.version()));
                    else offsets.answerAll(Coordinators.code(failure));
                    call.answer(response);
                });
    }

    private static short code(@Nullable Refusal why, int version) {
        Errors code = ERRORS.of(why, version);
        return switch (code) {
            case CONCURRENT_TRANSACTIONS -> retriableError(version).code();
            case GROUP_ID_NOT_FOUND, STALE_MEMBER_EPOCH ->
                (version < TOPIC_IDS_FROM ? Errors.ILLEGAL_GENERATION : code).code();
            default -> code.code();
        };
    }

    /** An error that this version's clients retry on; older ones treat CONCURRENT_TRANSACTIONS as fatal. */
    private static Errors retriableError(int version) {
        if (version < LOADING_FROM) return Errors.COORDINATOR_NOT_AVAILABLE;
        return version < RETRIED_FROM ? Errors.COORDINATOR_LOAD_IN_PROGRESS : Errors.CONCURRENT_TRANSACTIONS;
    }
}
