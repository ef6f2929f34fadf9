package akkord.protocol.services.queue.temporary;

import static akkord.protocol.services.queue.temporary.QueueRoutes.request;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import akkord.protocol.domain.Condition;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.exchange.Instance;
import akkord.protocol.grpc.v1.AlterQueueRequest;
import akkord.protocol.grpc.v1.QueueFrame;
import akkord.protocol.grpc.v1.QueueFrame.Kind;
import akkord.protocol.grpc.v1.QueueSummary;
import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.queue.QueueOptions;
import akkord.protocol.services.queue.ConsumeOptions;
import akkord.protocol.services.queue.DeliveryListener;
import akkord.protocol.services.queue.QueueDelivery;
import akkord.protocol.services.queue.QueueDescription;
import akkord.protocol.services.queue.QueueInfo;
import akkord.protocol.services.queue.QueueMessage;
import akkord.protocol.services.queue.Queues;
import akkord.protocol.services.queue.Subscription;
import akkord.protocol.services.queue.proto.QueueProtos;
import akkord.protocol.services.queue.temporary.QueueRoutes.Target;
import akkord.protocol.services.queue.temporary.core.MemoryQueue;
import akkord.protocol.time.Stages;
import com.google.common.base.Suppliers;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * One connection's access to the temporary queues of all nodes. It checks no rights, and does not validate names and options. Its
 * state belongs to the {@link QueueNode}'s executor. Any thread.
 */
final class ConnectionAccess implements Queues {

    private final QueueNode node;
    private final QueueHost.Owner owner = new QueueHost.Owner();
    private final Set<LinkedSubscription> subscriptions = new HashSet<>();
    private final Supplier<GeneratedNames> names;
    private boolean isClosed;

    ConnectionAccess(QueueNode node) {
        this.node = node;
        this.names = Suppliers.memoize(() -> new GeneratedNames(node.self()));
    }

    /** A new name on this node, which only this connection can declare. */
    String generateName() {
        return names.get().next();
    }

    /** Tries twice, because the request itself may find that the existing queue has just expired. */
    @Override
    public CompletionStage<QueueInfo> declare(String name, QueueOptions options) {
        return createOrRedeclare(name, options)
                .exceptionallyCompose(failure ->
                        QueueRoutes.isUnknownQueue(failure) ? createOrRedeclare(name, options) : failedFuture(failure));
    }

    private CompletionStage<QueueInfo> createOrRedeclare(String name, QueueOptions options) {
        return at(
                name,
                true,
                target -> target.isClaimed() || isNewOwn(name)
                        ? create(name, options)
                        : redeclare(target, name, options));
    }

    @Override
    public CompletionStage<Optional<QueueInfo>> find(String name) {
        return describe(name)
                .thenApply(described -> Optional.of(described.queue()))
                .exceptionallyCompose(failure -> QueueRoutes.isUnknownQueue(failure)
                        ? completedFuture(Optional.empty())
                        : failedFuture(failure));
    }

    @Override
    public CompletionStage<QueueDescription> describe(String name) {
        return call(request(Kind.KIND_DESCRIBE, name))
                .thenApply(response -> QueueProtos.description(response.getQueues(0)))
                .thenApply(held -> new QueueDescription(GeneratedNames.inCluster(held.queue()), held.counts()));
    }

    CompletionStage<QueueInfo> alter(AlterQueueRequest change) {
        return call(request(Kind.KIND_ALTER, change.getName()).setChange(change))
                .thenApply(response -> info(response.getQueues(0)));
    }

    /** In no order. Leaves out the queues of nodes that do not answer. */
    @Override
    public CompletionStage<List<QueueInfo>> list() {
        return node.submit(() -> {
            List<QueueInfo> all = new ArrayList<>();
            return CompletableFuture.allOf(node.servingLinks().stream()
                            .map(link -> link.call(request(Kind.KIND_LIST, ""), null)
                                    .exceptionally(unanswered -> QueueFrame.getDefaultInstance())
                                    .thenAccept(response ->
                                            response.getQueuesList().forEach(queue -> all.add(info(queue)))))
                            .toArray(CompletableFuture[]::new))
                    .thenApply(done -> all);
        });
    }

