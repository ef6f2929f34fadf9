package akkord.protocol.services.client;

import akkord.protocol.services.queue.Queues;

/**
 * A failed call of {@code VirtualHost}, {@code Exchanges}, {@code Queues} or {@code Subscription} in the terms of AMQP.
 *
 * @param message a sentence for the client
 */
public record BrokerFailure(Kind kind, String message) {

    public enum Kind {
        /** The virtual host, exchange, queue or topic does not exist. */
        NOT_FOUND,
        /** A right is missing, or the name is reserved. */
        ACCESS_REFUSED,
        /** The login has expired or was revoked. */
        UNAUTHENTICATED,
        /** An exclusive consumer is in the way, or a subscription has consumers. 0-9-1 answers 403. */
        IN_USE,
        /** The queue is exclusive to another connection. */
        RESOURCE_LOCKED,
        /** Other options, a wrong argument, name or header, a message that is too large or not held, a condition of a deletion. */
        PRECONDITION_FAILED,
        /** The queue rejects publishes at its maximum length, or a limit of the cluster is reached. */
        FULL,
        /** The same call may succeed in a moment. A publish may have been stored. */
        UNAVAILABLE,
        /** The cluster's feature level is too low. */
        NOT_IMPLEMENTED,
        INTERNAL
    }

    public static BrokerFailure of(Throwable failure) {
        CallFailure call = CallFailure.of(failure);
        return new BrokerFailure(kind(call), call.getMessage());
    }

    /** Whether the queue is {@link Kind#FULL} by its own maximum length, so that its overflow option has applied. */
    public boolean isAtMaximumLength() {
        return kind == Kind.FULL && !message.contains(Queues.MEMORY_LIMIT);
    }

    private static Kind kind(CallFailure call) {
        return switch (call.reason()) {
            case "GROUP_MAX_SIZE_REACHED" -> Kind.IN_USE;
            case "UNRELEASED_INSTANCE_ID" -> Kind.RESOURCE_LOCKED;
            case "POLICY_VIOLATION" -> Kind.FULL;
            case "UNSUPPORTED_VERSION" -> Kind.NOT_IMPLEMENTED;
            case "MESSAGE_TOO_LARGE", "RECORD_LIST_TOO_LARGE", "NON_EMPTY_GROUP", "INVALID_RECORD_STATE" ->
                Kind.PRECONDITION_FAILED;
            case "UNKNOWN_MEMBER_ID" -> Kind.UNAVAILABLE;
            default -> call.isRetriable() ? Kind.UNAVAILABLE : byCode(call);
        };
    }

    private static Kind byCode(CallFailure call) {
        return switch (call.code()) {
            case NOT_FOUND -> Kind.NOT_FOUND;
            case PERMISSION_DENIED -> Kind.ACCESS_REFUSED;
            case UNAUTHENTICATED -> Kind.UNAUTHENTICATED;
            case INVALID_ARGUMENT, ALREADY_EXISTS, FAILED_PRECONDITION, OUT_OF_RANGE -> Kind.PRECONDITION_FAILED;
            default -> Kind.INTERNAL;
        };
    }
}
