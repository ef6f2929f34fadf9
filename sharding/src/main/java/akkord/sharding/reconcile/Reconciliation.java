package akkord.sharding.reconcile;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.sharding.typed.ShardingEnvelope;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.partition.LocalPartition;
import akkord.protocol.partition.LocalPartitions;
import akkord.protocol.partition.PartitionCommand;
import akkord.sharding.allocation.ReplicaId;
import akkord.sharding.reconcile.Reconciler.Action;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Executes the {@link Reconciler}'s actions through the shard region. An assignment is resent if the replica is not
 * open after a while, because a message to an unallocated shard may be dropped.
 */
public final class Reconciliation {

    /** The actor's messages. */
    public sealed interface Command {}

    /** The metadata has changed. */
    public record ImageChanged(MetadataImage image) implements Command {}

    /**
     * Completes {@code open} with the number of this node's replicas once all of them are open or offline, in metadata
     * of at least {@code version}.
     */
    public record AwaitOpen(long version, CompletableFuture<Integer> open) implements Command {}

    /** A replica of this node has opened, or is offline with a reason. */
    public enum ReplicaOpened implements Command {
        OPENED
    }

    /** The node stops: replicas close now and are to stay closed. */
    public enum Stop implements Command {
        STOP
    }

    private record ReplicaClosed(ReplicaId replica) implements Command {}

    private enum Tick implements Command {
        REPEAT,
        CHECK_OPEN
    }

    /** The polling interval while an {@link AwaitOpen} is pending. */
    private static final Duration CHECK_OPEN_INTERVAL = Duration.ofMillis(10);

    private final ActorContext<Command> context;
    private final Reconciler reconciler;
    private final ActorRef<ShardingEnvelope<PartitionCommand>> region;
    private final int nodeId;
    private final LocalPartitions local;
    private final RequestedPartitions requested;
    private final List<AwaitOpen> awaiting = new ArrayList<>();
    private MetadataImage image = MetadataImage.EMPTY;
    private boolean repeating;

    private Reconciliation(
            ActorContext<Command> context,
            Reconciler reconciler,
            ActorRef<ShardingEnvelope<PartitionCommand>> region,
            int nodeId,
            LocalPartitions local,
            RequestedPartitions requested) {
        this.context = context;
        this.reconciler = reconciler;
        this.region = region;
        this.nodeId = nodeId;
        this.local = local;
        this.requested = requested;
    }

    /**
     * @param openingMax how many replicas may be opening at a time
     * @param minInSync {@code min.insync.replicas} from this node's config file
     * @param repeatInterval how long a replica may take to open or close before the command is resent
     */
    public static Behavior<Command> create(
            int nodeId,
            int openingMax,
            int minInSync,
            ActorRef<ShardingEnvelope<PartitionCommand>> region,
            LocalPartitions local,
            RequestedPartitions requested,
            Duration repeatInterval) {
        Behavior<Command> begin = Behaviors.setup(context -> Behaviors.withTimers(timers -> {
            timers.startTimerWithFixedDelay(Tick.REPEAT, repeatInterval);
            Reconciliation actor = new Reconciliation(
                    context, new Reconciler(nodeId, openingMax, minInSync), region, nodeId, local, requested);
            return Behaviors.receive(Command.class)
                    .onMessage(ImageChanged.class, changed -> actor.onImage(changed.image()))
                    .onMessage(ReplicaClosed.class, closed -> actor.onClosed(closed.replica()))
                    .onMessageEquals(ReplicaOpened.OPENED, actor::onOpened)
                    .onMessageEquals(Tick.REPEAT, actor::onRepeat)
                    .onMessageEquals(Tick.CHECK_OPEN, () -> {
                        if (!actor.everyReplicaIsOpen()) timers.startSingleTimer(Tick.CHECK_OPEN, CHECK_OPEN_INTERVAL);
                        return Behaviors.same();
                    })
                    .onMessageEquals(Stop.STOP, Behaviors::stopped)
                    .onMessage(AwaitOpen.class, await -> {
                        actor.awaiting.add(await);
                        context.getSelf().tell(Tick.CHECK_OPEN);
                        return Behaviors.same();
                    })
                    .build();
        }));
        return Behaviors.supervise(begin).onFailure(SupervisorStrategy.resume());
    }

    private Behavior<Command> onImage(MetadataImage next) {
        image = next;
        run(reconciler.reconcile(image));
        return Behaviors.same();
    }

    private Behavior<Command> onClosed(ReplicaId replica) {
        reconciler.closed(replica);
        run(reconciler.reconcile(image));
        return Behaviors.same();
    }

    private Behavior<Command> onOpened() {
        run(reconciler.opened(this::isOpen, this::nextRequested));
        return Behaviors.same();
    }

    private Behavior<Command> onRepeat() {
        run(reconciler.opened(this::isOpen, this::nextRequested));
        repeating = true;
        run(reconciler.repeat(this::isOpen));
        repeating = false;
        return Behaviors.same();
    }

    private void run(List<Action> actions) {
        for (Action action : actions) {
            if (action instanceof Action.AssignReplica assign) {
                tell(assign.replica(), assign.assign());
                tellIfOpen(assign.replica(), assign.assign());
            } else if (action instanceof Action.CloseReplica close) {
                warnThatFilesAreKept(close);
                tell(close.replica(), new PartitionCommand.Close(close.deleteFiles(), closed -> context.getSelf()
                        .tell(new ReplicaClosed(close.replica()))));
            }
        }
    }

    /** Logs the warning once, not on each resend. */
    private void warnThatFilesAreKept(Action.CloseReplica close) {
        if (close.deleteFiles() || repeating) return;
        context.getLog()
                .warn("closing {}: it is no longer a replica of this node; its files are kept", close.partition());
    }

    /**
     * Also sends the assignment directly, because the region may drop messages while shards are being allocated, and
     * nothing is resent to an open replica. A leader that missed an assignment would have all its proposals refused.
     */
    private void tellIfOpen(ReplicaId replica, PartitionCommand.Assign assign) {
        LocalPartition open = isOpen(assign.partition()) ? local.find(assign.partition()) : null;
        if (open != null && open.view().topicId().equals(replica.topicId()))
            open.actor().tell(assign);
    }

    private void tell(ReplicaId replica, PartitionCommand command) {
        region.tell(new ShardingEnvelope<>(replica.entityId(), command));
    }

    private boolean isOpen(TopicPartition partition) {
        return local.contains(partition);
    }

    private @Nullable ReplicaId nextRequested() {
        for (TopicPartition next = requested.take(); next != null; next = requested.take()) {
            TopicImage topic = image.topics().get(next.topic());
            if (topic != null) return new ReplicaId(nodeId, topic.id(), next.partition());
        }
        return null;
    }

    /**
     * Completes the pending {@link AwaitOpen} requests if all replicas are open. Returns false if polling must
     * continue.
     */
    private boolean everyReplicaIsOpen() {
        if (awaiting.stream().anyMatch(await -> image.version() < await.version())) return false;
        run(reconciler.opened(this::isOpen, this::nextRequested));
        if (reconciler.isOpening()) return false;
        Collection<TopicPartition> assigned = reconciler.assigned();
        if (!assigned.stream().allMatch(this::isOpen)) return false;
        int count = assigned.size();
        awaiting.forEach(await -> await.open().complete(count));
        awaiting.clear();
        return true;
    }
}
