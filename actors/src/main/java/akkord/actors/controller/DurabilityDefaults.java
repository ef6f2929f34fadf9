package akkord.actors.controller;

import akkord.protocol.config.BrokerSettings;
import akkord.protocol.config.LiveSettings;
import akkord.protocol.config.MinInSync;
import akkord.protocol.metadata.NodeImage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Resolves the durability settings that elections use, from the topic or the nodes' defaults. {@code
 * min.insync.replicas} may differ between nodes, and each leader uses its own, so the smallest value among a
 * partition's replicas counts. A replica that left while that many were in sync may lack records committed since.
 */
final class DurabilityDefaults {

    private static final String UNCLEAN = "unclean.leader.election.enable";

    private final Map<Integer, Integer> minInSync = new HashMap<>();
    private final int minInSyncOfOthers;
    private final boolean uncleanElection;

    /**
     * @param nodeConfig the dynamic settings, by node id
     * @param settings of the controller's node, used for nodes that did not report a value
     */
    DurabilityDefaults(
            Map<Integer, NodeImage> nodes, Map<Integer, Map<String, String>> nodeConfig, BrokerSettings settings) {
        Map<String, String> all = nodeConfig.getOrDefault(LiveSettings.ALL_NODES, Map.of());
        this.minInSyncOfOthers = number(all, settings.minInsyncReplicas());
        this.uncleanElection = flag(all, settings.flag(UNCLEAN));
        for (NodeImage node : nodes.values()) {
            Integer told = node.minInsyncReplicas();
            int ofAll = told == null ? minInSyncOfOthers : number(all, told);
            minInSync.put(node.id(), number(nodeConfig.getOrDefault(node.id(), Map.of()), ofAll));
        }
    }

    /**
     * The number of in-sync replicas below which no leader of the partition commits.
     *
     * @param topic the topic's own settings
     * @param replicationFactor the replicas without those that a move adds
     */
    int minInSync(Map<String, String> topic, List<Integer> replicas, int replicationFactor) {
        if (topic.containsKey(MinInSync.KEY)) return number(topic, 0);
        int least = Integer.MAX_VALUE;
        for (int node : replicas)
            least = Math.min(least, MinInSync.of(minInSync.getOrDefault(node, minInSyncOfOthers), replicationFactor));
        return least;
    }

    boolean uncleanElection(Map<String, String> topic) {
        return flag(topic, uncleanElection);
    }

    private static int number(Map<String, String> settings, int otherwise) {
        String text = settings.get(MinInSync.KEY);
        return text == null ? otherwise : Integer.parseInt(text.trim());
    }

    private static boolean flag(Map<String, String> settings, boolean otherwise) {
        String text = settings.get(UNCLEAN);
        return text == null ? otherwise : Boolean.parseBoolean(text.trim());
    }
}
