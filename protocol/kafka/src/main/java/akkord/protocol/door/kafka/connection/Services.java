package akkord.protocol.door.kafka.connection;

import akkord.protocol.call.NodeCalls;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.quota.QuotaLedger;
import akkord.protocol.roster.ClientRoster;
import java.util.concurrent.Executor;
import java.util.function.IntPredicate;

/**
 * The services that all connections of a door share.
 *
 * @param workers for requests that may block; rejects tasks when its queue is full
 * @param isOtherNode whether the cluster has another node with that id
 */
public record Services(
        RequestKinds kinds,
        Executor workers,
        Page page,
        TransferCounters counters,
        QuotaLedger quotas,
        MemoryBudget memory,
        ClientRoster roster,
        IntPredicate isOtherNode,
        NodeCalls nodeCalls) {
    /** Without quotas, without a limit on memory, and without other nodes. */
    public Services(RequestKinds kinds, Executor workers, Page page, TransferCounters counters) {
        this(
                kinds,
                workers,
                page,
                counters,
                QuotaLedger.NONE,
                MemoryBudget.unlimited(),
                new ClientRoster(),
                node -> false,
                new NodeCalls());
    }
}
