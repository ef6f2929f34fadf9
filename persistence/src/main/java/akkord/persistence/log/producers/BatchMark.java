package akkord.persistence.log.producers;

/**
 * One batch of an idempotent producer in the log.
 *
 * @param lastSequence may be smaller than {@code baseSequence}, since sequences wrap from 2147483647 to 0
 * @param timestampMillis the largest timestamp of its records
 */
public record BatchMark(int baseSequence, int lastSequence, long baseOffset, long lastOffset, long timestampMillis) {}
