package akkord.protocol.services.fanout;

import akka.actor.Cancellable;
import akka.stream.KillSwitches;
import akka.stream.SharedKillSwitch;
import akka.stream.javadsl.Source;
import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.services.client.CallFailure;
import akkord.protocol.services.client.TopicCalls;
import akkord.protocol.services.client.TopicCalls.Bounds;
import akkord.protocol.services.common.RecordProtos;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the committed records of a topic's partitions with the node's own rights, across leader changes. The topic need not
 * exist; it may gain partitions, and be deleted and created again. Any thread.
 */
public final class TopicFollower implements AutoCloseable {

    /** Called under the follower's lock, so it must not block or call the follower. */
    public interface Listener {

        /** Precedes the partition's records, which begin at {@code offset}. */
        default void opened(TopicIdPartition partition, long offset) {}

        /** The records' keys and values are views of the fetch's buffer: copy those that are kept. */
        void read(TopicIdPartition partition, List<LogRecord> records, long nextOffset);

        default void deleted(TopicId topic) {}
    }

    /** Where the partitions begin that exist when the follower starts. Later ones are read from their beginning. */
    enum Start {
        BEGINNING,
        END,
        /** As {@link #END}, for a reader whose {@link #sync} must miss no record. */
        END_WITH_EXACT_SYNC
    }

    private record Barrier(Map<Integer, Long> ends, CompletableFuture<Void> passed) {}

    private static final Logger LOG = LoggerFactory.getLogger(TopicFollower.class);

    private final ReaderContext context;
    private final String name;
    private final Start start;
    private final IntPredicate isFollowed;
    private final List<Listener> listeners = new ArrayList<>();
    private final Map<Integer, Long> offsets = new HashMap<>();
    private final List<Barrier> barriers = new ArrayList<>();
    private @Nullable Cancellable checks;
    private @Nullable TopicImage topic;

    /** The partitions below this number begin at their end, which is known once their leader has responded. */
    private int partitionsFromEnd;

    /** Ends the current fetch. Callbacks of earlier fetches recognise themselves by it. */
    private @Nullable SharedKillSwitch fetch;

    private @Nullable CompletableFuture<Void> nextSync;
    private boolean isSyncing;
    private boolean isLocating;
    private boolean isRetryDue;
    private boolean hasLoggedFailure;
    private boolean isClosed;

    TopicFollower(ReaderContext context, String name, Start start, IntPredicate isFollowed) {
        this.isFollowed = isFollowed;
        this.context = context;
        this.name = name;
        this.start = start;
    }

    /** The first listener starts the reading. A later one gets the records from the follower's present offsets on. */
    synchronized void add(Listener listener) {
        listeners.add(listener);
        TopicImage known = topic;
        if (known != null)
            offsets.forEach((number, offset) -> listener.opened(new TopicIdPartition(known.id(), number), offset));
        if (checks != null) return;
        checks = context.atEachCheck(this::check);
        topic = context.metadata().image().topics().get(name);
        if (topic != null && start != Start.BEGINNING)
            partitionsFromEnd = topic.partitions().size();
        restart();
    }

    /** @return whether other listeners are left */
    synchronized boolean remove(Listener listener) {
        listeners.remove(listener);
        if (topic != null) listener.deleted(topic.id());
        return !listeners.isEmpty();
    }

