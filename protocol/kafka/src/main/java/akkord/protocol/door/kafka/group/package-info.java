/**
 * Consumer groups of both protocols: members, offsets, descriptions.
 * {@link GroupRequests} has the rows of the request table.
 */
@NullMarked
package akkord.protocol.door.kafka.group;

import org.jspecify.annotations.NullMarked;
