/** The MQTT door of a real node, with a client that writes packets by hand. */
package akkord.system.mqtt;
