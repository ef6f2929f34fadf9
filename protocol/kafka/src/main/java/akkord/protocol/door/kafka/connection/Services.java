package akkord.protocol.door.kafka.connection;

import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.quota.QuotaLedger;
import java.util.concurrent.Executor;

/**
 * The services that all connections of a door share.
 *
 * @param workers for requests that may block; rejects tasks when its queue is full
 */
public record Services(
        RequestKinds kinds,
        Executor workers,
        Page page,
        TransferCounters counters,
        QuotaLedger quotas,
        MemoryBudget memory) {
    /** Without quotas and without a limit on memory. */
    public Services(RequestKinds kinds, Executor workers, Page page, TransferCounters counters) {
        this(kinds, workers, page, counters, QuotaLedger.NONE, MemoryBudget.unlimited());
    }
}
