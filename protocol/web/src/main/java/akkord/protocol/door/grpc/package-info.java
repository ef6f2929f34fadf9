/** The gRPC door: serves {@code akkord.protocol.services} over Akka gRPC. It authenticates each request, bounds its messages and hands it to its service; {@code port} has the sockets. */
@NullMarked
package akkord.protocol.door.grpc;

import org.jspecify.annotations.NullMarked;
