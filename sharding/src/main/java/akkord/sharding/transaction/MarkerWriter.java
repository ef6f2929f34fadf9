package akkord.sharding.transaction;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.partition.LocalPartition;
import akkord.protocol.partition.LocalPartitions;
import akkord.protocol.partition.PartitionCommand.EndTransaction;
import akkord.protocol.time.SteadyTime;
import akkord.protocol.transaction.MarkersAnswered;
import akkord.protocol.transaction.WriteMarkers;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes transaction markers to the partitions that this node leads, for coordinators on any node. Thread-safe. */
public final class MarkerWriter {

    /** The name, under {@code /system} on every node, of the actor that receives {@link WriteMarkers}. */
    public static final String NAME = "marker-writer";

    private final LocalPartitions partitions;
    private final MetadataCache metadata;

    public MarkerWriter(LocalPartitions partitions, MetadataCache metadata) {
        this.partitions = partitions;
        this.metadata = metadata;
    }

    public Behavior<WriteMarkers> receive() {
        return Behaviors.receiveMessage(message -> {
            write(message);
            return Behaviors.same();
        });
    }

    void write(WriteMarkers message) {
        Round round = new Round(message);
        long deadlineMillis = SteadyTime.millis() + message.withinMillis();
        for (TopicIdPartition each : message.partitions()) {
            LocalPartition here = find(each);
            if (here == null)
                round.answered(
                        each,
                        new Refusal(ErrorCode.NOT_LEADER_OR_FOLLOWER, "partition " + each + " is not on this node"));
            else
                here.actor()
                        .tell(new EndTransaction(
                                message.marker(), deadlineMillis, ended -> round.answered(each, ended.why())));
        }
    }

    /** Null if the partition is not here, or the local one belongs to a deleted topic of the same name. */
    private @Nullable LocalPartition find(TopicIdPartition partition) {
        String topic = metadata.image().topicNames().get(partition.topic());
        if (topic == null) return null;
        LocalPartition here = partitions.find(new TopicPartition(topic, partition.partition()));
        return here != null && here.view().topicId().equals(partition.topic()) ? here : null;
    }

    /** One request. It is answered once, after all its partitions have responded. */
    private static final class Round {

        private final WriteMarkers message;
        private final List<TopicIdPartition> ended = new ArrayList<>();
        private int open;
        private @Nullable Refusal why;

        Round(WriteMarkers message) {
            this.message = message;
            this.open = message.partitions().size();
        }

        /** Called from the partitions' threads. */
        void answered(TopicIdPartition partition, @Nullable Refusal refusal) {
            synchronized (this) {
                if (refusal == null) ended.add(partition);
                else why = refusal;
                if (--open > 0) return;
            }
            message.replyTo()
                    .tell(new MarkersAnswered(message.marker().transaction(), List.copyOf(ended), List.of(), why));
        }
    }
}
