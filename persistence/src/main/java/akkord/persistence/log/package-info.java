/**
 * The segment log: what a partition replica keeps on disk.
 *
 * <p>{@link akkord.persistence.log.LogEnvironment} has the logs of one folder, which share open files, a
 * flusher with its write-ahead log, and the recovery points. {@link akkord.persistence.log.PartitionLog} is one replica's log: a list of
 * segments, written by one owner and read by anyone through an immutable snapshot. A segment is a file of
 * record batches exactly as they came, with a sparse index of offsets and one of timestamps, both of which can
 * be thrown away and built again. Where transactions were aborted there is an index of these, too.
 *
 * <p>A log's operations are divided by subject, over one {@code OpenLog}: {@code LogAppender} (its end), {@code LogRetention} (its
 * start), {@code LogTruncation} and {@code LogCompaction}. {@code SegmentReader} reads.
 *
 * <p>What was forced to the disk lies below the recovery point. Above it a crash may leave anything, and
 * recovery keeps every whole, valid batch up to the first that is not. Below it anything wrong is damage, which
 * is reported with file and position and never cut away.
 *
 * <p>What knows no segment lies in packages below this one: {@code file}, {@code batch}, {@code checkpoint}, {@code removal}, and the
 * rules in {@code producers}, {@code compaction}, {@code filter} and {@code scrub}. Whatever holds a {@code Segment} or a
 * {@code LogState} is here, so that no other package can write to a segment, cut it or delete it.
 *
 * <p>May know: bytes, files, the settings of a topic. May not know: actors, roles, who is asking.
 */
@NullMarked
package akkord.persistence.log;

import org.jspecify.annotations.NullMarked;
