package akkord.sharding.queue;

import akka.actor.typed.ActorSystem;
import akka.cluster.sharding.typed.HashCodeMessageExtractor;
import akka.cluster.sharding.typed.javadsl.ClusterSharding;
import akka.cluster.sharding.typed.javadsl.Entity;
import akka.cluster.sharding.typed.javadsl.EntityTypeKey;
import akkord.actors.queue.QueueContext;
import akkord.actors.queue.QueueKeeper;
import akkord.protocol.domain.TopicId;
import akkord.protocol.queue.keeper.KeeperCommand;
import akkord.sharding.group.GroupSharding;

/** The entity type {@code queue}, hosted on the nodes that have the journal. An entity's id is that of its queue's topic. */
public final class KeeperSharding {

    static final EntityTypeKey<KeeperCommand> KEEPERS = EntityTypeKey.create(KeeperCommand.class, QueueKeeper.TYPE);

    /** Must never change: it determines a keeper's shard. */
    private static final int SHARDS = 48;

    private static final String ROLE = "controller";

    private KeeperSharding() {}

    /** Starts the shard region. It hosts keepers if this node has the role, and only routes otherwise. */
    public static void start(ActorSystem<?> system, QueueContext context) {
        ClusterSharding.get(system)
                .init(Entity.of(
                                KEEPERS,
                                entity -> QueueKeeper.create(
                                        context, TopicId.parse(entity.getEntityId()), self -> entity.getShard()
                                                .tell(new ClusterSharding.Passivate<>(self))))
                        .withRole(ROLE)
                        .withEntityProps(GroupSharding.JOURNAL_DISPATCHER)
                        .withMessageExtractor(new HashCodeMessageExtractor<>(SHARDS))
                        .withStopMessage(KeeperCommand.Stop.STOP));
    }
}