    @Override
    public CompletionStage<Long> purge(String name) {
        return call(request(Kind.KIND_PURGE, name)).thenApply(QueueFrame::getCount);
    }

    @Override
    public CompletionStage<Long> delete(String name, Precondition... only) {
        return call(request(Kind.KIND_DELETE, name)
                        .setIfUnused(List.of(only).contains(Precondition.UNUSED))
                        .setIfEmpty(List.of(only).contains(Precondition.EMPTY)))
                .thenApply(QueueFrame::getCount);
    }

    @Override
    public CompletionStage<Void> publish(String name, List<QueueMessage> messages) {
        return publish(name, messages, this::call);
    }

    /** Fails as {@link #publish} would fail now, and stores nothing. */
    CompletionStage<Void> checkRoom(String name, List<QueueMessage> messages) {
        return publish(name, messages, (target, request) -> call(target, request.setDryRun(true)));
    }

    /** Fails as for an unknown queue if another queue has the name by now. */
    CompletionStage<Void> publish(String name, Instance queue, List<QueueMessage> messages) {
        return publish(name, messages, (target, request) -> {
                    boolean isOther = target.link().node() != queue.node()
                            || (target.queueId() != 0 && target.queueId() != queue.number());
                    if (isOther) return failedFuture(new RefusedException(QueueHost.unknown(name)));
                    return target.link().call(request.setQueueId(queue.number()), owner);
                })
                .exceptionallyCompose(failure -> failedFuture(asFullIfUsedUp(name, failure)));
    }

    /**
     * After a retriable refusal a message is repeated for all destinations of its exchange. While stalled subscribers hold the memory, the
     * other destinations would get copies without end.
     */
    private static Throwable asFullIfUsedUp(String name, Throwable failure) {
        return Stages.cause(failure) instanceof RefusedException refused
                        && refused.refusal().condition() == Condition.QUEUE_MEMORY_USED_UP
                ? new RefusedException(
                        Condition.QUEUE_OUT_OF_MEMORY,
                        "the queue \"" + name + "\" is full: the temporary queues of its node have used up their memory"
                                + " (akkord.memory, akkord.temporary-queues.queue-size-max)")
                : failure;
    }

    /** Has the queue's node report its deletion. Fails for another connection's exclusive queue. */
    CompletionStage<Instance> instanceToBind(String name) {
        return at(name, false, target -> call(
                        target, request(Kind.KIND_DESCRIBE, name).setBinds(true))
                .thenApply(response -> node.instance(target.link().node(), response.getQueueId())));
    }

    private CompletionStage<Void> publish(
            String name,
            List<QueueMessage> messages,
            BiFunction<Target, QueueFrame.Builder, CompletableFuture<QueueFrame>> send) {
        long bytes = messages.stream().mapToLong(MemoryQueue::heapBytes).sum();
        long bytesMax = node.settings().queueBytesMax();
        if (bytes > bytesMax)
            return failedFuture(new RefusedException(
                    ErrorCode.MESSAGE_TOO_LARGE,
                    "the messages take " + bytes + " bytes, and a temporary queue takes at most " + bytesMax
                            + " (akkord.temporary-queues.queue-size-max)"));
        MemoryAccount account = node.memory().open(Pool.IN_FLIGHT);
        if (!account.tryReserve(2 * bytes)) return failedFuture(MemoryAccount.refusal());
        QueueFrame.Builder request = request(Kind.KIND_PUBLISH, name);
        messages.forEach(message -> request.addMessages(QueueProtos.queued(message)));
        // One line for each message.
        if (messages.stream().allMatch(message -> message.copyId() != null))
            request.setCopyId(messages.stream()
                    .map(message -> message.rememberedId().orElseThrow().text())
                    .collect(Collectors.joining("\n")));

        return node.submit(() -> isOnLostNode(name)
                        ? CompletableFuture.<QueueFrame>failedFuture(new RefusedException(QueueHost.unknown(name)))
                        : node.routes()
                                .run(
                                        name,
                                        false,
                                        target -> unlessLost(name, target.link(), send.apply(target, request))))
                .whenComplete((response, failure) -> account.close())
                .thenAccept(response -> {});
    }

