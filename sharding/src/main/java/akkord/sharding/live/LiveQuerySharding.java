package akkord.sharding.live;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.sharding.typed.HashCodeMessageExtractor;
import akka.cluster.sharding.typed.javadsl.ClusterSharding;
import akka.cluster.sharding.typed.javadsl.Entity;
import akka.cluster.sharding.typed.javadsl.EntityTypeKey;
import akkord.protocol.services.sql.live.NamedQueries;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The entity type {@code live-query}, hosted on all nodes. An entity runs its query for as long as it lives. Every node wakes all
 * queries at an interval, which starts those that are new, resumed, or whose node is lost.
 */
public final class LiveQuerySharding {

    private static final Logger LOG = LoggerFactory.getLogger(LiveQuerySharding.class);

    /** Its messages are the names of {@link Message}s, since strings need no serializer of their own. */
    private static final EntityTypeKey<String> QUERIES = EntityTypeKey.create(String.class, "live-query");

    /** Must never change: it determines a query's shard. Only shards with a query are allocated, so most have one. */
    private static final int SHARDS = 251;

    private enum Message {
        WAKE,
        STOP
    }

    private LiveQuerySharding() {}

    /** Call it once, when the cluster has had a named live query. */
    public static void start(ActorSystem<?> system, NamedQueries queries) {
        ClusterSharding sharding = ClusterSharding.get(system);
        sharding.init(Entity.of(QUERIES, entity -> running(queries, entity.getEntityId()))
                .withMessageExtractor(new HashCodeMessageExtractor<>(SHARDS))
                .withStopMessage(Message.STOP.name()));
        Duration interval = system.settings().config().getDuration("akkord.sql.live.wake-interval");
        AtomicBoolean isListing = new AtomicBoolean();
        Runnable wakeAll = () -> {
            if (isListing.getAndSet(true)) return;
            queries.running().whenComplete((names, failure) -> {
                isListing.set(false);
                if (failure != null) LOG.debug("cannot list the live queries now: {}", failure.toString());
                else names.forEach(name -> sharding.entityRefFor(QUERIES, name).tell(Message.WAKE.name()));
            });
        };
        system.scheduler().scheduleWithFixedDelay(Duration.ZERO, interval, wakeAll, system.executionContext());
    }

    private static Behavior<String> running(NamedQueries queries, String name) {
        return Behaviors.setup(context -> {
            var self = context.getSelf();
            Runnable stop = queries.start(name, () -> self.tell(Message.STOP.name()));
            return Behaviors.receive(String.class)
                    .onMessageEquals(Message.STOP.name(), Behaviors::stopped)
                    .onMessageEquals(Message.WAKE.name(), Behaviors::same)
                    .onSignal(PostStop.class, stopped -> {
                        stop.run();
                        return Behaviors.same();
                    })
                    .build();
        });
    }
}
