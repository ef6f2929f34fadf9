/**
 * The API of the doors. A door gets a {@link akkord.protocol.services.client.Client} for each login, and uses it to publish, follow
 * topics, take from queues and administer. This package only calls the guarded services, so it has no rules of its own for rights,
 * quotas or routing. It knows no door and no wire format.
 */
@NullMarked
package akkord.protocol.services.client;

import org.jspecify.annotations.NullMarked;
