package akkord.protocol.services.queue.temporary;

import akkord.protocol.domain.Condition;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.grpc.v1.Failure;
import akkord.protocol.grpc.v1.QueueFrame;
import akkord.protocol.services.queue.temporary.QueueHost.Owner;
import com.google.common.base.Enums;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The calling side of the requests to one node's {@link QueueHost}: pending requests and open consumers. Not thread-safe. */
final class HostLink {

    /** Gets the frames that the host sends for one consumer. */
    interface Receiver {
        void deliver(QueueFrame frame);

        void cancel(RefusedException reason);
    }

    private record Pending(CompletableFuture<QueueFrame> response, long sentTick) {}

    private final int node;
    private final BiConsumer<QueueFrame, @Nullable Owner> out;
    /** Oldest first. */
    private final Map<Long, Pending> pending = new LinkedHashMap<>();

    private final Map<Long, Receiver> consumers = new HashMap<>();
    private long lastNumber;
    private long ticks;
    private @Nullable RefusedException failure;

    /** @param out sends a request, and must not call this link */
    HostLink(int node, BiConsumer<QueueFrame, @Nullable Owner> out) {
        this.node = node;
        this.out = out;
    }

    /**
     * @param from the requesting connection, if the request may concern its exclusive queue
     * @return fails with a {@link RefusedException}
     */
    CompletableFuture<QueueFrame> call(QueueFrame.Builder request, @Nullable Owner from) {
        if (failure != null) return CompletableFuture.failedFuture(failure);
        CompletableFuture<QueueFrame> response = new CompletableFuture<>();
        pending.put(++lastNumber, new Pending(response, ticks));
        out.accept(request.setNumber(lastNumber).build(), from);
        return response;
    }

    /** Sends a request that has no response. */
    void tell(QueueFrame.Builder request) {
        if (failure == null) out.accept(request.build(), null);
    }

    /** Returns the consumer's number. */
    long add(Receiver consumer) {
        consumers.put(++lastNumber, consumer);
        return lastNumber;
    }

    void remove(long consumer) {
        consumers.remove(consumer);
    }

    void received(QueueFrame frame) {
        if (frame.getKind() == QueueFrame.Kind.KIND_RESPONSE) {
            Pending request = pending.remove(frame.getNumber());
            if (request == null) return;
            if (frame.hasError()) request.response.completeExceptionally(refusal(frame));
            else request.response.complete(frame);
            return;
        }
        Receiver consumer = consumers.get(frame.getConsumer());
        if (consumer == null) return;
        if (frame.getKind() == QueueFrame.Kind.KIND_DELIVER) consumer.deliver(frame);
        else if (frame.getKind() == QueueFrame.Kind.KIND_CANCEL) consumer.cancel(refusal(frame));
    }

    /** Returns whether a request has waited for more than {@code ticksMax}. */
    boolean tickAndCheckTimeout(long ticksMax) {
        ticks++;
        return !pending.isEmpty() && ticks - pending.values().iterator().next().sentTick > ticksMax;
    }

    /** Fails the pending and all later requests as retriable, and cancels the consumers. */
    void fail(String cause) {
        if (failure != null) return;
        RefusedException reason = new RefusedException(
                ErrorCode.LEADER_NOT_AVAILABLE,
                "the connection to node " + node + ", which holds the temporary queue, is lost: " + cause);
        failure = reason;
        List<Pending> unanswered = List.copyOf(pending.values());
        pending.clear();
        unanswered.forEach(request -> request.response.completeExceptionally(reason));
        List.copyOf(consumers.values()).forEach(consumer -> consumer.cancel(reason));
    }

    int node() {
        return node;
    }

    boolean hasFailed() {
        return failure != null;
    }

    boolean hasPending() {
        return !pending.isEmpty();
    }

    private static RefusedException refusal(QueueFrame frame) {
        Condition condition =
                Enums.getIfPresent(Condition.class, frame.getCondition()).orNull();
        Failure error = frame.getError();
        return new RefusedException(
                condition == null ? ErrorCode.valueOf(error.getReason()) : condition, error.getMessage());
    }
}
