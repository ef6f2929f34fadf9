package akkord.persistence.log;

/**
 * The result of a compaction pass.
 *
 * @param below the offset up to which the log is now compacted
 * @param bytesBefore the size of the processed segments before the pass
 * @param bytesAfter their size after the pass
 */
public record CompactionResult(long below, long bytesBefore, long bytesAfter) {}
