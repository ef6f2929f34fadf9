/**
 * The shards of sessions and retained messages: those that this node holds in its cache on disk, and the queries to whichever node holds
 * one. A held shard is only a copy of two partitions, so nothing is lost with it, and two nodes may hold it at once. This package writes
 * to no topic. It may use {@code packet} and {@code state}.
 */
@NullMarked
package akkord.protocol.door.mqtt.shard;

import org.jspecify.annotations.NullMarked;
