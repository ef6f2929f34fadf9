package akkord.actors.transaction;

import akkord.actors.transaction.core.TransactionLimits;
import akkord.protocol.event.ClusterEvents;
import akkord.protocol.transaction.TransactionDirectoryCommand;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The dependencies shared by a node's transaction coordinators.
 *
 * @param clock epoch milliseconds, monotonic while the node runs
 * @param producerIds allocates an unused producer id
 * @param directory sends a command to the directory of the named transactional id
 * @param wakeElsewhere starts the next coordinator of the named id
 * @param wakeLater the same after a delay, for a failure that an immediate restart would repeat
 */
public record TransactionContext(
        int nodeId,
        TransactionLimits limits,
        TransactionSettings settings,
        ClusterEvents events,
        LongSupplier clock,
        Supplier<CompletionStage<Long>> producerIds,
        MarkerRoute markers,
        BiConsumer<String, TransactionDirectoryCommand> directory,
        Consumer<String> wakeElsewhere,
        Consumer<String> wakeLater) {}
