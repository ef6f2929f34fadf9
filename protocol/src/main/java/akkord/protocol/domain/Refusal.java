package akkord.protocol.domain;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * An expected refusal.
 *
 * @param code the protocol's error
 * @param message a sentence a person can act on
 * @param condition the exact reason, if {@code code} is only the nearest error
 */
public record Refusal(
        ErrorCode code,
        String message,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Condition condition) {

    public Refusal(Reason reason, String message) {
        this(reason.code(), message, reason instanceof Condition exact ? exact : null);
    }

    /** The condition if there is one, and otherwise the code. */
    public Reason reason() {
        return condition == null ? code : condition;
    }

    @Override
    public String toString() {
        return code + ": " + message;
    }
}
