package akkord.protocol.door.postgres;

import akkord.protocol.net.DoorListener;
import akkord.protocol.net.DoorPort;
import akkord.protocol.services.node.Door;
import akkord.protocol.services.node.NodeServices;
import com.typesafe.config.Config;

/** PostgreSQL's protocol on the SQL port. */
public final class PostgresDoor {

    private PostgresDoor() {}

    /** @param version of the node */
    public static Door prepare(NodeServices services, DoorPort port, String version) {
        Config own = port.config().getConfig("akkord.postgres");
        PostgresContext context = new PostgresContext(
                services,
                port.memory(),
                new CancelKeys(),
                Math.toIntExact(own.getBytes("message-size-max")),
                own.getBytes("session-size-max"),
                version);
        DoorListener listener = new DoorListener(
                port,
                connection -> connection.channel().pipeline().addLast(new PostgresConnection(connection, context)));
        return Door.of(listener::bindWithStartTls, listener::unbind, listener::drain, listener.metrics());
    }
}
