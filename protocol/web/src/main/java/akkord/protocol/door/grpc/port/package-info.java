/**
 * The sockets of the gRPC port: TLS, the choice between HTTP/1.1 and HTTP/2, and the limits on unauthenticated
 * connections. Counts connections, calls and unsent responses in the memory budget. Knows nothing of services or
 * credentials.
 */
@NullMarked
package akkord.protocol.door.grpc.port;

import org.jspecify.annotations.NullMarked;
