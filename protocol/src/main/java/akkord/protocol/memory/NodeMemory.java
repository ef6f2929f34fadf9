package akkord.protocol.memory;

import akka.actor.setup.Setup;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.ExtensionId;
import akkord.protocol.memory.core.MemoryLimits;
import com.sun.management.HotSpotDiagnosticMXBean;
import com.typesafe.config.Config;
import java.lang.management.ManagementFactory;
import java.time.Duration;

/** The one {@link MemoryBudget} of a node, kept as an extension of its actor system and sized by {@code akkord.memory}. */
public final class NodeMemory extends ExtensionId<MemoryBudget> {

    private static final NodeMemory ID = new NodeMemory();
    private static final Duration UPKEEP_INTERVAL = Duration.ofMillis(500);

    private NodeMemory() {}

    public static MemoryBudget of(ActorSystem<?> system) {
        return ID.apply(system);
    }

    /** The node's budget for what clients have created. */
    public static StateBudget state(ActorSystem<?> system) {
        return of(system).state;
    }

    /** Gives an actor system the state budget of a node that has begun to open its logs. Without it the system makes its own. */
    public static final class StateSetup extends Setup {

        private final StateBudget state;

        public StateSetup(StateBudget state) {
            this.state = state;
        }
    }

    @Override
    public MemoryBudget createExtension(ActorSystem<?> system) {
        RunningClock clock = new RunningClock(System::nanoTime, UPKEEP_INTERVAL.multipliedBy(2));
        MemoryBudget budget = new MemoryBudget(
                limits(system.settings().config().getConfig("akkord.memory")),
                system.executionContext(),
                clock::nanos,
                system.settings()
                        .setup()
                        .get(StateSetup.class)
                        .map(setup -> setup.state)
                        .orElseGet(() -> StateBudget.from(system.settings().config())));
        Runnable upkeep = () -> {
            clock.tick();
            budget.shareHeapWithState();
            budget.evictStalled();
        };
        system.scheduler().scheduleWithFixedDelay(UPKEEP_INTERVAL, UPKEEP_INTERVAL, upkeep, system.executionContext());
        return budget;
    }

    private static MemoryLimits limits(Config memory) {
        long heap = memory.getBytes("heap-size-max");
        long direct = memory.getBytes("direct-size-max");
        return new MemoryLimits(
                heap > 0 ? heap : MemoryLimits.ofHeap(Runtime.getRuntime().maxMemory()),
                direct > 0 ? direct : MemoryLimits.ofDirect(directBytesMax()),
                memory.getDuration("stalled-after").toNanos(),
                memory.getBytes("client-rate-min"));
    }

    /** Without the option, the JVM allows as much direct memory as heap. */
    private static long directBytesMax() {
        HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        long option = jvm == null
                ? 0
                : Long.parseLong(jvm.getVMOption("MaxDirectMemorySize").getValue());
        return option > 0 ? option : Runtime.getRuntime().maxMemory();
    }
}
