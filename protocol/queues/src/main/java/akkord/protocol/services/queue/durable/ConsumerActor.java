package akkord.protocol.services.queue.durable;

import akka.actor.DeadLetterSuppression;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.ReceiveBuilder;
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
import akkord.protocol.services.queue.ConsumeOptions;
import akkord.protocol.services.queue.DeliveryListener;
import akkord.protocol.services.queue.QueueDelivery;
import akkord.protocol.time.Stages;
import akkord.protocol.time.SteadyTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The shell around a {@link ConsumerCore}: sends its requests, reads its messages within the memory budget, and calls the door. */
final class ConsumerActor extends AbstractBehavior<ConsumerActor.Message> {

    /** Replies and timers may come after the actor's end. */
    sealed interface Message extends DeadLetterSuppression {}

    /** A call of the door. It fails once the consumer is closing. */
    sealed interface Call extends Message {
        CompletableFuture<Optional<Offer>> done();
    }

    record Settle(List<Long> ids, Outcome outcome, @Nullable CommitId commit, CompletableFuture<Optional<Offer>> done)
            implements Call {}

    record Prefetch(int count, CompletableFuture<Optional<Offer>> done) implements Call {}

    record Pull(CompletableFuture<Optional<Offer>> done) implements Call {}

    record Acknowledge(List<Long> ids) implements Message {}

    record HoldAgain(List<Long> ids) implements Message {}

    record SetSelector(@Nullable String selector) implements Message {}

    record Cancel(Throwable reason) implements Message {}

    record Abandon(Throwable reason) implements Message {}

    enum Signal implements Message {
        /** Sends the request that is due, without waiting for a pull. */
        FLUSH,
        ACK_INTERVAL_OVER,
        CLOSE,
        CLOSE_AND_RELEASE,
        READ_AGAIN,
        STOP
    }

    private record Send(Sync sync, long firstSentMillis) implements Message {}

    private record Answered(
            Send sent, KeeperReply reply, @Nullable Throwable failure) implements Message {}

    private record ReadEnded(MessageReader.@Nullable Read read, boolean isAgain, MemoryAccount memory)
            implements Message {}

    private record Written(MemoryAccount memory, @Nullable Throwable failure) implements Message {}

    private record AcksDue(long millis) implements Message {}

    private record Evicted(long read) implements Message {}

    record Dropped(List<Offer> offers) implements Message {}

    /** While a client pulls, its acknowledgements go with one pull in each such interval, and so share a write of the journal. */
    private static final Duration ACK_INTERVAL = Duration.ofMillis(50);

    private final DurableContext context;
    private final KeeperCalls keepers;
    private final MessageReader reader;
    private final StoredQueue queue;
    private final DeliveryListener listener;
    private final DurableSubscription handle;
    private final ActorRef<Message> self;
    private final ConsumerCore<CompletableFuture<Optional<Offer>>> core;

    /** From the start of a read until the door has written its messages; null in between. */
    private @Nullable MemoryAccount delivering;

    /** False for a consumer that has only pulled, which does not end an auto-delete queue. */
    private boolean hasListened;

    /** See {@link KeeperReply.Synced#leaderEpoch}. */
    private int leaderEpoch = MessageReader.UNKNOWN_EPOCH;

    /** When the next {@link AcksDue} comes. */
    private long ackTimerMillis = Long.MAX_VALUE;

    private long reads;

    private boolean expectsPull;
    private boolean isInAckInterval;
    private boolean hasPulledInInterval;

    /** The messages of the last delivery. */
    private List<Offer> delivered = List.of();

    /** Held messages that the door has dropped to free memory. They are read again before any other. */
    private final List<Offer> dropped = new ArrayList<>(0);

    /** Why calls fail, once the consumer is closing. */
    private Throwable endReason = new RefusedException(ErrorCode.UNKNOWN_MEMBER_ID, "the consumer is closed");

    ConsumerActor(
            ActorContext<Message> own,
            DurableQueues queues,
            DurableSubscription handle,
            ConsumeOptions options,
            DeliveryListener listener) {
        super(own);
        this.self = own.getSelf();
        this.context = queues.context;
        this.keepers = queues.keepers;
        this.reader = queues.reader;
        this.queue = handle.queue();
        this.listener = listener;
        this.hasListened = options.prefetch() > 0;
        this.handle = handle;
        NodeImage node = context.metadata().image().nodes().get(context.nodeId());
        this.core = new ConsumerCore<>(
                TopicId.random().toString(),
                node == null ? "" : node.incarnation(),
                Math.max(0, options.prefetch()),
                options.exclusive(),
                options.priority(),
                handle.joined);
    }

