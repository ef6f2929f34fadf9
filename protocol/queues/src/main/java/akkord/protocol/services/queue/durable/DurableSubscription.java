package akkord.protocol.services.queue.durable;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicId;
import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.queue.Outcome;
import akkord.protocol.queue.consumer.ConsumerCore;
import akkord.protocol.queue.keeper.CommitId;
import akkord.protocol.queue.keeper.KeeperReply;
import akkord.protocol.queue.keeper.KeeperRequest;
import akkord.protocol.queue.keeper.Offer;
import akkord.protocol.queue.keeper.Sync;
import akkord.protocol.services.common.GrpcStatuses;
import akkord.protocol.services.queue.ConsumeOptions;
import akkord.protocol.services.queue.DeliveryListener;
import akkord.protocol.services.queue.QueueDelivery;
import akkord.protocol.services.queue.Subscription;
import akkord.protocol.time.SteadyTime;
import com.google.common.util.concurrent.MoreExecutors;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The shell around a {@link ConsumerCore}: sends its requests, reads its messages within the memory budget, and calls the door. All
 * state changes run one after the other on {@link #serial}. Any thread.
 */
final class DurableSubscription implements Subscription {

    /** For at most this long after a pull, acknowledgements wait for the next pull, and share its write of the journal. */
    private static final Duration NEXT_PULL_WITHIN = Duration.ofMillis(20);

    private final DurableContext context;
    private final KeeperCalls keepers;
    private final MessageReader reader;
    private final StoredQueue queue;
    private final DeliveryListener listener;
    private final Executor serial;
    private final ConsumerCore<CompletableFuture<Optional<Offer>>> core;
    private final CompletableFuture<Optional<Offer>> joined = new CompletableFuture<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    /** From the start of a read until the door has written its messages; null in between. */
    private @Nullable MemoryAccount delivering;

    /** False for a consumer that has only pulled, which does not end an auto-delete queue. */
    private boolean hasListened;

    private long reads;

    /** The end of the log at the last pull. The keeper knows all messages below it. */
    private volatile long caughtUpEnd = -1;

    private volatile OptionalLong ready = OptionalLong.empty();
    private boolean expectsPull;

    /** The messages of the last delivery. */
    private List<Offer> delivered = List.of();

    /** Held messages that the door has dropped to free memory. They are read again before any other. */
    private final List<Offer> dropped = new ArrayList<>(0);

    /** Why calls fail, once the consumer is closing. */
    private Throwable endReason = new RefusedException(ErrorCode.UNKNOWN_MEMBER_ID, "the consumer is closed");

    DurableSubscription(
            DurableContext context,
            KeeperCalls keepers,
            MessageReader reader,
            StoredQueue queue,
            ConsumeOptions options,
            DeliveryListener listener) {
        this.context = context;
        this.keepers = keepers;
        this.reader = reader;
        this.queue = queue;
        this.listener = listener;
        this.hasListened = options.prefetch() > 0;
        this.serial = MoreExecutors.newSequentialExecutor(context.executor());
        NodeImage node = context.metadata().image().nodes().get(context.nodeId());
        this.core = new ConsumerCore<>(
                TopicId.random().toString(),
                node == null ? "" : node.incarnation(),
                Math.max(0, options.prefetch()),
                options.exclusive(),
                options.priority(),
                joined);
    }

    CompletionStage<Subscription> start() {
        run(() -> {});
        return joined.thenApply(accepted -> this);
    }

    /** Completes when the consumer is over, for any reason. */
    CompletionStage<Void> ended() {
        return ended;
    }

    @Override
    public CompletionStage<Void> settle(List<Long> ids, Outcome outcome) {
        return settle(ids, outcome, null);
    }

    StoredQueue queue() {
        return queue;
    }

    /** Settles without waiting for the next pull, because the client waits for the result. */
    CompletionStage<Void> settleNow(List<Long> ids, Outcome outcome) {
        run(() -> expectsPull = false);
        return settle(ids, outcome);
    }

    /** After the keeper has learned that a commit was aborted. */
    void holdAgain(List<Long> ids) {
        run(() -> core.holdAgain(ids));
    }

    /** @param commit if set, the keeper only notes the settlement, until it learns the outcome of this transaction */
    CompletionStage<Void> settle(List<Long> ids, Outcome outcome, @Nullable CommitId commit) {
        List<Long> offsets = List.copyOf(ids);
        return call(done -> {
                    if (!core.settle(offsets, outcome, commit, done))
                        done.completeExceptionally(new RefusedException(
                                ErrorCode.INVALID_RECORD_STATE,
                                "the consumer does not hold each of these messages of \"" + queue.name()
                                        + "\", or names one twice"));
                })
                .thenAccept(settled -> {});
    }

    @Override
    public CompletionStage<Void> prefetch(int prefetch) {
        return call(done -> {
                    hasListened |= prefetch > 0;
                    core.prefetch(Math.max(0, prefetch), done);
                })
                .thenAccept(changed -> {});
    }

    @Override
    public CompletionStage<Optional<QueueDelivery>> pull() {
        return keepers.catchUp(queue, caughtUpEnd)
                .thenCompose(end -> {
                    caughtUpEnd = end;
                    return call(this::startPull);
                })
                .thenCompose(pulled -> pulled.map(this::readPulled)
                        .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty())));
    }

    private void startPull(CompletableFuture<Optional<Offer>> pulled) {
        core.pull(pulled);
        if (expectsPull) return;
        expectsPull = true;
        context.after(NEXT_PULL_WITHIN).thenRun(() -> run(() -> expectsPull = false));
    }

    @Override
    public OptionalLong readyAfterPull() {
        return ready;
    }

    @Override
    public CompletionStage<Void> close() {
        run(() -> leave(true));
        return ended;
    }

    @Override
    public CompletionStage<Void> closeAndRelease() {
        run(() -> {
            if (!core.isClosing()) core.releaseHeldAtClose();
            leave(true);
        });
        return ended;
    }

    /** Ends the consumer, and tells the door why. */
    void cancel(Throwable reason) {
        run(() -> {
            if (core.isClosing()) return;
            endReason = reason;
            leave(false);
            if (joined.isDone()) listener.cancelled(reason);
        });
    }

    /** Ends the consumer without waiting for the keeper. */
    void abandon(Throwable reason) {
        run(() -> end(reason));
    }

    /** An auto-delete queue goes with its last client, but survives the stop of that client's node. */
    private void leave(boolean byClient) {
        if (core.isClosing()) return;
        CompletableFuture<Optional<Offer>> left = new CompletableFuture<>();
        if (byClient
                && hasListened
                && queue.options().autoDelete()
                && !context.isStopping().getAsBoolean())
            left.thenCompose(gone -> keepers.ask(queue, new KeeperRequest.Abandon(), KeeperReply.Done.class))
                    .whenComplete((done, failure) -> run(() -> end(endReason)));
        else left.thenRun(() -> end(endReason));
        core.close(left);
    }

    private void end(Throwable reason) {
        boolean tellsDoor = !core.isClosing() && joined.isDone();
        if (!core.isClosing()) endReason = reason;
        core.end().forEach(call -> call.completeExceptionally(reason));
        if (delivering != null) delivering.close();
        ended.complete(null);
        if (tellsDoor) listener.cancelled(reason);
    }

    private CompletionStage<Optional<Offer>> call(Consumer<CompletableFuture<Optional<Offer>>> action) {
        CompletableFuture<Optional<Offer>> done = new CompletableFuture<>();
        run(() -> {
            if (core.isClosing()) done.completeExceptionally(endReason);
            else action.accept(done);
        });
        return done;
    }

    /** Makes a change, and then does what the core needs done. */
    private void run(Runnable change) {
        serial.execute(() -> {
            try {
                change.run();
                Sync sync = expectsPull && core.canAwaitPull() ? null : core.nextSync(SteadyTime.millis());
                if (sync != null) send(sync, SteadyTime.millis());
                if (delivering == null) readNext();
            } catch (RuntimeException broken) {
                if (core.isClosing()) end(broken);
                else cancel(broken);
            }
        });
    }

    private void send(Sync sync, long firstSentMillis) {
        context.keepers()
                .ask(queue.id(), new KeeperRequest.Consume(sync))
                .whenComplete((reply, failure) -> run(() -> {
                    if (failure != null) onUnanswered(sync, firstSentMillis, GrpcStatuses.cause(failure));
                    else onAnswered(sync, (KeeperReply.Synced) reply);
                }));
    }

    private void onAnswered(Sync sync, KeeperReply.Synced reply) {
        Long count = reply.ready();
        if (core.awaits(sync)) ready = count == null ? OptionalLong.empty() : OptionalLong.of(count);
        for (var complete : core.answered(sync, reply, SteadyTime.millis()))
            complete.call().complete(Optional.ofNullable(complete.pulled()));
    }

    /** Only joining and leaving time out. In between, the consumer waits for its keeper for as long as its client does. */
    private void onUnanswered(Sync sync, long firstSentMillis, Throwable failure) {
        if (!core.awaits(sync)) return;
        boolean isLate = (sync.step() == Sync.Step.JOIN || core.isClosing())
                && SteadyTime.millis() - firstSentMillis
                        >= context.settings().callTimeout().toMillis();
        if (!queue.existsIn(context.metadata().image())) end(queue.deleted());
        else if (isLate || !KeeperCalls.isTransient(failure)) end(failure);
        else
            context.after(context.settings().retryPause())
                    .thenRun(() -> run(() -> {
                        if (core.awaits(sync)) send(sync, firstSentMillis);
                    }));
    }

    private void readNext() {
        dropped.removeIf(offer -> core.isClosing() || !core.holds(offer.first()));
        boolean isAgain = !dropped.isEmpty();
        List<Offer> wanted = isAgain ? List.copyOf(dropped) : core.beginRead(SteadyTime.millis());
        if (wanted.isEmpty()) return;
        long number = ++reads;
        MemoryAccount memory = context.memory().open(Pool.QUEUE_MESSAGES, () -> run(() -> takeBack(number)));
        delivering = memory;
        reader.read(queue, wanted, memory)
                .whenComplete((read, failure) -> run(() -> {
                    if (failure == null) deliver(read, isAgain ? readAgain(read) : endRead(read), memory);
                    else {
                        core.endRead(0, offset -> false, SteadyTime.millis());
                        memory.close();
                        context.after(context.settings().retryPause()).thenRun(() -> run(() -> delivering = null));
                    }
                }));
    }

    private List<Offer> endRead(MessageReader.Read read) {
        return core.endRead(read.covered(), read.messages()::containsKey, SteadyTime.millis());
    }

    /** The door may have written a part of a dropped message, so a deleted record ends the consumer. */
    private List<Offer> readAgain(MessageReader.Read read) {
        List<Offer> covered = dropped.subList(0, read.covered());
        List<Offer> again = covered.stream()
                .filter(offer -> !core.isClosing() && core.holds(offer.first()))
                .toList();
        covered.clear();
        if (again.stream().allMatch(offer -> read.messages().containsKey(offer.first()))) return again;
        cancel(new RefusedException(
                ErrorCode.OFFSET_NOT_AVAILABLE,
                "a held message of \"" + queue.name() + "\" was deleted from its topic"));
        return List.of();
    }

    /** Frees the memory of a delivery whose client has stalled, unless it has been written meanwhile. */
    private void takeBack(long read) {
        if (read != reads || delivering == null) return;
        List<Offer> offers = delivered;
        boolean isDropped = listener.takeBack(ids -> run(() -> {
            Set<Long> unwritten = Set.copyOf(ids);
            dropped.addAll(
                    0,
                    offers.stream()
                            .filter(offer -> unwritten.contains(offer.first()))
                            .toList());
        }));
        if (!isDropped) cancel(MemoryAccount.refusal());
    }

    private void deliver(MessageReader.Read read, List<Offer> offers, MemoryAccount memory) {
        List<QueueDelivery> messages = read.of(offers);
        delivered = offers;
        memory.awaitClient();
        CompletionStage<?> written =
                messages.isEmpty() ? CompletableFuture.completedFuture(null) : listener.deliver(this, messages);
        written.whenComplete((done, failure) -> run(() -> {
            memory.close();
            delivering = null;
            if (failure != null) leave(true);
        }));
    }

    /** Pulls the next message if the record of this one was deleted. */
    private CompletionStage<Optional<QueueDelivery>> readPulled(Offer offer) {
        List<Long> id = List.of(offer.first());
        return keepers.retrying(queue, () -> reader.readForCaller(queue, List.of(offer)))
                .whenComplete((read, failure) -> {
                    if (failure != null) settle(id, Outcome.RELEASE);
                })
                .thenCompose(read -> read.messages().isEmpty()
                        ? settle(id, Outcome.ACK).thenCompose(gone -> pull())
                        : CompletableFuture.completedFuture(
                                read.of(List.of(offer)).stream().findFirst()));
    }
}
