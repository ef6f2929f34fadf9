package akkord.protocol.services.client;

import akkord.protocol.domain.Condition;
import akkord.protocol.domain.ErrorCode;

/**
 * A failed call of {@code VirtualHost}, {@code Exchanges}, {@code Queues} or {@code Subscription} in the terms of AMQP.
 *
 * @param message a sentence for the client
 * @param isAtMaximumLength whether the queue is {@link Kind#FULL} by its own maximum length, so that its overflow option has applied
 */
public record BrokerFailure(Kind kind, String message, boolean isAtMaximumLength) {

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
        return new BrokerFailure(kind(call), call.getMessage(), call.is(Condition.QUEUE_AT_MAXIMUM_LENGTH));
    }

    /** Decides by the conditions' codes, because a refusal that comes over gRPC may have nothing else. */
    private static Kind kind(CallFailure call) {
        if (call.is(Condition.EXCLUSIVE_CONSUMER.code())) return Kind.IN_USE;
        if (call.is(Condition.QUEUE_LOCKED.code())) return Kind.RESOURCE_LOCKED;
        if (call.is(ErrorCode.POLICY_VIOLATION)) return Kind.FULL;
        if (call.is(ErrorCode.UNSUPPORTED_VERSION)) return Kind.NOT_IMPLEMENTED;
        if (call.isTooLarge()) return Kind.PRECONDITION_FAILED;
        return call.isRetriable() || call.is(ErrorCode.UNKNOWN_MEMBER_ID) ? Kind.UNAVAILABLE : byCode(call);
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
