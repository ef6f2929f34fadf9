package akkord.actors.share.core;

import com.fasterxml.jackson.annotation.JsonFormat;

/**
 * The persisted state of the offsets from {@code first} to {@code last}. Serialized without field names, because there
 * may be thousands.
 *
 * @param phase never ACQUIRED
 * @param deliveries 0 once the offsets are acknowledged or archived
 */
@JsonFormat(shape = JsonFormat.Shape.ARRAY)
public record StoredStretch(long first, long last, Phase phase, int deliveries) {

    static StoredStretch done(long first, long last, Phase phase) {
        return new StoredStretch(first, last, phase, 0);
    }

    boolean isContinuedBy(StoredStretch next) {
        return next.first == last + 1 && phase == next.phase && deliveries == next.deliveries;
    }

    StoredStretch upTo(long newLast) {
        return new StoredStretch(first, newLast, phase, deliveries);
    }
}
