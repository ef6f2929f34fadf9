package akkord.protocol.services.mirror.source;

import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The source's answer for one partition or one request: a value, or a problem.
 *
 * @param problem empty if there is a value
 */
public record SourceResult<T>(@Nullable T value, Kind kind, String problem) {

    /** The outcomes that a mirror treats in a way of their own. */
    public enum Kind {
        /** A fetch below the source's first offset, or above its end. */
        OUT_OF_RANGE,
        /** The user lacks the right to read. */
        DENIED,
        /** Of all partitions of a fetch, if the first batch of one is above the limit. */
        TOO_LARGE,
        OTHER
    }

    static <T> SourceResult<T> of(T value) {
        return new SourceResult<>(value, Kind.OTHER, "");
    }

    public static <T> SourceResult<T> failed(String problem) {
        return new SourceResult<>(null, Kind.OTHER, problem);
    }

    static <T> SourceResult<T> tooLarge() {
        return new SourceResult<>(
                null,
                Kind.TOO_LARGE,
                "the source has a batch that is too large for this node's heap, or for akkord.mirror.response-size-max");
    }

    static <T> SourceResult<T> failed(short errorCode) {
        Errors error = Errors.forCode(errorCode);
        return switch (error) {
            case OFFSET_OUT_OF_RANGE ->
                new SourceResult<>(null, Kind.OUT_OF_RANGE, "the offset is out of range at the source");
            case TOPIC_AUTHORIZATION_FAILED ->
                new SourceResult<>(null, Kind.DENIED, "the source does not allow the mirror's user to read the topic");
            default -> failed("the source answers " + error.name());
        };
    }

    /** Returns this problem as the result of another type. */
    <U> SourceResult<U> asFailure() {
        return new SourceResult<>(null, kind, problem);
    }

    public T orThrow() throws SourceException {
        if (value == null) throw new SourceException(problem);
        return value;
    }
}
