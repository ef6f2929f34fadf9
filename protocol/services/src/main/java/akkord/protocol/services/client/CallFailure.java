package akkord.protocol.services.client;

import akkord.protocol.domain.RefusedException;
import akkord.protocol.grpc.v1.Failure;
import akkord.protocol.services.common.GrpcStatuses;
import io.grpc.Status;
import java.util.Objects;

/** A refused or failed call, in a form that a door can map to its own protocol's errors. The message is meant for the client. */
public final class CallFailure extends RuntimeException {

    /** A {@link #reason}: the topic exists, but has no such partition. */
    public static final String UNKNOWN_PARTITION = "UNKNOWN_PARTITION";

    /** A {@link #reason}: the position belongs to an earlier topic of the same name. */
    public static final String TOPIC_RECREATED = "TOPIC_RECREATED";

    private static final long serialVersionUID = 1L;

    private final Status.Code code;
    private final String reason;
    private final String message;

    CallFailure(Status.Code code, String message) {
        this(code, "", message);
    }

    CallFailure(Status.Code code, String reason, String message) {
        super(message, null, false, false);
        this.code = code;
        this.reason = reason;
        this.message = message;
    }

    /** Converts any exception of a service. A fault of the node is logged, and the client gets a general message. */
    public static CallFailure of(Throwable failure) {
        Throwable cause = GrpcStatuses.cause(failure);
        if (cause instanceof CallFailure known) return known;
        Status status = GrpcStatuses.of(cause);
        return new CallFailure(
                status.getCode(),
                cause instanceof RefusedException refused
                        ? refused.refusal().code().name()
                        : "",
                Objects.requireNonNullElse(status.getDescription(), "the call has ended as " + status.getCode()));
    }

    /** Converts the refusal of one part of a response. */
    public static CallFailure of(Failure failure) {
        return new CallFailure(
                Status.fromCodeValue(failure.getCode()).getCode(), failure.getReason(), failure.getMessage());
    }

    public Status.Code code() {
        return code;
    }

    /** The name of the error in Kafka's protocol, a constant of this class, or empty. */
    public String reason() {
        return reason;
    }

    @Override
    public String getMessage() {
        return message;
    }

    public boolean isTooLarge() {
        return reason.equals("MESSAGE_TOO_LARGE") || reason.equals("RECORD_LIST_TOO_LARGE");
    }

    /** Whether the same call may succeed in a moment. */
    public boolean isRetriable() {
        return switch (code) {
            case RESOURCE_EXHAUSTED -> !isTooLarge();
            case UNAVAILABLE, CANCELLED, DEADLINE_EXCEEDED -> true;
            default -> false;
        };
    }

    /** Whether a reader can recover by waiting, or by looking up the topic and its offsets again. */
    public boolean isRecoverable() {
        return isRetriable() || code == Status.Code.NOT_FOUND || code == Status.Code.OUT_OF_RANGE;
    }
}
