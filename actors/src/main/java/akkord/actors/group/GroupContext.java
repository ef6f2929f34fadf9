package akkord.actors.group;

import akka.actor.typed.ActorRef;
import akkord.actors.group.core.GroupLimits;
import akkord.protocol.config.GroupConfigs;
import akkord.protocol.event.ClusterEvents;
import akkord.protocol.group.DirectoryCommand;
import akkord.protocol.group.streams.TopicMaker;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.share.ShareKey;
import akkord.protocol.transaction.TransactionAccess;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The dependencies shared by a node's group coordinators.
 *
 * @param clock epoch milliseconds, monotonic while the node runs
 * @param forgetShare tells the keeper of a share-partition to delete its state
 * @param metadata this node's view of the cluster
 * @param configs the per-group settings
 * @param directory sends a command to the directory of the named group
 * @param wakings counts the activations of this node's groups
 * @param transactions verifies transactional offset commits
 * @param topics creates the internal topics of Kafka Streams applications
 * @param replies sends a reply, which may exceed a frame between nodes
 */
public record GroupContext(
        int nodeId,
        GroupLimits limits,
        GroupSettings settings,
        ClusterEvents events,
        LongSupplier clock,
        BiConsumer<String, DirectoryCommand> directory,
        Consumer<ShareKey> forgetShare,
        Supplier<MetadataImage> metadata,
        GroupConfigs configs,
        WakeCounts wakings,
        Supplier<TransactionAccess> transactions,
        TopicMaker topics,
        BiConsumer<ActorRef<Object>, Object> replies) {

    /** A context that creates no topics for Kafka Streams, and sends every reply in one message. */
    public GroupContext(
            int nodeId,
            GroupLimits limits,
            GroupSettings settings,
            ClusterEvents events,
            LongSupplier clock,
            BiConsumer<String, DirectoryCommand> directory,
            Consumer<ShareKey> forgetShare,
            Supplier<MetadataImage> metadata,
            GroupConfigs configs,
            WakeCounts wakings,
            Supplier<TransactionAccess> transactions) {
        this(
                nodeId,
                limits,
                settings,
                events,
                clock,
                directory,
                forgetShare,
                metadata,
                configs,
                wakings,
                transactions,
                TopicMaker.NONE,
                ActorRef::tell);
    }
}
