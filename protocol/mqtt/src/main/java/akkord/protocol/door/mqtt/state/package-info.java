/**
 * The state that all nodes share through two compacted topics, and its rules: who owns a client id, when wills and sessions are due,
 * routes, access rules and retained messages. No Akka, I/O or clock. It may use {@code packet}.
 */
@NullMarked
package akkord.protocol.door.mqtt.state;

import org.jspecify.annotations.NullMarked;
