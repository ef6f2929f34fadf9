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
import java.util.concurrent.CompletionStage;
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
            case SEND -> isInTransaction ? hold(frame, () -> sender.check(frame)) : send(frame, receipt, true);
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

    /** @param sendsReceipt false in a transaction, whose COMMIT has the receipt; an error still names it */
    private List<Step> send(Frame frame, @Nullable String receipt, boolean sendsReceipt) {
        String replyTo = frame.header(MessageHeaders.REPLY_TO);
        if (replyTo == null || !replyTo.startsWith(Destination.TEMP_QUEUE))
            return List.of(new Step(receipt, sendsReceipt, frame.heapBytes(), false, () -> sender.send(frame, null)));
        Step send = new Step(
                receipt,
                sendsReceipt,
                frame.heapBytes(),
                false,
                () -> sender.send(frame, subscriptions.replyQueue(replyTo)));
        if (subscriptions.replyQueue(replyTo) != null) return List.of(send);
        // An earlier frame of the same transaction may have opened the queue by then.
        Step open = new Step(
                receipt,
                false,
                0,
                true,
                () -> subscriptions.replyQueue(replyTo) == null ? subscriptions.openReplyQueue(replyTo) : done());
        return List.of(open, send);
    }

    private Step acknowledge(Frame frame, @Nullable String receipt, boolean sendsReceipt) {
        return new Step(receipt, sendsReceipt, frame.heapBytes(), false, () -> subscriptions.acknowledge(frame));
    }

    private List<Step> hold(Frame frame, Runnable check) {
        check.run();
        return List.of(atOnce(frame.header("receipt"), () -> transactions.add(frame)));
    }

    /** The acknowledgements wait until all messages are stored, so a failure in between repeats work but loses none. */
    private List<Step> commit(List<Frame> frames, @Nullable String receipt) {
        List<Frame> acknowledgements = frames.stream()
                .filter(frame -> frame.command() == Command.ACK || frame.command() == Command.NACK)
                .toList();
        subscriptions.checkAcknowledgements(acknowledgements);
        List<Step> steps = new ArrayList<>();
        for (Frame frame : frames) if (frame.command() == Command.SEND) steps.addAll(send(frame, receipt, false));
        if (!acknowledgements.isEmpty()) steps.add(new Step(receipt, false, 0, true, Session::done));
        for (Frame frame : acknowledgements) steps.add(acknowledge(frame, receipt, false));
        steps.add(atOnce(receipt, () -> transactions.release(frames)));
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
