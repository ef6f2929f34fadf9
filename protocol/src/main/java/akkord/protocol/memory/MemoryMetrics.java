package akkord.protocol.memory;

import akkord.protocol.memory.core.Area;
import akkord.protocol.memory.core.MemoryLedger.Usage;
import akkord.protocol.memory.core.StateKind;
import akkord.protocol.metrics.Family;
import akkord.protocol.metrics.Metric;
import akkord.protocol.metrics.Metric.Kind;
import akkord.protocol.metrics.Reporter;
import java.util.List;
import java.util.Locale;

/** The size of the memory budget, and the use of each pool. */
public record MemoryMetrics(MemoryBudget budget) implements Reporter {

    private static final Metric BUDGET =
            Metric.named(Kind.GAUGE, "akkord_memory_budget_bytes", "The memory that clients may hold.", "area");
    private static final Metric HELD = ofPool(Kind.GAUGE, "akkord_memory_held_bytes", "Memory held for clients.");
    private static final Metric WAITING =
            ofPool(Kind.GAUGE, "akkord_memory_waiting_requests", "Requests that wait for memory.");
    private static final Metric REFUSALS =
            ofPool(Kind.COUNTER, "akkord_memory_refusals_total", "Requests and connections that found no memory.");
    private static final Metric EVICTIONS =
            ofPool(Kind.COUNTER, "akkord_memory_evictions_total", "Stalled clients that were disconnected.");

    private static final Metric STATE = Metric.named(
            Kind.GAUGE, "akkord_memory_state_bytes", "The estimated heap of what clients have created.", "kind");
    private static final Metric STATE_MAX = Metric.named(
            Kind.GAUGE, "akkord_memory_state_max_bytes", "The heap above which clients can create no more.", "kind");

    @Override
    public List<Family> report() {
        List<Usage> pools = budget.usage();
        return List.of(
                BUDGET.over(List.of(Area.values()), area -> List.of(label(area)), budget.limits()::capacity),
                STATE.over(List.of(StateKind.values()), kind -> List.of(label(kind)), budget.state::heldBytes),
                STATE_MAX.over(List.of(StateKind.values()), kind -> List.of(label(kind)), budget.state::bytesMax),
                HELD.over(pools, MemoryMetrics::labels, Usage::heldBytes),
                WAITING.over(pools, MemoryMetrics::labels, Usage::waiting),
                REFUSALS.over(pools, MemoryMetrics::labels, Usage::refusals),
                EVICTIONS.over(pools, MemoryMetrics::labels, Usage::evictions));
    }

    private static Metric ofPool(Kind kind, String name, String help) {
        return Metric.named(kind, name, help, "area", "pool");
    }

    private static List<String> labels(Usage usage) {
        return List.of(label(usage.pool().area()), label(usage.pool()));
    }

    private static String label(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
