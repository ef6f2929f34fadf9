package akkord.protocol.services.common;

import akka.grpc.GrpcServiceException;
import akka.grpc.Trailers;
import akka.grpc.internal.MissingParameterException;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.grpc.v1.Failure;
import akkord.protocol.schema.SchemaError;
import akkord.protocol.schema.SchemaException;
import akkord.protocol.time.Stages;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Maps refusals and failures to gRPC statuses with a message, never with a stack trace. */
public final class GrpcStatuses {

    private static final Logger LOG = LoggerFactory.getLogger(GrpcStatuses.class);

    private GrpcStatuses() {}

    static Status.Code code(ErrorCode code) {
        return switch (code) {
            case UNKNOWN_TOPIC_OR_PARTITION,
                    UNKNOWN_TOPIC_ID,
                    BROKER_ID_NOT_REGISTERED,
                    GROUP_ID_NOT_FOUND,
                    RESOURCE_NOT_FOUND,
                    TRANSACTIONAL_ID_NOT_FOUND -> Status.Code.NOT_FOUND;
            case TOPIC_ALREADY_EXISTS, DUPLICATE_BROKER_REGISTRATION -> Status.Code.ALREADY_EXISTS;
            case OFFSET_OUT_OF_RANGE -> Status.Code.OUT_OF_RANGE;
            case MESSAGE_TOO_LARGE,
                    RECORD_LIST_TOO_LARGE,
                    GROUP_MAX_SIZE_REACHED,
                    THROTTLING_QUOTA_EXCEEDED,
                    SHARE_SESSION_LIMIT_REACHED -> Status.Code.RESOURCE_EXHAUSTED;
            case CORRUPT_MESSAGE -> Status.Code.DATA_LOSS;
            case REQUEST_TIMED_OUT -> Status.Code.DEADLINE_EXCEEDED;
            case INVALID_TOPIC_EXCEPTION,
                    INVALID_REQUIRED_ACKS,
                    INVALID_TIMESTAMP,
                    INVALID_PARTITIONS,
                    INVALID_REPLICATION_FACTOR,
                    INVALID_REPLICA_ASSIGNMENT,
                    INVALID_CONFIG,
                    INVALID_REQUEST,
                    INVALID_RECORD,
                    INVALID_GROUP_ID,
                    DUPLICATE_RESOURCE,
                    UNACCEPTABLE_CREDENTIAL,
                    UNSUPPORTED_SASL_MECHANISM,
                    INVALID_SESSION_TIMEOUT,
                    INVALID_TRANSACTION_TIMEOUT,
                    STREAMS_INVALID_TOPOLOGY,
                    OFFSET_METADATA_TOO_LARGE,
                    UNSUPPORTED_ASSIGNOR,
                    INVALID_REGULAR_EXPRESSION,
                    UNSUPPORTED_COMPRESSION_TYPE,
                    UNSUPPORTED_FOR_MESSAGE_FORMAT -> Status.Code.INVALID_ARGUMENT;
            case POLICY_VIOLATION,
                    SECURITY_DISABLED,
                    ILLEGAL_GENERATION,
                    INCONSISTENT_GROUP_PROTOCOL,
                    UNKNOWN_MEMBER_ID,
                    NON_EMPTY_GROUP,
                    MEMBER_ID_REQUIRED,
                    FENCED_INSTANCE_ID,
                    FENCED_MEMBER_EPOCH,
                    STALE_MEMBER_EPOCH,
                    INVALID_RECORD_STATE,
                    SHARE_SESSION_NOT_FOUND,
                    INVALID_SHARE_SESSION_EPOCH,
                    FENCED_STATE_EPOCH,
                    UNRELEASED_INSTANCE_ID,
                    UNSUPPORTED_VERSION,
                    GROUP_SUBSCRIBED_TO_TOPIC,
                    TOPIC_DELETION_DISABLED,
                    OUT_OF_ORDER_SEQUENCE_NUMBER,
                    DUPLICATE_SEQUENCE_NUMBER,
                    INVALID_PRODUCER_EPOCH,
                    INVALID_PRODUCER_ID_MAPPING,
                    INVALID_TXN_STATE,
                    PRODUCER_FENCED,
                    STREAMS_INVALID_TOPOLOGY_EPOCH,
                    STREAMS_TOPOLOGY_FENCED,
                    UNKNOWN_PRODUCER_ID,
                    INCONSISTENT_TOPIC_ID,
                    INCONSISTENT_CLUSTER_ID,
                    ELECTION_NOT_NEEDED,
                    NO_REASSIGNMENT_IN_PROGRESS,
                    INVALID_UPDATE_VERSION,
                    INELIGIBLE_REPLICA -> Status.Code.FAILED_PRECONDITION;
            case LEADER_NOT_AVAILABLE,
                    COORDINATOR_LOAD_IN_PROGRESS,
                    COORDINATOR_NOT_AVAILABLE,
                    CONCURRENT_TRANSACTIONS,
                    NOT_COORDINATOR,
                    REBALANCE_IN_PROGRESS,
                    NOT_LEADER_OR_FOLLOWER,
                    NOT_ENOUGH_REPLICAS,
                    NOT_ENOUGH_REPLICAS_AFTER_APPEND,
                    NOT_CONTROLLER,
                    KAFKA_STORAGE_ERROR,
                    FENCED_LEADER_EPOCH,
                    UNKNOWN_LEADER_EPOCH,
                    OFFSET_NOT_AVAILABLE,
                    PREFERRED_LEADER_NOT_AVAILABLE,
                    ELIGIBLE_LEADERS_NOT_AVAILABLE,
                    UNSTABLE_OFFSET_COMMIT -> Status.Code.UNAVAILABLE;
            case TOPIC_AUTHORIZATION_FAILED,
                    GROUP_AUTHORIZATION_FAILED,
                    CLUSTER_AUTHORIZATION_FAILED,
                    TRANSACTIONAL_ID_AUTHORIZATION_FAILED -> Status.Code.PERMISSION_DENIED;
            case TRANSACTION_ABORTABLE -> Status.Code.ABORTED;
            case UNKNOWN_SERVER_ERROR -> Status.Code.INTERNAL;
        };
    }

