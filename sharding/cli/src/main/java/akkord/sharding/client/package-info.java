/**
 * A small client of the gRPC services for programs that must start quickly: the command line, the
 * benchmarks, the system tests, and {@code akkord.client}, whose jar has these classes too.
 * Plain gRPC over one connection, without an actor system. Knows the messages
 * of {@code akkord.protocol.grpc.v1}, {@code akkord.protocol.security.pem}, {@code TextFile} and the classes
 * for uncompressed batches, and nothing else of Akkord.
 */
@NullMarked
package akkord.sharding.client;

import org.jspecify.annotations.NullMarked;
