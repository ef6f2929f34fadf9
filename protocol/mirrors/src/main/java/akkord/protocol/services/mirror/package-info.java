/**
 * Mirrors: the service that administers them, each node's fetcher for the partitions that it leads, and the controller's node's
 * synchronization of topics, offsets, ACLs and schemas. All state is in the metadata and in the logs. The work runs on threads of its
 * own, which may block. Checks no rights.
 */
@NullMarked
package akkord.protocol.services.mirror;

import org.jspecify.annotations.NullMarked;
