/**
 * The rules of compaction, without files, clock or actors.
 *
 * <p>A pass first maps the latest offset of each key in the dirty part of a log ({@link
 * akkord.persistence.log.compaction.KeyOffsets}; keys that do not fit wait for the next pass). It then reads the log
 * from its start, and {@link akkord.persistence.log.compaction.Survivors} decides what to keep of each batch. {@link
 * akkord.persistence.log.compaction.Cleanable} says which part of a log may be compacted, and whether that is worth it.
 *
 * <p>May know: batches, a topic's settings, the log's producer state. May not know: segments, files, callers.
 */
@NullMarked
package akkord.persistence.log.compaction;

import org.jspecify.annotations.NullMarked;
