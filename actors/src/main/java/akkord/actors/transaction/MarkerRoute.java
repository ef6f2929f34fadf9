package akkord.actors.transaction;

import akka.actor.typed.ActorRef;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.transaction.MarkersAnswered;
import akkord.protocol.transaction.TransactionMarker;
import java.util.List;

/** Routes transaction markers to partitions and groups on any node. Thread-safe. */
@FunctionalInterface
public interface MarkerRoute {

    /**
     * Sends the marker to all participants in parallel.
     *
     * @param replyTo may receive several partial replies, or none if a message or a node is lost
     */
    void send(
            TransactionMarker marker,
            List<TopicIdPartition> partitions,
            List<String> groups,
            ActorRef<MarkersAnswered> replyTo);
}
