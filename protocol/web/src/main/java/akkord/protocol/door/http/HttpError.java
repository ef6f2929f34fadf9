package akkord.protocol.door.http;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import akkord.protocol.domain.Condition;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.door.grpc.port.PortStatuses;
import akkord.protocol.grpc.v1.Failure;
import akkord.protocol.schema.SchemaException;
import akkord.protocol.services.client.CallFailure;
import akkord.protocol.time.Stages;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.grpc.Status;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** An HTTP error response: a status, and {@code {"error_code": 40401, "message": "a sentence"}}. */
public final class HttpError extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final int code;

    /** @param code an HTTP status, or one with two more digits, as Confluent's REST Proxy has them */
    public HttpError(int code, String sentence) {
        super(sentence, null, false, false);
        this.code = code;
    }

    /** Converts any exception of a handler or a service; a fault of the node is logged. */
    public static HttpError of(Throwable failure) {
        Throwable cause = Stages.cause(failure);
        if (cause instanceof HttpError known) return known;
        if (cause instanceof SchemaException refused)
            return new HttpError(refused.error().code(), refused.getMessage());
        CallFailure call = CallFailure.of(PortStatuses.translate(cause));
        return new HttpError(code(call), call.getMessage());
    }

    /** The result of a call, or empty if it fails with 404. */
    public static <T> CompletionStage<Optional<T>> ifFound(Supplier<CompletionStage<T>> call) {
        return completedFuture(call)
                .thenCompose(Supplier::get)
                .thenApply(Optional::of)
                .exceptionally(failure -> {
                    HttpError error = of(failure);
                    if (error.status() != 404) throw error;
                    return Optional.empty();
                });
    }

    /** Converts the refusal of one part of a service's response. */
    public static HttpError of(Failure failure) {
        return of(CallFailure.of(failure));
    }

    private static int code(CallFailure failure) {
        if (failure.isTooLarge()) return 413;
        if (failure.is(Condition.UNKNOWN_PARTITION)) return 40402;
        if (failure.is(Condition.TOPIC_RECREATED)) return 410;
        if (failure.is(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) || failure.is(ErrorCode.UNKNOWN_TOPIC_ID)) return 40401;
        return code(failure.code());
    }

    private static int code(Status.Code status) {
        return switch (status) {
            case INVALID_ARGUMENT -> 422;
            case UNAUTHENTICATED -> 40101;
            case PERMISSION_DENIED -> 40301;
            case NOT_FOUND -> 404;
            case ALREADY_EXISTS, FAILED_PRECONDITION, ABORTED -> 409;
            case OUT_OF_RANGE -> 416;
            case RESOURCE_EXHAUSTED -> 429;
            case UNIMPLEMENTED -> 501;
            case UNAVAILABLE, CANCELLED -> 503;
            case DEADLINE_EXCEEDED -> 504;
            case OK, UNKNOWN, INTERNAL, DATA_LOSS -> 500;
        };
    }

    public int status() {
        return code < 1000 ? code : code / 100;
    }

    /** Whether the same request may succeed in a moment. */
    public boolean isRetriable() {
        return status() == 429 || status() == 503 || status() == 504;
    }

    /** As {@link CallFailure#isRecoverable}. */
    public boolean isRecoverable() {
        return isRetriable() || status() == 404 || status() == 416;
    }

    public ObjectNode json() {
        return Json.object().put("error_code", code).put("message", getMessage());
    }

    HttpResponse response() {
        HttpResponse response = Json.ok(json()).withStatus(status());
        return isRetriable() ? response.addHeader(RawHeader.create("Retry-After", "1")) : response;
    }
}