    @Override
    public Receive<Message> createReceive() {
        ReceiveBuilder<Message> table = newReceiveBuilder().onMessageEquals(Signal.STOP, Behaviors::stopped);
        on(table, Settle.class, this::onSettle);
        on(table, Acknowledge.class, this::onAcknowledge);
        on(table, Answered.class, this::onAnswered);
        on(table, ReadEnded.class, this::onReadEnded);
        on(table, Written.class, this::onWritten);
        on(table, AcksDue.class, this::onAcksDue);
        on(table, Prefetch.class, this::onPrefetch);
        on(table, Pull.class, this::onPull);
        on(table, Signal.class, this::onSignal);
        on(table, Send.class, this::send);
        on(table, Evicted.class, evicted -> takeBack(evicted.read));
        on(table, Dropped.class, unwritten -> dropped.addAll(0, unwritten.offers));
        on(table, HoldAgain.class, aborted -> core.holdAgain(aborted.ids));
        on(table, SetSelector.class, set -> core.setSelector(set.selector));
        on(table, Cancel.class, cancel -> cancel(cancel.reason));
        on(table, Abandon.class, abandon -> end(abandon.reason));
        return table.build();
    }

    /** Adds a handler, after which the actor does what the core needs done. */
    private <M extends Message> void on(ReceiveBuilder<Message> table, Class<M> type, Consumer<M> handler) {
        table.onMessage(type, message -> {
            try {
                if (message instanceof Call call && core.isClosing())
                    call.done().completeExceptionally(endReason);
                else handler.accept(message);
                long now = SteadyTime.millis();
                Sync sync = expectsPull && core.canAwaitPull() ? null : core.nextSync(now);
                if (sync != null) send(new Send(sync, now));
                if (delivering == null) readNext();
                setAckTimer(now);
            } catch (RuntimeException broken) {
                self.tell(core.isClosing() ? new Abandon(broken) : new Cancel(broken));
            }
            return this;
        });
    }

    private void onSettle(Settle call) {
        if (!core.settle(call.ids, call.outcome, call.commit, call.done))
            call.done.completeExceptionally(new RefusedException(
                    ErrorCode.INVALID_RECORD_STATE,
                    "the consumer does not hold each of these messages of \"" + queue.name()
                            + "\", or names one twice"));
    }

    private void onAcknowledge(Acknowledge call) {
        if (!core.isClosing()) core.acknowledge(call.ids);
    }

    /** Overdue acknowledgements wait for the keeper's reply, and need no timer. */
    private void setAckTimer(long nowMillis) {
        long dueMillis = core.acksDueMillis();
        if (dueMillis <= nowMillis || dueMillis >= ackTimerMillis) return;
        ackTimerMillis = dueMillis;
        tellAfter(Duration.ofMillis(dueMillis - nowMillis), new AcksDue(dueMillis));
    }

    private void onAcksDue(AcksDue timer) {
        if (timer.millis == ackTimerMillis) ackTimerMillis = Long.MAX_VALUE;
    }

    private void onPrefetch(Prefetch call) {
        hasListened |= call.count > 0;
        core.prefetch(Math.max(0, call.count), call.done);
    }

    private void onPull(Pull call) {
        if (hasPulledInInterval) core.pullFirst(call.done);
        else core.pull(call.done);
        if (!isInAckInterval) tellAfter(ACK_INTERVAL, Signal.ACK_INTERVAL_OVER);
        isInAckInterval = true;
        hasPulledInInterval = true;
        expectsPull = true;
    }

    private void onAckIntervalOver() {
        isInAckInterval = hasPulledInInterval;
        hasPulledInInterval = false;
        if (isInAckInterval) tellAfter(ACK_INTERVAL, Signal.ACK_INTERVAL_OVER);
        else expectsPull = false;
    }

    private void onSignal(Signal signal) {
        if (signal == Signal.FLUSH) expectsPull = false;
        else if (signal == Signal.ACK_INTERVAL_OVER) onAckIntervalOver();
        else if (signal == Signal.READ_AGAIN) delivering = null;
        else {
            if (signal == Signal.CLOSE_AND_RELEASE && !core.isClosing()) core.releaseHeldAtClose();
            leave(true);
        }
    }

