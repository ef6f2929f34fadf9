/**
 * Plain HTTP on the gRPC port: the route table and the parts that all routes share, namely errors, body limits,
 * streams, cross-site protection, and the OpenAPI description.
 *
 * <p>A route reaches the node only through the {@code Client} of its request, so HTTP has no authorization or
 * replication rules of its own. This package does not depend on the routes in its subpackages.
 */
@NullMarked
package akkord.protocol.door.http;

import org.jspecify.annotations.NullMarked;
