package akkord.protocol.event;

import java.util.Map;

/**
 * One line of the cluster log.
 *
 * @param node the node that observed the event
 * @param kind for example {@code leader-elected}; see cluster.proto
 * @param message the text of the line
 * @param details the affected topic, partition or node, as keys and values
 */
public record ClusterEvent(long timestampMillis, int node, String kind, String message, Map<String, String> details) {

    public ClusterEvent {
        details = Map.copyOf(details);
    }
}
