package akkord.protocol.event;

import akka.NotUsed;
import akka.stream.javadsl.Source;
import java.util.Map;

/** The cluster log. Every event becomes one log line and is sent to all watchers. */
public interface ClusterEvents {

    /** Publishes an event with this node's id and the current time. Never blocks. */
    void tell(String kind, String message, Map<String, String> details);

    /** The last {@code last} events that are remembered, then each new one. A slow watcher misses the oldest. */
    Source<ClusterEvent, NotUsed> watch(int last);
}
