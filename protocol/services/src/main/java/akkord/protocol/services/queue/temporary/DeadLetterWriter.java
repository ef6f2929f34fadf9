package akkord.protocol.services.queue.temporary;

import akkord.protocol.queue.DeathReason;
import akkord.protocol.queue.QueueConfig;
import akkord.protocol.services.common.GrpcStatuses;
import akkord.protocol.services.queue.DeadLetter;
import akkord.protocol.services.queue.QueueInfo;
import akkord.protocol.services.queue.QueueMessage;
import akkord.protocol.services.queue.temporary.core.MemoryQueue;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes the dead letters of temporary queues to their durable dead-letter queues or exchanges, in order. A letter counts in the memory of the
 * temporary queues until it is written. It is dropped if its queue refuses it for good, or stays unavailable for the answer timeout.
 * A refused batch is halved and published again, until the refused letter is alone. Not thread-safe.
 */
final class DeadLetterWriter {

    private static final Logger LOG = LoggerFactory.getLogger(DeadLetterWriter.class);

    private final QueueNode.Environment environment;
    private final Executor executor;
    private final HostMemory memory;
    private final TemporarySettings settings;
    private final Map<Target, Lane> byQueue = new HashMap<>();
    private long ticks;

    /** A dead-letter queue, or a dead-letter exchange with its virtual host. */
    private record Target(String name, @Nullable String host) {}

    /** The unwritten letters for one target. */
    private static final class Lane {
        final Deque<QueueMessage> letters = new ArrayDeque<>();
        boolean isWriting;
        /** Lowered by a refusal, and doubled by a successful write. */
        long batchLettersMax = Integer.MAX_VALUE;
        /** The tick of the last write or refusal, or of the lane's first letter. */
        long progressTick;

        long dropped;
        String dropReason = "";
    }

    DeadLetterWriter(
            QueueNode.Environment environment, Executor executor, HostMemory memory, TemporarySettings settings) {
        this.environment = environment;
        this.executor = executor;
        this.memory = memory;
        this.settings = settings;
    }

    /** The letter is written at the next tick, together with others. */
    void add(QueueInfo from, QueueMessage message, DeathReason reason) {
        String exchange = from.options().deadLetterExchange();
        Target target = exchange == null
                ? new Target(from.options().deadLetterQueue(), null)
                : new Target(exchange, new QueueConfig(from.name(), from.options()).host());
        DeadLetter.of(from, message, reason, environment.nowMillis()).ifPresent(letter -> add(target, letter));
    }

    private void add(Target queue, QueueMessage letter) {
        Lane lane = byQueue.computeIfAbsent(queue, first -> new Lane());
        if (lane.letters.isEmpty()) lane.progressTick = ticks;
        lane.letters.add(letter);
        memory.add(MemoryQueue.heapBytes(letter));
    }

    void tick() {
        ticks++;
        Map.copyOf(byQueue).forEach(this::writeNext);
    }

    boolean isIdle() {
        return byQueue.isEmpty();
    }

    private void writeNext(Target queue, Lane lane) {
        if (lane.isWriting) return;
        if (lane.dropped > 0 && ticks % settings.answerTicks() == 0) {
            LOG.warn(
                    "dropped {} dead letters of temporary queues for \"{}\": {}",
                    lane.dropped,
                    queue.name,
                    lane.dropReason);
            lane.dropped = 0;
        }
        if (lane.letters.isEmpty()) {
            if (lane.dropped == 0) byQueue.remove(queue);
            return;
        }
        List<QueueMessage> batch = firstBatch(lane);
        lane.isWriting = true;
        publish(queue, batch)
                .whenCompleteAsync((done, failure) -> written(queue, lane, batch.size(), failure), executor);
    }

    /** Halving a batch for an exchange would repeat the letters that were routed, so only a retriable failure fails it. */
    private CompletionStage<?> publish(Target target, List<QueueMessage> batch) {
        String host = target.host;
        if (host == null) return environment.publish(target.name, batch);
        return CompletableFuture.allOf(batch.stream()
                .map(letter -> environment
                        .exchanges()
                        .routeDeadLetter(host, letter)
                        .handle((routed, failure) -> {
                            if (failure != null && isRetriable(GrpcStatuses.of(failure)))
                                throw new CompletionException(failure);
                            return letter;
                        })
                        .toCompletableFuture())
                .toArray(CompletableFuture[]::new));
    }

    private static boolean isRetriable(Status status) {
        return status.getCode() == Status.Code.UNAVAILABLE || status.getCode() == Status.Code.DEADLINE_EXCEEDED;
    }

    /** A large letter goes alone. */
    private List<QueueMessage> firstBatch(Lane lane) {
        List<QueueMessage> batch = new ArrayList<>();
        long bytes = 0;
        for (QueueMessage letter : lane.letters) {
            bytes += MemoryQueue.heapBytes(letter);
            if (!batch.isEmpty() && bytes > settings.deliveryBytesMax()) break;
            batch.add(letter);
            if (batch.size() == lane.batchLettersMax) break;
        }
        return batch;
    }

    private void written(Target queue, Lane lane, int count, @Nullable Throwable failure) {
        lane.isWriting = false;
        if (failure == null) {
            lane.progressTick = ticks;
            lane.batchLettersMax = Math.min(Integer.MAX_VALUE, 2 * lane.batchLettersMax);
        } else {
            Status status = GrpcStatuses.of(failure);
            boolean isRetriable = isRetriable(status);
            if (isRetriable && ticks - lane.progressTick <= settings.answerTicks()) return;
            if (!isRetriable) lane.progressTick = ticks;
            boolean concernsAllLetters = isRetriable || status.getCode() == Status.Code.NOT_FOUND;
            if (count > 1 && !concernsAllLetters) {
                lane.batchLettersMax = count / 2;
                writeNext(queue, lane);
                return;
            }
            lane.dropped += count;
            lane.dropReason = String.valueOf(status.getDescription());
        }
        for (int i = 0; i < count; i++) memory.add(-MemoryQueue.heapBytes(lane.letters.remove()));
        if (!lane.letters.isEmpty()) writeNext(queue, lane);
    }
}
