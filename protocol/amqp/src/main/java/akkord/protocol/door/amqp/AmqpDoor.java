package akkord.protocol.door.amqp;

import akkord.protocol.door.amqp.v091.Amqp091;
import akkord.protocol.door.amqp.v10.Amqp10;
import akkord.protocol.net.DoorListener;
import akkord.protocol.net.DoorPort;
import akkord.protocol.services.node.Door;
import akkord.protocol.services.node.NodeServices;
import akkord.protocol.websocket.WebSocketEndpoint;
import java.util.ArrayList;
import java.util.List;

/** AMQP 0-9-1 and 1.0 on one port. */
public final class AmqpDoor {

    private AmqpDoor() {}

    /** @param version of the node, for the server's properties */
    public static Door prepare(NodeServices services, DoorPort port, String version) {
        List<AmqpVersion> versions = versions(services, port, version);
        DoorListener listener = new DoorListener(
                port, connection -> connection.channel().pipeline().addLast(new VersionSwitch(connection, versions)));
        listener.overWebSocket(List.of("amqp"), WebSocketEndpoint.MessageType.BINARY);
        return Door.of(listener::bind, listener::unbind, listener::drain, listener.metrics());
    }

    /** The table of versions. */
    private static List<AmqpVersion> versions(NodeServices services, DoorPort port, String version) {
        List<AmqpVersion> versions = new ArrayList<>();
        versions.add(new AmqpVersion(AmqpVersion::is091, new Amqp091(services, port, version)::handler));
        versions.add(new AmqpVersion(AmqpVersion::is10, new Amqp10(services, port, version)::handler));
        return versions;
    }
}
