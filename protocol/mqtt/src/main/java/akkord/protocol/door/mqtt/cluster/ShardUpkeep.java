package akkord.protocol.door.mqtt.cluster;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akkord.protocol.domain.TopicId;
import akkord.protocol.door.mqtt.shard.HeldShards;
import akkord.protocol.door.mqtt.shard.Shard;
import akkord.protocol.door.mqtt.state.Reaper;
import akkord.protocol.door.mqtt.state.Shards;
import akkord.protocol.door.mqtt.state.StateKey;
import akkord.protocol.grpc.v1.MqttNode;
import akkord.protocol.metadata.InternalTopics;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.TopicImage;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The actor that loads and drops this node's shards, and runs the periodic jobs for them. The next sweep repeats a job that has failed. */
final class ShardUpkeep extends AbstractBehavior<ShardUpkeep.Command> {

    sealed interface Command {}

    enum Signal implements Command {
        /** The sweep interval has passed. */
        SWEEP,
        /** The nodes or the loaded shards have changed. */
        REASSIGN,
        /** The totals are needed before the next sweep. */
        COUNT
    }

    record Stop(ActorRef<Boolean> replyTo) implements Command {}

    private record Ended(Job job, @Nullable Throwable failure) implements Command {}

    private enum Job {
        ANNOUNCE,
        SAVE,
        STORE_PARTITION_COUNTS,
        COUNT
    }

    /** @param count gathers the totals of all shards, and passes them on */
    record Context(
            MetadataCache metadata,
            StateStore state,
            LiveNodes nodes,
            HeldShards held,
            RetainedSaves saves,
            IntFunction<Reaper> reapers,
            ActorRef<SessionUpkeep.Command> sessions,
            Supplier<CompletionStage<?>> count) {}

    private static final Logger LOG = LoggerFactory.getLogger(ShardUpkeep.class);

    /** A cache that fails again, as on a full disk, is loaded anew only after so many sweeps. */
    private static final int SWEEPS_PER_RELOAD = 10;

    private final Context node;
    private final Set<Job> running = EnumSet.noneOf(Job.class);
    /** The ids of the internal topics from which the shards were loaded. */
    private List<TopicId> topics = List.of();

    private boolean isCountDue;
    private long sweepsUntilReload;

    private ShardUpkeep(ActorContext<Command> actor, Context node) {
        super(actor);
        this.node = node;
    }

    static Behavior<Command> create(Context node) {
        return Behaviors.supervise(Behaviors.<Command>setup(actor -> new ShardUpkeep(actor, node)))
                .onFailure(SupervisorStrategy.resume());
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessageEquals(Signal.SWEEP, this::onSweep)
                .onMessageEquals(Signal.REASSIGN, this::onReassign)
                .onMessageEquals(Signal.COUNT, this::onCount)
                .onMessage(Ended.class, this::onEnded)
                .onMessage(Stop.class, this::onStop)
                .build();
    }

    private Behavior<Command> onSweep() {
        if (--sweepsUntilReload < 0 && node.held().hasFailed()) {
            sweepsUntilReload = SWEEPS_PER_RELOAD;
            node.held().dropAll();
        }
        onReassign();
        if (!node.state().isLoaded()) return this;
        List<Shard> loaded = Shards.SPREAD.stream()
                .flatMap(number -> Stream.ofNullable(node.held().get(number)))
                .toList();
        start(Job.SAVE, () -> node.saves().save(loaded, node.nodes()::holds));
        start(Job.STORE_PARTITION_COUNTS, () -> node.state()
                .storePartitionCounts(node.metadata().image()));
        start(Job.COUNT, node.count());
        for (Shard shard : loaded) {
            if (!node.nodes().holds(shard.number())) continue;
            Reaper reaper = node.reapers().apply(shard.number());
            shard.withSessions(table -> table.due(reaper, System.currentTimeMillis(), SessionUpkeep.TASKS_MAX))
                    .forEach(clientId -> node.sessions().tell(new SessionUpkeep.Review(clientId)));
        }
        return this;
    }

    /** A starting node announces itself when it has its shards, so that the other nodes, if any run, serve them until then. */
    private Behavior<Command> onReassign() {
        StateStore state = node.state();
        List<TopicImage> present = Stream.of(MqttTopics.STATE, MqttTopics.RETAINED)
                .flatMap(name -> node.metadata().image().topic(name).stream())
                .filter(InternalTopics::includes)
                .toList();
        List<TopicId> ids = present.stream().map(TopicImage::id).toList();
        if (!ids.equals(topics) || !state.isLoaded()) node.held().dropAll();
        topics = ids;
        if (!state.isLoaded()) return this;
        Set<Integer> wanted = node.nodes().reassign();
        ActorRef<Command> self = getContext().getSelf();
        boolean hasAll =
                node.held().hold(wanted, shard -> hasLeaders(present, shard), () -> self.tell(Signal.REASSIGN));
        MqttNode own = node.nodes().self();
        if ((hasAll || !node.nodes().anyServes()) && !state.nodes().contains(own))
            start(
                    Job.ANNOUNCE,
                    () -> state.update(List.of(StateKey.node(own.getId()).set(own))));
        return this;
    }

    private Behavior<Command> onCount() {
        isCountDue = running.contains(Job.COUNT);
        start(Job.COUNT, node.count());
        return this;
    }

    private Behavior<Command> onEnded(Ended ended) {
        running.remove(ended.job());
        Throwable failure = ended.failure();
        if (failure != null) LOG.debug("MQTT's job {} has failed", ended.job(), failure);
        return isCountDue ? onCount() : this;
    }

    private Behavior<Command> onStop(Stop stop) {
        node.held().dropAll();
        stop.replyTo().tell(true);
        return Behaviors.ignore();
    }

    private void start(Job job, Supplier<CompletionStage<?>> work) {
        if (!running.add(job)) return;
        getContext()
                .pipeToSelf(
                        CompletableFuture.completedFuture(job)
                                .thenCompose(own -> work.get().thenApply(done -> own)),
                        (done, failure) -> new Ended(job, failure));
    }

    private static boolean hasLeaders(List<TopicImage> topics, int shard) {
        return topics.stream()
                .allMatch(topic -> shard >= topic.partitions().size()
                        || topic.partitions().get(shard).hasLeader());
    }
}
