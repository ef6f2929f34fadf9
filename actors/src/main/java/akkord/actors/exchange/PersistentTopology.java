package akkord.actors.exchange;

import akka.actor.typed.Behavior;
import akka.persistence.typed.PersistenceId;
import akkord.actors.exchange.core.TopologyCore;
import akkord.actors.exchange.core.TopologyEvent;
import akkord.actors.exchange.core.TopologySnapshot;
import akkord.actors.gather.DecidedWrite;
import akkord.actors.gather.Decider;
import akkord.actors.gather.Gatherer;
import akkord.actors.gather.Journaled;
import akkord.actors.gather.Reminder;
import akkord.actors.gather.Self;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.exchange.TopologyMessage.Command;
import akkord.protocol.exchange.TopologyReply;
import akkord.protocol.memory.NodeMemory;
import akkord.protocol.memory.StateAccount;
import akkord.protocol.memory.core.StateKind;
import akkord.protocol.metadata.MetadataImage;
import com.typesafe.config.Config;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * The one actor that stores virtual hosts, exchanges and bindings. A reply waits for the write of its batch, or else for the journal's
 * confirmation that the actor has no successor, so a stale actor renews no lease.
 */
public final class PersistentTopology implements Decider<TopologyEvent, TopologyCore> {

    public static final String PERSISTENCE_ID = "exchanges";

    private static final PersistenceId ID = PersistenceId.ofUniqueId(PERSISTENCE_ID);

    /** A change has up to 16 KiB, and one write must stay below 4 MiB. */
    private static final int COMMANDS_PER_WRITE_MAX = 200;

    private static final int SNAPSHOT_EVERY = 1_000;
    private static final int LOGGED_MAX = 10_000;

    private static final TopologyReply NOT_NOW = new TopologyReply.Refused(new Refusal(
            ErrorCode.COORDINATOR_NOT_AVAILABLE,
            "the store of exchanges and bindings is busy, or moves to another node"));

    private final Self self;
    private final TopologyCore.Limits limits;
    private final Supplier<MetadataImage> image;
    private final StateAccount memory;
    private boolean isRecovered;
    private boolean isTickScheduled;

    private PersistentTopology(Self self, TopologyCore.Limits limits, Supplier<MetadataImage> image) {
        this.self = self;
        this.limits = limits;
        this.image = image;
        this.memory = NodeMemory.state(self.actor().getSystem()).open(StateKind.EXCHANGES);
    }

    /** @param config the block {@code akkord.exchanges} */
    public static Behavior<Command> create(Config config, Supplier<MetadataImage> image) {
        long heapBytes = config.getBytes("heap-size-max");
        TopologyCore.Limits limits = new TopologyCore.Limits(
                heapBytes > 0 ? heapBytes : Runtime.getRuntime().maxMemory() / 10,
                config.getDuration("lease").toMillis(),
                LOGGED_MAX);
        return Journaled.create(
                ID,
                SNAPSHOT_EVERY,
                new Gatherer.Kinds<>(Command.class, Set.of(), null),
                new Gatherer.Bounds(config.getInt("waiting-max"), COMMANDS_PER_WRITE_MAX, Duration.ZERO),
                command -> command.replyTo().tell(NOT_NOW),
                self -> new PersistentTopology(self, limits, image));
    }

    @Override
    public TopologyCore empty() {
        return new TopologyCore(limits, () -> UUID.randomUUID().getMostSignificantBits());
    }

    /** After recovery, the core has applied each event when it decided it. */
    @Override
    public TopologyCore apply(TopologyCore core, TopologyEvent event) {
        if (!isRecovered) core.replay(event);
        return core;
    }

    @Override
    public Object snapshot(TopologyCore core) {
        return core.snapshot();
    }

    @Override
    public TopologyCore restore(Object snapshot) {
        TopologyCore core = empty();
        core.load((TopologySnapshot) snapshot);
        return core;
    }

    @Override
    public boolean hasLargeState() {
        return true;
    }

    @Override
    public void recovered(TopologyCore core) {
        isRecovered = true;
    }

    @Override
    public DecidedWrite<TopologyEvent> decide(TopologyCore core, List<?> messages) {
        core.setBudget(memory.bytes() + memory.roomBytes());
        for (Object message : messages) {
            if (message instanceof Command command) core.handle(command.request(), command.replyTo()::tell);
            else if (message == Reminder.IDLE_CHECK) {
                isTickScheduled = false;
                core.tick(image.get());
            }
        }
        TopologyCore.Decision decision = core.decide();
        memory.set(core.heapBytes());
        return DecidedWrite.of(decision.events(), () -> afterWrite(decision))
                .confirmedIf(!decision.replies().isEmpty());
    }

    private void afterWrite(TopologyCore.Decision decision) {
        decision.replies().forEach(Runnable::run);
        if (!isTickScheduled)
            self.checkIdleIn(Duration.ofMillis(limits.leaseMillis()).dividedBy(TopologyCore.LEASE_TICKS));
        isTickScheduled = true;
    }

    @Override
    public void stopped() {
        memory.close();
    }
}
