package akkord.protocol.services.queue.temporary;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akkord.protocol.offsets.OffsetSet;
import akkord.protocol.queue.CopyId;
import akkord.protocol.queue.DeathReason;
import akkord.protocol.queue.Outcome;
import akkord.protocol.queue.QueueConfig;
import akkord.protocol.queue.QueueOptions;
import akkord.protocol.services.client.CallFailure;
import akkord.protocol.services.common.GrpcStatuses;
import akkord.protocol.services.queue.ConsumeOptions;
import akkord.protocol.services.queue.DeadLetter;
import akkord.protocol.services.queue.QueueDelivery;
import akkord.protocol.services.queue.QueueInfo;
import akkord.protocol.services.queue.QueueMessage;
import akkord.protocol.services.queue.temporary.core.MemoryQueue;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes the dead letters that have no durable source to their dead-letter queues or exchanges. The letters for one target wait in a
 * {@link MemoryQueue} of their own, in memory or on the disk, until they are written. Not thread-safe.
 */
final class DeadLetterWriter {

    private static final Logger LOG = LoggerFactory.getLogger(DeadLetterWriter.class);

    private static final long RETRY_MILLIS = 1_000;
    private static final long WARNING_INTERVAL_MILLIS = 60_000;

    private static final QueueOptions LETTERS = QueueOptions.builder()
            .kind(QueueOptions.Kind.TEMPORARY)
            .retryMillis(RETRY_MILLIS)
            .retryMillisMax(8 * RETRY_MILLIS)
            .build();

    /**
     * A dead-letter queue, or a dead-letter exchange with its virtual host.
     *
     * @param onlyQueue the queue that gets all letters; null if each has its own destinations
     */
    private record Target(
            String name, @Nullable String host, @Nullable String onlyQueue) {}

    private final QueueNode.Environment environment;
    private final Executor executor;
    private final HostMemory memory;
    private final TemporarySettings settings;
    private final Map<Target, Lane> lanes = new HashMap<>();

    /** Tells this writer's copies from those of all others. */
    private final UUID id = UUID.randomUUID();

    private long added;

    DeadLetterWriter(
            QueueNode.Environment environment, Executor executor, HostMemory memory, TemporarySettings settings) {
        this.environment = environment;
        this.executor = executor;
        this.memory = memory;
        this.settings = settings;
    }

    /** The letter is written at the next tick, together with others. */
    void add(QueueInfo from, QueueMessage message, DeathReason reason) {
        QueueOptions options = from.options();
        String exchange = options.deadLetterExchange();
        Target target = new Target(
                exchange == null ? options.deadLetterQueue() : exchange,
                exchange == null ? null : new QueueConfig(from.name(), options).host(),
                DeadLetter.onlyDestination(options).orElse(null));
        DeadLetter.of(from, message, reason, environment.nowMillis())
                .ifPresent(letter -> lanes.computeIfAbsent(target, Lane::new).add(letter));
    }

    /** For a message whose publish was refused, and whose letter may therefore be left out if there is no room. */
    void addRefused(QueueInfo from, QueueMessage message) {
        if (memory.disk().hasRoom(message.sizeInBytes())) add(from, message, DeathReason.MAXLEN);
    }

    void tick() {
        List.copyOf(lanes.values()).forEach(Lane::advance);
    }

    boolean isIdle() {
        return lanes.isEmpty();
    }

    /** The unwritten letters for one target. It is their only consumer. */
    private final class Lane implements MemoryQueue.Effects<Target> {

        private final Target target;
        private final MemoryQueue<Target> letters;
        private final String source;

        /** The numbers of the copies go on after those of the target's earlier lanes. */
        private final long firstNumber = added;

        /** The ids of the letters that were tried and are not written. */
        private final OffsetSet unfinished = new OffsetSet();

        private long size;
        private long countedBytes;
        private long pausedUntilMillis;
        private long warnFromMillis;

        Lane(Target target) {
            this.target = target;
            source = UUID.nameUUIDFromBytes((id + " " + target).getBytes(StandardCharsets.UTF_8))
                    .toString();
            letters = new MemoryQueue<>(
                    target.name, LETTERS, settings.deliveryBytesMax(), memory, this, environment.nowMillis());
            letters.subscribe(target, ConsumeOptions.prefetch(ConsumeOptions.UNLIMITED), environment.nowMillis());
        }

        void add(QueueMessage letter) {
            letters.publish(List.of(letter), environment.nowMillis());
            added++;
            size++;
            count();
        }

        void advance() {
            if (environment.nowMillis() >= pausedUntilMillis) letters.advance(environment.nowMillis());
            count();
            if (size == 0) lanes.remove(target);
        }

        /** Each letter is a call of its own, so that a refused one fails no other. */
        @Override
        public void deliver(Target consumer, List<QueueDelivery> batch) {
            Map<Long, CompletableFuture<@Nullable Throwable>> failures = new LinkedHashMap<>();
            for (QueueDelivery letter : batch) {
                unfinished.add(letter.id());
                CopyId copy = new CopyId(source, firstNumber + letter.id(), firstNumber + unfinished.first());
                failures.put(
                        letter.id(),
                        completedFuture(letter.message().asCopy(copy))
                                .thenCompose(this::publish)
                                .<@Nullable Throwable>handle((written, failure) -> failure));
            }
            CompletableFuture.allOf(failures.values().toArray(CompletableFuture[]::new))
                    .thenRunAsync(
                            () -> {
                                failures.forEach((letter, failure) -> settle(letter, failure.join()));
                                letters.written(target);
                                advance();
                            },
                            executor);
        }

        @Override
        public void deadLetter(QueueMessage message, DeathReason reason) {
            throw new IllegalStateException("a dead letter has no expiry and no delivery limit");
        }

        private CompletionStage<?> publish(QueueMessage letter) {
            return target.host == null
                    ? environment.publish(target.name, List.of(letter))
                    : environment.exchanges().routeDeadLetter(target.host, letter);
        }

        /** Later letters pass one that has failed, unless they would fail too. */
        private void settle(long letter, @Nullable Throwable failure) {
            long now = environment.nowMillis();
            if (failure == null) {
                letters.settle(target, List.of(letter), Outcome.ACK, now);
                unfinished.remove(letter);
                size--;
                return;
            }
            boolean concernsAll =
                    target.onlyQueue != null && !CallFailure.of(failure).refusesRecord();
            letters.settle(target, List.of(letter), concernsAll ? Outcome.RELEASE : Outcome.REQUEUE, now);
            if (concernsAll) pausedUntilMillis = now + RETRY_MILLIS;
            if (now < warnFromMillis) return;
            warnFromMillis = now + WARNING_INTERVAL_MILLIS;
            LOG.warn(
                    "dead letters for \"{}\" cannot be written now, and wait: {}",
                    Objects.requireNonNullElse(target.onlyQueue, target.name),
                    GrpcStatuses.refusal(failure).message());
        }

        private void count() {
            memory.add(letters.bytes() - countedBytes);
            countedBytes = letters.bytes();
        }
    }
}
