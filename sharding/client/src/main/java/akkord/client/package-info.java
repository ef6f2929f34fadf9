/**
 * The client for JVM programs; start with {@link akkord.client.Akkord}. It adds batching, membership and failover to
 * the connections of {@code akkord.sharding.client}, which the command line also uses. It may depend only on that
 * package, the gRPC messages and gRPC itself, because its jar contains nothing else.
 */
@NullMarked
package akkord.client;

import org.jspecify.annotations.NullMarked;
