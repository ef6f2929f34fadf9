package akkord.protocol.services.node;

import akkord.protocol.metrics.Reporter;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** A protocol's front end that is ready to open its ports. */
@FunctionalInterface
public interface Door {

    /** Called once the node's partitions are open. Fails, and with it the node's start, if a port cannot be bound. */
    CompletionStage<? extends Open> open();

    /** A door that is only a listener. The steps are {@link #open}, {@link Open#unbind} and {@link Open#drain}. */
    static Door of(
            Supplier<CompletionStage<?>> bind,
            Supplier<CompletionStage<?>> unbind,
            Supplier<CompletionStage<?>> drain,
            Reporter metrics) {
        return () -> bind.get().thenApply(bound -> new Open() {
            @Override
            public CompletionStage<?> unbind() {
                return unbind.get();
            }

            @Override
            public CompletionStage<?> drain() {
                return drain.get();
            }

            @Override
            public List<Reporter> metrics() {
                return List.of(metrics);
            }
        });
    }

    /** A door that accepts connections. */
    interface Open {

        /** The first step of the node's stop: accepts no more connections. */
        CompletionStage<?> unbind();

        /** The second step: answers the requests in flight and closes all connections. The partitions close afterwards. */
        CompletionStage<?> drain();

        /** Called once; the node adds these to its metrics. */
        default List<Reporter> metrics() {
            return List.of();
        }

        /** A node has left this address, so its connections are dead. Only a door that other nodes use has to close them. */
        default void disconnect(InetAddress abandoned) {}

        /** Called at each change of the users, and must not block. Only a door whose connections outlast a change of password needs it. */
        default void disconnectRemovedUsers() {}
    }
}
