/**
 * The shell of a session: one client's socket, login, rights, quotas, memory and timers. Everything of one connection runs on its event
 * loop. It may use {@code packet}, {@code state}, {@code session} and {@code cluster}.
 */
@NullMarked
package akkord.protocol.door.mqtt.connection;

import org.jspecify.annotations.NullMarked;
