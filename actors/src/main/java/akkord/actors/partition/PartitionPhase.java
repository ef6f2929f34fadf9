package akkord.actors.partition;

/** The phase of a replica's actor. */
public enum PartitionPhase {
    /** Waiting for the first assignment. */
    OPENING,
    /** The log is open, and the replica leads or follows. */
    SERVING,
    /** The log cannot be used; requests are refused with the reason. */
    OFFLINE,
    /** The log is closed; the actor refuses late requests, then stops. */
    CLOSING
}
