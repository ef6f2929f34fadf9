package akkord.protocol.door.amqp.v10.link;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akkord.protocol.door.amqp.v10.codec.AmqpException;
import akkord.protocol.door.amqp.v10.message.OutgoingMessage;
import akkord.protocol.services.queue.QueueDelivery;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import org.apache.qpid.protonj2.engine.Sender;
import org.apache.qpid.protonj2.types.transport.SenderSettleMode;
import org.jspecify.annotations.Nullable;

/** Sends copies of a queue's ready messages, in the order of their arrival. Outcomes change nothing. Event loop only. */
final class BrowserLink implements OpenLink {

    private static final int PAGE_MESSAGES = 200;

    /** At the end of the queue, a browser with credit looks for new messages at this interval. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    private final LinkContext context;
    private final Sender sender;
    private final String queue;
    private final Predicate<OutgoingMessage> filter;
    private final OutgoingTransfers transfers;
    private final Runnable write = this::write;
    private final Queue<QueueDelivery> page = new ArrayDeque<>(0);
    private long pageBytes;
    private long nextId;
    private boolean isReading;
    private @Nullable Future<?> poll;
    private boolean isFinished;

    BrowserLink(LinkContext context, Sender sender, String queue, Predicate<OutgoingMessage> filter) {
        this.context = context;
        this.sender = sender;
        this.queue = queue;
        this.filter = filter;
        transfers = new OutgoingTransfers(
                sender, context.loop()::isWritable, context.memory().state()::reserve);
        sender.setSenderSettleMode(SenderSettleMode.SETTLED);
        sender.creditStateUpdateHandler(same -> context.loop().whenWritable(write));
        sender.open();
    }

    private void write() {
        if (isFinished) return;
        while (transfers.write() && !page.isEmpty() && transfers.canWrite()) {
            OutgoingMessage message = new OutgoingMessage(page.remove());
            try {
                if (filter.test(message)) transfers.start(message.encode());
            } catch (AmqpException tooLarge) {
                fail(tooLarge);
                return;
            }
        }
        if (!context.loop().isWritable()) context.loop().whenWritable(write);
        if (!page.isEmpty() || transfers.isBusy()) return;
        releasePage();
        if (transfers.credit() > 0 && !isReading) read();
    }

    private void read() {
        if (poll != null) poll.cancel(false);
        isReading = true;
        boolean isAfterDrain = sender.isDraining();
        context.loop().then(context.host().queues().browse(queue, nextId, PAGE_MESSAGES), (read, failure) -> {
            isReading = false;
            if (isFinished) return;
            if (failure != null) fail(failure);
            else if (!read.isEmpty()) onPage(read);
            else if (!sender.isDraining())
                poll = context.loop()
                        .schedule(POLL_INTERVAL, () -> context.loop().whenWritable(write));
            else if (isAfterDrain) sender.drained();
            else read();
        });
    }

    private void onPage(List<QueueDelivery> read) {
        long bytes =
                read.stream().mapToLong(each -> each.message().sizeInBytes()).sum();
        context.memory().state().addOrRefuse(bytes);
        pageBytes = bytes;
        page.addAll(read);
        nextId = read.get(read.size() - 1).id() + 1;
        context.loop().whenWritable(write);
    }

    private void releasePage() {
        context.memory().state().release(pageBytes);
        pageBytes = 0;
    }

    private void fail(Throwable failure) {
        finish(Ending.BROKEN);
        context.fail(sender, failure);
    }

    @Override
    public CompletionStage<?> finish(Ending ending) {
        isFinished = true;
        if (poll != null) poll.cancel(false);
        page.clear();
        releasePage();
        return completedFuture(null);
    }
}
