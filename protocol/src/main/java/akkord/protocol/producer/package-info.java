/**
 * The rules of the idempotent producer that a node runs for clients whose protocol has no sequence numbers: numbering, retries and
 * epochs; and the gathering of writes into batches.
 * A pure core without threads, I/O or clock. Knows {@code domain} and the results of {@code partition}.
 */
@NullMarked
package akkord.protocol.producer;

import org.jspecify.annotations.NullMarked;
