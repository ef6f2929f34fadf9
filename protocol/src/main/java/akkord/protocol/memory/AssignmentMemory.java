package akkord.protocol.memory;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.memory.core.Pool;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The memory that this node needs for the partitions of one consumer: its positions, fetches and commits. One thread at a time. */
public final class AssignmentMemory implements AutoCloseable {

    private static final long PARTITION_BYTES = 640;

    /** Part of a consumer's fixed cost, so they are never refused. */
    public static final int INCLUDED_PARTITIONS = 32;

    /** An assignment of this size leaves the last eighth of the pool to smaller ones, which leave less in proportion. */
    private static final long LARGE_BYTES = 160 << 10;

    private final MemoryBudget memory;
    private final MemoryAccount account;
    private final long partitionBytes;
    private long heldBytes;

    public AssignmentMemory(MemoryBudget memory) {
        this(memory, PARTITION_BYTES);
    }

    /** For a consumer that has no fetches of its own, and so needs less. */
    public AssignmentMemory(MemoryBudget memory, long partitionBytes) {
        this.partitionBytes = partitionBytes;
        this.memory = memory;
        this.account = memory.open(Pool.ASSIGNMENTS);
    }

    /** Counts this many partitions while the work runs. Fails without starting it if they do not fit. */
    public static <T> CompletionStage<T> during(
            MemoryBudget memory, int partitions, Supplier<CompletionStage<T>> work) {
        AssignmentMemory held = new AssignmentMemory(memory);
        return CompletableFuture.completedFuture(partitions)
                .thenAccept(held::require)
                .thenCompose(counted -> work.get())
                .whenComplete((result, failure) -> held.close());
    }

    /** As {@link #resize}, but throws the refusal. */
    public void require(int partitions) {
        Refusal full = resize(partitions);
        if (full != null) throw new RefusedException(full);
    }

    /** Counts this many partitions in place of the former ones. Returns why they do not fit, or null. */
    public @Nullable Refusal resize(int partitions) {
        long bytes = partitionBytes * Math.max(0, partitions - INCLUDED_PARTITIONS);
        if (bytes == heldBytes) return null;
        long poolBytes = memory.limits().max(Pool.ASSIGNMENTS);
        long bytesMax = poolBytes - poolBytes / 8 * Math.min(bytes, LARGE_BYTES) / LARGE_BYTES;
        // tryReserve would also fail during a short burst of requests in another pool.
        account.set(bytes);
        if (bytes <= heldBytes || memory.held(Pool.ASSIGNMENTS) <= bytesMax) {
            heldBytes = bytes;
            return null;
        }

        account.set(heldBytes);
        return new Refusal(
                ErrorCode.POLICY_VIOLATION,
                "this node has no memory for another consumer of " + partitions
                        + " partitions: use another node, close consumers, or raise AKKORD_HEAP");
    }

    @Override
    public void close() {
        account.close();
    }
}
