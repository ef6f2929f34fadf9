package akkord.sharding.transaction;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.cluster.sharding.typed.HashCodeMessageExtractor;
import akka.cluster.sharding.typed.javadsl.ClusterSharding;
import akka.cluster.sharding.typed.javadsl.Entity;
import akka.cluster.sharding.typed.javadsl.EntityContext;
import akka.cluster.sharding.typed.javadsl.EntityTypeKey;
import akkord.protocol.transaction.TransactionCommand;
import akkord.protocol.transaction.TransactionDirectoryCommand;
import akkord.sharding.group.GroupSharding;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The entity types {@code transaction} and {@code transaction-directory}, hosted on the nodes with the role {@code
 * controller}. The number of shards is fixed, because the shard coordinator stores all allocations in one value
 * (decision 3).
 */
public final class TransactionSharding {

    static final EntityTypeKey<TransactionCommand> TRANSACTIONS =
            EntityTypeKey.create(TransactionCommand.class, "transaction");
    static final EntityTypeKey<TransactionDirectoryCommand> DIRECTORIES =
            EntityTypeKey.create(TransactionDirectoryCommand.class, "transaction-directory");

    /** Must never change: it determines a transactional id's shard. */
    private static final int SHARDS = 48;

    private static final HashCodeMessageExtractor<TransactionCommand> EXTRACTOR =
            new HashCodeMessageExtractor<>(SHARDS);

    /** Must never change: it determines a transactional id's directory. */
    static final int DIRECTORY_COUNT = 8;

    private static final String ROLE = "controller";

    private static final String PREFIX = "t";

    private TransactionSharding() {}

    /** Creates the coordinator of a transactional id, which calls {@code passivate} to have itself stopped. */
    @FunctionalInterface
    public interface Coordinator {
        Behavior<TransactionCommand> create(String transactionalId, Consumer<ActorRef<TransactionCommand>> passivate);
    }

    /**
     * Starts the shard regions. They host coordinators and directories if this node has the role, and only route
     * otherwise.
     */
    public static void start(
            ActorSystem<?> system,
            Coordinator coordinator,
            Function<String, Behavior<TransactionDirectoryCommand>> directory) {
        ClusterSharding sharding = ClusterSharding.get(system);
        sharding.init(Entity.of(
                        TRANSACTIONS,
                        context -> coordinator.create(transactionalIdOf(context.getEntityId()), passivation(context)))
                .withRole(ROLE)
                .withEntityProps(GroupSharding.JOURNAL_DISPATCHER)
                .withMessageExtractor(EXTRACTOR)
                .withStopMessage(TransactionCommand.Stop.STOP));
        sharding.init(Entity.of(DIRECTORIES, context -> directory.apply(context.getEntityId()))
                .withRole(ROLE)
                .withEntityProps(GroupSharding.JOURNAL_DISPATCHER)
                .withMessageExtractor(new HashCodeMessageExtractor<>(DIRECTORY_COUNT))
                .withStopMessage(TransactionDirectoryCommand.Stop.STOP));
    }

    private static Consumer<ActorRef<TransactionCommand>> passivation(EntityContext<TransactionCommand> context) {
        return self -> context.getShard().tell(new ClusterSharding.Passivate<>(self));
    }

    /** Adds a prefix, because a requested id may be empty but an entity id may not. */
    static String entityOf(String transactionalId) {
        return PREFIX + transactionalId;
    }

    private static String transactionalIdOf(String entityId) {
        return entityId.substring(PREFIX.length());
    }

    /** The shard of a transactional id's coordinator. */
    static String shardOf(String transactionalId) {
        return EXTRACTOR.shardId(entityOf(transactionalId));
    }

    /** Which directory lists a transactional id. */
    static String directoryOf(String transactionalId) {
        return Integer.toString(Math.floorMod(transactionalId.hashCode(), DIRECTORY_COUNT));
    }
}
