package akkord.sharding.membership;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The reachability graph of the cluster. If links are cut, it selects the largest set of nodes that all see each other;
 * every node with the same input selects the same set.
 *
 * @param nodes in order of preference for being kept
 * @param voters the nodes whose majority must stay together, in the same order
 * @param unseen by observer, the nodes that it cannot reach
 */
record Links<N>(List<N> nodes, List<N> voters, Map<N, Set<N>> unseen) {

    /**
     * Limits the search, which is exponential in the cut links. With more affected nodes than this the network is down
     * anyway.
     */
    private static final int SEARCHED_MAX = 20;

    /**
     * The nodes that {@code self} downs. Nodes that are not even indirectly reachable go first; cut links among the
     * rest are resolved afterwards. If all nodes are up but no majority of the voters is fully connected, none is
     * downed: leadership and the journal work without that.
     */
    Set<N> removedBy(N self) {
        Set<N> side = side(self);
        if (!isMajority(side)) return Set.of(self);
        if (side.size() < nodes.size()) return without(side);
        Set<N> kept = kept();
        if (!isMajority(kept)) return Set.of();
        // a node that is not kept downs only itself; the kept nodes down the rest
        return kept.contains(self) ? without(kept) : Set.of(self);
    }

    /** The nodes that {@code self} reaches directly or indirectly. */
    Set<N> side(N self) {
        Set<N> side = new HashSet<>(Set.of(self));
        Deque<N> next = new ArrayDeque<>(side);
        while (!next.isEmpty()) {
            N from = next.remove();
            for (N node : nodes) if (seeEachOther(from, node) && side.add(node)) next.add(node);
        }
        return side;
    }

    /**
     * A fully connected set: as many voters as possible, then as many other nodes as possible that see those voters.
     */
    Set<N> kept() {
        Set<N> keptVoters = largestSeeingEachOther(voters);
        List<N> others = nodes.stream()
                .filter(node -> !voters.contains(node))
                .filter(node -> keptVoters.stream().allMatch(voter -> seeEachOther(node, voter)))
                .toList();
        Set<N> keptOthers = largestSeeingEachOther(others);
        Set<N> kept = new LinkedHashSet<>(nodes);
        kept.removeIf(node -> !keptVoters.contains(node) && !keptOthers.contains(node));
        return kept;
    }

    /**
     * Branches on the node with the most cut links: with it and without it. Above {@code SEARCHED_MAX} nodes, only
     * without.
     */
    private Set<N> largestSeeingEachOther(List<N> among) {
        N worst = null;
        int most = 0;
        for (N node : among) {
            int missing = missing(node, among);
            if (missing == 0 || missing < most) continue;
            worst = node;
            most = missing;
        }
        if (worst == null) return new LinkedHashSet<>(among);
        N one = worst;
        Set<N> without = largestSeeingEachOther(
                among.stream().filter(node -> !node.equals(one)).toList());
        if (among.size() > SEARCHED_MAX) return without;
        Set<N> with = largestSeeingEachOther(
                among.stream().filter(node -> seeEachOther(node, one)).toList());
        return isPreferred(with, without) ? with : without;
    }

    /** Prefers the larger set; on a tie, the set with the first node that is not in both. */
    private boolean isPreferred(Set<N> some, Set<N> others) {
        if (some.size() != others.size()) return some.size() > others.size();
        for (N node : nodes) if (some.contains(node) != others.contains(node)) return some.contains(node);
        return true;
    }

    private int missing(N node, List<N> among) {
        return (int) among.stream().filter(other -> !seeEachOther(node, other)).count();
    }

    /** On a tie, the half with the first voter is the majority. */
    private boolean isMajority(Set<N> some) {
        long staying = voters.stream().filter(some::contains).count();
        if (staying * 2 == voters.size()) return !voters.isEmpty() && some.contains(voters.get(0));
        return staying * 2 > voters.size();
    }

    private Set<N> without(Set<N> some) {
        Set<N> others = new HashSet<>(nodes);
        others.removeAll(some);
        return others;
    }

    private boolean seeEachOther(N one, N other) {
        return !cannotSee(one, other) && !cannotSee(other, one);
    }

    private boolean cannotSee(N one, N other) {
        return unseen.getOrDefault(one, Set.of()).contains(other);
    }
}
