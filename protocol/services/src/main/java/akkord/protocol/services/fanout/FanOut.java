package akkord.protocol.services.fanout;

import akka.actor.Cancellable;
import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.PartitionFetch;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.grpc.v1.RecordKind;
import akkord.protocol.grpc.v1.SkippedBatches;
import akkord.protocol.services.client.CallFailure;
import akkord.protocol.services.client.EpochOffset;
import akkord.protocol.services.client.LeaderEpochs;
import akkord.protocol.services.client.TopicCalls;
import akkord.protocol.services.common.RecordPage;
import akkord.protocol.services.fanout.core.Dispatcher;
import akkord.protocol.services.fanout.core.Dispatcher.Scan;
import akkord.protocol.services.fanout.core.Inbox;
import akkord.protocol.services.fanout.core.NameIndex;
import akkord.protocol.services.fanout.core.Ordering;
import akkord.protocol.services.fanout.core.Ordering.Predecessor;
import akkord.protocol.services.fanout.core.PartitionLanes;
import com.google.common.collect.Lists;
import com.google.common.primitives.Ints;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The subscribers of a set of topics that share one space of names: the shell of a {@link Dispatcher}. It checks no rights, so its
 * door must check each record. Any thread.
 */
public final class FanOut implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(FanOut.class);

    /** Subscribers may poll between slices of a fetch response. */
    private static final int RECORDS_PER_LOCK = 64;

    /** A waiting fetch does not learn of an open transaction, so every so many checks ask the leaders. */
    private static final int CHECKS_PER_SEARCH = 4;

    private final SharedReader reader;
    private final ReaderContext context;
    private final Ordering ordering;

    /** Guarded by its own monitor. A follower's lock may be held when it is taken, but not the reverse. */
    private final Dispatcher dispatcher;

    private final Cancellable checks;

    /** The lanes for which {@link #findEnd} waits for a response. */
    private final Set<TopicIdPartition> findingEnds = ConcurrentHashMap.newKeySet();

    private int openScans;

    /** Guarded by this. */
    private final Map<String, List<Feed>> feeds = new HashMap<>();

    private volatile boolean isClosed;
    private volatile boolean isInBackground;
    private volatile boolean hasSubscribers;
    private volatile boolean passesTransactions;
    private volatile List<Feed> allFeeds = List.of();
    private final AtomicInteger checksUntilSearch = new AtomicInteger(CHECKS_PER_SEARCH);
    private volatile TopicFollower.Listener observer = (partition, records, nextOffset) -> {};

    FanOut(SharedReader reader, ReaderContext context, Dispatcher dispatcher, Ordering ordering) {
        this.ordering = ordering;
        this.reader = reader;
        this.context = context;
        this.dispatcher = dispatcher;
        FanOutSettings settings = context.settings();
        int checksMax = Ints.saturatedCast(settings.orderWaitMax().dividedBy(settings.checkInterval()));
        checks = context.atEachCheck(() -> check(checksMax));
    }

    /** Lets subscribers read on past a transaction that stays open. Their positions and records may then name {@link PartitionLanes}. */
    public void passOpenTransactions() {
        passesTransactions = true;
    }

    /** Lets records come late, as they may without subscribers, unless a {@link #sync} waits for them (decision 123). */
    public void readInBackground() {
        isInBackground = true;
    }

    private void check(int checksMax) {
        run(rules -> rules.checkWaits(checksMax));
        call(Dispatcher::unconfirmed).forEach(this::findEnd);
        if (passesTransactions && call(Dispatcher::inboxes) > 0 && checksUntilSearch.decrementAndGet() == 0)
            sync().whenComplete((synced, failure) -> checksUntilSearch.set(CHECKS_PER_SEARCH));
    }

    /** Asks the leader whether an overdue predecessor exists. After a failure the next check asks again. */
    private void findEnd(Predecessor overdue) {
        TopicPartition partition = named(overdue.partition()).orElse(null);
        if (partition == null || !findingEnds.add(overdue.partition())) return;
        CompletableFuture.completedFuture(List.of(partition))
                .thenCompose(context.topics()::exactBounds)
                .thenAccept(all -> run(rules -> rules.endFound(overdue, Objects.requireNonNull(all.get(partition)))))
                .whenComplete((found, failure) -> findingEnds.remove(overdue.partition()));
    }

    /**
     * Sets the topics to read.
     *
     * @param floors by topic name: the offsets at which a topic that is new here begins for subscribers that are older; 0 if absent
     */
    public synchronized void setTopics(Map<String, Map<TopicIdPartition, EpochOffset>> floors) {
        for (String topic : List.copyOf(feeds.keySet())) {
            List<Feed> gone = floors.containsKey(topic) ? null : feeds.remove(topic);
            if (gone != null) gone.forEach(Feed::stop);
        }
        floors.forEach((topic, floor) -> feeds.computeIfAbsent(topic, first -> listen(topic, floor)));
        allFeeds = feeds.values().stream().flatMap(List::stream).toList();
    }

    private List<Feed> listen(String topic, Map<TopicIdPartition, EpochOffset> floors) {
        List<Feed> all = call(rules -> rules.isSplit(topic))
                ? List.of(
                        new Feed(topic, RecordKind.RECORD_KIND_TRANSACTIONAL, floors),
                        new Feed(topic, RecordKind.RECORD_KIND_PLAIN, floors))
                : List.of(new Feed(topic, RecordKind.RECORD_KIND_ALL, floors));
        for (Feed feed : all) feed.follower = reader.listen(topic, feed.kind, feed);
        return all;
    }

    /** Replaces the topic's follower by one for each lane. */
    private synchronized void split(String topic) {
        if (call(rules -> rules.isSplit(topic))) return;
        run(rules -> rules.split(topic));
        feeds.computeIfPresent(topic, (same, whole) -> {
            whole.forEach(Feed::stop);
            return listen(topic, whole.get(0).floors);
        });
        allFeeds = feeds.values().stream().flatMap(List::stream).toList();
    }

    /** Completes once the heads have passed all records that were committed before this call. */
    public CompletionStage<Void> sync() {
        List<Feed> asked = allFeeds;
        CompletableFuture<?>[] syncs = new CompletableFuture<?>[asked.size()];
        for (int at = 0; at < syncs.length; at++)
            syncs[at] = asked.get(at).follower().sync().toCompletableFuture();
        return CompletableFuture.allOf(syncs).thenCompose(synced -> {
            List<Feed> blocked = new ArrayList<>(0);
            if (passesTransactions) for (Feed feed : asked) if (feed.needsLanes()) blocked.add(feed);
            if (blocked.isEmpty()) return CompletableFuture.<Void>completedFuture(null);
            return CompletableFuture.runAsync(
                            () -> blocked.forEach(feed -> split(feed.topic)),
                            context.system().executionContext())
                    .thenCompose(done -> sync());
        });
    }

    /** The offsets up to which this node has read. */
    public Map<TopicIdPartition, EpochOffset> heads() {
        return call(Dispatcher::heads);
    }

    /**
     * A subscriber at the heads, without filters. Call {@link #sync} first, or it may get older records.
     *
     * @param onReady see {@link Subscriber#poll}
     */
    public Subscriber subscribe(Runnable onReady) {
        Inbox inbox = call(rules -> rules.open(onReady));
        return new Subscriber(this, inbox, null);
    }

    /** A subscriber that continues at the {@link Subscriber#position} of an earlier one, on any node. */
    public Subscriber resume(Map<TopicIdPartition, EpochOffset> position, List<String> filters, Runnable onReady) {
        for (TopicIdPartition lane : position.keySet())
            if (PartitionLanes.isTransactional(lane))
                context.metadata().image().topic(lane.topic()).ifPresent(topic -> split(topic.name()));
        Inbox inbox = call(rules -> rules.resume(position, filters, onReady));
        position.forEach((lane, offset) -> {
            if (!offset.hasEpoch() && !PartitionLanes.offset(heads(), lane).hasReached(offset))
                rewindIfBeyondEnd(inbox, lane, offset.offset());
        });
        return new Subscriber(this, inbox, null);
    }

    /** An offset without an epoch shows a loss only while the log is shorter. The inbox then begins with the present leader's records. */
    private void rewindIfBeyondEnd(Inbox inbox, TopicIdPartition lane, long offset) {
        named(lane).ifPresent(partition -> context.topics()
                .outOfRange(Map.of(partition, offset))
                .thenAccept(outside -> {
                    TopicCalls.Bounds log = outside.get(partition);
                    if (log == null || offset < log.start()) return;
                    int epoch = log.epochs().current();
                    run(rules -> rules.rewind(inbox, lane, new EpochOffset(log.end(), epoch > 0 ? epoch - 1 : epoch)));
                }));
    }

    /** Whether the log has lost the record of this offset and epoch, as far as the node knows. */
    public boolean isLost(TopicIdPartition lane, long offset, int epoch) {
        return call(rules -> rules.isLost(lane, offset, epoch));
    }

    /** Whether the partition exists and has no leader. */
    public boolean isLeaderless(TopicIdPartition lane) {
        return named(lane)
                .flatMap(context.metadata().image()::partition)
                .filter(now -> !now.hasLeader())
                .isPresent();
    }

    private Optional<TopicPartition> named(TopicIdPartition lane) {
        return context.metadata()
                .image()
                .topic(lane.topic())
                .map(topic -> new TopicPartition(
                        topic.name(), PartitionLanes.partition(lane).partition()));
    }

    /** Reads one record again. Completes with null if it was deleted or lost, and fails if its leader does not respond. */
    public CompletionStage<@Nullable LogRecord> read(TopicIdPartition partition, EpochOffset at) {
        TopicPartition named = named(partition).orElse(null);
        if (named == null || isLost(partition, at.offset(), at.epoch())) return CompletableFuture.completedFuture(null);
        // The record was delivered before, perhaps past a transaction that is still open.
        return fetch(FetchRequest.newBuilder().setMaxBytes(1).setUncommitted(true), named, at.offset())
                .thenApply(answer -> RecordPage.of(answer, at.offset(), false))
                .handle((page, failure) -> {
                    if (failure == null)
                        return page.records().stream()
                                .filter(record -> record.offset() == at.offset() && at.includes(record.leaderEpoch()))
                                .findFirst()
                                .orElse(null);
                    if (CallFailure.of(failure).code() == Status.Code.OUT_OF_RANGE) return null;
                    throw CallFailure.of(failure);
                });
    }

    /** The log start offsets of the partitions in which the position is behind, as far as their leaders respond. */
    public CompletionStage<Map<TopicIdPartition, EpochOffset>> logStarts(Map<TopicIdPartition, EpochOffset> position) {
        Map<TopicPartition, TopicIdPartition> behind = new HashMap<>();
        heads().forEach((partition, head) -> {
            String topic = context.metadata().image().topicNames().get(partition.topic());
            if (topic != null
                    && !PartitionLanes.isTransactional(partition)
                    && !position.getOrDefault(partition, head).hasReached(head))
                behind.put(new TopicPartition(topic, partition.partition()), partition);
        });
        if (behind.isEmpty()) return CompletableFuture.completedFuture(Map.of());
        return context.topics().bounds(behind.keySet()).thenApply(all -> {
            Map<TopicIdPartition, EpochOffset> starts = new HashMap<>();
            all.forEach((partition, bounds) -> starts.put(behind.get(partition), bounds.at(bounds.start())));
            return Map.copyOf(starts);
        });
    }

    /** Lets returning subscribers skip the parts of the log that cannot match. Call it before {@link #setTopics}. */
    public void useIndex(NameIndex index) {
        run(rules -> rules.useIndex(index));
    }

    /** The listener gets each new record before the subscribers do. Call it before {@link #setTopics}. */
    public void observe(TopicFollower.Listener listener) {
        observer = listener;
    }

    /** The heap of the index, which the door counts. */
    public long indexBytes() {
        return call(Dispatcher::indexBytes);
    }

    /** How often a subscriber was too slow and fell back to the log. */
    public long fallbacks() {
        return call(Dispatcher::fallbacks);
    }

    /** Subscribers keep their positions, which a session may still store. */
    @Override
    public void close() {
        isClosed = true;
        checks.cancel();
        setTopics(Map.of());
    }

    SharedReader reader() {
        return reader;
    }

    void run(Consumer<Dispatcher> change) {
        call(rules -> {
            change.accept(rules);
            return rules;
        });
    }

    /** Calls the rules under the lock, and runs their effects outside of it. */
    <T extends @Nullable Object> T call(Function<Dispatcher, T> change) {
        T result;
        List<Runnable> ready;
        List<Scan> scans;
        boolean isLookupDue;
        boolean hasFirstSubscriber;
        synchronized (dispatcher) {
            result = change.apply(dispatcher);
            ready = dispatcher.takeReady();
            scans = dispatcher.takeScans(context.settings().scansMax() - openScans);
            openScans += scans.size();
            isLookupDue = dispatcher.takeLookup();
            hasFirstSubscriber = !hasSubscribers && dispatcher.inboxes() > 0;
            if (hasFirstSubscriber) hasSubscribers = true;
            else if (hasSubscribers && dispatcher.inboxes() == 0) hasSubscribers = false;
        }
        if (hasFirstSubscriber) context.system().executionContext().execute(this::hurry);
        if (isLookupDue) context.system().executionContext().execute(this::lookUpEnds);
        ready.forEach(Runnable::run);
        for (Scan scan : scans) context.system().executionContext().execute(() -> scan(scan));
        return result;
    }

    private void hurry() {
        for (Feed feed : allFeeds) feed.follower().hurry();
    }

    private void lookUpEnds() {
        if (isClosed) return;
        CompletableFuture.completedFuture(ordering)
                .thenCompose(Ordering::findEnds)
                .whenComplete((ends, failure) -> {
                    if (failure == null) run(rules -> rules.lookedUp(ends));
                    else context.retryLater(this::lookUpEnds);
                });
    }

    private void scan(Scan scan) {
        TopicPartition partition = new TopicPartition(
                scan.topic(), PartitionLanes.partition(scan.partition()).partition());
        FetchRequest.Builder request =
                FetchRequest.newBuilder().setMaxBytes(context.settings().fetchBytes());
        if (scan.isLane())
            request.setKind(
                    PartitionLanes.isTransactional(scan.partition())
                            ? RecordKind.RECORD_KIND_TRANSACTIONAL
                            : RecordKind.RECORD_KIND_PLAIN);
        fetch(request, partition, scan.from())
                .thenApply(answer -> {
                    if (answer.getLeaderEpoch() != scan.epoch()) throw Status.UNAVAILABLE.asRuntimeException();
                    return RecordPage.of(answer, scan.from(), false);
                })
                .whenComplete((page, failure) -> {
                    if (failure != null) refused(scan, partition, CallFailure.of(failure));
                    else endScan(rules -> rules.scanned(scan, page.records(), page.nextOffset()));
                });
    }

    /** Fails unless the read gets past the offset. */
    private CompletionStage<PartitionRecords> fetch(
            FetchRequest.Builder request, TopicPartition partition, long offset) {
        PartitionFetch wanted = TopicCalls.from(partition, TopicCalls.at(offset));
        return context.topics()
                .fetch(request.setWithLeaderEpochs(true)
                        .setSkip(SkippedBatches.SKIPPED_BATCHES_UNDECODABLE)
                        .addPartitions(wanted))
                .thenApply(answers -> {
                    PartitionRecords answer =
                            answers.isEmpty() ? PartitionRecords.getDefaultInstance() : answers.get(0);
                    if (answer.hasError()) throw CallFailure.of(answer.getError());
                    if (answer.getNextOffset() <= offset) throw Status.UNAVAILABLE.asRuntimeException();
                    return answer;
                });
    }

    private void refused(Scan scan, TopicPartition partition, CallFailure why) {
        if (why.code() != Status.Code.OUT_OF_RANGE) {
            retry(scan);
            return;
        }
        context.topics().allBounds(List.of(partition)).whenComplete((all, failure) -> {
            TopicCalls.Bounds bounds = failure == null ? all.get(partition) : null;
            if (bounds == null || bounds.start() <= scan.from()) retry(scan);
            else
                endScan(rules -> {
                    int overtaken = rules.skipDeleted(scan, bounds.start());
                    LOG.warn(
                            "the records of {} from offset {} to below {} were deleted before {} subscribers had read them",
                            partition,
                            scan.from(),
                            bounds.start(),
                            overtaken);
                });
        });
    }

    private void retry(Scan scan) {
        context.retryLater(() -> endScan(rules -> rules.scanFailed(scan)));
    }

    private void endScan(Consumer<Dispatcher> result) {
        run(rules -> {
            openScans--;
            result.accept(rules);
        });
        reader.countMemory();
    }

    private final class Feed implements TopicFollower.Listener {
        private final String topic;
        private final Map<TopicIdPartition, EpochOffset> floors;

        private final RecordKind kind;

        @Nullable
        TopicFollower follower;

        Feed(String topic, RecordKind kind, Map<TopicIdPartition, EpochOffset> floors) {
            this.topic = topic;
            this.kind = kind;
            this.floors = floors;
        }

        TopicFollower follower() {
            return Objects.requireNonNull(follower);
        }

        void stop() {
            reader.stopListening(topic, kind, this);
        }

        boolean needsLanes() {
            return kind == RecordKind.RECORD_KIND_ALL
                    && (follower().hasOpenTransaction() || call(rules -> rules.isSplit(topic)));
        }

        private TopicIdPartition lane(TopicIdPartition partition) {
            return kind == RecordKind.RECORD_KIND_TRANSACTIONAL ? PartitionLanes.other(partition) : partition;
        }

        /** The feed of a whole topic may still be called after the split. */
        private void unlessReplaced(Consumer<Dispatcher> change) {
            run(rules -> {
                if (kind != RecordKind.RECORD_KIND_ALL || !rules.isSplit(topic)) change.accept(rules);
            });
        }

        @Override
        public boolean mayGather() {
            return isInBackground || !hasSubscribers;
        }

        @Override
        public void opened(TopicIdPartition partition, long offset, LeaderEpochs epochs) {
            observer.opened(partition, offset, epochs);
            unlessReplaced(rules -> rules.addPartition(
                    topic, lane(partition), PartitionLanes.offset(floors, partition), offset, epochs));
        }

        @Override
        public void leaderChanged(TopicIdPartition partition, long offset, LeaderEpochs epochs) {
            observer.leaderChanged(partition, offset, epochs);
            unlessReplaced(rules -> rules.changeLeader(lane(partition), offset, epochs));
        }

        @Override
        public void leaderless(TopicIdPartition partition, int epoch) {
            unlessReplaced(rules -> rules.awaitLeader(partition, epoch));
        }

        @Override
        public void read(TopicIdPartition partition, List<LogRecord> records, long nextOffset) {
            observer.read(partition, records, nextOffset);
            for (List<LogRecord> slice : Lists.partition(records, RECORDS_PER_LOCK)) {
                long next = slice.get(slice.size() - 1).offset() + 1;
                unlessReplaced(rules -> rules.append(lane(partition), slice, next));
            }
            unlessReplaced(rules -> rules.append(lane(partition), List.of(), nextOffset));
            reader.countMemory();
        }

        @Override
        public void truncated(TopicIdPartition partition, long offset) {
            observer.truncated(partition, offset);
        }

        @Override
        public void deleted(TopicId id) {
            observer.deleted(id);
            if (!isClosed) unlessReplaced(rules -> rules.removeTopic(id));
        }
    }
}
