/**
 * Gives today's form to MQTT's state of feature level 4, in a data folder or from a backup. It may use {@code packet} and {@code state}.
 * The state in the journal is migrated by {@code akkord.actors.migration}.
 */
@NullMarked
package akkord.protocol.door.mqtt.migration;

import org.jspecify.annotations.NullMarked;
