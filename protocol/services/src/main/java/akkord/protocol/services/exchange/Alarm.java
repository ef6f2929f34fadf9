package akkord.protocol.services.exchange;

/** What a node is short of, so that its publishers wait. */
public enum Alarm {
    /** Publishes go on as the budget admits them, because the waiting ones may hold the very memory that is missing. */
    MEMORY("low on memory"),
    /** No publish goes on. */
    DISK("low on disk");

    private final String reason;

    Alarm(String reason) {
        this.reason = reason;
    }

    /** The text of {@code connection.blocked}. */
    public String reason() {
        return reason;
    }
}
