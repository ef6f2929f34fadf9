package akkord.protocol.share;

/**
 * The readable range of a partition's leader.
 *
 * @param start the log start offset
 * @param end the first offset that cannot be read yet: the high watermark
 * @param leaderEpoch the leader's epoch
 */
public record ReadableLog(long start, long end, int leaderEpoch) {}
