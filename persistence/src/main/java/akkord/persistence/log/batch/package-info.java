/**
 * Reads the batches of one segment file without their records: from header to header
 * ({@link akkord.persistence.log.batch.HeaderWalk}), or by checksums where the headers cannot be trusted
 * ({@link akkord.persistence.log.batch.BatchSearch}). Nothing here writes to a file.
 *
 * <p>May know: record batches, an open file, the table of producers. May not know: segments, indexes, logs.
 */
@NullMarked
package akkord.persistence.log.batch;

import org.jspecify.annotations.NullMarked;
