/**
 * A log's state of idempotent producers and their transactions: the rules for sequence numbers and transactional
 * writes, and the snapshot format. No I/O and no clock; the log calls it from one thread.
 */
@org.jspecify.annotations.NullMarked
package akkord.persistence.log.producers;
