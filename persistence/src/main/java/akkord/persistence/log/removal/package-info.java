/**
 * The folders of logs that are not open: those that are being deleted, damaged ones that are set aside, and strays that the node was
 * not asked to open. The checkpoints of a log go with its folder, in an order that a crash may interrupt anywhere.
 *
 * <p>May know: {@code file}, {@code checkpoint}. May not know: segments, open logs.
 */
@NullMarked
package akkord.persistence.log.removal;

import org.jspecify.annotations.NullMarked;
