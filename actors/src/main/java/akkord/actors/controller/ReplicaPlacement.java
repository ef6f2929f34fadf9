package akkord.actors.controller;

import akkord.protocol.balance.BalanceSettings;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.NodeStatus;
import akkord.protocol.metadata.TopicImage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Places the replicas of new partitions. The preferred leader is the live node with the fewest leaderships. Followers
 * are the nodes with the fewest replicas, on unused racks if possible. Drained nodes come after the others, and nodes
 * that are not up come last. Ties are broken at random from the seed, so that one node's partitions do not all have the
 * same follower.
 */
final class ReplicaPlacement {

    private final List<Candidate> candidates;
    private final SplittableRandom random;

    ReplicaPlacement(Collection<NodeImage> nodes, Collection<TopicImage> topics, long seed) {
        Map<Integer, Candidate> byId = new HashMap<>();
        nodes.forEach(node -> byId.put(node.id(), new Candidate(node)));
        topics.stream()
                .flatMap(topic -> topic.partitions().stream())
                .forEach(partition -> count(byId, partition.replicas()));
        this.candidates = byId.values().stream()
                .sorted(Comparator.comparingInt(candidate -> candidate.node.id()))
                .toList();
        this.random = new SplittableRandom(seed);
    }

    static ReplicaPlacement of(ControllerState state, ControllerRules rules) {
        ReplicaPlacement placement = new ReplicaPlacement(
                state.nodes().values(), state.topics().values(), rules.seeds().getAsLong());
        Set<Integer> drained =
                BalanceSettings.of(rules.settings(), state.nodeConfig()).drained();
        for (Candidate candidate : placement.candidates) candidate.drained = drained.contains(candidate.node.id());
        return placement;
    }

    /** Distinct node ids for each partition, the preferred leader first; {@code replicas} is at most the nodes' number. */
    List<List<Integer>> place(int partitions, int replicas) {
        List<List<Integer>> placed = new ArrayList<>(partitions);
        for (int partition = 0; partition < partitions; partition++) placed.add(placeOne(replicas));
        return placed;
    }

    private List<Integer> placeOne(int replicas) {
        List<Candidate> left = new ArrayList<>(candidates);
        List<Integer> chosen = new ArrayList<>(replicas);
        Set<@Nullable String> racks = new HashSet<>();
        while (chosen.size() < replicas) {
            Candidate next = least(left, chosen.isEmpty() ? LEADER : follower(racks));
            left.remove(next);
            chosen.add(next.node.id());
            racks.add(next.node.rack());
            next.replicas++;
            if (chosen.size() == 1) next.leaderships++;
        }
        return List.copyOf(chosen);
    }

    private static final Comparator<Candidate> LEADER = Comparator.comparing(Candidate::isAway)
            .thenComparing(candidate -> candidate.drained)
            .thenComparingInt(Candidate::leaderships)
            .thenComparingInt(Candidate::replicas);

    /** A node without a rack counts as a rack of its own. */
    private static Comparator<Candidate> follower(Set<@Nullable String> racks) {
        return Comparator.comparing(Candidate::isAway)
                .thenComparing(candidate -> candidate.drained)
                .thenComparing(candidate -> candidate.node.rack() != null && racks.contains(candidate.node.rack()))
                .thenComparingInt(Candidate::replicas);
    }

    private Candidate least(List<Candidate> from, Comparator<Candidate> order) {
        List<Candidate> equals = new ArrayList<>();
        for (Candidate candidate : from) {
            int compared = equals.isEmpty() ? -1 : order.compare(candidate, equals.get(0));
            if (compared < 0) equals.clear();
            if (compared <= 0) equals.add(candidate);
        }
        return equals.get(random.nextInt(equals.size()));
    }

    private static void count(Map<Integer, Candidate> byId, List<Integer> replicas) {
        for (int position = 0; position < replicas.size(); position++) {
            Candidate candidate = byId.get(replicas.get(position));
            if (candidate == null) continue;
            candidate.replicas++;
            if (position == 0) candidate.leaderships++;
        }
    }

    /** A node with its counts of leaderships and replicas. */
    private static final class Candidate {
        private final NodeImage node;
        private boolean drained;
        private int leaderships;
        private int replicas;

        Candidate(NodeImage node) {
            this.node = Objects.requireNonNull(node);
        }

        boolean isAway() {
            return node.status() != NodeStatus.UP;
        }

        int leaderships() {
            return leaderships;
        }

        int replicas() {
            return replicas;
        }
    }
}
