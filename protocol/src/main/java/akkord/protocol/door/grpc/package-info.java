/**
 * The gRPC door: services over Akka gRPC on the node's gRPC port. Each subject has a package below this one, and {@code
 * service} is what they share. Here are the table of them, {@link akkord.protocol.door.grpc.GrpcServices}, which gives each
 * its part of {@link akkord.protocol.door.grpc.DoorContext}, and the way of a request to its service, which keeps what is
 * malformed outside. No package below knows this one.
 */
@NullMarked
package akkord.protocol.door.grpc;

import org.jspecify.annotations.NullMarked;
