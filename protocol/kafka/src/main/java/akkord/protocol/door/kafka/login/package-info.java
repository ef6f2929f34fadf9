/**
 * Authenticates connections to a Kafka listener: the TLS handshake, SASL in Kafka's framing, and the limits for
 * unauthenticated connections. Depends on Netty and {@code akkord.protocol.security}, not on other requests.
 */
@NullMarked
package akkord.protocol.door.kafka.login;

import org.jspecify.annotations.NullMarked;
