package akkord.actors.queue;

import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.queue.keeper.KeeperChores;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The dependencies shared by a node's queue keepers.
 *
 * @param clock the wall clock, in milliseconds, because the times of delays and expiry come from clients and other nodes
 * @param chores completes when the node's services exist
 */
public record QueueContext(
        QueueSettings settings,
        Supplier<MetadataImage> metadata,
        LongSupplier clock,
        Supplier<CompletionStage<KeeperChores>> chores) {}
