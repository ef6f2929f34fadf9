package akkord.protocol.services.fanout;

import akka.actor.Cancellable;
import akka.stream.KillSwitches;
import akka.stream.SharedKillSwitch;
import akka.stream.javadsl.Source;
import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.grpc.v1.PartitionFetch;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.grpc.v1.RecordKind;
import akkord.protocol.grpc.v1.SkippedBatches;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.partition.PartitionView;
import akkord.protocol.services.client.CallFailure;
import akkord.protocol.services.client.EpochOffset;
import akkord.protocol.services.client.LeaderEpochs;
import akkord.protocol.services.client.TopicCalls;
import akkord.protocol.services.client.TopicCalls.Bounds;
import akkord.protocol.services.common.RecordPage;
import akkord.protocol.services.common.TailPace;
import akkord.protocol.services.fanout.core.FollowerCore;
import akkord.protocol.services.fanout.core.FollowerCore.Start;
import akkord.protocol.services.fetch.Tail;
import com.google.common.collect.Maps;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the committed records of a topic's partitions with the node's own rights, across leader changes. The topic need not
 * exist; it may gain partitions, and be deleted and created again. This is the shell of a {@link FollowerCore}. Any thread.
 */
public final class TopicFollower implements AutoCloseable {

    /** Called under the follower's lock, so it must not block or call the follower. */
    public interface Listener extends FollowerCore.Listener {

        /** The first listener's pace applies to all listeners. */
        default TailPace pace() {
            return TailPace.PROMPT;
        }

        /**
         * Whether records that follow each other closely may come together, and late. They do so only if all listeners allow it, and
         * no sync waits. Any thread, without the follower's lock.
         */
        default boolean mayGather() {
            return false;
        }
    }

    private static final Logger LOG = LoggerFactory.getLogger(TopicFollower.class);

    /** A follower of more partitions reads them in one stream from each leader, which holds one response at a time. */
    private static final int REMOTE_TAILS_MAX = 64;

    private final ReaderContext context;
    private final String name;
    private final Start start;
    private final RecordKind kind;
    private volatile boolean hasOpenTransaction;
    private final IntPredicate isFollowed;
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();
    private final FollowerCore<CompletableFuture<Void>> core;

    private @Nullable Cancellable checks;

    /** Ends the current fetch. Callbacks of earlier fetches recognise themselves by it. */
    private @Nullable SharedKillSwitch fetch;

    /** The part of the current fetch that this node leads, or follows by short calls. */
    private final List<Tail> tails = new ArrayList<>();

    /** The part that is read through a gRPC stream only because short calls did not reach its leaders. */
    private List<TopicPartition> withoutShortCalls = List.of();

    private TailPace pace = TailPace.PROMPT;
    private @Nullable TopicImage followed;

    private @Nullable CompletableFuture<Void> nextSync;
    private final AtomicInteger openSyncs = new AtomicInteger();
    private boolean isSyncing;
    private boolean hasLoggedFailure;
    private boolean isClosed;

    TopicFollower(ReaderContext context, String name, Start start, IntPredicate isFollowed, RecordKind kind) {
        this.kind = kind;
        this.isFollowed = isFollowed;
        this.context = context;
        this.name = name;
        this.start = start;
        core = new FollowerCore<>(start, new Effects());
    }

    /** The first listener starts the reading. A later one gets the records from the follower's present offsets on. */
    synchronized void add(Listener listener) {
        listeners.add(listener);
        core.describeTo(listener);
        hurry();
        if (checks != null) return;
        pace = listener.pace();
        checks = context.atEachCheck(() -> run(this::checkLeaders));
        follow();
    }

    /** @return whether other listeners are left */
    synchronized boolean remove(Listener listener) {
        listeners.remove(listener);
        if (core.topic() != null) listener.deleted(core.topic());
        return !listeners.isEmpty();
    }

    /**
     * Completes once the listeners have all records that were committed before this call. Concurrent calls share their requests to
     * the leaders. A follower that began at the end does not wait for a partition that has no leader.
     */
    public CompletionStage<Void> sync() {
        CompletableFuture<Void> round;
        synchronized (this) {
            if (hasAllRecords()) return CompletableFuture.completedFuture(null);
            if (nextSync == null) nextSync = newSync();
            round = nextSync;
            if (isSyncing) return round;
            isSyncing = true;
            nextSync = null;
        }
        askForEnds(round);
        return round;
    }

    private CompletableFuture<Void> newSync() {
        if (openSyncs.getAndIncrement() == 0) hurry();
        CompletableFuture<Void> sync = new CompletableFuture<>();
        sync.whenComplete((done, failure) -> openSyncs.decrementAndGet());
        return sync;
    }

    /** Passes on the records that are being gathered. */
    synchronized void hurry() {
        tails.forEach(Tail::hurry);
    }

    private long gatherNanos() {
        for (Listener listener : listeners) if (!listener.mayGather()) return 0;
        return openSyncs.get() == 0 ? context.settings().gatherTime().toNanos() : 0;
    }

