package akkord.protocol.services.queue.durable;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.grpc.v1.Start;
import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.partition.LocalPartition;
import akkord.protocol.partition.LogReader;
import akkord.protocol.partition.PartitionView;
import akkord.protocol.queue.CopyId;
import akkord.protocol.queue.keeper.Offer;
import akkord.protocol.services.client.TopicCalls;
import akkord.protocol.services.common.RecordPage;
import akkord.protocol.services.queue.QueueDelivery;
import akkord.protocol.services.queue.QueueMessage;
import akkord.protocol.services.queue.durable.PageCache.Page;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads a queue's messages: from the cache, or else from this node's replica, or else from the leader. Any thread. */
final class MessageReader {

    static final int UNKNOWN_EPOCH = -1;

    /** Messages so many offsets apart are worth reading together. */
    private static final int NEAR = 64;

    private final DurableContext context;
    private final PageCache pages;

    /**
     * The result of a read.
     *
     * @param covered how many of the wanted messages, from the first on, were looked up; at least one
     * @param messages by offset. A covered message is missing if its record was deleted
     * @param bytes the heap that the messages keep alive
     */
    record Read(int covered, Map<Long, QueueDelivery> messages, long bytes) {

        /** The covered messages that exist, in the wanted order. */
        List<QueueDelivery> of(List<Offer> offers) {
            List<QueueDelivery> found = new ArrayList<>(messages.size());
            for (Offer offer : offers) {
                QueueDelivery message = messages.get(offer.first());
                if (message != null) found.add(message);
            }
            return found;
        }
    }

    MessageReader(DurableContext context, PageCache pages) {
        this.context = context;
        this.pages = pages;
    }

    /** The offset after the last committed message. */
    CompletionStage<Long> end(StoredQueue queue) {
        return fetch(queue, request(queue, TopicCalls.LATEST, 1).setUntilEnd(true))
                .thenApply(read -> checked(queue, read).getNextOffset());
    }

    /** The offset after the last confirmed message. It is above {@link #end} while a transaction is open. */
    CompletionStage<Long> highWatermark(StoredQueue queue) {
        return fetch(
                        queue,
                        request(queue, TopicCalls.LATEST, 1).setUntilEnd(true).setUncommitted(true))
                .thenApply(read -> checked(queue, read).getNextOffset());
    }

    /**
     * Waits for memory, and reads about one batch's bytes, which the account then counts. If a large message does not fit, it is read again
     * once there is room for it, so that it never takes the part of the pool that is kept for small reads.
     *
     * @param wanted one offer for each message
     * @param grantEpoch of a leader whose log has these messages, or {@link #UNKNOWN_EPOCH}
     */
    CompletionStage<Read> read(StoredQueue queue, List<Offer> wanted, int grantEpoch, MemoryAccount memory) {
        Supplier<CompletionStage<Read>> reading =
                () -> readOn(queue, wanted, grantEpoch, new Read(0, new HashMap<>(), 0));
        return memory.reserve(context.settings().batchBytes())
                .thenCompose(reserved -> reading.get().thenCompose(read -> {
                    if (read.bytes > reserved && !memory.tryReserve(read.bytes - reserved))
                        return readWhenRoom(reading, read.bytes, memory);
                    memory.set(read.bytes);
                    return CompletableFuture.completedFuture(read);
                }));
    }

    private static CompletionStage<Read> readWhenRoom(
            Supplier<CompletionStage<Read>> reading, long bytes, MemoryAccount memory) {
        memory.set(0);
        return memory.reserve(bytes).thenCompose(reserved -> reading.get().thenApply(read -> {
            if (read.bytes <= reserved) memory.set(read.bytes);
            else if (!memory.addUnlessOverdrawn(read.bytes - reserved)) throw MemoryAccount.refusal();
            return read;
        }));
    }

    /** As {@link #read}, for a caller that passes the messages on at once. */
    CompletionStage<Read> readForCaller(StoredQueue queue, List<Offer> wanted) {
        MemoryAccount memory = context.memory().open(Pool.QUEUE_MESSAGES);
        return read(queue, wanted, UNKNOWN_EPOCH, memory).whenComplete((read, failure) -> memory.close());
    }

    private CompletionStage<Read> readOn(StoredQueue queue, List<Offer> wanted, int grantEpoch, Read before) {
        int leaderEpoch = context.metadata()
                .image()
                .partition(queue.partition())
                .map(PartitionImage::leaderEpoch)
                .orElse(UNKNOWN_EPOCH);
        Read cached = addCached(queue, wanted, leaderEpoch, before);
        if (isDone(cached, wanted)) return CompletableFuture.completedFuture(cached);
        return page(queue, wanted.subList(cached.covered, wanted.size()), leaderEpoch, grantEpoch)
                .thenCompose(page -> {
                    Read read = add(page, wanted, cached);
                    return isDone(read, wanted)
                            ? CompletableFuture.completedFuture(read)
                            : CompletableFuture.completedFuture(read)
                                    .thenComposeAsync(
                                            part -> readOn(queue, wanted, grantEpoch, part), context.executor());
                });
    }

    private Read addCached(StoredQueue queue, List<Offer> wanted, int leaderEpoch, Read before) {
        Read read = before;
        while (!isDone(read, wanted)) {
            Page page =
                    pages.find(queue.id(), leaderEpoch, wanted.get(read.covered).first());
            if (page == null) break;
            read = add(page, wanted, read);
        }
        return read;
    }

