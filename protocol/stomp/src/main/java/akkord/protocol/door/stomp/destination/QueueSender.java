package akkord.protocol.door.stomp.destination;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import akkord.protocol.door.stomp.frame.Frame;
import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.queue.QueueOptions;
import akkord.protocol.services.client.CallFailure;
import akkord.protocol.services.queue.QueueInfo;
import akkord.protocol.services.queue.QueueMessage;
import io.grpc.Status;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** Publishes one connection's messages to queues, in order, and declares a queue at its first use. Event loop only. */
final class QueueSender {

    /** The cache is cleared at this size. */
    private static final int KNOWN_MAX = 16;

    private final Declarations declarations;
    private final MemoryBudget memory;
    private final Executor eventLoop;
    private final Map<String, QueueOptions> known = new HashMap<>();
    /** Completes when the messages that wait for a declaration have been passed on. Never fails. */
    private CompletableFuture<?> declaring = completedFuture(null);

    private QueueOptions agreedOptions = QueueOptions.DURABLE;
    private Map<String, String> agreedHeaders = Map.of();

    QueueSender(Declarations declarations, MemoryBudget memory, Executor eventLoop) {
        this.memory = memory;
        this.declarations = declarations;
        this.eventLoop = eventLoop;
    }

    /** Incomplete while a declaration holds up messages. */
    CompletableFuture<?> ready() {
        return declaring;
    }

    CompletionStage<Void> send(Destination.Queue to, Frame frame, QueueMessage message) {
        if (to.ifMissing() != Destination.IfMissing.DECLARE)
            return publish(to, message)
                    .exceptionallyCompose(
                            failure -> to.ifMissing() == Destination.IfMissing.DISCARD && isMissing(failure)
                                    ? completedFuture(null)
                                    : failedFuture(failure));
        QueueOptions options = known.get(to.name());
        if (options == null || !declaring.isDone() || !agrees(options, frame))
            return declareAndPublish(to, frame, message);
        return publish(to, message)
                .exceptionallyComposeAsync(
                        failure -> {
                            if (!isMissing(failure)) return failedFuture(failure);
                            known.remove(to.name());
                            // A temporary queue has gone with its consumer. A durable one in its place would stay
                            // forever.
                            return options.kind() == QueueOptions.Kind.DURABLE
                                    ? declareAndPublish(to, frame, message)
                                    : completedFuture(null);
                        },
                        eventLoop);
    }

    /** Makes sure of the queue as {@link #send} does, for a message that a commit will store. */
    CompletionStage<?> declare(Destination.Queue to, Frame frame) {
        QueueOptions options = known.get(to.name());
        boolean isKnownTemporary =
                options != null && options.kind() != QueueOptions.Kind.DURABLE && agrees(options, frame);
        if (to.ifMissing() == Destination.IfMissing.DISCARD || isKnownTemporary) return completedFuture(null);
        CompletableFuture<QueueInfo> declared = declaring.thenCompose(earlier -> declarations.queue(to, frame));
        declaring = declared.handle((queue, failure) -> null);
        return declared;
    }

    /** Whether the frame asks for no other options. A sender repeats its headers with each message, so the last answer is kept. */
    private boolean agrees(QueueOptions options, Frame frame) {
        Map<String, String> headers = QueueHeaders.of(frame);
        if (headers.isEmpty() || (options == agreedOptions && headers.equals(agreedHeaders))) return true;
        if (!QueueHeaders.applyTo(options, frame).equals(options)) return false;
        agreedOptions = options;
        agreedHeaders = headers;
        return true;
    }

    /** Holds the room for the message's write meanwhile. Otherwise other connections would take it, and the queue would refuse the message. */
    private CompletionStage<Void> declareAndPublish(Destination.Queue to, Frame frame, QueueMessage message) {
        MemoryAccount room = memory.open(Pool.IN_FLIGHT);
        room.add(message.record().writingBytes());
        CompletableFuture<CompletionStage<Void>> passedOn = declaring
                .thenCompose(earlier -> declarations.queue(to, frame))
                .thenApplyAsync(
                        queue -> {
                            if (known.size() >= KNOWN_MAX) known.clear();
                            known.put(to.name(), queue.own());
                            room.close();
                            return publish(to, message);
                        },
                        eventLoop);
        declaring = passedOn.handle((published, failure) -> null).thenRun(room::close);
        return passedOn.thenCompose(published -> published);
    }

    private CompletionStage<Void> publish(Destination.Queue to, QueueMessage message) {
        return declarations.queues().publish(to.name(), List.of(message));
    }

    private static boolean isMissing(Throwable failure) {
        return CallFailure.of(failure).code() == Status.Code.NOT_FOUND;
    }
}
