package akkord.sharding.schema;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akkord.actors.schema.PersistentRegistry;
import akkord.protocol.metrics.Reporter;
import akkord.protocol.schema.SchemaError;
import akkord.protocol.schema.SchemaMessage;
import akkord.protocol.schema.SchemaMessage.Command;
import akkord.protocol.schema.SchemaMessage.Invalidate;
import akkord.protocol.schema.SchemaMessage.Invalidated;
import akkord.protocol.schema.SchemaReply;
import akkord.sharding.ask.WellKnown;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs on each node under the same name. It applies invalidations to the node's cache, and on the controller's node it starts the
 * registry at the first request. If two nodes take themselves for the controller's, the journal fences the stale registry.
 */
final class RegistryHost {

    /** Under {@code /system}. */
    static final String NAME = "schema-registry";

    /** How soon a node that has lost the controller frees the registry's memory. */
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);

    /** A message of this node for the host on {@code node}. Never serialized. */
    record Forward(int node, SchemaMessage message) implements SchemaMessage {}

    private record Check() implements SchemaMessage {}

    private final ActorContext<SchemaMessage> actor;
    private final RegistryLink.Node node;
    private final Consumer<Invalidate> invalidate;
    private final AtomicReference<Reporter> metrics;
    private @Nullable ActorRef<Command> registry;
    private boolean isCheckScheduled;

    private RegistryHost(
            ActorContext<SchemaMessage> actor,
            RegistryLink.Node node,
            Consumer<Invalidate> invalidate,
            AtomicReference<Reporter> metrics) {
        this.metrics = metrics;
        this.actor = actor;
        this.node = node;
        this.invalidate = invalidate;
    }

    /** @param metrics holds those of the registry while it runs on this node */
    static Behavior<SchemaMessage> create(
            RegistryLink.Node node, Consumer<Invalidate> invalidate, AtomicReference<Reporter> metrics) {
        return Behaviors.setup(actor -> {
            RegistryHost host = new RegistryHost(actor, node, invalidate, metrics);
            return Behaviors.receive(SchemaMessage.class)
                    .onAnyMessage(host::onMessage)
                    .onSignal(Terminated.class, host::onTerminated)
                    .build();
        });
    }

    private Behavior<SchemaMessage> onMessage(SchemaMessage message) {
        if (message instanceof Forward forward) {
            if (forward.node() == node.id()) return onMessage(forward.message());
            node.addresses()
                    .apply(forward.node())
                    .ifPresent(there -> WellKnown.tell(actor.getSystem(), there, NAME, forward.message()));
        } else if (message instanceof Command command) onCommand(command);
        else if (message instanceof Invalidate changed) {
            invalidate.accept(changed);
            changed.replyTo().tell(new Invalidated(node.id()));
        } else if (message instanceof Check) onCheck();
        else return Behaviors.unhandled();
        return Behaviors.same();
    }

    private void onCommand(Command command) {
        if (!hasController()) {
            command.replyTo()
                    .tell(new SchemaReply.Refused(
                            SchemaError.UNAVAILABLE, "the schema registry moves to another node"));
            return;
        }
        if (registry == null) {
            registry = actor.spawn(
                    PersistentRegistry.create(
                            actor.getSystem().settings().config().getConfig(RegistryLink.SETTINGS), metrics::set),
                    NAME);
            actor.watch(registry);
            scheduleCheck();
        }
        registry.tell(command);
    }

    private void onCheck() {
        isCheckScheduled = false;
        if (registry == null) return;
        if (hasController()) scheduleCheck();
        else actor.stop(registry);
    }

    private void scheduleCheck() {
        if (!isCheckScheduled) actor.scheduleOnce(CHECK_INTERVAL, actor.getSelf(), new Check());
        isCheckScheduled = true;
    }

    private Behavior<SchemaMessage> onTerminated(Terminated stopped) {
        registry = null;
        metrics.set(List::of);
        return Behaviors.same();
    }

    private boolean hasController() {
        return node.metadata().image().controllerNode() == node.id();
    }
}
