package akkord.protocol.door.mqtt.cluster;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.mqtt.packet.Reason;
import akkord.protocol.door.mqtt.packet.ReasonCode;
import akkord.protocol.door.mqtt.session.Outcome;
import akkord.protocol.services.client.CallFailure;
import akkord.protocol.services.client.Client;
import akkord.protocol.services.client.PostedRecord;
import akkord.protocol.services.client.Publisher;
import akkord.protocol.services.client.Receipt;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Writes the records of all connections to one partition, in their order. One batch is under way at a time, and the records that
 * arrive meanwhile form the next. Its senders bound and count what waits. Any thread.
 */
final class PartitionWriter {

    /** The cost of a record or header in a batch beyond its bytes, so that a batch of small records is bounded too. */
    private static final int ELEMENT_BYTES = 64;

    static final Outcome TAKEN_OVER =
            new Outcome.Unknown("this connection was taken over, or an earlier write of it has failed");
    static final Outcome STATE_UNREADABLE = new Outcome.Unknown("this node cannot read " + MqttTopics.STATE + " now");

    /** @param records stay together in one batch */
    private record Pending(List<LogRecord> records, Lane lane, Consumer<Outcome> done) {}

    private final Client node;
    private final TopicPartition partition;
    private final int batchBytesMax;
    private final Executor executor;
    private final Supplier<CompletionStage<Void>> lease;
    private Deque<Pending> waiting = new ArrayDeque<>();
    private boolean isWriting;

    /** So many of the first waiting entries are written one by one, to find the one for which their batch was refused. */
    private int suspects;

    /** @param lease awaited before each batch */
    PartitionWriter(
            Client node,
            TopicPartition partition,
            int batchBytesMax,
            Executor executor,
            Supplier<CompletionStage<Void>> lease) {
        this.lease = lease;
        this.node = node;
        this.partition = partition;
        this.batchBytesMax = batchBytesMax;
        this.executor = executor;
    }

    static Outcome outcome(CallFailure failure) {
        if (failure.isTooLarge())
            return new Outcome.Refused(new Reason(ReasonCode.QUOTA_EXCEEDED, failure.getMessage()));
        return switch (failure.code()) {
            case INVALID_ARGUMENT ->
                new Outcome.Refused(new Reason(
                        failure.is(ErrorCode.INVALID_RECORD)
                                ? ReasonCode.PAYLOAD_FORMAT_INVALID
                                : ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR,
                        failure.getMessage()));
            default -> new Outcome.Unknown(failure.getMessage());
        };
    }

    /** @param done runs on any thread */
    void write(List<LogRecord> records, Lane lane, Consumer<Outcome> done) {
        synchronized (this) {
            if (!lane.isBroken) {
                waiting.add(new Pending(records, lane, done));
                if (!isWriting) executor.execute(this::writeNext);
                isWriting = true;
                return;
            }
        }
        done.accept(new Outcome.Unknown("an earlier write of this connection has failed"));
    }

    private void writeNext() {
        if (stopIfIdle()) return;
        CompletableFuture<Void> held = lease.get().toCompletableFuture();
        if (held.isDone() && !held.isCompletedExceptionally()) writeBatch();
        else
            held.whenCompleteAsync(
                    (renewed, failure) -> {
                        if (failure == null) writeBatch();
                        else {
                            finish(new ArrayList<>(), STATE_UNREADABLE);
                            writeNext();
                        }
                    },
                    executor);
    }

    private synchronized boolean stopIfIdle() {
        isWriting = !waiting.isEmpty();
        return !isWriting;
    }

    private void writeBatch() {
        List<Pending> batch = new ArrayList<>();
        for (Pending each : takeBatch()) {
            if (!each.lane().isBroken && each.lane().mayWrite.getAsBoolean()) batch.add(each);
            else {
                each.lane().isBroken = true;
                each.done().accept(TAKEN_OVER);
            }
        }
        if (batch.isEmpty()) {
            executor.execute(this::writeNext);
            return;
        }
        OptionalInt number = OptionalInt.of(partition.partition());
        List<PostedRecord> records = new ArrayList<>(batch.size());
        for (Pending each : batch)
            for (LogRecord record : each.records()) records.add(new PostedRecord(number, record));
        Publisher publisher = node.publisher();
        publisher
                .publishReserved(partition.topic(), records)
                .whenCompleteAsync(
                        (receipt, failure) -> {
                            publisher.close();
                            finish(batch, failure == null ? outcome(receipt) : outcome(CallFailure.of(failure)));
                            writeNext();
                        },
                        executor);
    }

    private synchronized List<Pending> takeBatch() {
        List<Pending> batch = new ArrayList<>();
        long bytes = 0;
        while (!waiting.isEmpty() && bytes < batchBytesMax) {
            Pending next = waiting.remove();
            batch.add(next);
            for (LogRecord record : next.records())
                bytes += record.valueOrEmpty().size()
                        + ELEMENT_BYTES * (1L + record.headers().size());
            if (suspects > 0) {
                suspects--;
                break;
            }
        }

        return batch;
    }

    private static Outcome outcome(Receipt receipt) {
        long offset = -1;
        for (Receipt.Entry entry : receipt.entries()) {
            if (entry instanceof Receipt.Failed failed)
                return new Outcome.Unknown(failed.why().getMessage());
            if (entry instanceof Receipt.Written written) offset = Math.max(offset, written.offset());
        }
        return new Outcome.Written(offset);
    }

    private void finish(List<Pending> batch, Outcome outcome) {
        if (outcome instanceof Outcome.Refused && batch.size() > 1) {
            retryEach(batch);
            return;
        }
        if (outcome instanceof Outcome.Unknown) failWaiting(batch);
        for (Pending each : batch) each.done().accept(outcome);
    }

    private synchronized void retryEach(List<Pending> batch) {
        for (int index = batch.size() - 1; index >= 0; index--) waiting.addFirst(batch.get(index));
        suspects = batch.size();
    }

    /** Adds the waiting entries to the failed batch: the partition has been unavailable for as long as a write may take. */
    private synchronized void failWaiting(List<Pending> batch) {
        batch.addAll(waiting);
        waiting = new ArrayDeque<>();
        suspects = 0;
        for (Pending each : batch) each.lane().isBroken = true;
    }
}
