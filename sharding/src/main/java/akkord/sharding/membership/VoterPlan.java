package akkord.sharding.membership;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides the journal's voters: every node with the role {@code controller} that is up, and former ones that are away.
 * A node loses its vote only if it was removed from the cluster, has lost its journal, or is one of two voters and
 * stops gracefully. The majority must not shrink with mere reachability.
 */
final class VoterPlan {

    /** One step: Raft changes voters one at a time. */
    record Change(int nodeId, boolean added) {}

    private VoterPlan() {}

    /**
     * Removes a leaving voter if there are exactly two. The remaining one would have no majority, even to remove the
     * other later, so this happens while the leaving one can still agree. With more voters a leaving node keeps its
     * vote.
     *
     * @param leaving the ids of the members that are stopping
     */
    static Optional<Change> givenUp(Set<Integer> voters, Set<Integer> leaving) {
        return voters.size() != 2
                ? Optional.empty()
                : voters.stream().filter(leaving::contains).sorted().findFirst().map(node -> new Change(node, false));
    }

    /**
     * The rack without which the voters have no majority, in a cluster that has enough racks to avoid that.
     *
     * @param racks of all registered nodes that have one, by node id
     */
    static Optional<String> indispensableRack(Set<Integer> voters, Map<Integer, String> racks) {
        Set<String> all = new TreeSet<>(racks.values());
        if (all.size() < 3 || !racks.keySet().containsAll(voters)) return Optional.empty();
        return all.stream()
                .filter(rack -> 2
                                * voters.stream()
                                        .filter(voter -> rack.equals(racks.get(voter)))
                                        .count()
                        >= voters.size())
                .findFirst();
    }

    /**
     * @param voters the current voters
     * @param candidates the ids of the members with the role that are up and reachable
     * @param members the ids of all members, in any state
     * @param registered the node ids registered with the controller; empty if unknown
     * @param forgetful the ids of the nodes that have lost their journal
     */
    static Optional<Change> next(
            Set<Integer> voters,
            Set<Integer> candidates,
            Set<Integer> members,
            Set<Integer> registered,
            Set<Integer> forgetful) {
        for (int node : new TreeSet<>(voters))
            if (forgetful.contains(node) && !members.contains(node)) return Optional.of(new Change(node, false));
        for (int node : new TreeSet<>(candidates))
            if (!voters.contains(node)) return Optional.of(new Change(node, true));
        if (registered.isEmpty()) return Optional.empty();
        for (int node : new TreeSet<>(voters))
            if (!registered.contains(node) && !members.contains(node)) return Optional.of(new Change(node, false));
        return Optional.empty();
    }
}
