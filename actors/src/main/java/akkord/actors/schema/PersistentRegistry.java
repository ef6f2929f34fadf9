package akkord.actors.schema;

import akka.actor.typed.Behavior;
import akka.persistence.typed.PersistenceId;
import akkord.actors.gather.DecidedWrite;
import akkord.actors.gather.Decider;
import akkord.actors.gather.Gatherer;
import akkord.actors.gather.Journaled;
import akkord.actors.gather.Self;
import akkord.actors.schema.core.RegistryCore;
import akkord.actors.schema.core.RegistryEvent;
import akkord.actors.schema.core.RegistryLimits;
import akkord.actors.schema.core.RegistrySnapshot;
import akkord.actors.schema.core.RegistryState;
import akkord.protocol.memory.NodeMemory;
import akkord.protocol.memory.StateAccount;
import akkord.protocol.memory.core.StateKind;
import akkord.protocol.schema.SchemaError;
import akkord.protocol.schema.SchemaMessage.Command;
import akkord.protocol.schema.SchemaReply;
import com.typesafe.config.Config;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The one actor that owns all subjects, versions and ids. A reply waits for the write of its batch, or else for the journal's
 * confirmation that the actor has no successor, so no reply is stale.
 */
public final class PersistentRegistry implements Decider<RegistryEvent, RegistryState> {

    private static final PersistenceId ID = PersistenceId.ofUniqueId("schema-registry");

    /** A command may fill a message between nodes (256 KiB), and one write must stay below 4 MiB. */
    private static final int COMMANDS_PER_WRITE_MAX = 12;

    private static final SchemaReply NOT_NOW =
            new SchemaReply.Refused(SchemaError.UNAVAILABLE, "the schema registry is busy, or moves to another node");

    private final RegistryLimits limits;
    private final Consumer<RegistryMetrics> metrics;
    private final StateAccount memory;
    private boolean isRecovered;

    private PersistentRegistry(Self self, RegistryLimits limits, Consumer<RegistryMetrics> metrics) {
        this.memory = NodeMemory.state(self.actor().getSystem()).open(StateKind.SCHEMAS);
        this.limits = limits;
        this.metrics = metrics;
    }

    /**
     * @param config the block {@code akkord.schema-registry}
     * @param metrics called on the actor's thread
     */
    public static Behavior<Command> create(Config config, Consumer<RegistryMetrics> metrics) {
        long heapBytes = config.getBytes("heap-size-max");
        RegistryLimits limits = new RegistryLimits(
                heapBytes > 0 ? heapBytes : Runtime.getRuntime().maxMemory() / 2, config.getInt("versions-max"));
        return Journaled.create(
                ID,
                config.getInt("snapshot-every"),
                new Gatherer.Kinds<>(Command.class, Set.of(), null),
                new Gatherer.Bounds(config.getInt("waiting-max"), COMMANDS_PER_WRITE_MAX, Duration.ZERO),
                command -> command.replyTo().tell(NOT_NOW),
                self -> new PersistentRegistry(self, limits, metrics));
    }

    @Override
    public RegistryState empty() {
        return new RegistryState();
    }

    /** After recovery, the core has applied each event when it decided it. */
    @Override
    public RegistryState apply(RegistryState state, RegistryEvent event) {
        if (!isRecovered) state.apply(event);
        return state;
    }

    @Override
    public Object snapshot(RegistryState state) {
        return state.snapshot();
    }

    @Override
    public RegistryState restore(Object snapshot) {
        return new RegistryState((RegistrySnapshot) snapshot);
    }

    @Override
    public void recovered(RegistryState state) {
        isRecovered = true;
    }

    @Override
    public DecidedWrite<RegistryEvent> decide(RegistryState state, List<?> messages) {
        long bytesMax = Math.min(limits.heapBytesMax(), memory.bytes() + memory.roomBytes());
        RegistryCore core = new RegistryCore(state, new RegistryLimits(bytesMax, limits.versionsMax()));
        List<Runnable> replies = new ArrayList<>();
        for (Object message : messages) {
            if (!(message instanceof Command command)) continue;
            SchemaReply reply = core.handle(command.request());
            replies.add(() -> command.replyTo().tell(reply));
        }
        memory.set(state.heapBytes());
        metrics.accept(new RegistryMetrics(state.schemaCount(), state.subjectCount(), state.heapBytes(), bytesMax));
        return DecidedWrite.of(core.events(), () -> replies.forEach(Runnable::run))
                .confirmedIf(true);
    }

    @Override
    public void stopped() {
        memory.close();
    }
}