    @Override
    public void close() {
        run(() -> {
            isClosed = true;
            if (checks != null) checks.cancel();
            listeners.clear();
            follow();
        });
    }

    /** Whether the last {@link #sync} has found an open transaction. */
    boolean hasOpenTransaction() {
        return hasOpenTransaction;
    }

    /** Plain records can be read beyond an open transaction. */
    private Map<TopicPartition, Bounds> readable(Map<TopicPartition, Bounds> all) {
        if (kind != RecordKind.RECORD_KIND_PLAIN) return all;
        return Maps.transformValues(
                all,
                each -> new Bounds(each.start(), each.highWatermark(), each.highWatermark(), false, each.epochs()));
    }

    /** Calls the core under the lock, and completes the syncs outside of it. */
    private void run(Runnable event) {
        List<CompletableFuture<Void>> synced;
        synchronized (this) {
            event.run();
            synced = core.takeSynced();
        }
        synced.forEach(sync -> sync.complete(null));
    }

    private void follow() {
        TopicImage topic = isClosed ? null : context.metadata().image().topics().get(name);
        followed = topic;
        if (topic == null) core.follow(null, List.of());
        else
            core.follow(
                    topic.id(),
                    IntStream.range(0, topic.partitions().size())
                            .filter(isFollowed)
                            .mapToObj(number -> new TopicPartition(name, number))
                            .toList());
    }

    /** Whether this node leads all partitions, and the listeners have their records. A sync then needs no request. */
    @SuppressWarnings("ReferenceEquality") // each change makes a new image
    private boolean hasAllRecords() {
        if (followed == null || followed != context.metadata().image().topics().get(name)) return false;
        for (TopicPartition partition : core.partitions()) {
            PartitionView view = context.fetch().confirmedView(partition);
            if (view == null
                    || !new EpochOffset(view.highWatermark(), view.leaderEpoch()).equals(core.position(partition)))
                return false;
        }
        hasOpenTransaction = false;
        return true;
    }

    /** Subscribers begin in a partition without a leader at {@link EpochOffset#endOf}. */
    private void checkLeaders() {
        follow();
        MetadataImage image = context.metadata().image();
        for (TopicPartition partition : core.partitions())
            image.partition(partition).ifPresent(now -> {
                if (now.hasLeader()) core.hasLeader(partition, now.leaderEpoch());
                else core.hasNoLeader(partition, now.leaderEpoch());
            });
        if (withoutShortCalls.stream().anyMatch(context.fetch().remoteTails()::canFollow)
                && context.streamResets().tryAcquire()) core.restart();
    }

    private void askForEnds(CompletableFuture<Void> round) {
        TopicId topic;
        List<TopicPartition> all;
        synchronized (this) {
            follow();
            topic = core.topic();
            all = core.partitions();
        }
        // A copy of the whole topic needs acknowledged records that a new leader's high watermark may not cover.
        var ends = start != Start.END
                ? context.topics().exactBounds(all)
                : context.topics().bounds(all).thenApply(this::readable);
        ends.whenComplete((bounds, failure) -> run(() -> {
            hasOpenTransaction = failure == null && bounds.values().stream().anyMatch(Bounds::hasOpenTransaction);
            if (core.await(topic, all, failure == null ? bounds : Map.of(), round)) startNextSync();
            else context.retryLater(() -> askForEnds(round));
        }));
    }

    private void startNextSync() {
        CompletableFuture<Void> next = nextSync;
        nextSync = null;
        isSyncing = next != null;
        if (next != null) context.system().executionContext().execute(() -> askForEnds(next));
    }

    /** One producer's bad batch must not stop all subscribers. The other followers copy the cluster's state, which must be complete. */
    private boolean skipsUndecodable() {
        return start == Start.END;
    }

    private void fetched(PartitionRecords read) {
        TopicPartition partition = TopicCalls.partition(read);
        try {
            if (read.hasError()) throw CallFailure.of(read.getError());
            Long offset = core.fetchOffset(partition, read.getLeaderEpoch());
            while (offset != null && offset < read.getNextOffset()) {
                RecordPage page = RecordPage.of(read, offset, skipsUndecodable());
                offset = page.nextOffset();
                core.read(partition, page.records(), offset);
            }
        } catch (CallFailure | RefusedException failure) {
            refused(List.of(partition), failure);
        }
    }

    /** @param failure null if the fetch has ended without one */
    private void refused(List<TopicPartition> partitions, @Nullable Throwable failure) {
        CallFailure why = failure == null ? null : CallFailure.of(failure);
        if (why != null && !why.isRecoverable() && !hasLoggedFailure) {
            hasLoggedFailure = true;
            LOG.warn("cannot read topic {} for its subscribers, and will retry: {}", name, why.getMessage());
        }
        core.refused(partitions, why != null && why.code() == Status.Code.OUT_OF_RANGE);
    }

