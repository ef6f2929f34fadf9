package akkord.protocol.services.topic;

import akkord.protocol.config.LiveSettings;
import akkord.protocol.controller.ControllerAccess;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.partition.LocalPartitions;
import akkord.protocol.services.common.LocalLeaders;
import java.time.Duration;

/**
 * What calls about topics need of their node.
 *
 * @param servesWithin how long a client is kept waiting until a topic serves, or this node shows a change
 * @param servesCheckInterval between two looks at the partitions meanwhile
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
