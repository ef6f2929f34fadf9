package akkord.protocol.memory.core;

/**
 * The purposes for which memory is held. Each pool has a maximum, in sixteenths of its area's capacity; the maximums
 * overlap.
 *
 * <p>To rule out deadlock, a holder waits only for a pool that is declared after the pools in which it holds memory.
 * The one exception is a stream that waits for {@link #IN_FLIGHT} while its earlier requests finish.
 */
public enum Pool {
    /** Open connections of the gRPC port, with their HTTP/2 and TLS state. */
    HTTP_CONNECTIONS(Area.HEAP, 10),
    /** Open connections of the Kafka port. */
    KAFKA_CONNECTIONS(Area.HEAP, 8),
    /** Open connections of the optional protocols, such as STOMP. */
    DOOR_CONNECTIONS(Area.HEAP, 10),
    /** The fixed cost of open calls and streams. */
    CALLS(Area.HEAP, 6),
    /** The partitions of consumers and streams, except those of the Kafka port. Never waits. */
    ASSIGNMENTS(Area.HEAP, 6),
    /** Request data that HTTP/2 has received and the call has not read. */
    HTTP2_BUFFERS(Area.HEAP, 8),
    /** Bytes that the HTTP port has read from WebSockets, and their receivers have not taken. Never waits. */
    WEBSOCKET_READS(Area.HEAP, 4),
    /** Messages and bodies that are arriving, or wait to be decoded. */
    RECEIVING(Area.HEAP, 6),
    /** Messages of durable queues, and large ones of STOMP's topics, that are being read or wait for their consumer's socket. */
    QUEUE_MESSAGES(Area.HEAP, 4),
    /** Decoded requests, fetched records, query results and unsent responses. */
    IN_FLIGHT(Area.HEAP, 16),
    /** Records that this or another node reads for itself. Publishers that hold {@link #IN_FLIGHT} may wait for these reads. */
    OWN_READS(Area.HEAP, 4),
    /** Records that were read ahead for HTTP's streams, sockets and consumers. */
    HTTP_RECORDS(Area.HEAP, 4),
    /** Records that the shared reader holds for subscribers. Never waits: slow subscribers fall back to the log. */
    SUBSCRIBERS(Area.HEAP, 3),
    /** The offsets of subscribers that have fallen back to the log. Never waits: the slowest are ended. */
    SUBSCRIBER_OFFSETS(Area.HEAP, 6),
    /** This node's copy of MQTT's sessions and retained messages. Never waits: the door refuses more at its own limits. */
    MQTT_STATE(Area.HEAP, 6),
    /** Temporary queues with their messages. Never waits. */
    TEMPORARY_QUEUES(Area.HEAP, 4),
    /** Responses of the mirrors' sources, until the partitions have written their batches. Never waits for clients. */
    MIRRORED(Area.HEAP, 4),
    /** The objects of decoded Kafka requests. */
    KAFKA_DECODED(Area.HEAP, 8),
    /** Batches that other nodes have forwarded. Never waits for clients of this node. */
    FORWARDED(Area.HEAP, 4),
    /** Records that are arriving from the leader that this node has asked for them. Never waits for clients. */
    RELAYED(Area.HEAP, 4),
    /** Kafka requests that are arriving. */
    KAFKA_RECEIVING(Area.DIRECT, 8),
    /** Complete Kafka requests and unsent responses. */
    KAFKA_IN_FLIGHT(Area.DIRECT, 16),
    /** Frames of the optional protocols that their sockets have not taken yet. */
    DOOR_UNSENT(Area.DIRECT, 8),
    /** Fetch responses that this node's followers have not written yet. Never waits for clients. */
    REPLICATION(Area.DIRECT, 6),
    /** Large keys and values that are held as trees while they are checked, decoded or encoded. */
    PAYLOAD_TREES(Area.HEAP, 4),
    /** The buffers of large keys and values that are being decoded to JSON. */
    PAYLOAD_JSON(Area.HEAP, 4);

    private final Area area;
    private final int sixteenthsMax;

    Pool(Area area, int sixteenthsMax) {
        this.area = area;
        this.sixteenthsMax = sixteenthsMax;
    }

    public Area area() {
        return area;
    }

    int sixteenthsMax() {
        return sixteenthsMax;
    }
}
