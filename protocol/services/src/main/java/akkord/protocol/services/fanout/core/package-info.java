/**
 * The rules of the shared reader: which subscriber gets which record, and when a subscriber falls back to the log. No Akka, I/O,
 * clock or locks. It may use the domain types and the gRPC messages.
 */
@NullMarked
package akkord.protocol.services.fanout.core;

import org.jspecify.annotations.NullMarked;
