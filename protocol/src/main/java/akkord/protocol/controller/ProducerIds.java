package akkord.protocol.controller;

import akka.pattern.StatusReply;
import akkord.protocol.controller.ControllerCommand.AllocateProducerIds;
import akkord.protocol.controller.ControllerCommand.ProducerIdBlock;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.time.Stages;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Hands out producer ids of blocks that the controller gives to this node; one request for a block at a time. Any thread. */
public final class ProducerIds {

    /** The most producers that may wait for a block; further ones get a retriable error. */
    private static final int WAITING_MAX = 10_000;

    private static final Duration RETRY_PAUSE = Duration.ofMillis(100);

    private final int nodeId;
    private final ControllerAccess controller;
    private final Queue<CompletableFuture<Long>> waiting = new ArrayDeque<>();
    private long next;
    private long end;
    private boolean asking;

    public ProducerIds(int nodeId, ControllerAccess controller) {
        this.nodeId = nodeId;
        this.controller = controller;
    }

    /** Returns an unused id. Fails with {@link RefusedException}, or if the controller does not answer. */
    public CompletionStage<Long> next() {
        CompletableFuture<Long> id = new CompletableFuture<>();
        boolean ask;
        synchronized (this) {
            if (next < end) return CompletableFuture.completedFuture(next++);
            if (waiting.size() >= WAITING_MAX)
                return CompletableFuture.failedFuture(
                        new RefusedException(ErrorCode.REQUEST_TIMED_OUT, "too many producers wait for an id"));
            waiting.add(id);
            ask = !asking;
            asking = true;
        }
        if (ask) ask();
        return id;
    }

    /** As {@link #next}, but asks the next controller if one is lost within that time. */
    public CompletionStage<Long> nextWithRetries(Duration atMost, Executor executor) {
        return Stages.<Long>retry(
                this::next,
                (id, failure) -> failure != null
                        && Stages.cause(failure) instanceof RefusedException refused
                        && refused.refusal().code() == ErrorCode.NOT_CONTROLLER,
                RETRY_PAUSE,
                atMost,
                executor);
    }

    /** Returns an unused id, unless there is none in time. Never fails. */
    public CompletionStage<Optional<Long>> nextWithin(Duration atMost, Executor executor) {
        return nextWithRetries(atMost, executor)
                .thenApply(Optional::of)
                .toCompletableFuture()
                .completeOnTimeout(Optional.empty(), atMost.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(failure -> Optional.empty());
    }

    private void ask() {
        controller
                .<StatusReply<ProducerIdBlock>>ask(replyTo -> new AllocateProducerIds(nodeId, replyTo))
                .whenComplete((reply, fault) -> {
                    if (fault != null) fail(fault);
                    else if (reply.isError()) fail(reply.getError());
                    else take(reply.getValue());
                });
    }

    private void take(ProducerIdBlock block) {
        List<Runnable> answers = new ArrayList<>();
        boolean again;
        synchronized (this) {
            next = block.first();
            end = block.first() + block.count();
            while (next < end && !waiting.isEmpty()) {
                CompletableFuture<Long> id = waiting.remove();
                long value = next++;
                answers.add(() -> id.complete(value));
            }
            again = !waiting.isEmpty() && block.count() > 0;
            asking = again;
        }
        answers.forEach(Runnable::run);
        if (again) ask();
    }

    private void fail(Throwable fault) {
        List<CompletableFuture<Long>> failed;
        synchronized (this) {
            failed = List.copyOf(waiting);
            waiting.clear();
            asking = false;
        }
        failed.forEach(id -> id.completeExceptionally(fault));
    }
}
