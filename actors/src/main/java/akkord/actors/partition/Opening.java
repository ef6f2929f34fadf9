package akkord.actors.partition;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akkord.actors.partition.core.ReplicaEvent;
import akkord.actors.partition.storage.ReplicaLog;
import akkord.protocol.config.BrokerSettings;
import akkord.protocol.config.TopicSettings;
import akkord.protocol.domain.Refusal;
import akkord.protocol.partition.PartitionCommand.Assign;
import akkord.protocol.partition.PartitionCommand.Close;
import akkord.protocol.partition.PartitionMessage;
import java.io.IOException;
import java.util.Objects;

/** First phase: waits for the first assignment, then opens the log. Next: {@link Serving} or {@link Offline}. */
final class Opening extends Phase {

    private Opening(ReplicaLifecycle lifecycle) {
        super(lifecycle);
    }

    static Behavior<PartitionMessage> first(ReplicaLifecycle lifecycle) {
        return new Opening(lifecycle);
    }

    /** Opens the log for {@code assign}; blocks as long as recovery takes. */
    static Behavior<PartitionMessage> open(ReplicaLifecycle lifecycle, Assign assign) {
        Replica replica = lifecycle.replica;
        replica.assignment.take(assign);
        BrokerSettings defaults = replica.context.brokerSettings().now();
        TopicSettings settings = replica.context.brokerSettings().ofTopic(assign.config());
        try {
            ReplicaLog log = replica.context.logs().open(replica.partition, assign.topicId(), settings);
            replica.configure(settings);
            int minInSync =
                    replica.assignment.minInSync(settings, replica.state().minInsyncReplicas());
            replica.opened(log, new ReplicaEvent.Assigned(assign.image(), minInSync));
            replica.view.register();
            // Read after registering, so that every later change arrives as a message.
            if (replica.context.registry().isCutOff()) replica.step(new ReplicaEvent.CutOff(true));
            lifecycle.repair.decided(assign.image());
            if (lifecycle.isOffline()) replica.announce("partition-online", replica.partition + " is open again");
            // The defaults may have changed before the replica was in the registry, where it would have been
            // notified.
            if (replica.context.brokerSettings().now() != defaults)
                replica.actor.getSelf().tell(OwnMessage.SettingsChanged.SETTINGS_CHANGED);
            return lifecycle.become(PartitionPhase.SERVING, "the log is open", new Serving(lifecycle, log, settings));
        } catch (IOException trouble) {
            return Offline.unusable(lifecycle, trouble);
        }
    }

    /** Sets a damaged log aside, and opens an empty one that is filled from the leader. */
    static Behavior<PartitionMessage> copyAnew(ReplicaLifecycle lifecycle, Assign decided) {
        String damage = lifecycle.repair.closeDamagedLog();
        lifecycle.forgetState();
        try {
            lifecycle.repair.setAside(decided, damage);
        } catch (IOException trouble) {
            lifecycle.replica.assignment.take(decided);
            Behavior<PartitionMessage> offline = Offline.unusable(lifecycle, trouble);
            lifecycle.repair.stillDamaged(damage);
            return offline;
        }
        return open(lifecycle, decided);
    }

    @Override
    Behavior<PartitionMessage> onAssign(Assign assign) {
        return open(lifecycle, assign);
    }

    @Override
    Behavior<PartitionMessage> onClose(Close close) {
        return Closing.begin(lifecycle, close);
    }

    @Override
    Behavior<PartitionMessage> onStopWithShard() {
        return Behaviors.stopped();
    }

    @Override
    Refusal refusal() {
        return Objects.requireNonNull(replica.state().offlineReason());
    }
}
