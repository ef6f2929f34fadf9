package akkord.protocol.door.amqp.v091;

import akkord.protocol.config.SecurityProtocol;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.net.DoorConnection;
import akkord.protocol.net.DoorPort;
import akkord.protocol.services.node.NodeServices;
import io.netty.channel.ChannelHandler;

/** The state that all connections of AMQP 0-9-1 share. Any thread. */
public final class Amqp091 {

    private final AmqpSettings settings;
    private final MemoryBudget memory;
    private final NodeServices services;
    private final String version;

    /** @param version of the node */
    public Amqp091(NodeServices services, DoorPort port, String version) {
        settings = AmqpSettings.from(port.config().getConfig("akkord.amqp"));
        memory = port.memory();
        this.services = services;
        this.version = version;
    }

    /** The handler expects the protocol header first. */
    public ChannelHandler handler(DoorConnection connection) {
        SecurityProtocol security = connection.security().protocol();
        Handshake.Logins logins = request -> services.logIn(connection.security(), request);
        return new AmqpConnection(
                connection,
                settings,
                memory,
                output -> new Handshake(connection, output, settings, security, logins, version));
    }
}
