package akkord.protocol.services.queue.durable;

import akkord.protocol.codec.RecordHeader;
import akkord.protocol.domain.Condition;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicId;
import akkord.protocol.grpc.v1.Header;
import akkord.protocol.grpc.v1.NewRecord;
import akkord.protocol.grpc.v1.ProduceRequest;
import akkord.protocol.grpc.v1.ProduceResponse;
import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.metadata.Feature;
import akkord.protocol.queue.QueueOptions;
import akkord.protocol.services.common.GrpcStatuses;
import akkord.protocol.services.queue.QueueMessage;
import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Appends the messages of all connections of this node. Each queue has one write in progress, which keeps the order; the calls that
 * arrive meanwhile share the next one. Any thread.
 */
final class QueueWriter {

    /** A message is held as its values and as part of a batch. */
    private static final long COPIES = 2;

    /** The objects of a record or header, and its position in the response. */
    private static final long ELEMENT_BYTES = 200;

    /** A record's size in a batch, beside its contents. */
    static final long RECORD_BYTES = 16;

    private final DurableContext context;
    private final KeeperCalls keepers;

    /** The queues with a write in progress. Guarded by this. */
    private final Map<TopicId, Deque<Call>> waiting = new HashMap<>();

    private record Call(List<QueueMessage> messages, long bytes, MemoryAccount memory, CompletableFuture<Void> done) {

        void complete(@Nullable Throwable failure) {
            memory.close();
            if (failure == null) done.complete(null);
            else done.completeExceptionally(failure);
        }
    }

    private record Room(long messages, long bodyBytes) {
        static final Room UNLIMITED = new Room(Long.MAX_VALUE, Long.MAX_VALUE);
    }

    QueueWriter(DurableContext context, KeeperCalls keepers) {
        this.context = context;
        this.keepers = keepers;
    }

    /** Messages that do not fit the memory budget are refused as retriable: waiting would let later calls overtake them. */
    CompletionStage<Void> append(StoredQueue queue, List<QueueMessage> messages) {
        if (messages.isEmpty()) return CompletableFuture.completedFuture(null);
        long bytes = 0;
        long elements = 0;
        for (QueueMessage message : messages) {
            bytes += RECORD_BYTES + message.sizeInBytes();
            elements += 1 + message.headers().size();
        }
        MemoryAccount memory = reserve(COPIES * bytes + ELEMENT_BYTES * elements);
        if (memory == null) return CompletableFuture.failedFuture(MemoryAccount.refusal());
        Call call = new Call(List.copyOf(messages), bytes, memory, new CompletableFuture<>());
        if (enqueue(queue.id(), call)) context.executor().execute(() -> writeNext(queue));
        return call.done;
    }

    /**
     * A door lets a publish wait until there is room, but another client may take that room first. The publish then borrows from the
     * pool of deliveries, which can wait. Null if that is used up too.
     */
    private @Nullable MemoryAccount reserve(long bytes) {
        MemoryAccount own = context.memory().open(Pool.IN_FLIGHT);
        if (own.reserve(bytes).isDone()) return own;
        own.close();
        MemoryAccount borrowed = context.memory().open(Pool.QUEUE_MESSAGES);
        return borrowed.addUnlessOverdrawn(bytes) ? borrowed : null;
    }

    /** True if the queue had no write in progress. */
    private synchronized boolean enqueue(TopicId queue, Call call) {
        boolean isFirst = !waiting.containsKey(queue);
        waiting.computeIfAbsent(queue, first -> new ArrayDeque<>()).add(call);
        return isFirst;
    }

    private synchronized List<Call> takeBatch(TopicId queue) {
        Deque<Call> calls = waiting.getOrDefault(queue, new ArrayDeque<>(0));
        List<Call> batch = new ArrayList<>();
        for (long bytes = 0; !calls.isEmpty(); ) {
            bytes += calls.peek().bytes;
            if (!batch.isEmpty() && bytes > context.settings().batchBytes()) break;
            batch.add(calls.remove());
        }
        if (batch.isEmpty()) waiting.remove(queue);
        return batch;
    }

    private void writeNext(StoredQueue queue) {
        List<Call> batch = takeBatch(queue.id());
        if (batch.isEmpty()) return;
        room(queue)
                .thenCompose(room -> writeCalls(queue, admit(queue, batch, room)))
                .whenComplete((written, failure) -> {
                    if (failure != null) complete(queue, batch, failure);
                    context.executor().execute(() -> writeNext(queue));
                });
    }

