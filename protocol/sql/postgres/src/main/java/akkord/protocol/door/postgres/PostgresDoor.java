package akkord.protocol.door.postgres;

import akkord.protocol.metrics.Reporter;
import akkord.protocol.net.DoorListener;
import akkord.protocol.net.DoorPort;
import akkord.protocol.services.node.Door;
import akkord.protocol.services.node.NodeServices;
import com.typesafe.config.Config;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** PostgreSQL's protocol on the SQL port. */
public final class PostgresDoor implements Door {

    private final DoorListener listener;

    private PostgresDoor(DoorListener listener) {
        this.listener = listener;
    }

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
        return new PostgresDoor(new DoorListener(
                port,
                connection -> connection.channel().pipeline().addLast(new PostgresConnection(connection, context))));
    }

    @Override
    public CompletionStage<Open> open() {
        return listener.bindWithStartTls().thenApply(bound -> new Open() {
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
