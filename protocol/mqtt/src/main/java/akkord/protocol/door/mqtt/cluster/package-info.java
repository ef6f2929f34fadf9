/**
 * The parts that all MQTT connections of a node share: the routes, the sessions that it watches, the writers of partitions, and the
 * background work on wills, expiry and shared subscriptions. They use the node's own rights. It may use {@code packet}, {@code state}, {@code shard},
 * {@code session} and {@code migration}.
 */
@NullMarked
package akkord.protocol.door.mqtt.cluster;

import org.jspecify.annotations.NullMarked;