    private final class Effects implements FollowerCore.Effects {

        @Override
        public void opened(TopicIdPartition partition, long offset, LeaderEpochs epochs) {
            listeners.forEach(listener -> listener.opened(partition, offset, epochs));
        }

        @Override
        public void leaderChanged(TopicIdPartition partition, long offset, LeaderEpochs epochs) {
            listeners.forEach(listener -> listener.leaderChanged(partition, offset, epochs));
        }

        @Override
        public void truncated(TopicIdPartition partition, long offset) {
            LOG.warn(
                    "{}-{} has lost its records from offset {} on; its subscribers continue there",
                    name,
                    partition.partition(),
                    offset);
            read(partition, List.of(), offset);
            listeners.forEach(listener -> listener.truncated(partition, offset));
        }

        @Override
        public void leaderless(TopicIdPartition partition, int epoch) {
            listeners.forEach(listener -> listener.leaderless(partition, epoch));
        }

        @Override
        public void read(TopicIdPartition partition, List<LogRecord> records, long nextOffset) {
            listeners.forEach(listener -> listener.read(partition, records, nextOffset));
        }

        @Override
        public void deleted(TopicId topic) {
            listeners.forEach(listener -> listener.deleted(topic));
        }

        @Override
        public void fetch(Map<TopicPartition, Long> offsets) {
            if (fetch != null) fetch.shutdown();
            tails.forEach(Tail::close);
            tails.clear();
            withoutShortCalls = List.of();
            SharedKillSwitch own = KillSwitches.shared("follower");
            fetch = own;
            if (offsets.isEmpty()) return;
            FetchRequest.Builder request = RecordPage.request(context.settings().fetchBytes())
                    .setKind(kind)
                    .setWithLeaderEpochs(true);
            if (skipsUndecodable()) request.setSkip(SkippedBatches.SKIPPED_BATCHES_UNDECODABLE);

            Executor whileCurrent = event -> run(() -> {
                if (own.equals(fetch)) event.run();
            });
            FetchRequest terms = request.build();
            TopicId topic = Objects.requireNonNull(core.topic());
            boolean isNarrow = offsets.size() <= REMOTE_TAILS_MAX;
            // A stream does not gather, and its records would wait for their predecessors in the other partitions.
            Tail.Gathering gathering = isNarrow ? TopicFollower.this::gatherNanos : Tail.Gathering.NONE;
            offsets.forEach((partition, offset) -> {
                PartitionFetch from = TopicCalls.from(partition, TopicCalls.at(offset));
                FetchRequest one = terms.toBuilder().addPartitions(from).build();
                Consumer<PartitionRecords> reader = read -> whileCurrent.execute(() -> fetched(read));
                Consumer<Throwable> onFailure =
                        failure -> whileCurrent.execute(() -> refused(List.of(partition), failure));
                Tail tail = null;
                if (context.fetch().leads(partition))
                    tail = context.fetch().tail(one, pace, gathering, reader, onFailure);
                else if (isNarrow)
                    tail = context.fetch().remoteTails().follow(topic, one, pace, gathering, reader, onFailure);
                if (tail == null) request.addPartitions(from);
                else tails.add(tail);
            });
            if (request.getPartitionsCount() == 0) return;

            List<TopicPartition> remote = request.getPartitionsList().stream()
                    .map(each -> new TopicPartition(name, each.getPartition()))
                    .toList();
            if (isNarrow) withoutShortCalls = remote;
            Source.lazySource(() -> context.fetch().fetchStream(request.build()))
                    .via(own.<FetchResponse>flow())
                    .runForeach(
                            response -> whileCurrent.execute(
                                    () -> response.getPartitionsList().forEach(read -> fetched(read))),
                            context.system())
                    .whenCompleteAsync(
                            (done, failure) -> whileCurrent.execute(() -> refused(remote, failure)),
                            context.system().executionContext());
        }

        @Override
        public void locate(TopicId topic, List<TopicPartition> unknown, Map<TopicPartition, Long> offsets) {
            var ends = context.topics()
                    .boundsWithEpochEnds(unknown)
                    .thenApply(TopicFollower.this::readable)
                    .exceptionally(failure -> Map.of());
            var outside = context.topics().outOfRange(offsets).exceptionally(failure -> Map.of());
            ends.thenAcceptBothAsync(
                    outside,
                    (found, left) -> run(() -> {
                        left.forEach(
                                (partition, bounds) -> warn(partition, offsets.getOrDefault(partition, 0L), bounds));
                        core.located(topic, found, left, offsets);
                    }),
                    context.system().executionContext());
        }

        private static void warn(TopicPartition partition, long offset, Bounds bounds) {
            if (offset > 0)
                LOG.warn(
                        "{} has the offsets {} to {}, but its subscribers were at {}",
                        partition,
                        bounds.start(),
                        bounds.end(),
                        offset);
        }

        @Override
        public void retryLater() {
            context.retryLater(() -> run(core::retry));
        }
    }
}
