package akkord.sharding.cli.consume;

import akkord.protocol.grpc.v1.ConsumeQueueRequest;
import akkord.protocol.grpc.v1.ConsumeQueueResponse;
import akkord.protocol.grpc.v1.QueueAdminMethods;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.AnswerStream;
import akkord.sharding.client.Servers;
import java.io.PrintWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Takes messages from a work queue, and acknowledges those that it has printed. */
final class QueueReader {
    private static final int MESSAGES_AT_A_TIME = 200;

    private final String queue;
    private final boolean follow;
    private final RecordPrinter printer;
    private final PrintWriter err;
    private @Nullable AnswerStream<?, ?> idle;
    private boolean isClosed;

    QueueReader(String queue, boolean follow, RecordPrinter printer, PrintWriter err) {
        this.queue = queue;
        this.follow = follow;
        this.printer = printer;
        this.err = err;
    }

    /** As {@link Servers.Conversation#with}. */
    @Nullable
    String read(AkkordClient client) throws InterruptedException {
        if (printer.isFull()) {
            err.println(
                    "akkord: it is not known whether the last messages are acknowledged: they may be delivered again.");
            err.flush();
            return null;
        }
        ConsumeQueueRequest request = request(List.of(), true);
        try (var stream = client.talk(QueueAdminMethods.CONSUME, request)) {
            while (true) {
                setIdle(request.getAcknowledgeCount() == 0 ? stream : null);
                ConsumeQueueResponse response = stream.next();
                setIdle(null);
                if (response == null) return isClosed() ? null : "";
                if (request.getLimit() == 0 || (response.getMessagesCount() == 0 && !follow)) break;
                List<Long> printed = printer.printMessages(queue, response.getMessagesList());
                request = request(printed, printed.size() == response.getMessagesCount() && !isClosed());
                stream.say(request);
            }
            stream.sayNoMore();
            stream.next();
            return null;
        }
    }

    private ConsumeQueueRequest request(List<Long> printed, boolean wantsMore) {
        return ConsumeQueueRequest.newBuilder()
                .setName(queue)
                .setWait(follow)
                .addAllAcknowledge(printed)
                .setLimit(wantsMore ? (int) Math.min(MESSAGES_AT_A_TIME, printer.recordsLeft()) : 0)
                .build();
    }

    private synchronized void setIdle(@Nullable AnswerStream<?, ?> stream) {
        idle = stream;
        if (isClosed) close();
    }

    private synchronized boolean isClosed() {
        return isClosed;
    }

    /** Ends reading, once the printed messages are acknowledged. Thread-safe. */
    synchronized void close() {
        isClosed = true;
        if (idle != null) idle.close();
    }
}
