/**
 * File handling for logs: file names ({@link akkord.persistence.log.file.LogFiles}), the cache of open files ({@link
 * akkord.persistence.log.file.FileCache}), fsync ({@link akkord.persistence.log.file.Force}), the formats of index
 * files and checksummed text files, and the rate limit for background I/O.
 *
 * <p>May know: bytes, files, the names of partitions. May not know: segments, logs.
 */
@NullMarked
package akkord.persistence.log.file;

import org.jspecify.annotations.NullMarked;
