package akkord.actors.transaction.core;

import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.transaction.DirectoryEntry;
import akkord.protocol.transaction.TransactionMarker;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** The effects of a request. They run in order, after all events have been persisted. */
public sealed interface TransactionEffect {

    record Persist(TransactionEvent event) implements TransactionEffect {}

    /** @param to called once; must not block */
    record Answer<R>(Consumer<R> to, R reply) implements TransactionEffect {

        public void give() {
            to.accept(reply);
        }
    }

    /** Send the end marker to these participants, and pass any replies to {@link TransactionCore#markersAnswered}. */
    record SendMarkers(TransactionMarker marker, List<TopicIdPartition> partitions, List<String> groups)
            implements TransactionEffect {}

    /**
     * Request an unused producer id from the controller, and pass the result, even a failure, to {@link
     * TransactionCore#producerIdAnswered}.
     */
    record AskProducerId() implements TransactionEffect {}

    /** Send the entry to the directory, and pass its confirmation to {@link TransactionCore#announced}. */
    record Announce(DirectoryEntry entry) implements TransactionEffect {}

    /** A line for the cluster log. */
    record Tell(String kind, String message, Map<String, String> details) implements TransactionEffect {}
}
