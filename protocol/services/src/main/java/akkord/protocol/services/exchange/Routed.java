package akkord.protocol.services.exchange;

/** The outcome of a publish. Both are confirmed; a mandatory message that is unroutable is returned first. */
public enum Routed {
    STORED,
    /** The message reached no queue or topic, and is gone. */
    UNROUTABLE
}
