package akkord.protocol.services.queue.durable;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.Condition;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.ProduceRequest;
import akkord.protocol.grpc.v1.ProduceResponse;
import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.metadata.Feature;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.queue.CopyId;
import akkord.protocol.queue.QueueOptions;
import akkord.protocol.services.client.Appender;
import akkord.protocol.services.client.Appender.Write;
import akkord.protocol.services.common.RecordProtos;
import akkord.protocol.services.queue.QueueMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Passes the messages of durable queues to the {@link Appender}, within the memory budget and each queue's limits. Any thread. */
final class QueueWriter {

    private final DurableContext context;
    private final KeeperCalls keepers;
    private final Appender<StoredQueue> appender;

    /** The memory of the last write that exceeded the budget. Guarded by this. */
    private @Nullable MemoryAccount excess;

    private record Room(long messages, long bodyBytes) {
        static final Room UNLIMITED = new Room(Long.MAX_VALUE, Long.MAX_VALUE);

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
                (to, records) ->
                        context.produce().append(to, records, context.settings().callTimeout()),
                this::admit,
                context.settings().batchBytes(),
                Appender.AfterFailure.TRY_WAITING,
                context.executor());
    }

    /** Messages that do not fit the memory budget are refused as retriable: waiting would let later calls overtake them. */
    CompletionStage<Void> append(StoredQueue queue, List<QueueMessage> messages) {
        if (messages.isEmpty()) return CompletableFuture.completedFuture(null);
        List<LogRecord> records = new ArrayList<>(messages.size());
        long bytes = 0;
        for (QueueMessage message : messages) {
            LogRecord record = record(message);
            if (message.rememberedId().isPresent() && context.metadata().image().allows(Feature.QUEUE_COPIES))
                record = record.withHeader(message.rememberedId().get().header(queue.id()));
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

    /** Fails unless the queue accepts all of the messages now. */
    CompletionStage<Void> checkRoom(StoredQueue queue, List<QueueMessage> messages) {
        return room(queue).thenAccept(room -> {
            if (messages.size() > room.messages || QueueMessage.bodyBytes(messages) > room.bodyBytes) throw full(queue);
        });
    }

    private static RefusedException full(StoredQueue queue) {
        return new RefusedException(
                Condition.QUEUE_AT_MAXIMUM_LENGTH,
                "the queue \"" + queue.name() + "\" is full: it takes "
                        + queue.options().capacityText());
    }

    /** How much more the queue accepts. Other nodes may use the same room at the same time. */
    private CompletionStage<Room> room(StoredQueue queue) {
        QueueOptions options = queue.options();
        if (!options.rejectsWhenFull()) return CompletableFuture.completedFuture(Room.UNLIMITED);
        return keepers.measure(queue)
                .thenApply(now -> new Room(
                        options.lengthMax() == QueueOptions.NONE
                                ? Long.MAX_VALUE
                                : options.lengthMax() - now.counts().ready(),
                        options.bytesMax() == QueueOptions.NONE
                                ? Long.MAX_VALUE
                                : options.bytesMax() - now.readyBytes()));
    }

    /** Refuses the writes to a queue that was deleted, even if a new one has its topic, and those that do not fit. */
    private CompletionStage<List<Write<StoredQueue>>> admit(TopicPartition partition, List<Write<StoredQueue>> batch) {
        StoredQueue newest = batch.get(batch.size() - 1).sender();
        MetadataImage image = context.metadata().image();
        CompletionStage<Room> measured =
                newest.existsIn(image) ? room(newest) : CompletableFuture.completedFuture(Room.UNLIMITED);
        return measured.thenApply(room -> {
            List<Write<StoredQueue>> admitted = new ArrayList<>(batch.size());
            Room left = room;
            for (Write<StoredQueue> write : batch) {
                Room after = left.equals(Room.UNLIMITED) ? left : left.after(write.records());
                if (!write.sender().existsIn(context.metadata().image()))
                    write.fail(write.sender().deleted());
                else if (after.messages < 0 || after.bodyBytes < 0) write.fail(full(write.sender()));
                else {
                    left = after;
                    admitted.add(write);
                }
            }
            return admitted;
        });
    }

    /** Writes one batch of a transaction at once, beside the calls of {@link #append}. */
    CompletionStage<ProduceResponse> write(ProduceRequest.Builder request, List<QueueMessage> messages) {
        for (QueueMessage message : messages) request.addRecords(RecordProtos.proto(record(message)));
        request.setExistingTopic(true)
                .setTimeoutMs((int) context.settings().callTimeout().toMillis());
        return context.produce().produce(request.build()).thenApply(response -> {
            if (!response.hasError()) return response;
            throw new RefusedException(
                    ErrorCode.valueOf(response.getError().getReason()),
                    response.getError().getMessage());
        });
    }

    /** Drops the header of a copy, which only the node may set. */
    private static LogRecord record(QueueMessage message) {
        return message.record().withoutHeader(CopyId.HEADER_NAME);
    }
}
