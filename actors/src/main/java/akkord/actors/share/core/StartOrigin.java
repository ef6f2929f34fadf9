package akkord.actors.share.core;

import akkord.protocol.domain.RequestNumber;
import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the initialization or reset of a start offset, so that a late reset or deletion is recognised (decision 10).
 *
 * @param atMillis only compared for equality
 * @param request the number of the reset; null if it had none
 */
public record StartOrigin(
        long atMillis,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable RequestNumber request) {}