    private static Read add(Page page, List<Offer> wanted, Read before) {
        int covered = before.covered;
        for (; covered < wanted.size() && page.covers(wanted.get(covered).first()); covered++) {
            LogRecord record = page.find(wanted.get(covered).first());
            if (record != null) before.messages.put(record.offset(), delivery(record, wanted.get(covered)));
        }
        return new Read(covered, before.messages, before.bytes + page.bytes());
    }

    private boolean isDone(Read read, List<Offer> wanted) {
        return read.covered == wanted.size() || read.bytes >= context.settings().batchBytes();
    }

    /** Reads the page that begins with the first wanted message. */
    private CompletionStage<Page> page(StoredQueue queue, List<Offer> wanted, int leaderEpoch, int grantEpoch) {
        long offset = wanted.get(0).first();
        long cachedEnd = pages.end(queue.id());
        boolean isSequential = (cachedEnd >= 0 && isNear(cachedEnd - 1, offset))
                || (wanted.size() > 1 && isNear(offset, wanted.get(1).first()));
        LocalPartition replica = grantEpoch == leaderEpoch ? context.leaders().replica(queue.partition()) : null;
        if (replica == null) return fetchPage(queue, offset, leaderEpoch, isSequential);
        return CompletableFuture.completedFuture(replica)
                .thenComposeAsync(
                        local -> {
                            Page page = localPage(queue, local, wanted, leaderEpoch, isSequential);
                            if (page == null) return fetchPage(queue, offset, leaderEpoch, isSequential);
                            local.traffic().fetched(LogRecord.storedBytes(page.records()));
                            pages.put(queue.id(), page);
                            return CompletableFuture.completedFuture(page);
                        },
                        context.blocking());
    }

    private @Nullable Page localPage(
            StoredQueue queue, LocalPartition replica, List<Offer> wanted, int leaderEpoch, boolean isSequential) {
        PartitionView view = replica.view();
        LogReader log = view.log();
        long offset = wanted.get(0).first();
        if (log == null
                || view.role() == PartitionView.Role.OFFLINE
                || !view.topicId().equals(queue.id())
                || log.epochAt(offset) != leaderEpoch) return null;
        long committed =
                Math.max(view.highWatermark(), wanted.get(wanted.size() - 1).first() + 1);
        long below = Math.max(offset + 1, isSequential ? committed : 0);
        return ReplicaPages.read(
                log.local(), leaderEpoch, offset, below, context.settings().batchBytes());
    }

    private CompletionStage<Page> fetchPage(StoredQueue queue, long offset, int leaderEpoch, boolean isSequential) {
        Start start = TopicCalls.at(offset);
        // the keeper grants only committed messages, so the read need not look up aborted transactions
        FetchRequest.Builder request = request(
                        queue, start, isSequential ? context.settings().batchBytes() : 1)
                .setUncommitted(true);
        return fetch(queue, request).thenCompose(read -> {
            if (read.getError().getReason().equals(ErrorCode.OFFSET_OUT_OF_RANGE.name()))
                return deletedPage(queue, offset);
            if (checked(queue, read).getNextOffset() <= offset) throw notYet(queue, offset);
            Page page = Page.of(leaderEpoch, offset, RecordPage.of(read, offset));
            pages.put(queue.id(), page);
            return CompletableFuture.completedFuture(page);
        });
    }

    /** An empty page up to the log's start, if the offset is below it. */
    private CompletionStage<Page> deletedPage(StoredQueue queue, long offset) {
        return fetch(queue, request(queue, TopicCalls.LATEST, 1).setUntilEnd(true))
                .thenApply(read -> {
                    long logStart = checked(queue, read).getLogStartOffset();
                    if (offset >= logStart) throw notYet(queue, offset);
                    return new Page(-1, offset, logStart, List.of(), 0);
                });
    }

    private CompletionStage<PartitionRecords> fetch(StoredQueue queue, FetchRequest.Builder request) {
        return CompletableFuture.completedFuture(request.build())
                .thenCompose(context.fetch()::fetch)
                .thenApply(response -> {
                    if (!queue.existsIn(context.metadata().image())) throw queue.deleted();
                    return response.getPartitionsCount() == 1
                            ? response.getPartitions(0)
                            : PartitionRecords.newBuilder().setNextOffset(-1).build();
                });
    }

    /** A read of one byte gets one decoded record, instead of that record's whole batch. */
    private static FetchRequest.Builder request(StoredQueue queue, Start start, int bytesMax) {
        FetchRequest.Builder request =
                bytesMax == 1 ? FetchRequest.newBuilder().setMaxBytes(1) : RecordPage.request(bytesMax);
        return request.addPartitions(TopicCalls.from(queue.partition(), start));
    }

    /** Every error counts as transient, because another leader may not have it. */
    private static PartitionRecords checked(StoredQueue queue, PartitionRecords read) {
        if (!read.hasError() && read.getNextOffset() >= 0) return read;
        throw new RefusedException(
                ErrorCode.LEADER_NOT_AVAILABLE,
                "the queue \"" + queue.name() + "\" cannot be read now: "
                        + (read.hasError() ? read.getError().getMessage() : "its leader is catching up"));
    }

    private static RefusedException notYet(StoredQueue queue, long offset) {
        return new RefusedException(
                ErrorCode.OFFSET_NOT_AVAILABLE,
                "the leader of the queue \"" + queue.name() + "\" cannot give offset " + offset + " now");
    }

    private static boolean isNear(long offset, long later) {
        return later > offset && later - offset <= NEAR;
    }

    private static QueueDelivery delivery(LogRecord record, Offer offer) {
        return new QueueDelivery(
                record.offset(),
                record.timestampMillis(),
                offer.redelivered(),
                offer.failures(),
                QueueMessage.of(record.withoutHeader(CopyId.HEADER_NAME)));
    }
}
