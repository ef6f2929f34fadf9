package akkord.protocol.door.stomp.destination;

import akkord.protocol.door.stomp.frame.Frame;
import akkord.protocol.door.stomp.frame.StompException;
import akkord.protocol.exchange.Exchange;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.queue.QueueName;
import akkord.protocol.queue.QueueOptions;
import akkord.protocol.queue.UserIds;
import akkord.protocol.services.exchange.Transaction;
import akkord.protocol.services.queue.QueueMessage;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Stores the messages of one connection's SEND frames. Event loop only. */
public final class Sender {

    private final QueueSender queues;
    private final TopicSender topics;
    private final SessionHost host;
    private final String user;

    /** @param user the only allowed value of the header {@code user-id} */
    public Sender(
            Declarations declarations, String user, MetadataCache metadata, MemoryBudget memory, Executor eventLoop) {
        this.user = user;
        host = declarations.host();
        queues = new QueueSender(declarations, memory, eventLoop);
        topics = new TopicSender(declarations, metadata, memory, eventLoop);
    }

    /** Throws if the destination or a header is malformed, so that a transaction fails before it has stored anything. */
    public void check(Frame send) {
        Destination destination = destination(send);
        HeaderMapping.toRecord(send, destination, null);
        if (destination instanceof Destination.Log) partition(send);
        if (destination instanceof Destination.Queue queue && queue.ifMissing() == Destination.IfMissing.DECLARE)
            QueueHeaders.applyTo(QueueOptions.DURABLE, send);
    }

    /**
     * Completes when the message is on all in-sync replicas. A message for a topic leaves at the next {@link #flush}.
     *
     * @param replyTo replaces the frame's {@code reply-to}; null to keep that
     */
    public CompletionStage<?> send(Frame frame, @Nullable String replyTo) {
        Destination destination = destination(frame);
        QueueMessage message = message(destination, frame, replyTo);
        if (destination instanceof Destination.Queue queue) return queues.send(queue, frame, message);
        if (destination instanceof Destination.InExchange to)
            return host.call(opened -> opened.publish(to.exchange(), message));

        if (host.isInSpace(destination)) return host.call(opened -> opened.publish(Exchange.AMQ_TOPIC, message));
        CompletionStage<Void> written = toTopic(destination, frame, message);

        return destination instanceof Destination.Routed routed
                ? written.thenCombine(
                        host.call(opened -> opened.publishBesideTopic(routed.topic(), message)),
                        (stored, copies) -> stored)
                : written;
    }

    /** In a plain topic {@code user-id} is an ordinary header. Every other destination can lead to a queue. */
    private Destination destination(Frame send) {
        Destination destination = host.destination(send.required("destination"));
        String claimed = send.header(UserIds.HEADER);
        if (claimed != null && !claimed.equals(user) && !(destination instanceof Destination.Log))
            throw send.wrong(UserIds.HEADER, "the connection's user, " + StompException.quoted(user));
        return destination;
    }

    /** The part of a transaction's {@link #send} that comes before its commit: declares the queue or topic. */
    public CompletionStage<?> prepare(Frame frame) {
        Destination destination = destination(frame);
        if (destination instanceof Destination.Queue queue) return queues.declare(queue, frame);
        if (destination instanceof Destination.InExchange || host.isInSpace(destination))
            return CompletableFuture.completedFuture(null);
        return topics.declare((Destination.InTopic) destination);
    }

    /** The part of a transaction's {@link #send} that is in its commit. */
    public void addTo(Transaction work, Frame frame, @Nullable String replyTo) {
        Destination destination = destination(frame);
        QueueMessage message = message(destination, frame, replyTo);
        if (destination instanceof Destination.Queue queue)
            work.publishToQueue(QueueName.in(host.name(), queue.name()), message);
        else if (destination instanceof Destination.InExchange to) work.publish(to.exchange(), message, List.of());
        else if (host.isInSpace(destination)) work.publish(Exchange.AMQ_TOPIC, message, List.of());
        else if (destination instanceof Destination.Routed routed) {
            work.publishToTopic(routed.topic(), topics.ownPartition(routed), message);
            work.publishBesideTopic(routed.topic(), message);
        } else if (destination instanceof Destination.Log log)
            work.publishToTopic(log.topic(), partition(frame), message);
    }

    /** @param fill called on the event loop */
    public CompletionStage<?> commit(Consumer<Transaction> fill) {
        return host.call(opened -> {
            Transaction work = opened.transaction();
            try {
                fill.accept(work);
            } catch (RuntimeException refused) {
                work.rollback();
                return CompletableFuture.failedFuture(refused);
            }
            return work.commit();
        });
    }

    private static QueueMessage message(Destination destination, Frame frame, @Nullable String replyTo) {
        String key = key(destination, frame);
        return new QueueMessage(
                key == null ? null : ByteString.copyFromUtf8(key),
                frame.body(),
                HeaderMapping.toRecord(frame, destination, replyTo));
    }

    private CompletionStage<Void> toTopic(Destination destination, Frame frame, QueueMessage message) {

        OptionalInt partition = destination instanceof Destination.Log ? partition(frame) : OptionalInt.empty();
        return topics.send((Destination.InTopic) destination, partition, message.record(), frame.heapBytes());
    }

    private static @Nullable String key(Destination destination, Frame send) {
        if (destination instanceof Destination.Routed routed) return routed.key();
        return destination instanceof Destination.InExchange to ? to.key() : send.header(HeaderMapping.KEY);
    }

    private static OptionalInt partition(Frame send) {
        int partition = (int) send.number(HeaderMapping.PARTITION, Integer.MAX_VALUE, -1);
        return partition < 0 ? OptionalInt.empty() : OptionalInt.of(partition);
    }

    /** Incomplete while earlier messages wait in this object; the connection then takes no further frame. */
    public CompletableFuture<?> ready() {
        if (!host.ready().isDone()) return host.ready();
        return queues.ready().isDone() ? topics.ready() : queues.ready();
    }

    public void flush() {
        topics.flush();
    }

    public void close() {
        topics.close();
        host.close();
    }
}
