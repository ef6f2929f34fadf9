package akkord.protocol.call;

import akkord.protocol.metadata.NodeImage;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A node's connections for short calls, one to each node that it calls. Any thread. */
public interface CallLinks {

    /** A timeout for a call that waits until it is cancelled, or its connection ends. */
    Duration FOREVER = Duration.ofMillis(Long.MAX_VALUE);

    /** Declines every call. */
    CallLinks NONE = new CallLinks() {
        @Override
        public boolean canCall(NodeImage node) {
            return false;
        }

        @Override
        public CompletableFuture<Optional<byte[]>> call(
                NodeImage node, CallKind kind, byte[] request, Duration timeout) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
    };

    /** Whether a call to the node is worth trying now. Begins to connect if there is no connection. */
    boolean canCall(NodeImage node);

    /**
     * Sends a request. The result completes on an event loop, and cancelling it cancels the handler's.
     *
     * @param timeout rounded up to seconds
     * @return empty if the call was declined: it was not sent, its handler has declined it, or a large response had no room. Fails if the
     *     outcome is unknown
     */
    CompletableFuture<Optional<byte[]>> call(NodeImage node, CallKind kind, byte[] request, Duration timeout);
}
