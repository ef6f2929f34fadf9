package akkord.protocol.services.queue.durable;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.partition.LocalPartition;
import akkord.protocol.partition.PartitionView;
import akkord.protocol.queue.QueueCounts;
import akkord.protocol.queue.keeper.KeeperReply;
import akkord.protocol.queue.keeper.KeeperRequest;
import akkord.protocol.services.common.GrpcStatuses;
import akkord.protocol.time.Stages;
import io.grpc.Status;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Single requests about a queue, which are repeated while its keeper or its leader is being replaced. Any thread. */
final class KeeperCalls {

    private final DurableContext context;
    private final MessageReader reader;

    KeeperCalls(DurableContext context, MessageReader reader) {
        this.context = context;
        this.reader = reader;
    }

    static boolean isTransient(Throwable failure) {
        return Stages.cause(failure) instanceof RefusedException refused
                && (refused.refusal().code() == ErrorCode.REQUEST_TIMED_OUT
                        || GrpcStatuses.of(refused).getCode() == Status.Code.UNAVAILABLE);
    }

    <R extends KeeperReply> CompletionStage<R> ask(StoredQueue queue, KeeperRequest request, Class<R> reply) {
        return retrying(queue, () -> context.keepers().ask(queue.id(), request)).thenApply(reply::cast);
    }

    /** Waits until the keeper knows every message that was confirmed before this call, and returns the log's end. */
    CompletionStage<Long> catchUp(StoredQueue queue) {
        return catchUp(queue, -1);
    }

    /** As {@link #catchUp(StoredQueue)}, but does not ask the keeper if the log still ends at the result of an earlier call. */
    CompletionStage<Long> catchUp(StoredQueue queue, long earlierEnd) {
        return retrying(queue, () -> end(queue))
                .thenCompose(end -> end == earlierEnd
                        ? completedFuture(end)
                        : ask(queue, new KeeperRequest.CatchUp(end), KeeperReply.Done.class)
                                .thenApply(done -> end));
    }

    private CompletionStage<Long> end(StoredQueue queue) {
        LocalPartition local = context.leaders().find(queue.partition());
        if (local == null) return reader.end(queue);
        PartitionView view = local.view();
        boolean isCurrent = view.role() == PartitionView.Role.LEADER
                && view.topicId().equals(queue.id())
                && view.knowsCommittedEnd()
                && local.lease().confirms(view);
        return isCurrent ? completedFuture(view.lastStableOffset()) : reader.end(queue);
    }

    CompletionStage<Long> highWatermark(StoredQueue queue) {
        return retrying(queue, () -> reader.highWatermark(queue));
    }

    CompletionStage<QueueCounts> count(StoredQueue queue) {
        return catchUp(queue)
                .thenCompose(end -> ask(queue, new KeeperRequest.Count(), KeeperReply.Counted.class))
                .thenApply(KeeperReply.Counted::counts);
    }

    <T> CompletionStage<T> retrying(StoredQueue queue, Supplier<CompletionStage<T>> attempt) {
        return retrying(() -> attempt.get()
                .exceptionallyCompose(failure ->
                        failedFuture(queue.existsIn(context.metadata().image()) ? failure : queue.deleted())));
    }

    <T> CompletionStage<T> retrying(Supplier<CompletionStage<T>> attempt) {
        return Stages.retry(
                attempt,
                (result, failure) -> failure != null && isTransient(failure),
                context.settings().retryPause(),
                context.settings().callTimeout(),
                context.executor());
    }
}
