package akkord.protocol.door.stomp.subscription;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.door.stomp.frame.StompException;
import akkord.protocol.grpc.v1.DeleteGroupRequest;
import akkord.protocol.grpc.v1.DescribeGroupRequest;
import akkord.protocol.grpc.v1.Groups;
import akkord.protocol.grpc.v1.TopicDescription;
import akkord.protocol.services.client.CallFailure;
import akkord.protocol.share.SubscriptionGroups;
import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** The share group that stores a durable subscription. Any thread. */
final class DurableGroup {

    private static final long POLL_MILLIS = 25;

    /** A member leaves a moment after its stream has ended. */
    private static final Duration LEAVE_TIME_MAX = Duration.ofSeconds(3);

    private final Groups groups;
    private final String name;
    private final Duration timeout;
    private final Executor afterPause;

    /** The destination is part of the name, so two subscriptions with one id and different patterns do not share their records. */
    DurableGroup(SubscriptionContext context, String subscription, String destination) {
        groups = context.declarations().client().service(Groups.class);
        name = SubscriptionGroups.PREFIX + subscription + ":" + destination;
        timeout = context.settings().durableTimeout();
        afterPause = CompletableFuture.delayedExecutor(
                POLL_MILLIS, TimeUnit.MILLISECONDS, context.system().executionContext());
    }

    String name() {
        return name;
    }

    /**
     * Completes {@code started} once the group has an offset in each partition. A new group gets them when its first member reads, and
     * a record that is written before that would be skipped.
     */
    void awaitStartOffsets(TopicDescription topic, CompletableFuture<Void> started) {
        pollOffsets(topic, started, System.nanoTime() + timeout.toNanos());
    }

    private void pollOffsets(TopicDescription topic, CompletableFuture<Void> started, long deadlineNanos) {
        if (started.isDone()) return;
        completedFuture(DescribeGroupRequest.newBuilder().setName(name).build())
                .thenCompose(groups::describe)
                .whenComplete((group, failure) -> {
                    if (failure != null && !CallFailure.of(failure).isRecoverable())
                        started.completeExceptionally(failure);
                    else if (failure == null && group.getOffsetsCount() >= topic.getPartitionsCount())
                        started.complete(null);
                    else if (System.nanoTime() - deadlineNanos > 0)
                        started.completeExceptionally(
                                new StompException(
                                        Status.Code.UNAVAILABLE,
                                        "the durable subscription has not started in time (akkord.stomp.durable-timeout); try again"));
                    else afterPause.execute(() -> pollOffsets(topic, started, deadlineNanos));
                });
    }

    /** Deletes the subscription with its messages. Fails if another connection uses it. */
    CompletionStage<?> delete() {
        return delete(System.nanoTime() + LEAVE_TIME_MAX.toNanos());
    }

    private CompletionStage<Void> delete(long deadlineNanos) {
        return completedFuture(DeleteGroupRequest.newBuilder().setName(name).build())
                .thenCompose(groups::delete)
                .<Void>thenApply(deleted -> null)
                .exceptionallyCompose(failure -> {
                    if (!CallFailure.of(failure).is(ErrorCode.NON_EMPTY_GROUP) || System.nanoTime() - deadlineNanos > 0)
                        return failedFuture(failure);
                    return completedFuture(deadlineNanos).thenComposeAsync(this::delete, afterPause);
                });
    }
}
