package akkord.protocol.transaction;

/** The state of a transactional id; {@link #text} is Kafka's name for it. */
public enum TransactionPhase {
    /** Its producer has an id and has not written anything yet. */
    EMPTY("Empty"),
    ONGOING("Ongoing"),
    /** The outcome is decided, and the markers are being sent to the partitions and groups. */
    PREPARE_COMMIT("PrepareCommit"),
    PREPARE_ABORT("PrepareAbort"),
    /** All partitions and groups have stored the marker. */
    COMPLETE_COMMIT("CompleteCommit"),
    COMPLETE_ABORT("CompleteAbort"),
    /** There is no such transactional id. */
    DEAD("Dead");

    private final String text;

    TransactionPhase(String text) {
        this.text = text;
    }

    public String text() {
        return text;
    }
}
