/**
 * The files of logs, whatever they hold: their names ({@link akkord.persistence.log.file.LogFiles}), the bounded set of open ones
 * ({@link akkord.persistence.log.file.FileCache}), the one way to make them durable ({@link akkord.persistence.log.file.Force}), the
 * forms of an index and of a small text with a checksum, and how fast work in the background may read and write.
 *
 * <p>May know: bytes, files, the names of partitions. May not know: segments, logs.
 */
@NullMarked
package akkord.persistence.log.file;

import org.jspecify.annotations.NullMarked;