    private boolean isOnLostNode(String name) {
        return GeneratedNames.node(name).stream()
                .anyMatch(home -> home != node.self() && !node.status(home).serves());
    }

    /** A temporary queue is lost with its node, so a publish to it fails as for a deleted queue, which disturbs no publisher. */
    private CompletableFuture<QueueFrame> unlessLost(String name, HostLink link, CompletableFuture<QueueFrame> sent) {
        String incarnation = node.instance(link.node(), 0).owner();
        return sent.exceptionallyCompose(failure -> link.hasFailed()
                ? node.isLost(link.node(), incarnation)
                        .thenCompose(isLost ->
                                failedFuture(isLost ? new RefusedException(QueueHost.unknown(name)) : failure))
                : failedFuture(failure));
    }

    @Override
    public CompletionStage<Subscription> consume(String name, ConsumeOptions options, DeliveryListener listener) {
        return at(name, false, target -> {
            checkOpen();
            LinkedSubscription consumer = new LinkedSubscription(node, target.link(), name, listener, subscriptions);
            QueueFrame.Builder request = request(Kind.KIND_SUBSCRIBE, name)
                    .setConsumer(consumer.number())
                    .setCount(options.prefetch())
                    .setExclusiveConsumer(options.exclusive())
                    .setConsumerPriority(options.priority());
            return call(target, request)
                    .whenComplete((response, failure) -> {
                        if (failure != null) consumer.end(new RefusedException(QueueHost.unknown(name)));
                    })
                    .thenApply(response -> consumer);
        });
    }

    @Override
    public CompletionStage<List<QueueDelivery>> browse(String name, long fromId, int countMax) {
        return call(request(Kind.KIND_BROWSE, name).addIds(fromId).setCount(countMax))
                .thenApply(response -> response.getMessagesList().stream()
                        .map(QueueProtos::delivery)
                        .toList());
    }

    @Override
    public void close() {
        node.execute(() -> {
            isClosed = true;
            List<LinkedSubscription> open = List.copyOf(subscriptions);
            // Otherwise a requeued message could go to the next of these consumers, and count a second failure.
            if (open.size() > 1) open.forEach(consumer -> consumer.setPrefetch(0));
            open.forEach(LinkedSubscription::unsubscribe);
            node.host().close(owner);
        });
    }

    private boolean isNewOwn(String name) {
        return names.get().isOwn(name) && node.host().idOf(GeneratedNames.held(name)) == 0;
    }

    private CompletableFuture<QueueInfo> create(String name, QueueOptions options) {
        checkOpen();
        return completedFuture(GeneratedNames.inCluster(
                node.host().create(GeneratedNames.held(name), GeneratedNames.held(name, options), owner)));
    }

    private CompletableFuture<QueueInfo> redeclare(Target target, String name, QueueOptions options) {
        return call(
                        target,
                        request(Kind.KIND_DECLARE, name)
                                .setSettings(QueueProtos.settings(GeneratedNames.held(name, options))))
                .thenApply(response -> info(response.getQueues(0)));
    }

    private static QueueInfo info(QueueSummary held) {
        return GeneratedNames.inCluster(QueueProtos.info(held));
    }

    private void checkOpen() {
        if (isClosed) throw new RefusedException(ErrorCode.INVALID_REQUEST, "the connection is closed");
    }

    private CompletableFuture<QueueFrame> call(QueueFrame.Builder request) {
        return at(request.getName(), false, target -> call(target, request));
    }

    private CompletableFuture<QueueFrame> call(Target target, QueueFrame.Builder request) {
        return target.link().call(request.setQueueId(target.queueId()), owner);
    }

    private <T> CompletableFuture<T> at(String name, boolean claims, Function<Target, CompletableFuture<T>> operation) {
        return node.submit(() -> node.routes().run(name, claims, operation));
    }
}
