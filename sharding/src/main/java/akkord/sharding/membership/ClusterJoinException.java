package akkord.sharding.membership;

/** The node could not become a member; the message is a sentence for a person. */
public final class ClusterJoinException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final boolean refused;

    private ClusterJoinException(String message, boolean refused) {
        super(message);
        this.refused = refused;
    }

    /** The cluster refuses this node; retrying does not help. */
    static ClusterJoinException refused(String why) {
        return new ClusterJoinException(why, true);
    }

    static ClusterJoinException timedOut(String why) {
        return new ClusterJoinException(why, false);
    }

    public boolean isRefused() {
        return refused;
    }
}
