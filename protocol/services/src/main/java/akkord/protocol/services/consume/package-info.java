/**
 * Members of consumer groups and share groups over gRPC. Each stream is an actor that joins, sends heartbeats
 * and leaves like a Kafka client, and reads its partitions with ordinary fetches. Depends on groups, share-partition
 * keepers and fetches only through their interfaces.
 */
@NullMarked
package akkord.protocol.services.consume;

import org.jspecify.annotations.NullMarked;