    private void cancel(Throwable reason) {
        if (core.isClosing()) return;
        endReason = reason;
        leave(false);
        if (handle.joined.isDone()) listener.cancelled(reason);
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
                    .whenComplete((done, failure) -> self.tell(new Abandon(endReason)));
        else left.thenRun(() -> end(endReason));
        core.close(left);
    }

    private void end(Throwable reason) {
        boolean tellsDoor = !core.isClosing() && handle.joined.isDone();
        if (!core.isClosing()) endReason = reason;
        core.end().forEach(call -> call.completeExceptionally(reason));
        if (delivering != null) delivering.close();
        // The calls that are in the mailbox by now get their refusal here, and later ones from the handle.
        if (handle.ended.complete(endReason)) self.tell(Signal.STOP);
        if (tellsDoor) listener.cancelled(reason);
    }

    private void send(Send request) {
        if (!core.awaits(request.sync)) return;
        context.keepers()
                .ask(queue.id(), new KeeperRequest.Consume(request.sync))
                .whenComplete((reply, failure) -> self.tell(new Answered(request, reply, failure)));
    }

    private void onAnswered(Answered answered) {
        if (!core.awaits(answered.sent.sync)) return;
        if (answered.failure != null) onUnanswered(answered.sent, Stages.cause(answered.failure));
        else onSynced(answered.sent.sync, (KeeperReply.Synced) answered.reply);
    }

    private void onSynced(Sync sync, KeeperReply.Synced reply) {
        leaderEpoch = Objects.requireNonNullElse(reply.leaderEpoch(), MessageReader.UNKNOWN_EPOCH);
        Long count = reply.ready();
        handle.ready = count == null ? OptionalLong.empty() : OptionalLong.of(count);
        for (var complete : core.answered(sync, reply, SteadyTime.millis()))
            complete.call().complete(Optional.ofNullable(complete.pulled()));
    }

    /** Only joining and leaving time out. In between, the consumer waits for its keeper for as long as its client does. */
    private void onUnanswered(Send sent, Throwable failure) {
        boolean isLate = (sent.sync.step() == Sync.Step.JOIN || core.isClosing())
                && SteadyTime.millis() - sent.firstSentMillis
                        >= context.settings().callTimeout().toMillis();
        if (!queue.existsIn(context.metadata().image())) end(queue.deleted());
        else if (isLate || !KeeperCalls.isTransient(failure)) end(failure);
        else tellAfter(context.settings().retryPause(), sent);
    }

    private void readNext() {
        dropped.removeIf(offer -> core.isClosing() || !core.holds(offer.first()));
        boolean isAgain = !dropped.isEmpty();
        List<Offer> wanted = isAgain ? List.copyOf(dropped) : core.beginRead(SteadyTime.millis());
        if (wanted.isEmpty()) return;
        long number = ++reads;
        MemoryAccount memory =
                context.memory().openDroppable(Pool.QUEUE_MESSAGES, () -> self.tell(new Evicted(number)));
        delivering = memory;
        reader.read(queue, wanted, leaderEpoch, memory)
                .whenComplete((read, failure) -> self.tell(new ReadEnded(read, isAgain, memory)));
    }

    private void onReadEnded(ReadEnded ended) {
        if (ended.read != null)
            deliver(ended.read, ended.isAgain ? readAgain(ended.read) : endRead(ended.read), ended.memory);
        else {
            core.endRead(0, offset -> false, SteadyTime.millis());
            ended.memory.close();
            tellAfter(context.settings().retryPause(), Signal.READ_AGAIN);
        }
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
        boolean isDropped = listener.takeBack(ids -> {
            Set<Long> unwritten = Set.copyOf(ids);
            self.tell(new Dropped(offers.stream()
                    .filter(offer -> unwritten.contains(offer.first()))
                    .toList()));
        });
        if (!isDropped) cancel(MemoryAccount.refusal());
    }

    private void deliver(MessageReader.Read read, List<Offer> offers, MemoryAccount memory) {
        List<QueueDelivery> messages = read.of(offers);
        delivered = offers;
        memory.awaitClient();
        CompletionStage<?> written =
                messages.isEmpty() ? CompletableFuture.completedFuture(null) : listener.deliver(handle, messages);
        written.whenComplete((done, failure) -> self.tell(new Written(memory, failure)));
    }

    private void onWritten(Written written) {
        written.memory.close();
        delivering = null;
        if (written.failure != null) leave(true);
    }

    private void tellAfter(Duration pause, Message message) {
        context.after(pause).thenRun(() -> self.tell(message));
    }
}
