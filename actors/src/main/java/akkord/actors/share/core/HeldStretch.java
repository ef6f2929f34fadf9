package akkord.actors.share.core;

import com.fasterxml.jackson.annotation.JsonFormat;

/**
 * An acquired range, as it is persisted when a keeper stops gracefully.
 *
 * @param deliveries the delivery count, including the current delivery
 */
@JsonFormat(shape = JsonFormat.Shape.ARRAY)
public record HeldStretch(long first, long last, int deliveries, String member, long lockUntilMillis) {}
