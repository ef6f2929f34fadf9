package akkord.protocol.queue;

/** How a consumer settles a message that it holds. */
public enum Outcome {
    /** Processed: removes the message. */
    ACK,
    /** Failed: delivers the message again after the queue's retry pause, and counts towards its delivery limit. */
    REQUEUE,
    /** Not attempted: delivers the message again at once, and does not count the delivery. */
    RELEASE,
    /** Failed for good: makes the message a dead letter. */
    REJECT,
    /**
     * Meant for another consumer, as by a selector: the message returns as if it had not been delivered. This consumer does not get it
     * again, unless the queue's keeper moves.
     */
    SKIP
}
