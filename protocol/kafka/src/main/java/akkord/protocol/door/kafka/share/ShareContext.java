package akkord.protocol.door.kafka.share;

import akkord.protocol.config.BrokerSettings;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.kafka.handler.NodeState;
import akkord.protocol.group.GroupAccess;
import akkord.protocol.share.ShareAccess;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The node's services for share group requests. */
public interface ShareContext extends NodeState {

    /** The coordinators of consumer groups, wherever they run. */
    GroupAccess groups();

    /** The keepers of share-partitions, wherever they run. */
    ShareAccess shares();

    /** This node's settings from its file; dynamic ones are in the metadata. */
    BrokerSettings settings();

    /** Asks the partitions' leaders, on any node. Leaves out the partitions whose leader does not answer. */
    default CompletionStage<Map<TopicPartition, Long>> highWatermarks(List<TopicPartition> partitions) {
        return CompletableFuture.completedFuture(Map.of());
    }
}
