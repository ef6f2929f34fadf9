package akkord.protocol.door.kafka.connection;

import akkord.protocol.net.ConnectionCounts;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * The limits of a listener.
 *
 * @param eventLoops threads that serve all connections
 * @param backlog connections that the system queues before they are accepted
 * @param sendBufferBytes a socket's send buffer; -1 for the system's default
 * @param receiveBufferBytes a socket's receive buffer; -1 for the system's default
 * @param connectionCounts read for each new connection, because the limits are dynamic
 * @param partialRequestBytesMax memory for incomplete requests, over all connections
 * @param partialRequestStalledAfter a connection may be closed when its incomplete request has been idle this long and
 *     another has waited as long for memory
 * @param unsentAnswerBytesMax memory for responses that clients have not read, over all connections
 * @param drainTimeout how long connections may take to end when the listener closes
 */
public record ListenerSettings(
        int eventLoops,
        int backlog,
        int sendBufferBytes,
        int receiveBufferBytes,
        Supplier<ConnectionCounts> connectionCounts,
        long partialRequestBytesMax,
        Duration partialRequestStalledAfter,
        long unsentAnswerBytesMax,
        Duration drainTimeout,
        ConnectionSettings connection) {}
