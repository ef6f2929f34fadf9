package akkord.sharding.membership;

/** The cluster that this node was joining has ended or is not the working one, so the node must restart. */
public final class ClusterLostException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public ClusterLostException(String message) {
        super(message);
    }
}
