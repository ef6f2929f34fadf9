/**
 * The client for JVM programs; {@link akkord.client.Akkord} is where to begin. It adds batching, membership and failover to the
 * connections of {@code akkord.sharding.client}, which the command line uses too. It may know that package, the gRPC messages and
 * gRPC itself: its jar has nothing else.
 */
@NullMarked
package akkord.client;

import org.jspecify.annotations.NullMarked;
