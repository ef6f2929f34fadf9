/**
 * The gRPC door: serves the services of {@code akkord.protocol.services} over Akka gRPC. It reads each request's credentials, limits
 * its messages and passes it to its service; {@code port} has the sockets.
 */
@NullMarked
package akkord.protocol.door.grpc;

import org.jspecify.annotations.NullMarked;
