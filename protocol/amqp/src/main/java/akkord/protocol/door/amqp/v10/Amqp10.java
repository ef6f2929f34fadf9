package akkord.protocol.door.amqp.v10;

import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.net.DoorConnection;
import akkord.protocol.net.DoorPort;
import akkord.protocol.services.node.NodeServices;
import io.netty.channel.ChannelHandler;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/** The state that a node's AMQP 1.0 connections share. Any thread. */
public final class Amqp10 {

    final NodeServices services;
    final Amqp10Settings settings;
    final MemoryBudget memory;
    final String version;
    final Duration drainTimeout;
    final String containerId = "akkord-" + UUID.randomUUID();

    /** The virtual host, user and container id of each connection that has asked to be its container's only one. */
    final Set<List<String>> soleContainers = ConcurrentHashMap.newKeySet();

    /** @param version of the node, for the connection's properties */
    public Amqp10(NodeServices services, DoorPort port, String version) {
        this.services = services;
        this.settings = Amqp10Settings.from(port.config().getConfig("akkord.amqp-1-0"));
        this.memory = port.memory();
        this.version = version;
        this.drainTimeout = port.config().getDuration("akkord.doors.drain-timeout");
    }

    /** The handler of a connection. It reads the protocol header first. */
    public ChannelHandler handler(DoorConnection connection) {
        return new Amqp10Connection(this, connection);
    }

    boolean hasDefaultDeadLetters() {
        return settings.hasDefaultDeadLetters();
    }
}
