package akkord.protocol.services.exchange;

import akkord.protocol.security.Caller;
import org.jspecify.annotations.Nullable;

/** The door's side of an open {@link VirtualHost}. Called on any thread, and must not block. */
public interface Connection {

    /**
     * For the list of connections.
     *
     * @param protocol such as {@code AMQP 0-9-1}
     * @param peer the client's address and port
     * @param name chosen by the client: {@code connection_name}, or the container id; empty for none
     * @param product the client library and its version, if it has named them
     * @param channels or sessions
     */
    record Facts(String protocol, String peer, String name, String product, int channels, int consumers) {}

    Facts facts();

    /**
     * The node is short of memory or disk space, so publishes wait or fail. Called at each change; also soon after the opening, if
     * the node is short then.
     *
     * @param alarm null once the node is short of nothing
     */
    default void setAlarm(@Nullable Alarm alarm) {}

    /** The virtual host was deleted. The door closes the connection, and then its {@link VirtualHost}. */
    void forceClose(String reason);

    /** For a single gRPC call, which closes its virtual host by itself. */
    static Connection ofCall(Caller caller) {
        return new Connection() {
            @Override
            public Facts facts() {
                return new Facts("gRPC", caller.host(), "", "", 0, 0);
            }

            @Override
            public void forceClose(String reason) {}
        };
    }
}
