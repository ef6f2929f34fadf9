package akkord.protocol.door.stomp;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Orders the work of one connection. Steps start in order and may overlap, except for barriers. Their results are reported in order,
 * so a receipt also confirms all earlier frames. No step starts after a failure. Has no thread of its own: its owner calls {@link
 * #advance} whenever a stage that it was told to await has completed.
 */
final class Sequencer {

    /**
     * A frame's work, or a part of it.
     *
     * @param receipt the frame's header of that name, which a failure of the step names
     * @param sendsReceipt true for the last step of its frame
     * @param bytes that the step holds until it is complete
     * @param isBarrier starts when all earlier steps are complete, and completes before the next one starts
     */
    record Step(
            @Nullable String receipt,
            boolean sendsReceipt,
            long bytes,
            boolean isBarrier,
            Supplier<CompletionStage<?>> work) {

        static Step barrier(@Nullable String receipt, Supplier<CompletionStage<?>> work) {
            return new Step(receipt, true, 0, true, work);
        }
    }

    /** Gets the results of the steps. */
    interface Results {

        void onReceipt(String receipt);

        /** The last call. */
        void onFailure(@Nullable String receipt, Throwable failure);
    }

    private record Running(
            @Nullable String receipt,
            boolean sendsReceipt,
            long bytes,
            boolean isBarrier,
            CompletableFuture<?> result) {}

    private final int runningMax;
    private final long runningBytesMax;
    private final Results results;
    private final Consumer<CompletableFuture<?>> await;
    private final Deque<Step> waiting = new ArrayDeque<>(2);
    private final Queue<Running> running = new ArrayDeque<>(2);
    private @Nullable Running awaited;
    private long runningBytes;
    private boolean hasFailed;

    Sequencer(int runningMax, long runningBytesMax, Results results, Consumer<CompletableFuture<?>> await) {
        this.runningMax = runningMax;
        this.runningBytesMax = runningBytesMax;
        this.results = results;
        this.await = await;
    }

    void add(List<Step> steps) {
        waiting.addAll(steps);
    }

    /** Drops the steps that have not started. The failure is reported after the results of those that have. */
    void fail(@Nullable String receipt, Throwable failure) {
        waiting.clear();
        if (hasFailed) return;
        hasFailed = true;
        running.add(new Running(receipt, false, 0, true, CompletableFuture.failedFuture(failure)));
    }

    /** Whether no step waits and another could start, so that the next frame should be decoded. */
    boolean wantsSteps() {
        return waiting.isEmpty() && hasRoom();
    }

    boolean isIdle() {
        return waiting.isEmpty() && running.isEmpty();
    }

    private boolean hasRoom() {
        Running first = running.peek();
        return !hasFailed
                && (first == null || !first.isBarrier())
                && running.size() < runningMax
                && runningBytes < runningBytesMax;
    }

    /** Starts the next step, if it may start now. */
    boolean startNext() {
        Step step = waiting.peek();
        if (step == null || !hasRoom() || (step.isBarrier() && !running.isEmpty())) return false;
        waiting.remove();
        CompletableFuture<?> result;
        try {
            result = step.work().get().toCompletableFuture();
        } catch (RuntimeException refused) {
            result = CompletableFuture.failedFuture(refused);
        }
        running.add(new Running(step.receipt(), step.sendsReceipt(), step.bytes(), step.isBarrier(), result));
        runningBytes += step.bytes();
        if (result.isCompletedExceptionally()) {
            hasFailed = true;
            waiting.clear();
        }
        return true;
    }

    /** Reports the results that are due, and has the owner await the next. */
    void advance() {
        for (Running first = running.peek(); first != null; first = running.peek()) {
            if (!first.result().isDone()) {
                if (!first.equals(awaited)) await.accept(first.result());
                awaited = first;
                return;
            }
            running.remove();
            runningBytes -= first.bytes();
            if (first.result().isCompletedExceptionally()) {
                hasFailed = true;
                waiting.clear();
                running.clear();
                results.onFailure(
                        first.receipt(),
                        first.result().handle((none, failure) -> failure).join());
            } else if (first.sendsReceipt() && first.receipt() != null) results.onReceipt(first.receipt());
        }
    }
}
