/**
 * MQTT's packets, topic filters and wire format, and the form of a message as a record. Section numbers refer to the OASIS standard
 * MQTT 5.0. It uses no other package of the door.
 */
@NullMarked
package akkord.protocol.door.mqtt.packet;

import org.jspecify.annotations.NullMarked;