    /** Completes the calls. A write that is refused because of a message is repeated in halves, so that only its call fails. */
    private CompletionStage<Void> writeCalls(StoredQueue queue, List<Call> calls) {
        return CompletableFuture.completedFuture(calls)
                .thenCompose(all -> write(queue, all))
                .handle((written, failure) -> {
                    if (failure != null && calls.size() > 1 && isCausedByMessage(failure)) {
                        int half = calls.size() / 2;
                        return writeCalls(queue, calls.subList(0, half))
                                .thenCompose(first -> writeCalls(queue, calls.subList(half, calls.size())));
                    }
                    complete(queue, calls, failure);
                    return CompletableFuture.<Void>completedFuture(null);
                })
                .thenCompose(rest -> rest);
    }

    /** Whether the topic has refused a write for the size or content of a message. It has then stored nothing. */
    static boolean isCausedByMessage(Throwable failure) {
        return GrpcStatuses.cause(failure) instanceof RefusedException refused
                && (refused.refusal().code() == ErrorCode.INVALID_RECORD
                        || refused.refusal().code() == ErrorCode.MESSAGE_TOO_LARGE);
    }

    private void complete(StoredQueue queue, List<Call> calls, @Nullable Throwable failure) {
        Throwable why = failure == null || queue.existsIn(context.metadata().image()) ? failure : queue.deleted();
        for (Call call : calls) call.complete(why == null ? null : GrpcStatuses.cause(why));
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

    /** Refuses the calls that do not fit, and returns the others. */
    private static List<Call> admit(StoredQueue queue, List<Call> batch, Room room) {
        if (room.equals(Room.UNLIMITED)) return batch;
        List<Call> admitted = new ArrayList<>(batch.size());
        Room left = room;
        for (Call call : batch) {
            Room after = new Room(
                    left.messages - call.messages.size(), left.bodyBytes - QueueMessage.bodyBytes(call.messages));
            if (after.messages >= 0 && after.bodyBytes >= 0) {
                left = after;
                admitted.add(call);
            } else call.complete(full(queue));
        }
        return admitted;
    }

    private CompletionStage<Void> write(StoredQueue queue, List<Call> calls) {
        if (calls.isEmpty()) return CompletableFuture.completedFuture(null);
        if (!queue.existsIn(context.metadata().image())) throw queue.deleted();
        ProduceRequest.Builder request =
                ProduceRequest.newBuilder().setTopic(queue.topic()).setPartition(0);
        boolean namesCopies = context.metadata().image().allows(Feature.QUEUE_COPIES);
        for (Call call : calls)
            for (QueueMessage message : call.messages)
                request.addRecords(record(
                        message,
                        namesCopies ? message.rememberedId().map(queue::header).orElse(null) : null));
        return send(request).thenAccept(response -> {});
    }

    /** Writes one batch at once, beside the calls of {@link #append}. */
    CompletionStage<ProduceResponse> write(ProduceRequest.Builder request, List<QueueMessage> messages) {
        for (QueueMessage message : messages) request.addRecords(record(message, null));
        return send(request);
    }

    private CompletionStage<ProduceResponse> send(ProduceRequest.Builder request) {
        request.setExistingTopic(true)
                .setTimeoutMs((int) context.settings().callTimeout().toMillis());
        return context.produce().apply(request.build()).thenApply(response -> {
            if (!response.hasError()) return response;
            throw new RefusedException(
                    ErrorCode.valueOf(response.getError().getReason()),
                    response.getError().getMessage());
        });
    }

    /** Only the node sets the header of a copy. */
    private static NewRecord record(QueueMessage message, @Nullable RecordHeader ofCopy) {
        NewRecord.Builder record = NewRecord.newBuilder().setValue(message.body());
        ByteString key = message.key();
        if (key != null) record.setKey(key);
        for (RecordHeader header : message.headers())
            if (!header.name().equals(StoredQueue.COPY_HEADER)) record.addHeaders(header(header));
        if (ofCopy != null) record.addHeaders(header(ofCopy));
        return record.build();
    }

    private static Header.Builder header(RecordHeader header) {
        Header.Builder copy = Header.newBuilder().setName(header.name().toStringUtf8());
        ByteString value = header.value();
        return value == null ? copy : copy.setValue(value);
    }
}
