package akkord.protocol.door.amqp;

import akkord.protocol.door.amqp.v091.Amqp091;
import akkord.protocol.door.amqp.v10.Amqp10;
import akkord.protocol.metrics.Reporter;
import akkord.protocol.net.DoorListener;
import akkord.protocol.net.DoorPort;
import akkord.protocol.services.node.Door;
import akkord.protocol.services.node.NodeServices;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** AMQP 0-9-1 and 1.0 on one port. */
public final class AmqpDoor implements Door {

    private final DoorListener listener;

    private AmqpDoor(DoorListener listener) {
        this.listener = listener;
    }

    /** @param version of the node, for the server's properties */
    public static Door prepare(NodeServices services, DoorPort port, String version) {
        List<AmqpVersion> versions = versions(services, port, version);
        return new AmqpDoor(new DoorListener(
                port, connection -> connection.channel().pipeline().addLast(new VersionSwitch(connection, versions))));
    }

    /** The table of versions. */
    private static List<AmqpVersion> versions(NodeServices services, DoorPort port, String version) {
        List<AmqpVersion> versions = new ArrayList<>();
        versions.add(new AmqpVersion(AmqpVersion::is091, new Amqp091(services, port, version)::handler));
        versions.add(new AmqpVersion(AmqpVersion::is10, new Amqp10(services, port, version)::handler));
        return versions;
    }

    @Override
    public CompletionStage<Open> open() {
        return listener.bind().thenApply(bound -> new Open() {
            @Override
            public CompletionStage<?> unbind() {
                return listener.unbind();
            }

            @Override
            public CompletionStage<?> drain() {
                return listener.drain();
            }

            @Override
            public List<Reporter> metrics() {
                return List.of(listener.metrics());
            }
        });
    }
}
