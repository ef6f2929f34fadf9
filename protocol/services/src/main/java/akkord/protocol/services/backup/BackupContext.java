package akkord.protocol.services.backup;

import akkord.protocol.config.LiveSettings;
import akkord.protocol.controller.ControllerAccess;
import akkord.protocol.group.GroupAccess;
import akkord.protocol.grpc.v1.BackupsClient;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.partition.LocalPartitions;
import akkord.protocol.queue.keeper.KeeperAccess;
import akkord.protocol.services.access.PeerClients;
import akkord.protocol.services.common.LocalLeaders;
import akkord.protocol.services.group.OffsetEpochs;
import akkord.protocol.services.security.AuditTopic;
import akkord.protocol.services.security.SecurityCopies;
import akkord.protocol.share.ShareOffsets;
import akkord.protocol.transaction.TransactionAccess;
import java.util.function.Predicate;

/**
 * The node's services for backups.
 *
 * @param requestBytesMax the most bytes of batches in one request of a restore
 * @param isCompacted whether a topic needs the hold on compaction: it is compacted, or is a queue, which deletes settled messages
 */
public record BackupContext(
        int nodeId,
        MetadataCache metadata,
        ControllerAccess controller,
        LocalPartitions partitions,
        LocalLeaders leaders,
        GroupAccess groups,
        OffsetEpochs epochs,
        ShareOffsets shares,
        TransactionAccess transactions,
        KeeperAccess queues,
        PeerClients<BackupsClient> peers,
        SecurityCopies security,
        AuditTopic audit,
        int requestBytesMax,
        Predicate<TopicImage> isCompacted,
        LiveSettings settings) {}
