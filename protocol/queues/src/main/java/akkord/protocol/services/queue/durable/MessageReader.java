package akkord.protocol.services.queue.durable;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicId;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.grpc.v1.Start;
import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.queue.CopyId;
import akkord.protocol.queue.keeper.Offer;
import akkord.protocol.services.client.TopicCalls;
import akkord.protocol.services.common.RecordPage;
import akkord.protocol.services.queue.QueueDelivery;
import akkord.protocol.services.queue.QueueMessage;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Lists;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Reads messages from a queue's leader, on this node or another. It keeps the last page of recently read queues, so that consumers
 * with a small prefetch do not fetch and decode a large batch for each message. Any thread.
 */
final class MessageReader {

    /** The objects of a page, which may have no record. */
    private static final int PAGE_BYTES = 150;

    /** Messages so many offsets apart are worth reading together. */
    private static final int NEAR = 64;

    private final DurableContext context;
    private final Cache<TopicId, Page> pages;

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

    /** All records from {@code from} to {@code end}, exclusive. Another leader may have other records there. */
    private record Page(int leaderEpoch, long from, long end, List<LogRecord> records, long bytes) {

        boolean covers(long offset) {
            return offset >= from && offset < end;
        }

        @Nullable
        LogRecord find(long offset) {
            int index = Collections.binarySearch(Lists.transform(records, LogRecord::offset), offset);
            return index < 0 ? null : records.get(index);
        }
    }

    MessageReader(DurableContext context) {
        this.context = context;
        this.pages = CacheBuilder.newBuilder()
                .concurrencyLevel(1)
                .maximumWeight(context.settings().cacheBytes())
                .<TopicId, Page>weigher((queue, page) -> (int) Math.min(Integer.MAX_VALUE, page.bytes))
                .build();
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
     * Waits for memory, and reads about one batch's bytes, which the account then counts.
     *
     * @param wanted one offer for each message
     */
    CompletionStage<Read> read(StoredQueue queue, List<Offer> wanted, MemoryAccount memory) {
        return memory.reserve(context.settings().batchBytes())
                .thenCompose(reserved -> readOn(queue, wanted, new Read(0, new HashMap<>(), 0))
                        .thenApply(read -> {
                            if (read.bytes <= reserved) memory.set(read.bytes);
                            else if (!memory.addUnlessOverdrawn(read.bytes - reserved)) throw MemoryAccount.refusal();
                            return read;
                        }));
    }

    /** As {@link #read}, for a caller that passes the messages on at once. */
    CompletionStage<Read> readForCaller(StoredQueue queue, List<Offer> wanted) {
        MemoryAccount memory = context.memory().open(Pool.QUEUE_MESSAGES);
        return read(queue, wanted, memory).whenComplete((read, failure) -> memory.close());
    }

    private CompletionStage<Read> readOn(StoredQueue queue, List<Offer> wanted, Read before) {
        return page(queue, wanted, before.covered).thenCompose(page -> {
            int covered = before.covered;
            for (; covered < wanted.size() && page.covers(wanted.get(covered).first()); covered++) {
                LogRecord record = page.find(wanted.get(covered).first());
                if (record != null) before.messages.put(record.offset(), delivery(record, wanted.get(covered)));
            }
            Read read = new Read(covered, before.messages, before.bytes + page.bytes);
            boolean isDone =
                    covered == wanted.size() || read.bytes >= context.settings().batchBytes();
            return isDone
                    ? CompletableFuture.completedFuture(read)
                    : CompletableFuture.completedFuture(read)
                            .thenComposeAsync(part -> readOn(queue, wanted, part), context.executor());
        });
    }

    private CompletionStage<Page> page(StoredQueue queue, List<Offer> wanted, int index) {
        long offset = wanted.get(index).first();
        int leaderEpoch = context.metadata()
                .image()
                .partition(queue.partition())
                .map(PartitionImage::leaderEpoch)
                .orElse(-1);
        Page last = pages.getIfPresent(queue.id());
        if (last != null && last.leaderEpoch == leaderEpoch && last.covers(offset))
            return CompletableFuture.completedFuture(last);
        boolean isSequential = (last != null && isNear(last.end - 1, offset))
                || (index + 1 < wanted.size()
                        && isNear(offset, wanted.get(index + 1).first()));
        Start start = TopicCalls.at(offset);
        // the keeper grants only committed messages, so the read need not look up aborted transactions
        FetchRequest.Builder request = request(
                        queue, start, isSequential ? context.settings().batchBytes() : 1)
                .setUncommitted(true);
        return fetch(queue, request).thenCompose(read -> {
            if (read.getError().getReason().equals(ErrorCode.OFFSET_OUT_OF_RANGE.name()))
                return deletedPage(queue, offset);
            if (checked(queue, read).getNextOffset() <= offset) throw notYet(queue, offset);
            RecordPage decoded = RecordPage.of(read, offset);
            Page page = new Page(
                    leaderEpoch, offset, decoded.nextOffset(), decoded.records(), PAGE_BYTES + decoded.heapBytes());
            if (page.bytes <= context.settings().cacheBytes() / 4) pages.put(queue.id(), page);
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
