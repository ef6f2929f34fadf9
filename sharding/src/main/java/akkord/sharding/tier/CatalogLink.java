package akkord.sharding.tier;

import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.cluster.sharding.typed.HashCodeMessageExtractor;
import akka.cluster.sharding.typed.javadsl.ClusterSharding;
import akka.cluster.sharding.typed.javadsl.Entity;
import akka.cluster.sharding.typed.javadsl.EntityTypeKey;
import akkord.actors.tier.CatalogCommand;
import akkord.actors.tier.CatalogKeeper;
import akkord.actors.tier.Catalogs;
import akkord.protocol.domain.ErrorCode;
import akkord.sharding.group.EntityAsks;
import akkord.sharding.group.FirstUse;
import akkord.sharding.group.GroupSharding;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The entity type {@code tier}, hosted on the nodes with the role {@code controller}, and the way to its entities. Thread-safe. */
public final class CatalogLink implements Catalogs {

    private static final EntityTypeKey<CatalogCommand> KEEPERS = EntityTypeKey.create(CatalogCommand.class, "tier");

    /** Must never change: it determines a catalog's shard. */
    private static final int SHARDS = 12;

    private final ActorSystem<?> system;
    private final Duration answerWithin;
    private final Supplier<Set<String>> persistenceIds;
    private final FirstUse region = new FirstUse(this::startRegion);
    private final EntityAsks asks;

    /** @param persistenceIds all ids with data in the journal, as far as this node knows */
    public CatalogLink(ActorSystem<?> system, Duration answerWithin, Supplier<Set<String>> persistenceIds) {
        this.system = system;
        this.answerWithin = answerWithin;
        this.persistenceIds = persistenceIds;
        this.asks = new EntityAsks(
                system,
                region,
                new EntityAsks.Errors(ErrorCode.COORDINATOR_NOT_AVAILABLE, "the keeper of the remote segments"));
    }

    /** Starts the shard region without a request, because other nodes need it: the oldest node allocates all shards. */
    public void start() {
        region.begin();
    }

    private void startRegion() {
        if (CoordinatedShutdown.get(system).getShutdownReason().isPresent())
            throw new IllegalStateException("the node stops");
        ClusterSharding.get(system)
                .init(Entity.of(
                                KEEPERS,
                                entity -> CatalogKeeper.create(entity.getEntityId(), self -> entity.getShard()
                                        .tell(new ClusterSharding.Passivate<>(self))))
                        .withRole("controller")
                        .withEntityProps(GroupSharding.JOURNAL_DISPATCHER)
                        .withMessageExtractor(new HashCodeMessageExtractor<>(SHARDS))
                        .withStopMessage(CatalogCommand.Stop.STOP));
    }

    @Override
    public CompletionStage<CatalogCommand.Reply> ask(
            String catalogId, Function<ActorRef<CatalogCommand.Reply>, CatalogCommand> command) {
        return asks.ask(() -> ClusterSharding.get(system).entityRefFor(KEEPERS, catalogId), answerWithin, command);
    }

    @Override
    public Set<String> stored() {
        return persistenceIds.get().stream()
                .filter(id -> id.startsWith(CatalogKeeper.PREFIX))
                .map(id -> id.substring(CatalogKeeper.PREFIX.length()))
                .collect(Collectors.toSet());
    }

    /** See {@link EntityAsks#stop}. */
    public void stop() {
        asks.stop();
    }
}
