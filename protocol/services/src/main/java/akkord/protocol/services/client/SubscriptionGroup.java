package akkord.protocol.services.client;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.grpc.v1.DeleteGroupRequest;
import akkord.protocol.grpc.v1.DescribeGroupRequest;
import akkord.protocol.grpc.v1.Groups;
import akkord.protocol.time.SteadyTime;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;

/** The share group that stores the position of a durable subscription or of a bound topic. Any thread. */
public record SubscriptionGroup(Client client, String name, Executor executor) {

    private static final long POLL_MILLIS = 25;

    /**
     * Waits until the group has an offset in each partition. A new group gets them when its first member reads, and a record that is
     * written before that would be skipped.
     *
     * @param partitions their present number, or 0 to end the wait
     * @param deadlineMillis by {@link SteadyTime}
     * @return false at the deadline
     */
    public CompletionStage<Boolean> awaitStart(IntSupplier partitions, long deadlineMillis) {
        return completedFuture(DescribeGroupRequest.newBuilder().setName(name).build())
                .thenCompose(client.service(Groups.class)::describe)
                .thenApply(group -> group.getOffsetsCount())
                .exceptionallyCompose(
                        failure -> CallFailure.of(failure).isRecoverable() ? completedFuture(0) : failedFuture(failure))
                .thenCompose(offsets -> {
                    boolean hasStarted = offsets >= partitions.getAsInt();
                    if (hasStarted || SteadyTime.millis() > deadlineMillis) return completedFuture(hasStarted);
                    return completedFuture(partitions)
                            .thenComposeAsync(same -> awaitStart(same, deadlineMillis), afterPause());
                });
    }

    /** Deletes the group. It retries until the deadline, because a member leaves a moment after its stream has ended. */
    public CompletionStage<Void> delete(long deadlineMillis) {
        return completedFuture(DeleteGroupRequest.newBuilder().setName(name).build())
                .thenCompose(client.service(Groups.class)::delete)
                .thenRun(() -> {})
                .exceptionallyCompose(failure -> {
                    CallFailure why = CallFailure.of(failure);
                    if (!(why.is(ErrorCode.NON_EMPTY_GROUP) || why.isRetriable())
                            || SteadyTime.millis() > deadlineMillis) return failedFuture(failure);
                    return completedFuture(deadlineMillis).thenComposeAsync(this::delete, afterPause());
                });
    }

    private Executor afterPause() {
        return CompletableFuture.delayedExecutor(POLL_MILLIS, TimeUnit.MILLISECONDS, executor);
    }
}
