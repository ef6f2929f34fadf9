package akkord.protocol.services.mirror.source;

import org.jspecify.annotations.Nullable;

/**
 * The source's answer for one partition or one request: a value, or a problem.
 *
 * @param problem empty if there is a value
 */
public record SourceResult<T>(@Nullable T value, String problem) {

    /** The problem of a fetch below the source's first offset, or above its end. */
    public static final String OUT_OF_RANGE = "the offset is out of range at the source";

    /** The problem of a user without the right to read. */
    public static final String DENIED = "the source does not allow the mirror's user to read the topic";

    /** The problem of all partitions of a fetch, if the first batch of one is above the limit. */
    public static final String TOO_LARGE =
            "the source has a batch that is too large for this node's heap, or for akkord.mirror.response-size-max";

    static <T> SourceResult<T> of(T value) {
        return new SourceResult<>(value, "");
    }

    static <T> SourceResult<T> failed(String problem) {
        return new SourceResult<>(null, problem);
    }

    static <T> SourceResult<T> failed(short errorCode) {
        org.apache.kafka.common.protocol.Errors error = org.apache.kafka.common.protocol.Errors.forCode(errorCode);
        return failed(
                switch (error) {
                    case OFFSET_OUT_OF_RANGE -> OUT_OF_RANGE;
                    case TOPIC_AUTHORIZATION_FAILED -> DENIED;
                    default -> "the source answers " + error.name();
                });
    }

    public T orThrow() throws SourceException {
        if (value == null) throw new SourceException(problem);
        return value;
    }
}
