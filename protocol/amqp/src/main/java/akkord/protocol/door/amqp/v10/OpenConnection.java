package akkord.protocol.door.amqp.v10;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akkord.protocol.door.amqp.v10.address.Capabilities;
import akkord.protocol.door.amqp.v10.codec.AmqpException;
import akkord.protocol.door.amqp.v10.codec.Codec;
import akkord.protocol.door.amqp.v10.codec.Frame;
import akkord.protocol.door.amqp.v10.link.ConnectionMemory;
import akkord.protocol.door.amqp.v10.link.EventLoop;
import akkord.protocol.door.amqp.v10.link.LinkContext;
import akkord.protocol.door.amqp.v10.link.OpenLink;
import akkord.protocol.net.DoorConnection;
import akkord.protocol.roster.ClientLabel;
import akkord.protocol.services.access.Login;
import akkord.protocol.services.client.Client;
import akkord.protocol.services.exchange.Connection;
import akkord.protocol.services.exchange.VirtualHost;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.qpid.protonj2.buffer.ProtonBuffer;
import org.apache.qpid.protonj2.codec.DecodeException;
import org.apache.qpid.protonj2.engine.ConnectionState;
import org.apache.qpid.protonj2.engine.Engine;
import org.apache.qpid.protonj2.engine.EngineFactory;
import org.apache.qpid.protonj2.engine.exceptions.EngineStateException;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.apache.qpid.protonj2.types.transport.Close;
import org.apache.qpid.protonj2.types.transport.ConnectionError;
import org.apache.qpid.protonj2.types.transport.ErrorCondition;
import org.apache.qpid.protonj2.types.transport.Open;
import org.apache.qpid.protonj2.types.transport.Performative;
import org.jspecify.annotations.Nullable;

/** A logged-in connection, on ProtonJ2's engine: its open and close, and its virtual host. Event loop only, except as a {@link Connection}. */
final class OpenConnection implements Connection {

    private static final Symbol SOLE_CONNECTION = Symbol.valueOf("sole-connection-for-container");
    private static final Symbol[] CAPABILITIES = {
        SOLE_CONNECTION,
        Symbol.valueOf("ANONYMOUS-RELAY"),
        Symbol.valueOf("DELAYED_DELIVERY"),
        Symbol.valueOf("SHARED-SUBS")
    };
    private static final Symbol PRODUCT = Symbol.valueOf("product");
    private static final Symbol VERSION = Symbol.valueOf("version");

    /** RabbitMQ's clients name a virtual host so, in the field {@code hostname}. */
    private static final String VIRTUAL_HOST_PREFIX = "vhost:";

    private static final int CONTAINER_ID_CHARS_MAX = 255;
    private static final int FRAME_BYTES_MIN = 512;

    /** The engine with its pipeline and pools. */
    private static final long ENGINE_BYTES = 8 << 10;

    private final Amqp10 node;
    private final Login login;
    private final String peer;
    private final EventLoop loop;
    private final ConnectionMemory memory;
    private final Consumer<ProtonBuffer> output;
    private final Engine engine = EngineFactory.PROTON.createNonSaslEngine();
    private final org.apache.qpid.protonj2.engine.Connection endpoint;
    private final CompletableFuture<Long> opened = new CompletableFuture<>();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private volatile String container = "";
    private volatile String product = "";
    private volatile @Nullable Sessions sessions;
    private @Nullable VirtualHost host;
    private @Nullable List<String> claim;

