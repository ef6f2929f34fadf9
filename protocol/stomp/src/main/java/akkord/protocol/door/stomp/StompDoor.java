package akkord.protocol.door.stomp;

import akkord.protocol.net.DoorListener;
import akkord.protocol.net.DoorPort;
import akkord.protocol.services.node.Door;
import akkord.protocol.services.node.NodeServices;
import akkord.protocol.websocket.WebSocketEndpoint;
import java.util.List;

/** STOMP on its own ports, and over WebSocket at {@code /stomp} of the HTTP port. */
public final class StompDoor {

    private StompDoor() {}

    /** @param version of the node, for the CONNECTED frame */
    public static Door prepare(NodeServices services, DoorPort port, String version) {
        StompSettings settings = StompSettings.from(port.config(), port.advertisedHost());
        DoorListener listener = new DoorListener(port, connection -> connection
                .channel()
                .pipeline()
                .addLast(new StompConnection(connection, services, settings, "Akkord/" + version)));
        listener.overWebSocket(
                List.of("v12.stomp", "v11.stomp", "v10.stomp", "stomp"), WebSocketEndpoint.MessageType.TEXT_IF_VALID);
        listener.httpEndpoint().ifPresent(services::addWebSocket);
        return Door.of(listener::bind, listener::unbind, listener::drain, listener.metrics());
    }
}
