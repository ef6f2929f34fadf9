package akkord.actors.producer;

/** A wrong rule, planted by changing the events that the core receives or the effects that it returns. */
enum Fault {
    NONE,
    /** The next epoch begins while attempts of the last are in flight, and their responses go to the client. */
    NEW_EPOCH_OVERTAKES_ATTEMPTS,
    /** A timeout counts as proof that the request was not stored. */
    TIMEOUT_MEANS_NOT_STORED,
    /** An attempt that the shell has abandoned is assumed never to arrive. */
    ABANDONED_ATTEMPT_NEVER_ARRIVES,
    /** The partition's "too early" counts as proof of a gap. So does the same error from a deposed leader. */
    NOT_LEADER_MEANS_GAP,
    /** The epoch is never bumped. */
    EPOCH_STAYS
}
