package akkord.protocol.door.kafka.connection;

import akkord.protocol.security.listener.ListenerSecurity;
import java.net.InetSocketAddress;

/** One port of a door, and what it asks of connections. */
public record ListenerPort(InetSocketAddress address, ListenerSecurity security) {}
