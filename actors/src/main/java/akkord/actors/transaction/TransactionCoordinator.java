package akkord.actors.transaction;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.persistence.typed.PersistenceId;
import akkord.actors.gather.Gatherer;
import akkord.actors.gather.Journaled;
import akkord.protocol.transaction.MarkersAnswered;
import akkord.protocol.transaction.TransactionCommand;
import akkord.protocol.transaction.TransactionDirectoryCommand;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Creates the coordinator actor of one transactional id. Commands are queued while {@link PersistentTransaction}
 * writes.
 */
public final class TransactionCoordinator {

    /** The entity type, and the prefix of a transactional id's persistence id. */
    public static final String TYPE = "transaction";

    private static final Gatherer.Kinds<TransactionCommand> KINDS = new Gatherer.Kinds<>(
            TransactionCommand.class,
            Set.of(
                    MarkersAnswered.class,
                    PersistentTransaction.ProducerIdAnswered.class,
                    TransactionDirectoryCommand.Announced.class),
            TransactionCommand.Stop.STOP);

    private TransactionCoordinator() {}

    static String persistenceId(String transactionalId) {
        return TYPE + "|" + transactionalId;
    }

    /** @param passivate asks the shard to send {@link TransactionCommand.Stop} to this actor */
    public static Behavior<TransactionCommand> create(
            TransactionContext context, String transactionalId, Consumer<ActorRef<TransactionCommand>> passivate) {
        Gatherer.Bounds bounds = new Gatherer.Bounds(
                context.settings().waitingMax(),
                context.settings().commandsPerWriteMax(),
                context.settings().stopTimeout());
        return Journaled.create(
                PersistenceId.ofUniqueId(persistenceId(transactionalId)),
                context.settings().snapshotEvery(),
                KINDS,
                bounds,
                CoordinatorStopRefusals::refuse,
                self -> new PersistentTransaction(
                        self,
                        context,
                        transactionalId,
                        () -> passivate.accept(self.ref().narrow())));
    }
}
