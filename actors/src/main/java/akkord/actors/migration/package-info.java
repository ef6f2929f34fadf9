/**
 * Gives today's form to the state that older releases have left in the journal. Each class looks at one actor's recovered state and
 * returns the changes that the actor stores before it serves, so a migration that was interrupted continues at the next start.
 *
 * <p>Pure. Knows {@code akkord.protocol} and the controller's state and events. MQTT's state is in topics, and is migrated by {@code
 * akkord.protocol.door.mqtt.migration}.
 */
@NullMarked
package akkord.actors.migration;

import org.jspecify.annotations.NullMarked;
