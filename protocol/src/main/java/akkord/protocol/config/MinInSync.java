package akkord.protocol.config;

/** The setting {@code min.insync.replicas}, whose default depends on a partition's number of replicas. */
public final class MinInSync {

    public static final String KEY = "min.insync.replicas";

    /** Stands for the setting where neither the topic nor the node has a value. */
    public static final int UNSET = 0;

    private MinInSync() {}

    /**
     * Returns the number of replicas that must be in sync. The default is a majority of three replicas or more. Of two replicas one is
     * enough, because otherwise the loss of either node would stop the partition.
     *
     * @param setting a value of the setting, or {@link #UNSET}
     */
    public static int of(int setting, int replicationFactor) {
        if (setting != UNSET) return setting;
        return replicationFactor < 3 ? 1 : replicationFactor / 2 + 1;
    }
}
