/**
 * Keys and certificates: read by Kafka's settings, renewed while the node runs, or derived from the cluster's secret. Knows the JDK,
 * {@code pem} and {@code config}, and no door.
 */
@NullMarked
package akkord.protocol.security.tls;

import org.jspecify.annotations.NullMarked;
