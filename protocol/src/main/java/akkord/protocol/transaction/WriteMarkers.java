package akkord.protocol.transaction;

import akka.actor.typed.ActorRef;
import akkord.protocol.domain.TopicIdPartition;
import java.util.List;

/**
 * Asks a node to write a transaction's marker to these partitions, which it leads.
 *
 * @param withinMillis the node replies after this time even if some partitions have not answered
 */
public record WriteMarkers(
        TransactionMarker marker,
        List<TopicIdPartition> partitions,
        long withinMillis,
        ActorRef<MarkersAnswered> replyTo)
        implements TransactionMessage {}
