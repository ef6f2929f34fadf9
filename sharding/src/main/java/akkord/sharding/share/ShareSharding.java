package akkord.sharding.share;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.cluster.sharding.typed.HashCodeMessageExtractor;
import akka.cluster.sharding.typed.javadsl.ClusterSharding;
import akka.cluster.sharding.typed.javadsl.Entity;
import akka.cluster.sharding.typed.javadsl.EntityContext;
import akka.cluster.sharding.typed.javadsl.EntityTypeKey;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.share.ShareCommand;
import akkord.protocol.share.ShareKey;
import akkord.sharding.group.GroupSharding;
import java.util.function.Consumer;

/**
 * The entity type {@code share}, hosted on the nodes with the role {@code controller}. The number of shards is fixed,
 * because the shard coordinator stores all allocations in one value (decision 3).
 */
public final class ShareSharding {

    static final EntityTypeKey<ShareCommand> SHARES = EntityTypeKey.create(ShareCommand.class, "share");

    /** Must never change: it determines a share-partition's shard. */
    private static final int SHARDS = 48;

    private static final String ROLE = "controller";

    /** Cannot occur in a topic id or a number. A group's name may contain it, and so comes last. */
    private static final char SEPARATOR = '|';

    private ShareSharding() {}

    /** Creates the keeper of a share-partition, which calls {@code passivate} to have itself stopped. */
    @FunctionalInterface
    public interface Keeper {
        Behavior<ShareCommand> create(ShareKey key, Consumer<ActorRef<ShareCommand>> passivate);
    }

    /** Starts the shard region. It hosts keepers if this node has the role, and only routes otherwise. */
    public static void start(ActorSystem<?> system, Keeper keeper) {
        ClusterSharding.get(system)
                .init(Entity.of(SHARES, context -> keeper.create(keyOf(context.getEntityId()), passivation(context)))
                        .withRole(ROLE)
                        .withEntityProps(GroupSharding.JOURNAL_DISPATCHER)
                        .withMessageExtractor(new HashCodeMessageExtractor<>(SHARDS))
                        .withStopMessage(ShareCommand.Stop.STOP));
    }

    private static Consumer<ActorRef<ShareCommand>> passivation(EntityContext<ShareCommand> context) {
        return self -> context.getShard().tell(new ClusterSharding.Passivate<>(self));
    }

    static String entityOf(ShareKey key) {
        return key.partition().topic().toString() + SEPARATOR + key.partition().partition() + SEPARATOR + key.group();
    }

    static ShareKey keyOf(String entityId) {
        int first = entityId.indexOf(SEPARATOR);
        int second = entityId.indexOf(SEPARATOR, first + 1);
        TopicId topic = TopicId.parse(entityId.substring(0, first));
        int partition = Integer.parseInt(entityId.substring(first + 1, second));
        return new ShareKey(entityId.substring(second + 1), new TopicIdPartition(topic, partition));
    }
}
