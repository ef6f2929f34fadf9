package akkord.protocol.door.kafka.connection;

import java.time.Duration;

/**
 * The limits of one connection.
 *
 * @param requestBytesMax the largest frame
 * @param requestElementsMax elements in all arrays of one request
 * @param requestsUnderWayMax requests in flight at which reading pauses
 * @param requestBytesUnderWayMax bytes of requests in flight at which reading pauses; a single larger request is still
 *     read
 * @param regionBytesUnsentMax unsent bytes of file regions at which reading pauses
 * @param regionBytesMin records of at least this size are sent as a file region, smaller ones are copied
 * @param receiveTimeout how long one request may take to arrive
 * @param idleTimeout how long the connection may be idle; zero or less for no limit
 */
public record ConnectionSettings(
        int requestBytesMax,
        int requestElementsMax,
        int requestsUnderWayMax,
        long requestBytesUnderWayMax,
        long regionBytesUnsentMax,
        int regionBytesMin,
        Duration receiveTimeout,
        Duration idleTimeout) {}
