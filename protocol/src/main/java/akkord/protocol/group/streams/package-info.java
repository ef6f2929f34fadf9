/**
 * The types of a Kafka Streams group (KIP-1071): the application's topology, its internal topics, and its members'
 * tasks. Plain values; members and coordinator exchange them in {@link akkord.protocol.group}.
 */
@NullMarked
package akkord.protocol.group.streams;

import org.jspecify.annotations.NullMarked;
