package akkord.protocol.services.client;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Reason;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.grpc.v1.Failure;
import akkord.protocol.services.common.GrpcStatuses;
import akkord.protocol.time.Stages;
import com.google.common.base.Enums;
import io.grpc.Status;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A refused or failed call, in a form that a door can map to its own protocol's errors. The message is meant for the client. */
public final class CallFailure extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final Status.Code code;
    private final transient @Nullable Reason reason;
    private final String message;

    CallFailure(Status.Code code, String message) {
        this(code, null, message);
    }

    CallFailure(Status.Code code, @Nullable Reason reason, String message) {
        super(message, null, false, false);
        this.code = code;
        this.reason = reason;
        this.message = message;
    }

    /** Converts any exception of a service. A fault of the node is logged, and the client gets a general message. */
    public static CallFailure of(Throwable failure) {
        Throwable cause = Stages.cause(failure);
        if (cause instanceof CallFailure known) return known;
        Status status = GrpcStatuses.of(cause);
        return new CallFailure(
                status.getCode(),
                cause instanceof RefusedException refused ? refused.refusal().reason() : null,
                Objects.requireNonNullElse(status.getDescription(), "the call has ended as " + status.getCode()));
    }

    /** Converts the refusal of one part of a response. */
    public static CallFailure of(Failure failure) {
        return new CallFailure(
                Status.fromCodeValue(failure.getCode()).getCode(),
                Enums.getIfPresent(ErrorCode.class, failure.getReason()).orNull(),
                failure.getMessage());
    }

    public Status.Code code() {
        return code;
    }

    /** Whether the call has failed for that reason. An {@link ErrorCode} also covers the conditions that the ports report with it. */
    public boolean is(Reason wanted) {
        return reason != null && (reason.equals(wanted) || reason.code().equals(wanted));
    }

    /** The name of the error as the gRPC and HTTP ports report it, or empty. Code decides by {@link #is}. */
    public String reason() {
        return reason == null ? "" : reason.code().name();
    }

    @Override
    public String getMessage() {
        return message;
    }

    public boolean isTooLarge() {
        return is(ErrorCode.MESSAGE_TOO_LARGE) || is(ErrorCode.RECORD_LIST_TOO_LARGE);
    }

    /** Whether a write was refused for the size or content of a record. It has then stored nothing. */
    public boolean refusesRecord() {
        return isTooLarge() || code == Status.Code.INVALID_ARGUMENT;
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
