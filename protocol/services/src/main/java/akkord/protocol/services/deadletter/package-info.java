/**
 * Dead-letter topics of share groups (KIP-1191). Writes one record for each offset that a group gave up, with a copy of
 * the original if the group wants that. Reads and writes like any gRPC client. The keepers of share-partitions decide
 * which offsets to write and when to retry.
 */
@NullMarked
package akkord.protocol.services.deadletter;

import org.jspecify.annotations.NullMarked;
