package akkord.protocol.door.stomp.subscription;

/** Identifies a message in its feed. In a queue the partition is 0 and the offset is the message's id. */
record Position(int partition, long offset) {}
