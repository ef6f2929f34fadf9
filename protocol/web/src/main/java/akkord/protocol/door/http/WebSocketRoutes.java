package akkord.protocol.door.http;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.NotUsed;
import akka.http.javadsl.model.AttributeKeys;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.ws.Message;
import akka.http.javadsl.model.ws.WebSocketUpgrade;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import akkord.protocol.door.grpc.port.Exchange;
import akkord.protocol.door.grpc.port.PortConnection;
import akkord.protocol.services.client.QueuedElements;
import akkord.protocol.websocket.WebSocketEndpoint;
import akkord.protocol.websocket.WebSocketPeer;
import akkord.protocol.websocket.WebSocketSession;
import com.google.common.collect.ImmutableList;
import java.util.List;

/** Upgrades requests to the WebSockets of other doors, and copies bytes between the two. */
public final class WebSocketRoutes {

    private WebSocketRoutes() {}

    public static List<Route> all(List<WebSocketEndpoint> endpoints) {
        return endpoints.stream()
                .map(endpoint -> Route.get(endpoint.path(), endpoint.summary())
                        .answers(101)
                        .withoutCredentials()
                        .to(call -> completedFuture(upgrade(call.request(), endpoint))))
                .toList();
    }

    private static HttpResponse upgrade(HttpRequest request, WebSocketEndpoint endpoint) {
        WebSocketUpgrade upgrade = request.getAttribute(AttributeKeys.webSocketUpgrade)
                .orElseThrow(() ->
                        new HttpError(426, "this is a WebSocket; open it with a client for those, over HTTP/1.1"));
        if (!Exchange.of(request).map(Exchange::admitClient).orElse(true)) throw Bodies.exhausted();
        PortConnection connection = PortConnection.of(request);
        WebSocketPeer peer =
                new WebSocketPeer(connection.remote(), connection.tls(), connection::authenticated, connection::abort);
        // The session starts only when the stream runs: a client that disconnects earlier would leave it open.
        Flow<Message, Message, ?> messages =
                Flow.fromMaterializer((materializer, attributes) -> messages(endpoint, peer));
        List<String> offered = ImmutableList.copyOf(upgrade.getRequestedProtocols());
        if (offered.isEmpty()) return upgrade.handleMessagesWith(messages);
        String subprotocol = endpoint.subprotocols().stream()
                .filter(offered::contains)
                .findFirst()
                .orElseThrow(() -> new HttpError(
                        400, endpoint.path() + " has the subprotocols " + String.join(", ", endpoint.subprotocols())));
        return upgrade.handleMessagesWith(messages, subprotocol);
    }

    private static Flow<Message, Message, NotUsed> messages(WebSocketEndpoint endpoint, WebSocketPeer peer) {
        WebSocketSession session = endpoint.accept().apply(peer);
        Sink<Message, NotUsed> fromClient = Flow.<Message>create()
                .flatMapConcat(WebSocketRoutes::bytes)
                .mapAsync(1, bytes -> session.receive(bytes.toArray()).thenApply(wanted -> NotUsed.notUsed()))
                .to(Sink.onComplete(ended -> session.close()));
        Source<Message, ?> toClient = Source.repeat(new OutgoingMessages(session, endpoint.messageType(), peer.abort()))
                .mapAsync(1, OutgoingMessages::next)
                .takeWhile(batch -> !batch.isEmpty())
                .via(QueuedElements.<Message>ofLists())
                .watchTermination((ignored, ended) -> ended.whenComplete((done, failure) -> session.endOutput()));
        return Flow.fromSinkAndSource(fromClient, toClient);
    }

    private static Source<ByteString, NotUsed> bytes(Message message) {
        if (message.isStrict())
            return Source.single(
                    message.isText()
                            ? ByteString.fromString(message.asTextMessage().getStrictText())
                            : message.asBinaryMessage().getStrictData());
        Source<ByteString, ?> parts = message.isText()
                ? message.asTextMessage().getStreamedText().map(ByteString::fromString)
                : message.asBinaryMessage().getStreamedData();
        return parts.mapMaterializedValue(ignored -> NotUsed.notUsed());
    }
}
