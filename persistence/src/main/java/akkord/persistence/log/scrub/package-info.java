/**
 * The rules of the background check for disk corruption: which log is next, and whether a file's batches are intact.
 * Knows record batches, but not logs, their folders or the clock.
 */
@NullMarked
package akkord.persistence.log.scrub;

import org.jspecify.annotations.NullMarked;
