package akkord.actors.partition;

import akka.actor.typed.Behavior;
import akka.actor.typed.BehaviorInterceptor;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.PostStop;
import akka.actor.typed.Signal;
import akka.actor.typed.TypedActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.partition.PartitionCommand;
import akkord.protocol.partition.PartitionMessage;
import java.io.UncheckedIOException;
import java.util.Objects;

/** The actor of one partition replica. Spawn it on {@link #dispatcher()}, whose threads may wait for files. */
public final class Partition {

    public static final String DISPATCHER = "akkord.partition-dispatcher";

    private Partition() {}

    public static DispatcherSelector dispatcher() {
        return DispatcherSelector.fromConfig(DISPATCHER);
    }

    /** A replica that opens its log when it is first assigned. */
    public static Behavior<PartitionCommand> create(PartitionContext context, TopicPartition partition) {
        return Behaviors.<PartitionMessage>setup(actor -> {
                    ReplicaLifecycle lifecycle = new ReplicaLifecycle(new Replica(context, partition, actor));
                    return Behaviors.intercept(() -> new FailureGuard(lifecycle), Opening.first(lifecycle));
                })
                .narrow();
    }

    /**
     * On an unexpected exception, logs it, refuses all waiting requests and takes the replica offline. The log is later
     * reopened as after a crash. Akka's own restart would lose the waiting requests and the assignment.
     */
    private static final class FailureGuard extends BehaviorInterceptor<PartitionMessage, PartitionMessage> {

        private final ReplicaLifecycle lifecycle;
        private final BlockingMessages blocking;

        FailureGuard(ReplicaLifecycle lifecycle) {
            super(PartitionMessage.class);
            this.lifecycle = lifecycle;
            this.blocking = new BlockingMessages(lifecycle.replica);
        }

        @Override
        public Behavior<PartitionMessage> aroundReceive(
                TypedActorContext<PartitionMessage> ctx,
                PartitionMessage message,
                ReceiveTarget<PartitionMessage> target) {
            try {
                PartitionMessage now = blocking.next(message);
                return now == null ? Behaviors.same() : target.apply(ctx, now);
            } catch (UncheckedIOException trouble) {
                return Offline.unusable(lifecycle, Objects.requireNonNull(trouble.getCause()));
            } catch (RuntimeException unexpected) {
                return Offline.failed(lifecycle, unexpected);
            }
        }

        @Override
        public Behavior<PartitionMessage> aroundSignal(
                TypedActorContext<PartitionMessage> ctx, Signal signal, SignalTarget<PartitionMessage> target) {
            if (signal == PostStop.instance()) blocking.stopped();
            return target.apply(ctx, signal);
        }
    }
}
