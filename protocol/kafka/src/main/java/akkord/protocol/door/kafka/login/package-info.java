/**
 * What a connection to a Kafka listener goes through before it is served: the TLS handshake, SASL in Kafka's framing, and the bounds on
 * those who have not come so far. Knows Netty and {@code akkord.protocol.security}, and nothing of other requests.
 */
@NullMarked
package akkord.protocol.door.kafka.login;

import org.jspecify.annotations.NullMarked;
