package akkord.protocol.services.backup;

import akkord.protocol.controller.ControllerAccess;
import akkord.protocol.group.GroupAccess;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.partition.LocalPartitions;
import akkord.protocol.services.common.LocalLeaders;
import akkord.protocol.share.ShareOffsets;
import akkord.protocol.transaction.TransactionAccess;
import java.util.function.Predicate;

/**
 * The node's services for backups.
 *
 * @param isCompacted decides by a topic's effective settings
 */
public record BackupContext(
        int nodeId,
        MetadataCache metadata,
        ControllerAccess controller,
        LocalPartitions partitions,
        LocalLeaders leaders,
        GroupAccess groups,
        ShareOffsets shares,
        TransactionAccess transactions,
        Predicate<TopicImage> isCompacted) {}
