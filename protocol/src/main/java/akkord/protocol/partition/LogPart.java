package akkord.protocol.partition;

/**
 * A range of offsets in a log.
 *
 * @param below the exclusive end
 * @param mayHold whether the range may contain a match; false is certain
 */
public record LogPart(long from, long below, boolean mayHold) {}
