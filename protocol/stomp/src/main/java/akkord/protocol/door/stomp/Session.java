package akkord.protocol.door.stomp;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akkord.protocol.door.stomp.Sequencer.Step;
import akkord.protocol.door.stomp.destination.Destination;
import akkord.protocol.door.stomp.destination.Sender;
import akkord.protocol.door.stomp.frame.Command;
import akkord.protocol.door.stomp.frame.Frame;
import akkord.protocol.door.stomp.frame.StompException;
import akkord.protocol.door.stomp.subscription.SubscriptionContext;
import akkord.protocol.door.stomp.subscription.Subscriptions;
import akkord.protocol.memory.NodeMemory;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.queue.MessageHeaders;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A logged-in connection: turns each frame into the steps that carry it out. Event loop only. */
final class Session {

    private final SubscriptionContext context;
    private final Sender sender;
    private final Subscriptions subscriptions;
    private final Transactions transactions;

    Session(SubscriptionContext context, String user, MetadataCache metadata, long transactionBytesMax) {
        this.context = context;
        sender = new Sender(
                context.declarations(),
                user,
                metadata,
                NodeMemory.of(context.system()),
                context.connection().executor());
        subscriptions = new Subscriptions(context);
        transactions = new Transactions(transactionBytesMax, context.memory());
    }

    Sender sender() {
        return sender;
    }

    Subscriptions subscriptions() {
        return subscriptions;
    }

    /** Call it when the steps of all earlier frames have started. Throws {@link StompException} for a frame that is refused at once. */
    List<Step> steps(Frame frame) {
        String receipt = frame.header("receipt");
        boolean isInTransaction = frame.header(Transactions.HEADER) != null;
        return switch (frame.command()) {
            case CONNECT, STOMP -> throw StompException.outOfOrder("the connection is established already");
            case SEND -> isInTransaction ? hold(frame, () -> sender.check(frame)) : send(frame, receipt);
            case ACK, NACK ->
                isInTransaction
                        ? hold(frame, () -> subscriptions.checkAcknowledgements(List.of(frame)))
                        : List.of(acknowledge(frame, receipt, true));
            case SUBSCRIBE -> List.of(Step.barrier(receipt, () -> subscriptions.subscribe(frame)));
            case UNSUBSCRIBE -> List.of(Step.barrier(receipt, () -> subscriptions.unsubscribe(frame)));
            case BEGIN -> List.of(atOnce(receipt, () -> transactions.begin(frame)));
            case COMMIT -> commit(transactions.end(frame), receipt);
            case ABORT -> List.of(atOnce(receipt, () -> transactions.release(transactions.end(frame))));
            case DISCONNECT -> List.of(Step.barrier(receipt, subscriptions::finish));
        };
    }

    private List<Step> send(Frame frame, @Nullable String receipt) {
        List<Step> steps = openReplyQueue(frame, receipt);
        steps.add(new Step(receipt, true, frame.heapBytes(), false, () -> sender.send(frame, replyTo(frame))));
        return steps;
    }

    /** The step that opens the frame's {@code /temp-queue/}, if it needs one. */
    private List<Step> openReplyQueue(Frame frame, @Nullable String receipt) {
        List<Step> steps = new ArrayList<>(2);
        String replyTo = frame.header(MessageHeaders.REPLY_TO);
        // An earlier frame of the same transaction may have opened the queue by then.
        if (replyTo != null && replyTo.startsWith(Destination.TEMP_QUEUE) && replyTo(frame) == null)
            steps.add(new Step(
                    receipt,
                    false,
                    0,
                    true,
                    () -> replyTo(frame) == null ? subscriptions.openReplyQueue(replyTo) : done()));
        return steps;
    }

    private @Nullable String replyTo(Frame frame) {
        String replyTo = frame.header(MessageHeaders.REPLY_TO);
        return replyTo == null ? null : subscriptions.replyQueue(replyTo);
    }

    /** @param sendsReceipt false in a transaction, whose COMMIT has the receipt; an error still names it */
    private Step acknowledge(Frame frame, @Nullable String receipt, boolean sendsReceipt) {
        return new Step(receipt, sendsReceipt, frame.heapBytes(), false, () -> subscriptions.acknowledge(frame));
    }

    private List<Step> hold(Frame frame, Runnable check) {
        check.run();
        return List.of(atOnce(frame.header("receipt"), () -> transactions.add(frame)));
    }

    /**
     * All messages and the acknowledgements of queues are one commit of the node. A share group cannot take part in one, so the acknowledgements of
     * topics come after it, and a failure in between repeats work but loses none.
     */
    private List<Step> commit(List<Frame> frames, @Nullable String receipt) {
        List<Frame> acknowledgements = frames.stream()
                .filter(frame -> frame.command() == Command.ACK || frame.command() == Command.NACK)
                .toList();
        subscriptions.checkAcknowledgements(acknowledgements);
        List<Frame> sends =
                frames.stream().filter(frame -> frame.command() == Command.SEND).toList();
        Map<Boolean, List<Frame>> byQueue =
                acknowledgements.stream().collect(Collectors.partitioningBy(subscriptions::isOfQueue));
        List<Frame> ofQueues = byQueue.getOrDefault(true, List.of());
        List<Step> steps = new ArrayList<>();
        for (Frame frame : sends) steps.addAll(prepare(frame, receipt));
        boolean commits = !ofQueues.isEmpty() || !sends.isEmpty();
        steps.add(new Step(
                receipt,
                false,
                0,
                true,
                () -> !commits
                        ? done()
                        : sender.commit(work -> {
                            for (Frame frame : sends) sender.addTo(work, frame, replyTo(frame));
                            for (Frame frame : ofQueues) subscriptions.acknowledgeIn(work, frame);
                        })));
        for (Frame frame : byQueue.getOrDefault(false, List.of())) steps.add(acknowledge(frame, receipt, false));
        steps.add(atOnce(receipt, () -> transactions.release(frames)));
        return steps;
    }

    private List<Step> prepare(Frame send, @Nullable String receipt) {
        List<Step> steps = openReplyQueue(send, receipt);
        steps.add(new Step(receipt, false, send.heapBytes(), false, () -> sender.prepare(send)));
        return steps;
    }

    private static Step atOnce(@Nullable String receipt, Runnable work) {
        return new Step(receipt, true, receipt == null ? 0 : receipt.length(), false, () -> {
            work.run();
            return done();
        });
    }

    private static CompletionStage<?> done() {
        return completedFuture(null);
    }

    /** Open transactions are aborted, and unacknowledged messages return to their queues. */
    void close() {
        subscriptions.close();
        sender.close();
        context.declarations().queues().close();
    }
}
