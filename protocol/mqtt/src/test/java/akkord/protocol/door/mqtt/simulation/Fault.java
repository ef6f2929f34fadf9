package akkord.protocol.door.mqtt.simulation;

/** Bugs that the simulation must find. Each is planted between a session and the simulated cluster. */
enum Fault {
    NONE,
    /** PUBACK is sent before the message is in the log. */
    ACKNOWLEDGES_BEFORE_WRITING,
    /** A QoS 2 message is written again although its slot was used. */
    IGNORES_SLOTS,
    /** A checkpoint lacks the ids of QoS 2 messages that wait for PUBREL. */
    FORGETS_RECEIVED_IDS,
    /** A checkpoint lacks the messages that the client has not acknowledged. */
    FORGETS_IN_FLIGHT,
    /** A checkpoint does not show that the client has sent PUBREC. */
    FORGETS_PUBREC,
    /** A checkpoint does not show that retained messages are still due. */
    FORGETS_DUE_RETAINED,
    /** The retained messages of one topic are spread over partitions, which subscribers read in any order. */
    PARTITIONS_RETAINED_BY_CLIENT,

    /** A partition accepts a write whose token was revoked. */
    IGNORES_TOKENS,

    /** A topic keeps its first retained message. */
    KNOWS_NO_NEWER_RETAINED,
    /** The holder of retained messages answers before it has read as far as the subscriber's node. */
    ASKS_HOLDER_THAT_IS_BEHIND,
    /** The holder of a session answers before it has read as far as the connection's node. */
    TAKES_OLD_SNAPSHOT,
    /** A node reads nothing behind an open transaction. */
    STOPS_AT_OPEN_TRANSACTIONS,
    /** A checkpoint does not show that the session has passed a transaction. */
    FORGETS_TRANSACTIONAL_LANE,

    /** After some time, a value overtakes the older ones in a partition without a leader. */
    OVERTAKES_OFFLINE_PARTITION,
    /** A value does not follow the records of a former leader that its node has not read. */
    FOLLOWS_ONLY_KNOWN_OFFSETS,

    /** A checkpoint has the node's position instead of the session's. */
    STORES_HEADS,
    /** A session acts on a checkpoint that it has not read back. */
    TRUSTS_UNREAD_CHECKPOINTS,
    /** A connection carries on after a newer claim. */
    IGNORES_NEWER_CLAIMS,
    /** A new connection does not wait for a will that another node is publishing. */
    SKIPS_HANDOVER,
    /** No node looks after the sessions of a dead one. */
    HAS_NO_DEPUTY,
    /** A checkpoint's offsets get the partitions' present epochs, instead of those in which they were read. */
    STORES_PRESENT_EPOCHS,
    /** A node takes a new leader's log for a continuation of the one that it has read. */
    IGNORES_EPOCH_ENDS,
    /** The holder of retained messages does not tell that it lacks a partition's last records. */
    HIDES_UNREACHED_HEADS,
    /** A message without the retain flag does not wait for its topic's held-back retained message. */
    OVERTAKES_HELD_BACK,
    /** A checkpoint does not show that retained messages are held back. */
    FORGETS_HELD_BACK;

    boolean needsLosses() {
        return compareTo(STORES_PRESENT_EPOCHS) >= 0;
    }
}
