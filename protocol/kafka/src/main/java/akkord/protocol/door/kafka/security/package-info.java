/** The requests that describe and change users, ACLs and quotas. They translate; the controller has the rules. */
@NullMarked
package akkord.protocol.door.kafka.security;

import org.jspecify.annotations.NullMarked;