    /**
     * Completes once the listeners have all records that were committed before this call. Concurrent calls share their requests to
     * the leaders. A follower that began at the end does not wait for a partition that has lost its leader.
     */
    public CompletionStage<Void> sync() {
        CompletableFuture<Void> round;
        synchronized (this) {
            if (nextSync == null) nextSync = new CompletableFuture<>();
            round = nextSync;
            if (isSyncing) return round;
            isSyncing = true;
            nextSync = null;
        }
        askForEnds(round);
        return round;
    }

    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
            if (checks != null) checks.cancel();
            stopFetch();
            barriers.forEach(barrier -> barrier.ends().clear());
        }
        passBarriers();
    }

    private void askForEnds(CompletableFuture<Void> round) {
        check();
        List<TopicPartition> all = partitions();
        // A new leader's high watermark may be below acknowledged records, which a copy of the whole topic must not
        // lack.
        var ends = start != Start.END
                ? context.topics().exactBounds(all)
                : context.topics().bounds(all);
        ends.whenComplete((bounds, failure) -> {
            if (!addBarrier(all, failure == null ? bounds : Map.of(), round)) {
                context.retryLater(() -> askForEnds(round));
                return;
            }
            passBarriers();
            CompletableFuture<Void> next = takeNextSync();
            if (next != null) context.system().executionContext().execute(() -> askForEnds(next));
        });
    }

    private synchronized @Nullable CompletableFuture<Void> takeNextSync() {
        CompletableFuture<Void> next = nextSync;
        nextSync = null;
        isSyncing = next != null;
        return next;
    }

    private synchronized boolean addBarrier(
            List<TopicPartition> asked, Map<TopicPartition, Bounds> bounds, CompletableFuture<Void> round) {
        Map<Integer, Long> ends = new HashMap<>();
        if (!isClosed) {
            if (!asked.equals(partitions())) return false;
            for (TopicPartition partition : asked) {
                Bounds known = bounds.get(partition);
                if (known != null) ends.put(partition.partition(), known.end());
                else if (start != Start.END || !offsets.containsKey(partition.partition())) return false;
            }
        }
        barriers.add(new Barrier(ends, round));
        return true;
    }

    private void passBarriers() {
        List<Barrier> passed = new ArrayList<>();
        synchronized (this) {
            if (barriers.isEmpty()) return;
            for (Barrier barrier : barriers) {
                barrier.ends().entrySet().removeIf(end -> offsets.getOrDefault(end.getKey(), -1L) >= end.getValue());
                if (barrier.ends().isEmpty()) passed.add(barrier);
            }
            barriers.removeAll(passed);
        }
        for (Barrier barrier : passed) barrier.passed().complete(null);
    }

    /** Looks for a new topic and new partitions. */
    private void check() {
        synchronized (this) {
            TopicImage before = topic;
            TopicImage now = context.metadata().image().topics().get(name);
            boolean isSame = before != null && now != null && before.id().equals(now.id());
            if (isClosed || (before == null && now == null)) return;
            if (isSame && partitionCount(before) == partitionCount(now)) return;
            if (before != null && !isSame) forget(before);
            topic = now;
            restart();
        }
        passBarriers();
    }

    private void forget(TopicImage deleted) {
        offsets.clear();
        partitionsFromEnd = 0;
        barriers.forEach(barrier -> barrier.ends().clear());
        listeners.forEach(listener -> listener.deleted(deleted.id()));
    }

    private void restart() {
        stopFetch();
        TopicImage known = topic;
        if (isClosed || known == null) return;
        for (int number = partitionsFromEnd; number < partitionCount(known); number++)
            if (isFollowed.test(number)) open(known, number, 0);
        if (offsets.size() < partitions().size()) locate(known);
        if (offsets.isEmpty() || fetch != null) return;
        FetchRequest.Builder request =
                FetchRequest.newBuilder().setMaxBytes(context.settings().fetchBytes());
        offsets.forEach((number, offset) ->
                request.addPartitions(TopicCalls.from(new TopicPartition(name, number), TopicCalls.at(offset))));
        SharedKillSwitch own = KillSwitches.shared("follower");
        fetch = own;
        Source.lazySource(() -> context.fetch().fetchStream(request.build()))
                .via(own.<FetchResponse>flow())
                .runForeach(response -> fetched(own, known, response), context.system())
                .whenComplete((done, failure) -> ended(own, known, failure));
    }

    private void open(TopicImage known, int number, long offset) {
        if (offsets.putIfAbsent(number, offset) == null)
            listeners.forEach(listener -> listener.opened(new TopicIdPartition(known.id(), number), offset));
    }

    private void stopFetch() {
        if (fetch != null) fetch.shutdown();
        fetch = null;
    }

    private void fetched(SharedKillSwitch own, TopicImage known, FetchResponse response) {
        synchronized (this) {
            if (!own.equals(fetch)) return;
            for (PartitionRecords records : response.getPartitionsList()) {
                if (records.hasError()) refused(known, CallFailure.of(records.getError()));
                else advance(known, records.getPartition(), RecordProtos.records(records), records.getNextOffset());
            }
        }
        passBarriers();
    }

    private void advance(TopicImage known, int number, List<LogRecord> records, long next) {
        offsets.put(number, next);
        for (Listener listener : listeners) listener.read(new TopicIdPartition(known.id(), number), records, next);
    }

    private synchronized void ended(SharedKillSwitch own, TopicImage known, @Nullable Throwable failure) {
        if (!own.equals(fetch)) return;
        if (failure == null) restartLater();
        else refused(known, CallFailure.of(failure));
    }

    /** The other partitions are still read until the restart. */
    private void refused(TopicImage known, CallFailure why) {
        if (!why.isRecoverable() && !hasLoggedFailure) {
            hasLoggedFailure = true;
            LOG.warn("cannot read topic {} for its subscribers, and will retry: {}", name, why.getMessage());
        }
        if (why.code() == Status.Code.OUT_OF_RANGE) locate(known);
        else restartLater();
    }

    private void restartLater() {
        if (isRetryDue) return;
        isRetryDue = true;
        context.retryLater(() -> {
            synchronized (this) {
                isRetryDue = false;
                restart();
            }
        });
    }

    /** Asks the leaders for the ends that are not known yet, and for the bounds of the logs that the offsets have left. */
    private void locate(TopicImage known) {
        if (isLocating) return;
        isLocating = true;
        Map<TopicPartition, Long> asked = new HashMap<>();
        offsets.forEach((number, offset) -> asked.put(new TopicPartition(name, number), offset));
        List<TopicPartition> unknown = partitions().stream()
                .filter(partition -> !asked.containsKey(partition))
                .toList();
        var ends = context.topics().bounds(unknown).exceptionally(failure -> Map.of());
        var outside = context.topics().outOfRange(asked).exceptionally(failure -> Map.of());
        ends.thenAcceptBothAsync(
                outside,
                (found, left) -> {
                    located(known, found, left, asked);
                    passBarriers();
                },
                context.system().executionContext());
    }

    private synchronized void located(
            TopicImage known,
            Map<TopicPartition, Bounds> ends,
            Map<TopicPartition, Bounds> outside,
            Map<TopicPartition, Long> asked) {
        isLocating = false;
        if (topic == null || !topic.id().equals(known.id()) || (ends.isEmpty() && outside.isEmpty())) {
            restartLater();
            return;
        }
        ends.forEach((partition, bounds) -> open(known, partition.partition(), bounds.end()));
        outside.forEach((partition, bounds) -> {
            Long offset = offsets.get(partition.partition());
            if (offset == null || !offset.equals(asked.get(partition))) return;
            long next = offset < bounds.start() ? bounds.start() : bounds.end();
            if (offset > 0)
                LOG.warn("offset {} is no longer in {}; its subscribers continue at {}", offset, partition, next);
            advance(known, partition.partition(), List.of(), next);
        });
        restart();
    }

    private synchronized List<TopicPartition> partitions() {
        return IntStream.range(0, partitionCount(topic))
                .filter(isFollowed)
                .mapToObj(number -> new TopicPartition(name, number))
                .toList();
    }

    private static int partitionCount(@Nullable TopicImage image) {
        return image == null ? 0 : image.partitions().size();
    }
}
