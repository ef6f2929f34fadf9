package akkord.protocol.net;

import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.core.Pool;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The memory of the frame that one connection is receiving. The whole frame is reserved at once, and a connection holds nothing while
 * it waits, so incomplete frames cannot deadlock. Event loop only.
 */
final class IncomingFrame {

    /** A smaller frame is covered by the cost of its connection. */
    static final long UNCOUNTED_BYTES_MAX = 4 << 10;

    private final MemoryBudget budget;
    private final Executor eventLoop;
    private final Consumer<Boolean> setWaiting;
    private final Runnable onEvicted;
    private @Nullable MemoryAccount account;
    private long expectedBytes;
    private boolean isGranted;
    private boolean hasArrived;
    private boolean isClosed;

    IncomingFrame(MemoryBudget budget, Executor eventLoop, Consumer<Boolean> setWaiting, Runnable onEvicted) {
        this.budget = budget;
        this.eventLoop = eventLoop;
        this.setWaiting = setWaiting;
        this.onEvicted = onEvicted;
    }

    void expect(long bytes) {
        hasArrived = false;
        long counted = bytes <= UNCOUNTED_BYTES_MAX ? 0 : bytes;
        if (counted == expectedBytes && account != null && isGranted) account.awaitClient();
        if (counted == expectedBytes || isClosed) return;
        release();
        if (counted == 0) return;
        expectedBytes = counted;
        MemoryAccount own = budget.open(Pool.RECEIVING, onEvicted);
        account = own;
        CompletableFuture<Long> reserved = own.reserve(counted);
        if (reserved.isDone()) granted(own);
        else {
            setWaiting.accept(true);
            reserved.thenRunAsync(() -> granted(own), eventLoop);
        }
    }

    private void granted(MemoryAccount own) {
        if (!own.equals(account)) return;
        isGranted = true;
        if (!hasArrived) own.awaitClient();
        setWaiting.accept(false);
    }

    void received(int bytes) {
        if (account == null || !isGranted) return;
        account.clientTransferred(bytes);
        account.awaitClient();
    }

    /** The frame is complete and waits for the node, so its client is not stalling. */
    void arrived() {
        hasArrived = true;
        if (account != null && isGranted) account.clientTransferred(0);
    }

    long reservedBytes() {
        return expectedBytes;
    }

    void close() {
        isClosed = true;
        release();
    }

    private void release() {
        if (account == null) return;
        account.close();
        account = null;
        expectedBytes = 0;
        isGranted = false;
        setWaiting.accept(false);
    }
}
