package akkord.protocol.group;

/** The state of a group; {@link #text} is Kafka's name for it. */
public enum GroupPhase {
    /** It has no members; it may have offsets. */
    EMPTY("Empty"),
    /** Members join; the next generation begins when all have. */
    PREPARING_REBALANCE("PreparingRebalance"),
    /** A generation has begun and waits for its leader's assignment. */
    COMPLETING_REBALANCE("CompletingRebalance"),
    /** With server-side assignment: members have yet to receive their assignment, or to revoke partitions. */
    RECONCILING("Reconciling"),
    /** For a streams group: topics that the application needs are missing or do not match. */
    NOT_READY("NotReady"),
    /** For a streams group: the assignment of tasks is delayed, since more members may join. */
    ASSIGNING("Assigning"),
    /** Every member's assignment is available; in the consumer protocol, it has been delivered. */
    STABLE("Stable"),
    /** There is no such group. */
    DEAD("Dead");

    private final String text;

    GroupPhase(String text) {
        this.text = text;
    }

    public String text() {
        return text;
    }
}
