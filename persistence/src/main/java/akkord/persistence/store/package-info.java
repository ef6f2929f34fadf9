/**
 * The object stores of tiered storage: {@link akkord.persistence.store.ObjectStore}, in a folder or in an S3 bucket.
 *
 * <p>May know: keys and bytes. May not know: logs, topics, actors.
 */
@NullMarked
package akkord.persistence.store;

import org.jspecify.annotations.NullMarked;