    /** Answers the client's protocol header. */
    OpenConnection(
            Amqp10 node,
            Login login,
            String peer,
            EventLoop loop,
            ConnectionMemory memory,
            Consumer<ProtonBuffer> output) {
        this.node = node;
        this.login = login;
        this.peer = peer.substring(peer.indexOf('/') + 1);
        this.loop = loop;
        this.memory = memory;
        this.output = output;
        memory.state().reserve(ENGINE_BYTES);
        // Links take each frame's payload from the engine at once, and limit the message's size themselves.
        engine.configuration().setMaxTransfersPerDelivery(Integer.MAX_VALUE);
        engine.outputConsumer(this::write).errorHandler(failed -> loop.fail(violation(failed.failureCause())));
        endpoint = engine.start()
                .setContainerId(node.containerId)
                .setMaxFrameSize(node.settings.frameBytesMax())
                .setChannelMax(node.settings.sessionsMax() - 1)
                // The specification asks to announce half of the real timeout.
                .setIdleTimeout(node.settings.idleTimeout().toMillis() / 2);
        endpoint.localCloseHandler(same -> closed.complete(null));
        engine.ingest(Codec.buffer(Handshake.bytes(Handshake.AMQP_HEADER)));
    }

    /** Completes with the client's idle timeout in milliseconds, or 0, when the node has sent its open. */
    CompletionStage<Long> opened() {
        return opened;
    }

    /** Completes when the node has sent its close. */
    CompletionStage<Void> closed() {
        return closed;
    }

    void onFrame(Frame frame) {
        Sessions open = sessions;
        if (open != null && frame.isOfDelivery()) {
            ingest(frame);
            return;
        }
        if (!(Codec.AMQP.decode(frame.body()) instanceof Performative performative))
            throw AmqpException.malformed("the frame holds no performative");
        if (open == null && performative instanceof Open asked) onOpen(asked, frame);
        else if (open == null) throw new AmqpException(AmqpError.ILLEGAL_STATE, "the first frame must be an open");
        else if (performative instanceof Close close) onClose(open, close);
        else open.onFrame(frame, performative, () -> ingest(frame));
    }

    /** The engine reports a failure to its error handler, and throws it too. */
    private void ingest(Frame frame) {
        try {
            engine.ingest(Codec.buffer(frame.bytes()));
        } catch (EngineStateException failed) {
            throw violation(failed);
        }
    }

    private static AmqpException violation(Throwable failure) {
        Throwable cause = failure;
        while (cause.getCause() != null) cause = cause.getCause();
        if (cause instanceof AmqpException own) return own;
        return new AmqpException(
                cause instanceof DecodeException ? AmqpError.DECODE_ERROR : AmqpError.NOT_ALLOWED,
                "the frame breaks the protocol: " + cause.getMessage());
    }

    private void onOpen(Open asked, Frame frame) {
        if (asked.getMaxFrameSize() < FRAME_BYTES_MIN)
            throw AmqpException.invalid("max-frame-size must be at least " + FRAME_BYTES_MIN);
        ingest(frame);
        if (asked.getContainerId() == null || asked.getContainerId().length() > CONTAINER_ID_CHARS_MAX)
            throw AmqpException.invalid("a container id has at most " + CONTAINER_ID_CHARS_MAX + " characters");
        container = asked.getContainerId();
        Map<Symbol, Object> properties = Objects.requireNonNullElse(asked.getProperties(), Map.of());
        if (properties.get(PRODUCT) instanceof String name)
            product = name + (properties.get(VERSION) instanceof String version ? " " + version : "");
        String hostname = Objects.requireNonNullElse(asked.getHostname(), "");
        String virtualHost = hostname.startsWith(VIRTUAL_HOST_PREFIX)
                ? hostname.substring(VIRTUAL_HOST_PREFIX.length())
                : VirtualHost.DEFAULT;
        if (Capabilities.has(asked.getDesiredCapabilities(), SOLE_CONNECTION) && !claimContainer(virtualHost)) return;
        Client client = node.services.client(new Login(login.caller(), container, login.holds(), login.fingerprint()));
        loop.pauseUntil(loop.then(client.virtualHost(virtualHost, this), (found, failure) -> {
            if (failure != null) loop.fail(failure);
            else if (loop.isOpen()) open(found, asked.getIdleTimeout());
            else found.close();
        }));
    }

    /** The error has the form by which Qpid JMS recognizes a client id that is in use. */
    private boolean claimContainer(String virtualHost) {
        List<String> wanted = List.of(virtualHost, login.caller().principal(), container);
        if (node.soleContainers.add(wanted)) {
            claim = wanted;
            return true;
        }
        sendClose(new ErrorCondition(
                AmqpError.INVALID_FIELD,
                "another connection has the container id " + AmqpException.quoted(container),
                Map.of(Symbol.valueOf("invalid-field"), Symbol.valueOf("container-id"))));
        return false;
    }

