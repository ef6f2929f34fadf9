package akkord.protocol.memory;

import akkord.protocol.memory.core.Pool;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Stored data that waits for a client's socket. If the client does not read and the node needs the memory, the value is dropped, and is read
 * again when the door next asks for it. Event loop only.
 */
public final class DroppableValue<T> {

    private final MemoryBudget budget;
    private final Executor eventLoop;
    private final ToLongFunction<T> heapBytes;
    private final Function<MemoryAccount, CompletionStage<T>> read;
    private final Consumer<@Nullable Throwable> onRead;

    /** Null while there is neither a value nor a read. */
    private @Nullable MemoryAccount memory;

    private @Nullable T value;
    private long accounts;

    /**
     * @param read may reserve memory in the account first
     * @param onRead called after each read, with its failure if it has one. The next {@link #get} then tries again
     */
    public DroppableValue(
            MemoryBudget budget,
            Executor eventLoop,
            ToLongFunction<T> heapBytes,
            Function<MemoryAccount, CompletionStage<T>> read,
            Consumer<@Nullable Throwable> onRead) {
        this.budget = budget;
        this.eventLoop = eventLoop;
        this.heapBytes = heapBytes;
        this.read = read;
        this.onRead = onRead;
    }

    /** Keeps a value that the caller has read, if the budget has room for it. */
    public void offer(T first) {
        MemoryAccount account = open();
        if (account.tryReserve(heapBytes.applyAsLong(first))) hold(account, first);
        else drop();
    }

    /** Returns the value, or null until the next call of {@code onRead}. Call it only when the socket has room. */
    public @Nullable T get() {
        if (memory != null) return value;
        MemoryAccount account = open();
        read.apply(account)
                .whenCompleteAsync(
                        (result, failure) -> {
                            if (!account.equals(memory)) return;
                            if (failure == null) hold(account, result);
                            else drop();
                            onRead.accept(failure);
                        },
                        eventLoop);
        return null;
    }

    /** Reports that the socket has taken bytes, so that a client that reads keeps the value. */
    public void sent(long bytes) {
        if (memory == null || value == null) return;
        memory.clientTransferred(bytes);
        memory.awaitClient();
    }

    /** Frees the value, and abandons a read. */
    public void drop() {
        if (memory != null) memory.close();
        memory = null;
        value = null;
    }

    private MemoryAccount open() {
        drop();
        long number = ++accounts;
        memory = budget.openDroppable(
                Pool.QUEUE_MESSAGES,
                () -> eventLoop.execute(() -> {
                    if (number == accounts) drop();
                }));
        return memory;
    }

    private void hold(MemoryAccount account, T held) {
        value = held;
        account.set(heapBytes.applyAsLong(held));
        account.awaitClient();
    }
}
