package akkord.sharding.membership;

import java.util.Set;

/** The condition under which a node that finds no cluster may form one. Two clusters could never be merged. */
public sealed interface Formation {

    /** Immediately, because there are no other nodes. */
    record AtOnce() implements Formation {}

    /** If none of the remembered nodes is in a cluster. For the journal's only voter. */
    record UnlessFound() implements Formation {}

    /**
     * If more than half of the configured nodes, including this one, respond and are in no cluster. Only for the first
     * node of the list, so that no other does the same.
     */
    record NamedFirst() implements Formation {}

    /** If a majority of the journal's voters agrees, so that no other majority can form a second cluster. */
    record ByMajority(Set<Integer> voters) implements Formation {}

    /** Never: the node must find a cluster. */
    record Never() implements Formation {}
}
