package akkord.protocol.services.queue.durable;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.Condition;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.ProduceRequest;
import akkord.protocol.grpc.v1.ProduceResponse;
import akkord.protocol.grpc.v1.Transaction;
import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.partition.EventLoops;
import akkord.protocol.queue.CopyId;
import akkord.protocol.queue.keeper.KeeperReply;
import akkord.protocol.queue.keeper.KeeperRequest;
import akkord.protocol.services.client.Appender;
import akkord.protocol.services.client.Appender.Write;
import akkord.protocol.services.common.RecordProtos;
import akkord.protocol.services.queue.QueueMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** Passes the messages of durable queues to the {@link Appender}, within the memory budget and each queue's limits. Any thread. */
final class QueueWriter {

    private static final long UNKNOWN_END = -1;

    private final DurableContext context;
    private final KeeperCalls keepers;
    private final Appender<StoredQueue> appender;

    /** For each admitted batch that has reserved room: completing it with the offset behind the batch releases the room. */
    private final Map<TopicPartition, CompletableFuture<Long>> reservedUntil = new ConcurrentHashMap<>();

    /** The memory of the last write that exceeded the budget. Guarded by this. */
    private @Nullable MemoryAccount excess;

    private record Room(long messages, long bodyBytes) {
        static final Room UNLIMITED = new Room(Long.MAX_VALUE, Long.MAX_VALUE);

        static Room of(List<Write<StoredQueue>> batch) {
            Room left = new Room(0, 0);
            for (Write<StoredQueue> write : batch) left = left.after(write.records());
            return new Room(-left.messages, -left.bodyBytes);
        }

        Room after(List<LogRecord> records) {
            long bytes = records.stream()
                    .mapToLong(record -> record.valueOrEmpty().size())
                    .sum();
            return new Room(messages - records.size(), bodyBytes - bytes);
        }
    }

    QueueWriter(DurableContext context, KeeperCalls keepers) {
        this.context = context;
        this.keepers = keepers;
        appender = new Appender<>(
                this::store,
                this::admit,
                context.settings().batchBytes(),
                Appender.AfterFailure.TRY_WAITING,
                EventLoops.ofDoorOr(context.executor()));
    }

    /** Messages that do not fit the memory budget are refused as retriable: waiting would let later calls overtake them. */
    CompletionStage<Void> append(StoredQueue queue, List<QueueMessage> messages) {
        if (messages.isEmpty()) return CompletableFuture.completedFuture(null);
        List<LogRecord> records = new ArrayList<>(messages.size());
        long bytes = 0;
        for (QueueMessage message : messages) {
            LogRecord record = record(queue, message);
            records.add(record);
            bytes += record.writingBytes();
        }
        MemoryAccount memory = reserve(bytes);
        if (memory == null) return CompletableFuture.failedFuture(MemoryAccount.refusal());
        CompletableFuture<Void> done = new CompletableFuture<>();
        appender.append(queue.partition(), queue, records, (offset, failure) -> {
            memory.close();
            if (failure == null) done.complete(null);
            else done.completeExceptionally(queue.existsIn(context.metadata().image()) ? failure : queue.deleted());
        });
        return done;
    }

    /**
     * A door lets a publish wait until there is room, but another client may take that room first. The publish then borrows from the
     * pool of deliveries, which can wait. If that is used up too, one write at a time may exceed the budget, and the others get null.
     */
    private @Nullable MemoryAccount reserve(long bytes) {
        MemoryAccount own = context.memory().open(Pool.IN_FLIGHT);
        if (own.reserve(bytes).isDone()) return own;
        own.close();
        MemoryAccount borrowed = context.memory().open(Pool.QUEUE_MESSAGES);
        return borrowed.addUnlessOverdrawn(bytes) ? borrowed : exceedBudget(borrowed, bytes);
    }

    private synchronized @Nullable MemoryAccount exceedBudget(MemoryAccount account, long bytes) {
        if (excess != null && !excess.isClosed()) return null;
        account.add(bytes);
        excess = account;
        return account;
    }

    /** Fails unless all of the messages fit the queue's limits. The room stays reserved until {@code ended} completes. */
    CompletionStage<Void> reserveRoom(StoredQueue queue, List<QueueMessage> messages, CompletionStage<?> ended) {
        Room wanted = new Room(messages.size(), QueueMessage.bodyBytes(messages));
        return room(queue, wanted, ended.thenApply(done -> UNKNOWN_END)).thenAccept(room -> {
            if (wanted.messages > room.messages || wanted.bodyBytes > room.bodyBytes) throw full(queue);
        });
    }

    private static RefusedException full(StoredQueue queue) {
        return new RefusedException(
                Condition.QUEUE_AT_MAXIMUM_LENGTH,
                "the queue \"" + queue.name() + "\" is full: it takes "
                        + queue.options().capacityText());
    }

