/**
 * The rules of one connection and its session: taking over a client id, the flows of QoS 1 and 2, subscriptions and checkpoints. No
 * Akka, I/O, clock or locks: a {@link akkord.protocol.door.mqtt.session.Session} acts through four interfaces, which the node and the
 * simulator implement. All their callbacks run on the session's thread, and never inside the call that was given them. It may use
 * {@code packet} and {@code state}.
 */
@NullMarked
package akkord.protocol.door.mqtt.session;

import org.jspecify.annotations.NullMarked;
