package akkord.protocol.door.kafka.connection;

import akkord.protocol.security.listener.ListenerSecurity;
import java.net.InetSocketAddress;

/** One port of a door, with its security requirements. */
public record ListenerPort(InetSocketAddress address, ListenerSecurity security) {}
