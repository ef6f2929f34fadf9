package akkord.actors.balance;

import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.NodeStatus;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Tracks since when nodes have been down. Every node keeps one, so the times survive a change of controller. */
public final class NodeHistory {
    private final Map<Integer, Long> awaySinceMillis = new HashMap<>();
    private Map<Integer, Long> epochsOfUp = Map.of();
    private int controller = -1;
    private long changedMillis;

    public void observe(MetadataImage image, long nowMillis) {
        Map<Integer, Long> up = new HashMap<>();
        for (NodeImage node : image.nodes().values()) {
            if (node.status() == NodeStatus.UP) up.put(node.id(), node.epoch());
            else awaySinceMillis.putIfAbsent(node.id(), nowMillis);
        }
        awaySinceMillis
                .keySet()
                .removeIf(node -> up.containsKey(node) || !image.nodes().containsKey(node));
        if (!up.equals(epochsOfUp) || controller != image.controllerNode()) changedMillis = nowMillis;
        epochsOfUp = up;
        controller = image.controllerNode();
    }

    /** When a node last joined or left, or the controller moved. */
    long changedMillis() {
        return changedMillis;
    }

    /** The nodes that have been down for at least {@code millis}; none if that is -1. */
    Set<Integer> awayFor(long millis, long nowMillis) {
        Set<Integer> nodes = new TreeSet<>();
        awaySinceMillis.forEach((node, since) -> {
            if (millis >= 0 && nowMillis - since >= millis) nodes.add(node);
        });
        return nodes;
    }
}
