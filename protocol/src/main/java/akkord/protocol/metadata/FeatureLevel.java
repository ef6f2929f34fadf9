package akkord.protocol.metadata;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The number that says which {@link Feature}s a cluster uses. From {@link #SERVED_MIN} on it grows only when an operator asks, so that
 * nodes can go back to an older version until then. It never falls. The controller keeps it with each node's registration.
 */
public final class FeatureLevel {

    /** The feature's name for Kafka's clients and tools. */
    public static final String NAME = "akkord.version";

    /** The level of Akkord 0.1.0. */
    public static final int FIRST = 1;

    /** The level of Akkord 0.4.0, and the lowest at which this build serves. A cluster below it is migrated when it starts. */
    public static final int SERVED_MIN = 5;

    /** The highest that this build knows. A new cluster begins at it. */
    public static final int NEWEST = 6;

    private FeatureLevel() {}

    /** The level of the cluster with these nodes, including those that are down. */
    public static int inUse(Collection<NodeImage> nodes) {
        if (nodes.isEmpty()) return NEWEST;
        int lowest = Integer.MAX_VALUE;
        for (NodeImage node : nodes) lowest = Math.min(lowest, node.featureLevel());
        return lowest;
    }

    /** Why the cluster of these nodes cannot go to that level now; nothing if it can, or is there. */
    public static Optional<Refusal> upgradeRefusal(Collection<NodeImage> nodes, int wanted) {
        return obstacle(nodes, wanted).map(sentence -> new Refusal(ErrorCode.INVALID_UPDATE_VERSION, sentence));
    }

    private static Optional<String> obstacle(Collection<NodeImage> nodes, int wanted) {
        int present = inUse(nodes);
        if (wanted == present) return Optional.empty();
        if (wanted < present)
            return Optional.of("the cluster is at feature level " + present
                    + ", which cannot be lowered: older versions cannot read what it has stored");
        if (wanted > NEWEST)
            return Optional.of("this version of Akkord knows feature levels up to " + NEWEST + ", not " + wanted);
        List<Integer> older = ids(nodes, node -> node.featureLevelMax() < wanted);
        if (!older.isEmpty())
            return Optional.of("feature level " + wanted + " is not known to " + named(older)
                    + ": start every node with the newer version of Akkord first");
        // A node that is down may be in the middle of a downgrade.
        List<Integer> away = ids(nodes, node -> node.status() != NodeStatus.UP);
        if (away.isEmpty()) return Optional.empty();
        return Optional.of("every node must be up for an upgrade: start " + named(away)
                + ", or remove what is gone for good with `akkord cluster remove-node`");
    }

    private static List<Integer> ids(Collection<NodeImage> nodes, Predicate<NodeImage> which) {
        return nodes.stream().filter(which).map(NodeImage::id).sorted().toList();
    }

    private static String named(List<Integer> ids) {
        return (ids.size() == 1 ? "node " : "nodes ")
                + ids.stream().map(String::valueOf).collect(Collectors.joining(", "));
    }

    /** The error message for a cluster below {@link #SERVED_MIN} whose nodes run different versions. */
    public static String needsFullStop(int olderNode, int newerNode) {
        return "node " + olderNode + " runs an older version of Akkord than node " + newerNode
                + ", and a cluster below feature level " + SERVED_MIN + " cannot be upgraded node by node:"
                + " stop all nodes, then start them all with the newer version";
    }

    /** The error message for a node that does not support the cluster's level. */
    public static String tooOld(int node, int levelMax, int clusterLevel) {
        return "the cluster is at feature level " + clusterLevel + ", and node " + node + " knows levels up to "
                + levelMax + ": start it with a newer version of Akkord";
    }
}
