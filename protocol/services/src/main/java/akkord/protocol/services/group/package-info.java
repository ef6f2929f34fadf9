/**
 * The gRPC service {@code Groups}: lists, describes, resets and deletes groups by asking their coordinators. Members
 * are in {@code consume}.
 */
@NullMarked
package akkord.protocol.services.group;

import org.jspecify.annotations.NullMarked;
