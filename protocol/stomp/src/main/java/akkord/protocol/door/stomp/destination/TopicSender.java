package akkord.protocol.door.stomp.destination;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.config.RoutingSettings;
import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.services.client.PostedRecord;
import akkord.protocol.services.client.Publisher;
import akkord.protocol.services.client.Receipt;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Publishes one connection's messages to topics, in order. Consecutive messages for a destination's topic share a batch until the next
 * {@link #flush}. Event loop only.
 */
final class TopicSender {

    /** A larger message is a batch of its own, so that a topic's size limit refuses only that message. */
    private static final long BATCH_BYTES_MAX = 128 << 10;

    /** A record is held as its frame, its values, and part of a batch. */
    private static final long COPIES = 3;

    private static final class Batch {
        final Destination.InTopic destination;
        final List<PostedRecord> records = new ArrayList<>();
        final CompletableFuture<Receipt> written = new CompletableFuture<>();
        long bytes;

        Batch(Destination.InTopic destination) {
            this.destination = destination;
        }

        boolean takes(Destination.InTopic to, long moreBytes) {
            return to.getClass() == destination.getClass()
                    && to.topic().equals(destination.topic())
                    && bytes + moreBytes <= BATCH_BYTES_MAX;
        }
    }

    private final Declarations declarations;
    private final MetadataCache metadata;
    private final MemoryBudget memory;
    private final Executor eventLoop;
    private final Publisher publisher;
    /** For routed destinations without a routing rule. One partition keeps the connection's messages in order across keys. */
    private final Map<String, Integer> partitions = new HashMap<>(2);

    private final Queue<Batch> sealed = new ArrayDeque<>(2);
    private @Nullable Batch open;
    private CompletableFuture<Void> ready = completedFuture(null);
    private CompletableFuture<?> declaring = completedFuture(null);
    private boolean isPreparing;
    private int inFlight;

    TopicSender(Declarations declarations, MetadataCache metadata, MemoryBudget memory, Executor eventLoop) {
        this.declarations = declarations;
        this.metadata = metadata;
        this.memory = memory;
        this.eventLoop = eventLoop;
        publisher = declarations.client().publisher();
    }

    /** Incomplete while a batch waits for its topic, for memory or for earlier batches. */
    CompletableFuture<?> ready() {
        return ready;
    }

    CompletionStage<Void> send(Destination.InTopic to, OptionalInt partition, LogRecord record, long heapBytes) {
        if (open != null && !open.takes(to, heapBytes)) flush();
        Batch batch = open == null ? new Batch(to) : open;
        open = batch;
        int index = batch.records.size();
        batch.records.add(new PostedRecord(partition, record));
        batch.bytes += heapBytes;
        return batch.written.thenAccept(receipt -> {
            if (receipt.entries().get(index) instanceof Receipt.Failed failed) throw failed.why();
        });
    }

    /** Creates the topic as {@link #send} does, for a message that a commit will store. A failure ends the connection. */
    CompletionStage<?> declare(Destination.InTopic to) {
        declaring = declaring
                .thenComposeAsync(earlier -> choosePartition(to), eventLoop)
                .thenCompose(chosen -> metadata.image().topic(to.topic()).isPresent()
                        ? completedFuture(null)
                        : declarations.topicForWriting(to.topic()));
        return declaring;
    }

    /** Returns the partition for all of this connection's messages, if the destination has one. Call it after {@link #declare}. */
    OptionalInt ownPartition(Destination.InTopic to) {
        Integer partition = partitions.get(to.topic());
        return partition == null || to instanceof Destination.Log || hasRoutingRule(to.topic())
                ? OptionalInt.empty()
                : OptionalInt.of(partition);
    }

    void flush() {
        if (open == null) return;
        sealed.add(open);
        open = null;
        publishSealed();
        if (!sealed.isEmpty() && ready.isDone()) ready = new CompletableFuture<>();
    }

    /** Batches that were passed to the producer are still written. */
    void close() {
        publisher.close();
    }

    private void publishSealed() {
        while (!isPreparing && !sealed.isEmpty() && inFlight < publisher.inFlightMax()) {
            Batch batch = sealed.element();
            MemoryAccount account = memory.open(Pool.IN_FLIGHT);
            CompletableFuture<?> prepared =
                    choosePartition(batch.destination).thenCompose(chosen -> account.reserve(COPIES * batch.bytes));
            if (prepared.isDone()) publish(prepared, account);
            else {
                isPreparing = true;
                prepared.whenCompleteAsync(
                        (reserved, failure) -> {
                            isPreparing = false;
                            publish(prepared, account);
                            publishSealed();
                        },
                        eventLoop);
            }
        }
        if (sealed.isEmpty()) ready.complete(null);
    }

    private CompletableFuture<Void> choosePartition(Destination.InTopic to) {
        if (to instanceof Destination.Log || partitions.containsKey(to.topic())) return completedFuture(null);
        return declarations
                .topic(to)
                .thenAcceptAsync(
                        topic -> partitions.putIfAbsent(
                                to.topic(), ThreadLocalRandom.current().nextInt(topic.getPartitionsCount())),
                        eventLoop)
                .toCompletableFuture();
    }

    private void publish(CompletableFuture<?> prepared, MemoryAccount account) {
        Batch batch = sealed.remove();
        inFlight++;
        prepared.thenCompose(reserved -> publisher.publishReserved(batch.destination.topic(), placed(batch)))
                .whenComplete((receipt, failure) -> account.close())
                .whenCompleteAsync(
                        (receipt, failure) -> {
                            inFlight--;
                            if (failure == null) batch.written.complete(receipt);
                            else batch.written.completeExceptionally(failure);
                            publishSealed();
                        },
                        eventLoop);
    }

    private List<PostedRecord> placed(Batch batch) {
        OptionalInt partition = ownPartition(batch.destination);
        if (partition.isEmpty()) return batch.records;
        return batch.records.stream()
                .map(posted -> new PostedRecord(partition, posted.record()))
                .toList();
    }

    private boolean hasRoutingRule(String topic) {
        TopicImage image = metadata.image().topics().get(topic);
        return image != null && RoutingSettings.areSet(image.config());
    }
}
