/** The STOMP door of real nodes, with a plain client and with other people's. */
package akkord.system.stomp;
