package akkord.protocol.services.client;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import akka.actor.typed.ActorSystem;
import akka.stream.BoundedSourceQueue;
import akka.stream.KillSwitches;
import akka.stream.SharedKillSwitch;
import akka.stream.javadsl.Source;
import akkord.protocol.grpc.v1.ProduceRequest;
import akkord.protocol.grpc.v1.ProduceResponse;
import akkord.protocol.grpc.v1.Producer;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** One ProduceStream: an idempotent producer that writes requests in order. Any thread. */
final class ProducerStream {

    private record Pending(
            int requests, List<ProduceResponse> responses, CompletableFuture<List<ProduceResponse>> answer) {}

    private final BoundedSourceQueue<List<ProduceRequest>> queue;
    private final SharedKillSwitch cut = KillSwitches.shared("producer");
    private final Queue<Pending> pending = new ArrayDeque<>();
    private @Nullable Throwable end;
    private boolean hasLostLeader;

    /** @param inFlightMax how many calls of {@link #send} may be without an answer */
    ProducerStream(ActorSystem<?> system, Producer producer, int inFlightMax) {
        var source = Source.<List<ProduceRequest>>queue(inFlightMax)
                .via(cut.<List<ProduceRequest>>flow())
                .preMaterialize(system);
        queue = source.first();
        Source.lazySource(() -> producer.produceStream(source.second().via(QueuedElements.<ProduceRequest>ofLists())))
                .runForeach(this::answered, system)
                .whenComplete((done, failure) -> end(failure == null ? ended() : failure));
    }

    synchronized CompletableFuture<List<ProduceResponse>> send(List<ProduceRequest> requests) {
        if (end != null) return failedFuture(end);
        if (requests.isEmpty()) return completedFuture(List.of());
        Pending sent = new Pending(requests.size(), new ArrayList<>(), new CompletableFuture<>());
        pending.add(sent);
        // A stream that rejects the offer ends, which fails the pending sends with the cause.
        if (!queue.offer(requests).isEnqueued()) close();
        return sent.answer();
    }

    synchronized boolean hasEnded() {
        return end != null;
    }

    /** False after a retriable error: the stream may have started without a producer id, and so may not survive a leader change. */
    synchronized boolean isReusable() {
        return end == null && pending.isEmpty() && !hasLostLeader;
    }

    /** Requests in flight still get their responses. */
    void close() {
        cut.shutdown();
    }

    /** Aborts the stream and fails the pending sends. */
    void end(Throwable why) {
        List<Pending> left;
        synchronized (this) {
            if (end == null) end = why;
            left = List.copyOf(pending);
            pending.clear();
        }
        cut.abort(why);
        left.forEach(each -> each.answer().completeExceptionally(why));
    }

    private void answered(ProduceResponse response) {
        Pending first;
        synchronized (this) {
            first = pending.peek();
            if (first == null) return;
            hasLostLeader |=
                    response.hasError() && CallFailure.of(response.getError()).isRetriable();
            first.responses().add(response);
            if (first.responses().size() < first.requests()) return;
            pending.remove();
        }
        first.answer().complete(first.responses());
    }

    private static CallFailure ended() {
        return new CallFailure(
                Status.Code.UNAVAILABLE,
                "the producer has ended before the records were acknowledged; they may have been written");
    }
}