    private static Status.Code code(SchemaError error) {
        return switch (error) {
            case SUBJECT_NOT_FOUND,
                    VERSION_NOT_FOUND,
                    SCHEMA_NOT_FOUND,
                    SUBJECT_SOFT_DELETED,
                    VERSION_SOFT_DELETED,
                    CONFIG_NOT_SET,
                    MODE_NOT_SET -> Status.Code.NOT_FOUND;
            case INVALID_SCHEMA,
                    INVALID_VERSION,
                    INVALID_COMPATIBILITY,
                    INVALID_MODE,
                    INVALID_SUBJECT,
                    ID_CONFLICT,
                    TOO_LARGE -> Status.Code.INVALID_ARGUMENT;
            case SUBJECT_NOT_SOFT_DELETED,
                    VERSION_NOT_SOFT_DELETED,
                    INCOMPATIBLE,
                    NOT_PERMITTED,
                    REFERENCED,
                    NOT_ENABLED -> Status.Code.FAILED_PRECONDITION;
            case UNAVAILABLE -> Status.Code.UNAVAILABLE;
        };
    }

    /** For the part of an answer that was refused while the rest was not. */
    public static Failure failure(Refusal refusal) {
        return Failure.newBuilder()
                .setCode(code(refusal.code()).value())
                .setReason(refusal.code().name())
                .setMessage(refusal.message())
                .build();
    }

    /** The refusal for a failed call. An unexpected exception is logged and reported with a generic message. */
    public static Refusal refusal(Throwable failure) {
        Throwable cause = Stages.cause(failure);
        if (cause instanceof RefusedException refused) return refused.refusal();
        if (cause instanceof TimeoutException)
            return new Refusal(
                    ErrorCode.REQUEST_TIMED_OUT, "the cluster did not answer in time; the change may have been made");
        LOG.error("a call failed", cause);
        return new Refusal(ErrorCode.UNKNOWN_SERVER_ERROR, "the node failed to handle this; its log says why");
    }

    /** The trailers that end a failed call. */
    public static Trailers trailers(Throwable failure) {
        return new Trailers(status(Stages.cause(failure)));
    }

    /** The status for a failure of any service. An unexpected exception is logged. */
    public static Status of(Throwable failure) {
        return status(Stages.cause(failure));
    }

    static Status status(Throwable cause) {
        if (cause instanceof GrpcServiceException known) return known.status();
        if (cause instanceof StatusRuntimeException known) return known.getStatus();
        if (cause instanceof StatusException known) return known.getStatus();
        if (cause instanceof SchemaException refused)
            return code(refused.error()).toStatus().withDescription(refused.getMessage());
        if (cause instanceof MissingParameterException)
            return Status.INVALID_ARGUMENT.withDescription("the call has ended without its message");
        if (cause instanceof InvalidProtocolBufferException)
            return Status.INVALID_ARGUMENT.withDescription("the message is not what the .proto files say");

        Refusal refusal = refusal(cause);
        return code(refusal.code()).toStatus().withDescription(refusal.message());
    }
}
