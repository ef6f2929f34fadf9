/**
 * The parts that all MQTT connections of a node share: its copies of the two compacted topics, the writers of partitions, and the
 * background work on wills, expiry and shared subscriptions. They use the node's own rights. It may use {@code packet}, {@code state}
 * and {@code session}.
 */
@NullMarked
package akkord.protocol.door.mqtt.cluster;

import org.jspecify.annotations.NullMarked;
