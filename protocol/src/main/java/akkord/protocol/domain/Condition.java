package akkord.protocol.domain;

/** A reason for which Kafka's protocol has no error. The Kafka, gRPC and HTTP ports report the nearest one, which never changes. */
public enum Condition implements Reason {
    /** The topic exists, but has no such partition. */
    UNKNOWN_PARTITION(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION),
    /** The position belongs to an earlier topic of the same name. */
    TOPIC_RECREATED(ErrorCode.INCONSISTENT_TOPIC_ID),
    /** The queue was to be deleted only if it has no messages. */
    QUEUE_NOT_EMPTY(ErrorCode.NON_EMPTY_GROUP),
    /** The queue was to be deleted only if it has no consumers. */
    QUEUE_IN_USE(ErrorCode.NON_EMPTY_GROUP),
    /** The exchange was to be deleted only if it has no bindings. */
    EXCHANGE_IN_USE(ErrorCode.NON_EMPTY_GROUP),
    /** The queue is exclusive to another connection. */
    QUEUE_LOCKED(ErrorCode.UNRELEASED_INSTANCE_ID),
    /** The queue has an exclusive consumer, or has consumers and takes no exclusive one. */
    EXCLUSIVE_CONSUMER(ErrorCode.GROUP_MAX_SIZE_REACHED),
    /** The queue has reached its own maximum length, and its overflow option rejects publishes. */
    QUEUE_AT_MAXIMUM_LENGTH(ErrorCode.POLICY_VIOLATION),
    /** A temporary queue has no room in its node's memory. */
    QUEUE_OUT_OF_MEMORY(ErrorCode.POLICY_VIOLATION),
    /** A node's temporary queues hold all of their memory, until their consumers read. */
    QUEUE_MEMORY_USED_UP(ErrorCode.LEADER_NOT_AVAILABLE);

    private final ErrorCode code;

    Condition(ErrorCode code) {
        this.code = code;
    }

    @Override
    public ErrorCode code() {
        return code;
    }
}
