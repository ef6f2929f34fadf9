package akkord.protocol.call;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** A node's handlers of short calls, and its links to the other nodes. Any thread. */
public final class NodeCalls implements Extension {

    /** Answers one kind of call, and checks no rights. It runs on an event loop, and must not block. */
    public interface Handler {
        /** @return empty to decline the call. It is cancelled when the caller no longer waits */
        CompletableFuture<Optional<byte[]>> answer(byte[] request);
    }

    private static final ExtensionId<NodeCalls> ID = new ExtensionId<>() {
        @Override
        public NodeCalls createExtension(ActorSystem<?> system) {
            return new NodeCalls();
        }
    };

    private static final Handler DECLINING = request -> CompletableFuture.completedFuture(Optional.empty());

    private final Map<Byte, Handler> handlers = new ConcurrentHashMap<>();
    private volatile CallLinks links = CallLinks.NONE;

    public static NodeCalls of(ActorSystem<?> system) {
        return ID.apply(system);
    }

    public void serve(CallKind kind, Handler handler) {
        handlers.put(kind.code(), handler);
    }

    /** Returns the handler of a {@link CallKind#code}. That of a kind which this node does not serve declines every call. */
    public Handler handler(byte code) {
        return handlers.getOrDefault(code, DECLINING);
    }

    public void use(CallLinks toOtherNodes) {
        links = toOtherNodes;
    }

    public CallLinks links() {
        return links;
    }
}
