package akkord.sharding.group;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.cluster.sharding.typed.HashCodeMessageExtractor;
import akka.cluster.sharding.typed.javadsl.ClusterSharding;
import akka.cluster.sharding.typed.javadsl.Entity;
import akka.cluster.sharding.typed.javadsl.EntityContext;
import akka.cluster.sharding.typed.javadsl.EntityTypeKey;
import akkord.protocol.group.DirectoryCommand;
import akkord.protocol.group.GroupCommand;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The entity types {@code group} and {@code group-directory}, hosted on the nodes with the role {@code controller}. The
 * number of shards is fixed, because the shard coordinator stores all allocations in one value (decision 3).
 */
public final class GroupSharding {

    static final EntityTypeKey<GroupCommand> GROUPS = EntityTypeKey.create(GroupCommand.class, "group");
    static final EntityTypeKey<DirectoryCommand> DIRECTORIES =
            EntityTypeKey.create(DirectoryCommand.class, "group-directory");

    /** Must never change: it determines a group's shard. */
    private static final int SHARDS = 48;

    private static final HashCodeMessageExtractor<GroupCommand> EXTRACTOR = new HashCodeMessageExtractor<>(SHARDS);

    /** Must never change: it determines a group's directory. */
    static final int DIRECTORY_COUNT = 8;

    static final String ROLE = "controller";

    /** The dispatcher of actors that persist often and never block. */
    public static final DispatcherSelector JOURNAL_DISPATCHER =
            DispatcherSelector.fromConfig("akkord.journal-dispatcher");

    private static final String PREFIX = "g";

    private GroupSharding() {}

    /** Creates the coordinator of a group, which calls {@code passivate} to have itself stopped. */
    @FunctionalInterface
    public interface Coordinator {
        Behavior<GroupCommand> create(String group, Consumer<ActorRef<GroupCommand>> passivate);
    }

    /**
     * Starts the shard regions. They host coordinators and directories if this node has the role, and only route
     * otherwise.
     */
    public static void start(
            ActorSystem<?> system, Coordinator coordinator, Function<String, Behavior<DirectoryCommand>> directory) {
        ClusterSharding sharding = ClusterSharding.get(system);
        sharding.init(
                Entity.of(GROUPS, context -> coordinator.create(groupOf(context.getEntityId()), passivation(context)))
                        .withRole(ROLE)
                        .withEntityProps(JOURNAL_DISPATCHER)
                        .withMessageExtractor(EXTRACTOR)
                        .withStopMessage(GroupCommand.Stop.STOP));
        sharding.init(Entity.of(DIRECTORIES, context -> directory.apply(context.getEntityId()))
                .withRole(ROLE)
                .withEntityProps(JOURNAL_DISPATCHER)
                .withMessageExtractor(new HashCodeMessageExtractor<>(DIRECTORY_COUNT))
                .withStopMessage(DirectoryCommand.Stop.STOP));
    }

    private static Consumer<ActorRef<GroupCommand>> passivation(EntityContext<GroupCommand> context) {
        return self -> context.getShard().tell(new ClusterSharding.Passivate<>(self));
    }

    /** Adds a prefix, because a group's name may be empty but an entity id may not. */
    static String entityOf(String group) {
        return PREFIX + group;
    }

    /** The shard of a group's coordinator. */
    static String shardOf(String group) {
        return EXTRACTOR.shardId(entityOf(group));
    }

    private static String groupOf(String entityId) {
        return entityId.substring(PREFIX.length());
    }

    public static boolean isListedBy(String group, String directory) {
        return directoryOf(group).equals(directory);
    }

    /** Which directory lists a group. */
    static String directoryOf(String group) {
        return Integer.toString(Math.floorMod(group.hashCode(), DIRECTORY_COUNT));
    }
}
