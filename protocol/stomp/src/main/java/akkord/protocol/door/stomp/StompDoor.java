package akkord.protocol.door.stomp;

import akkord.protocol.metrics.Reporter;
import akkord.protocol.net.DoorListener;
import akkord.protocol.net.DoorPort;
import akkord.protocol.services.node.Door;
import akkord.protocol.services.node.NodeServices;
import akkord.protocol.websocket.WebSocketEndpoint;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** STOMP on its own port, and over WebSocket at {@code /stomp} of the HTTP port. */
public final class StompDoor implements Door {

    private final DoorListener listener;

    private StompDoor(DoorListener listener) {
        this.listener = listener;
    }

    /** @param version of the node, for the CONNECTED frame */
    public static Door prepare(NodeServices services, DoorPort port, String version) {
        StompSettings settings = StompSettings.from(port.config().getConfig("akkord.stomp"));
        DoorListener listener = new DoorListener(port, connection -> connection
                .channel()
                .pipeline()
                .addLast(new StompConnection(connection, services, settings, "Akkord/" + version)));
        services.addWebSocket(new WebSocketEndpoint(
                "/stomp",
                "STOMP over WebSocket",
                List.of("v12.stomp", "v11.stomp", "v10.stomp", "stomp"),
                WebSocketEndpoint.MessageType.TEXT_IF_VALID,
                listener::acceptWebSocket));
        return new StompDoor(listener);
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
