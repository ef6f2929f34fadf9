package akkord.protocol.services.topic;

import akkord.protocol.config.LiveSettings;
import akkord.protocol.controller.ControllerAccess;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.partition.LocalPartitions;
import akkord.protocol.services.common.LocalLeaders;
import java.time.Duration;

/**
 * The node's services for calls about topics.
 *
 * @param servesWithin how long a response waits until a topic is ready or this node's metadata shows a change
 * @param servesCheckInterval the interval at which the partitions are polled meanwhile
 */
public record TopicContext(
        int nodeId,
        LocalPartitions partitions,
        MetadataCache metadata,
        ControllerAccess controller,
        LocalLeaders leaders,
        LiveSettings settings,
        Duration servesWithin,
        Duration servesCheckInterval) {}
