package akkord.actors.simulation;

/** What a history has besides nodes, links and producers in trouble. */
enum Kind {
    ORDINARY("SimulationTest"),
    /** Some write in transactions, too, and some read what is committed. */
    TRANSACTIONS("ReplicatedTransactionsTest"),
    /** Stored records turn into something else, which is found and mended. */
    BIT_ROT("BitRotTest"),
    /** The balancer drains nodes, and replaces those that are away. */
    BALANCE("MovedReplicasTest"),
    /** The partition is compacted and has transactions. Its replicas are often moved, damaged or wiped. */
    COMPACTION("ReplicatedCompactionTest");

    /** Runs them. */
    final String test;

    Kind(String test) {
        this.test = test;
    }

    boolean hasTransactions() {
        return this == TRANSACTIONS || this == COMPACTION;
    }

    boolean hasBitRot() {
        return this == BIT_ROT || this == COMPACTION;
    }
}