    /**
     * Reserves room with the keeper, at most as much as wanted.
     *
     * @param end completes after the write with the offset behind its messages, or with {@link #UNKNOWN_END}
     */
    private CompletionStage<Room> room(StoredQueue queue, Room wanted, CompletionStage<Long> end) {
        long write = ThreadLocalRandom.current().nextLong();
        KeeperRequest request = new KeeperRequest.ReserveRoom(write, wanted.messages, wanted.bodyBytes);
        return keepers.catchUp(queue)
                .thenCompose(known -> keepers.ask(queue, request, KeeperReply.Room.class))
                .thenApply(room -> {
                    // If the release fails, the reservation expires.
                    if (room.messages() > 0)
                        end.thenCompose(offset -> offset == UNKNOWN_END
                                        ? keepers.highWatermark(queue)
                                        : CompletableFuture.completedFuture(offset))
                                .thenCompose(offset -> keepers.ask(
                                        queue, new KeeperRequest.ReleaseRoom(write, offset), KeeperReply.Done.class));
                    return new Room(room.messages(), room.bodyBytes());
                });
    }

    /**
     * Refuses the writes to a queue that was deleted, even if a new one has its topic, and those that do not fit. A write that does not fit
     * behind others of its batch asks again after them, because consumers may take those at once.
     */
    private CompletionStage<List<Write<StoredQueue>>> admit(TopicPartition partition, List<Write<StoredQueue>> batch) {
        StoredQueue newest = batch.get(batch.size() - 1).sender();
        MetadataImage image = context.metadata().image();
        CompletableFuture<Long> end = new CompletableFuture<>();
        boolean isLimited = newest.existsIn(image) && newest.options().rejectsWhenFull();
        CompletionStage<Room> measured =
                isLimited ? room(newest, Room.of(batch), end) : CompletableFuture.completedFuture(Room.UNLIMITED);
        return measured.thenApply(room -> {
            List<Write<StoredQueue>> admitted = new ArrayList<>(batch.size());
            Room left = room;
            for (int index = 0; index < batch.size(); index++) {
                Write<StoredQueue> write = batch.get(index);
                Room after = left.equals(Room.UNLIMITED) ? left : left.after(write.records());
                if (!write.sender().existsIn(context.metadata().image()))
                    write.fail(write.sender().deleted());
                else if (after.messages >= 0 && after.bodyBytes >= 0) {
                    left = after;
                    admitted.add(write);
                } else if (!left.equals(room)) {
                    appender.postpone(partition, batch.subList(index, batch.size()));
                    break;
                } else if (isLeftToKeeper(write)) admitted.add(write);
                else write.fail(full(write.sender()));
            }
            if (admitted.isEmpty()) end.complete(0L);
            else if (isLimited) reservedUntil.put(partition, end);
            return admitted;
        });
    }

    /** Whether the write is a copy that the keeper dead-letters if it does not fit. Only the keeper knows whether the queue has had it before. */
    private static boolean isLeftToKeeper(Write<StoredQueue> write) {
        return write.sender().options().passesOverflowOn()
                && CopyId.of(write.sender().id(), write.records().get(0).headers())
                        .filter(id -> !id.comesFromRedrive())
                        .isPresent();
    }

    private CompletionStage<Long> store(TopicPartition to, List<LogRecord> records) {
        CompletableFuture<Long> end = reservedUntil.remove(to);
        CompletionStage<Long> stored =
                context.produce().append(to, records, context.settings().callTimeout());
        if (end != null)
            stored.whenCompleteAsync(
                    (first, failure) ->
                            end.complete(failure == null && first >= 0 ? first + records.size() : UNKNOWN_END),
                    context.executor());
        return stored;
    }

    /** Writes one batch of a transaction at once, beside the calls of {@link #append}. */
    CompletionStage<ProduceResponse> write(ProduceRequest.Builder request, List<QueueMessage> messages) {
        return writeRecords(request, messages.stream().map(QueueWriter::record).toList());
    }

    /** Writes one batch of a transaction to a queue, with the ids of its copies. */
    CompletionStage<ProduceResponse> write(Transaction at, StoredQueue queue, List<QueueMessage> messages) {
        return writeRecords(
                ProduceRequest.newBuilder()
                        .setTopic(queue.topic())
                        .setPartition(0)
                        .setTransaction(at),
                messages.stream().map(message -> record(queue, message)).toList());
    }

    private CompletionStage<ProduceResponse> writeRecords(ProduceRequest.Builder request, List<LogRecord> records) {
        for (LogRecord record : records) request.addRecords(RecordProtos.proto(record));
        request.setExistingTopic(true)
                .setTimeoutMs((int) context.settings().callTimeout().toMillis());
        return context.produce().produce(request.build()).thenApply(response -> {
            if (!response.hasError()) return response;
            throw new RefusedException(
                    ErrorCode.valueOf(response.getError().getReason()),
                    response.getError().getMessage());
        });
    }

    private LogRecord record(StoredQueue queue, QueueMessage message) {
        CopyId id = message.copyId();
        return id != null ? record(message).withHeader(id.header(queue.id())) : record(message);
    }

    /** Drops the header of a copy, which only the node may set. */
    private static LogRecord record(QueueMessage message) {
        return message.record().withoutHeader(CopyId.HEADER_NAME);
    }
}
