package akkord.protocol.metadata;

/** Whether a node takes part. */
public enum NodeStatus {
    UP,
    /** The node does not respond: it is frozen, partitioned or gone. It leads nothing until it reports back. */
    UNREACHABLE,
    LEAVING,
    DOWN;

    /** Whether clients may be sent there. */
    public boolean serves() {
        return this == UP || this == LEAVING;
    }
}