    private void open(VirtualHost found, long clientTimeoutMillis) {
        host = found;
        sessions = new Sessions(
                endpoint,
                LinkContext.of(
                        loop,
                        node.settings.links(),
                        memory,
                        found,
                        node.hasDefaultDeadLetters(),
                        container,
                        login.caller().principal()),
                node.settings.linksMax());
        endpoint.setOfferedCapabilities(CAPABILITIES);
        endpoint.setProperties(Map.of(PRODUCT, "Akkord", VERSION, node.version));
        endpoint.open();
        opened.complete(clientTimeoutMillis);
    }

    /** The answer tells the client that its earlier messages and settlements are durable. */
    private void onClose(Sessions open, Close close) {
        OpenLink.Ending ending = close.getError() == null ? OpenLink.Ending.DETACHED : OpenLink.Ending.BROKEN;
        loop.pauseUntil(loop.then(open.finishAll(ending), (finished, failure) -> {
            releaseClaim();
            if (failure != null) loop.fail(failure);
            else if (loop.isOpen()) endpoint.close();
        }));
    }

    /** Completes when the commits in progress have their answers, or cannot get any. */
    CompletableFuture<Void> commitsAnswered() {
        Sessions open = sessions;
        return open == null || engine.isFailed()
                ? completedFuture(null)
                : open.transactions().commitsAnswered();
    }

    CompletionStage<?> finishLinks() {
        Sessions open = sessions;
        return open == null ? completedFuture(null) : open.finishAll(OpenLink.Ending.BROKEN);
    }

    /** Drops the close of a failed engine, which would blame the node for the client's frame. */
    private void write(ProtonBuffer frame) {
        if (!engine.isFailed()) output.accept(frame);
    }

    void sendClose(AmqpException error) {
        Sessions open = sessions;
        if (open != null && !engine.isFailed()) open.transactions().abandonCommits(error);
        if (!engine.isFailed()) sendClose(error.error());
        else if (opened.isDone()) {
            ByteString close = Codec.AMQP.encode(new Close().setError(error.error()));
            output.accept(Codec.buffer(Frame.of(Frame.AMQP, 0, close).bytes()));
        }
    }

    /** A close needs an open before it, which warns the client if the connection is refused. */
    private void sendClose(ErrorCondition error) {
        if (endpoint.getState() == ConnectionState.IDLE) {
            endpoint.setProperties(Map.of(Symbol.valueOf("amqp:connection-establishment-failed"), true));
            endpoint.open();
        }
        endpoint.setCondition(error);
        endpoint.close();
    }

    /** Requeues unsettled messages, rolls back transactions, and deletes temporary queues. Commits in progress finish first. */
    CompletionStage<?> release() {
        releaseClaim();
        VirtualHost open = host;
        return open == null ? completedFuture(null) : finishLinks().whenComplete((finished, failure) -> open.close());
    }

    private void releaseClaim() {
        if (claim != null) node.soleContainers.remove(claim);
        claim = null;
    }

    /** Adds the connection to the list of clients, once it is {@link #opened}. */
    void listOn(DoorConnection socket) {
        String virtualHost = Objects.requireNonNull(host).name();
        socket.list(
                new ClientLabel(facts().protocol(), login.caller(), container, product, virtualHost),
                Objects.requireNonNull(sessions)::describe,
                this::forceClose);
    }

    @Override
    public Facts facts() {
        Sessions open = sessions;
        return new Facts(
                "AMQP 1.0",
                peer,
                container,
                product,
                open == null ? 0 : open.count(),
                open == null ? 0 : open.consumers());
    }

    @Override
    public void forceClose(String reason) {
        loop.execute(() -> loop.fail(new AmqpException(ConnectionError.CONNECTION_FORCED, reason)));
    }
}
