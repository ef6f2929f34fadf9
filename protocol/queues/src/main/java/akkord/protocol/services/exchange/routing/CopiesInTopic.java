package akkord.protocol.services.exchange.routing;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.grpc.v1.SkippedBatches;
import akkord.protocol.grpc.v1.Start;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.queue.CopyId;
import akkord.protocol.queue.SeenCopies;
import akkord.protocol.services.client.TopicCalls;
import akkord.protocol.services.common.RecordPage;
import com.google.common.cache.CacheBuilder;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Keeps a repeated dead letter or forwarded record out of one plain topic. Such a topic has no keeper that could drop it. So when this node
 * begins to copy for a source, it first reads from the topic's latest records which copies are there (decision 55). Any thread.
 */
final class CopiesInTopic {

    /** After a pause of this length, another node may have copied for the source. */
    private static final Duration PAUSE = Duration.ofSeconds(1);

    /** A partition is read backwards, so many offsets at a time, until the records that were read take this much heap. */
    private static final int STEP_OFFSETS = 500;

    private static final long LOOK_BACK_BYTES = 64 << 20;
    private static final int FETCH_BYTES = 256 << 10;

    private final ExchangeContext context;
    private final Set<String> activeSources = Collections.newSetFromMap(CacheBuilder.newBuilder()
            .expireAfterWrite(PAUSE)
            .<String, Boolean>build()
            .asMap());

    /** By partition, the end at the last read. */
    private final Map<Integer, Long> readBelow = new ConcurrentHashMap<>();

    // Guarded by this.
    private final SeenCopies seen = new SeenCopies();
    private CompletionStage<?> lastStart = completedFuture(null);

    CopiesInTopic(ExchangeContext context) {
        this.context = context;
    }

    /** Starts the write unless the topic has the copy. Writes start in the order of the calls. */
    synchronized CompletionStage<Void> writeOnce(TopicImage topic, CopyId id, Supplier<CompletionStage<Void>> write) {
        CompletionStage<CompletionStage<Void>> started = lastStart
                .thenComposeAsync(
                        earlier -> activeSources.contains(id.source()) ? completedFuture(null) : read(topic),
                        context.executor())
                .thenApply(current -> {
                    activeSources.add(id.source());
                    return has(id) ? completedFuture(null) : write.get();
                });
        lastStart = started.handle((writing, failure) -> null);
        return started.thenCompose(writing -> writing).whenComplete((written, failure) -> {
            if (failure == null) add(id);
            // A write that has failed may be in the topic.
            else activeSources.remove(id.source());
        });
    }

    private synchronized boolean has(CopyId id) {
        return seen.contains(id);
    }

    private synchronized void add(CopyId id) {
        seen.add(id);
    }

    private CompletionStage<Void> read(TopicImage topic) {
        CompletionStage<Void> done = completedFuture(null);
        for (int number = 0; number < topic.partitions().size(); number++) {
            Scan scan = new Scan(topic.id(), new TopicPartition(topic.name(), number));
            done = done.thenCompose(earlier -> scan.run());
        }
        return done;
    }

    /** Reads the new records of one partition. */
    private final class Scan {
        private final TopicId topic;
        private final TopicPartition partition;
        private long readBytes;

        Scan(TopicId topic, TopicPartition partition) {
            this.topic = topic;
            this.partition = partition;
        }

        CompletionStage<Void> run() {
            return fetch(TopicCalls.LATEST).thenCompose(end -> {
                long from = Math.max(end.getLogStartOffset(), readBelow.getOrDefault(partition.partition(), 0L));
                return backwards(from, end.getNextOffset())
                        .thenRun(() -> readBelow.put(partition.partition(), end.getNextOffset()));
            });
        }

        private CompletionStage<Void> backwards(long from, long below) {
            if (from >= below || readBytes >= LOOK_BACK_BYTES) return completedFuture(null);
            long step = Math.max(from, below - STEP_OFFSETS);
            return forwards(step, below).thenCompose(read -> backwards(from, step));
        }

        private CompletionStage<Void> forwards(long from, long below) {
            return fetch(TopicCalls.at(from))
                    .thenComposeAsync(
                            read -> {
                                if (read.getNextOffset() <= from) throw unreadable("its leader is catching up");
                                // A step also counts where compaction has left no record.
                                readBytes += FETCH_BYTES / 8;
                                for (LogRecord record :
                                        RecordPage.of(read, from).records()) {
                                    if (record.offset() >= below) break;
                                    readBytes += record.heapBytes();
                                    CopyId.of(topic, record.headers()).ifPresent(CopiesInTopic.this::add);
                                }
                                return read.getNextOffset() >= below
                                        ? completedFuture(null)
                                        : forwards(read.getNextOffset(), below);
                            },
                            context.executor());
        }

        private CompletionStage<PartitionRecords> fetch(Start start) {
            FetchRequest request = FetchRequest.newBuilder()
                    .setMaxBytes(FETCH_BYTES)
                    .setUncommitted(true)
                    .setUntilEnd(true)
                    .setSkip(SkippedBatches.SKIPPED_BATCHES_UNDECODABLE)
                    .addPartitions(TopicCalls.from(partition, start))
                    .build();
            return context.fetch().fetch(request).thenApply(response -> {
                if (response.getPartitionsCount() == 0) throw unreadable("its leader is catching up");
                PartitionRecords read = response.getPartitions(0);
                if (read.hasError() || read.getNextOffset() < 0)
                    throw unreadable(read.getError().getMessage());
                return read;
            });
        }

        private RefusedException unreadable(String why) {
            return new RefusedException(ErrorCode.LEADER_NOT_AVAILABLE, partition + " cannot be read now: " + why);
        }
    }
}
