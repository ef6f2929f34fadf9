/**
 * Plain HTTP on the gRPC port: the table of routes and what all routes share, which is errors, bounded bodies, streams,
 * the protection against pages of other sites, and the description in OpenAPI.
 *
 * <p>A route reaches the node only through the {@code Client} of its request, so HTTP has no rules of rights or of
 * replication of its own. This package does not know the routes of the packages below it.
 */
@NullMarked
package akkord.protocol.door.http;

import org.jspecify.annotations.NullMarked;
