package akkord.actors.tier;

import akkord.persistence.tier.Manifest;
import akkord.persistence.tier.PartitionObjects;
import akkord.persistence.tier.RemoteLog;
import akkord.persistence.tier.TierKey;
import akkord.persistence.tier.UploadProgress;
import akkord.persistence.tier.WaitingTransactions;
import akkord.persistence.tier.core.Catalog;
import akkord.persistence.tier.core.RemoteSegment;
import akkord.persistence.tier.core.SegmentList;
import akkord.persistence.tier.core.TierCore;
import akkord.persistence.tier.core.TierEffect;
import akkord.persistence.tier.core.TierEvent;
import akkord.persistence.tier.core.UploadWait;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.partition.DamagedLogException;
import akkord.protocol.partition.OffsetOutOfRangeException;
import akkord.protocol.partition.PartitionView;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the {@link TierCore} of one partition that this node leads. Only used on the thread of {@link NodeTiers}, but for the store's tasks. */
final class PartitionTiering {

    private static final Logger LOG = LoggerFactory.getLogger(PartitionTiering.class);

    private final NodeTiers node;
    private final TierContext context;
    private final Tiers.Leader leader;
    private final TierKey key;
    private final PartitionObjects objects;
    private final TierCore core;
    private final Start start;
    private final WaitingTransactions waiting = new WaitingTransactions();
    /** Up to when earlier leaders knew the store to be complete; -1 until it is read. Only the store's tasks use it. */
    private volatile long inheritedMillis = -1;

    private final UploadWait uploadWait = new UploadWait();
    private volatile long oldestWaitMillis;
    private long uploadedBelow;
    /** Where the last manifest ends. A restore finds only the segments that a manifest lists. */
    private volatile long restorableBelow;

    private boolean journalFails;
    private Map<String, String> topicConfig = Map.of();
    private int topicPartitions;

    /** Runs once the journal has no change pending. */
    private @Nullable Consumer<Catalog> whenSettled;

    /** Since when closed segments have waited without any upload succeeding; -1 while none waits. */
    private long stalledSinceMillis = -1;

    /** The offsets that are not in the store, and how long the oldest has waited. */
    record Unsaved(long offsets, long millis) {}

    /** When the leader's term began, and where its log ended then. */
    record Start(long millis, long logEndOffset) {}

    PartitionTiering(NodeTiers node, TierContext context, Tiers.Leader leader, TierKey key, Start start) {
        this.node = node;
        this.context = context;
        this.leader = leader;
        this.key = key;
        this.objects = new PartitionObjects(context.store(), key, context.settings());
        this.start = start;
        this.restorableBelow = leader.partition().view().localStartOffset();
        this.core = new TierCore(context.settings().times());
    }

    TierKey key() {
        return key;
    }

    Tiers.Leader leader() {
        return leader;
    }

    TopicPartition partition() {
        return leader.partition().view().partition();
    }

    void on(TierEvent event) {
        if (event instanceof TierEvent.Uploaded) stalledSinceMillis = -1;
        if (event instanceof TierEvent.Changed || event instanceof TierEvent.Attached)
            node.progress().reportSoon();
        core.on(event, context.clock().millis());
        advance();
    }

    void advance() {
        PartitionView view = leader.partition().view();
        if (view.log() != leader.log() || leader.log().isClosed()) return;
        context.metadata().image().topic(key.topic()).ifPresent(this::reportChanges);
        List<TierEffect> effects = core.next(
                new LeaderLog(view, leader.log().local(), leader.partition().retainedFrom()),
                leader.settings(),
                context.clock().millis());
        // A former leader's log may have been truncated while the core read it.
        if (!leader.log().isClosed()) effects.forEach(this::run);
        Catalog settled = core.settledCatalog();
        if (settled != null) uploadedBelow = settled.endOffset();
        boundWait(view);
        Consumer<Catalog> task = whenSettled;
        if (settled == null || task == null) return;
        whenSettled = null;
        task.accept(settled);
    }

    /** Has the active segment closed when its oldest record has waited for {@code upload-wait-max}. */
    private void boundWait(PartitionView view) {
        long nowMillis = context.clock().millis();
        long from = Math.max(uploadedBelow, view.localStartOffset());
        long active = leader.log().local().activeFileOffset();
        uploadWait.observe(from, active, view.logEndOffset(), nowMillis);
        oldestWaitMillis = uploadWait.oldestMillis(nowMillis);
        long millisMax = context.settings().uploadWaitMax().toMillis();
        // While closed segments wait, one more would reach the store no sooner.
        if (millisMax > 0
                && from >= active
                && leader.settings().tiering().uploads()
                && uploadWait.ofSegmentMillis(active, nowMillis) >= millisMax) leader.roll(active);
    }

    /** Counts up to the log's present end, so that 0 means that a restore gets every record. Any thread. */
    Unsaved unsaved() {
        PartitionView view = leader.partition().view();
        long from = Math.max(restorableBelow, view.logStartOffset());
        return new Unsaved(Math.max(0, view.logEndOffset() - from), oldestWaitMillis);
    }

    /** See {@link Tiers.Session#discardFrom}. */
    void discardFrom(long offset, CompletableFuture<Long> keptBelow) {
        whenSettled = catalog -> node.upload(() -> {
            try {
                long below = objects.validBelow(catalog, offset);
                node.execute(() -> {
                    whenSettled = cut -> keptBelow.complete(below);
                    on(new TierEvent.DiscardFrom(below));
                });
            } catch (IOException failed) {
                keptBelow.completeExceptionally(failed);
            }
        });
        advance();
    }

    /** The remote segments; none while the catalog is changing. */
    SegmentList segments() {
        Catalog catalog = core.settledCatalog();
        return catalog == null ? SegmentList.EMPTY : catalog.segments();
    }

    /** Verifies a part of the segment, and reports damage as a failed read. Any thread; blocks. */
    void sample(RemoteSegment segment) {
        try {
            objects.sample(segment);
        } catch (IOException failed) {
            // Retention may have deleted the segment meanwhile.
            if (!leader.log().isClosed() && segment.endOffset() > leader.log().logStartOffset())
                node.failed(TierCounts.Operation.FETCH, key, failed);
        }
    }

    private void reportChanges(TopicImage topic) {
        if (topic.config().equals(topicConfig) && topic.partitions().size() == topicPartitions) return;
        topicConfig = topic.config();
        topicPartitions = topic.partitions().size();
        core.on(new TierEvent.TopicChanged(), context.clock().millis());
    }

    /** For how long uploads have been due without any succeeding. */
    long stalledMillis(long nowMillis) {
        if (leader.log().tiers().lagSegments() == 0
                || !leader.settings().tiering().uploads()) stalledSinceMillis = -1;
        else if (stalledSinceMillis < 0) stalledSinceMillis = nowMillis;
        return stalledSinceMillis < 0 ? 0 : nowMillis - stalledSinceMillis;
    }

    private void run(TierEffect effect) {
        if (effect instanceof TierEffect.Attach)
            inJournal(context.catalogs()
                    .attach(key.catalogId(), leader.leaderEpoch())
                    .thenApply(TierEvent.Attached::new));
        else if (effect instanceof TierEffect.Change change) change(change);
        else if (effect instanceof TierEffect.ContinueFromStore from) continueFromStore(from);
        else if (effect instanceof TierEffect.Publish publish)
            leader.publish(new RemoteLog(key, publish.catalog(), node.reads()), publish.localStartOffset());
        else if (effect instanceof TierEffect.Upload upload) inStore(TierCounts.Operation.COPY, () -> upload(upload));
        else if (effect instanceof TierEffect.Tidy tidy) inStore(TierCounts.Operation.DELETE, () -> tidy(tidy));
    }

    private void change(TierEffect.Change change) {
        inJournal(context.catalogs()
                .require(
                        key.catalogId(),
                        replyTo -> new CatalogCommand.Change(
                                leader.leaderEpoch(), change.basedOnVersion(), change.change(), replyTo))
                .thenApply(persisted -> new TierEvent.Changed()));
    }

    private void inJournal(CompletionStage<? extends TierEvent> request) {
        request.whenComplete((result, failure) -> node.execute(() -> {
            if (failure != null && !journalFails && !leader.log().isClosed())
                LOG.atInfo()
                        .addKeyValue("partition", partition())
                        .log("the list of remote segments is not available; will retry: {}", failure.getMessage());
            journalFails = failure != null;
            on(failure == null ? result : new TierEvent.JournalFailed());
        }));
    }

    private void continueFromStore(TierEffect.ContinueFromStore from) {
        long offset = from.catalog().endOffset();
        node.producersAfter(
                        key,
                        CompletableFuture.completedFuture(
                                Optional.ofNullable(from.catalog().segments().endingAt(offset))))
                .thenCompose(producers -> leader.continueAt(from.logEndOffset(), offset, producers))
                .whenComplete((done, failure) -> {
                    if (failure == null) node.execute(() -> on(new TierEvent.Continued()));
                    else if (!leader.log().isClosed()) node.retryLater(() -> continueFromStore(from));
                });
    }

    private interface StoreTask {
        TierEvent run() throws IOException;
    }

    private void inStore(TierCounts.Operation operation, StoreTask task) {
        node.upload(() -> {
            if (leader.log().isClosed()) return;
            TierEvent result = attempt(operation, task);
            node.execute(() -> on(result));
        });
    }

    private TierEvent attempt(TierCounts.Operation operation, StoreTask task) {
        try {
            if (node.claim().allowsChanges()) return task.run();
        } catch (OffsetOutOfRangeException deleted) {
            LOG.debug("{}: a segment was deleted before its upload", partition(), deleted);
        } catch (IOException | RuntimeException failure) {
            if (leader.log().isClosed()) return new TierEvent.StoreFailed();
            if (failure instanceof DamagedLogException damaged)
                leader.partition().actor().tell(damaged.report());
            leader.log().uploadEnded(String.valueOf(failure.getMessage()));
            node.failed(operation, key, failure);
        }
        return new TierEvent.StoreFailed();
    }

    private TierEvent upload(TierEffect.Upload upload) throws IOException {
        RemoteSegment segment = objects.upload(
                leader.log().local(),
                upload,
                node.uploadRate(),
                context.clock().millis(),
                context.brokerSettings().now().integer("producer.id.expiration.ms"));
        leader.log().uploadEnded("");
        node.counts().succeeded(TierCounts.Operation.COPY, key.topic(), 1, segment.bytes());
        return new TierEvent.Uploaded(segment);
    }

    private TierEvent tidy(TierEffect.Tidy tidy) throws IOException {
        TopicImage topic = context.metadata().image().topic(key.topic()).orElse(null);
        if (topic == null) return new TierEvent.StoreFailed();
        objects.writeManifest(
                tidy.catalog(),
                Manifest.of(
                        topic,
                        tidy.catalog(),
                        topic.mirror() == null ? completeUntilMillis(tidy) : lastUploadedMillis(tidy.catalog()),
                        context.brokerSettings().now()));
        restorableBelow = tidy.catalog().endOffset();
        if (tidy.sweeps()) {
            int deleted = objects.sweep(tidy.catalog(), tidy.delayedIds());
            node.counts().succeeded(TierCounts.Operation.DELETE, key.topic(), deleted, 0);
        }
        if (leader.log().tiers().lagSegments() == 0) leader.log().uploadEnded("");
        return new TierEvent.Tidied();
    }

    /**
     * A new leader does not know when the records that wait for their upload were appended, so it keeps the time of the previous
     * manifest. A deposed leader's manifest says nothing about this leader's records. If all waiting records were appended in this
     * term, the store is complete until the term's start.
     */
    private long completeUntilMillis(TierEffect.Tidy tidy) throws IOException {
        if (tidy.completeUntilMillis() >= start.millis()) return tidy.completeUntilMillis();
        if (tidy.catalog().endOffset() >= start.logEndOffset()) return start.millis();
        if (inheritedMillis < 0)
            inheritedMillis = Math.min(start.millis(), objects.completeUntilMillis(tidy.catalog()));
        return Math.max(inheritedMillis, tidy.completeUntilMillis());
    }

    /** A mirror appends records long after they were written, so only their own times say how far the store reaches. */
    private static long lastUploadedMillis(Catalog catalog) {
        if (catalog.segments().isEmpty()) return 0;
        RemoteSegment last = catalog.segments().last();
        return Math.max(0, Math.min(last.maxTimestamp(), last.latestMillis()));
    }

    /** Null while the catalog is changing. */
    @Nullable
    Catalog catalog() {
        return core.settledCatalog();
    }

    /** What waits for its upload, beyond that catalog; null if that is unknown. One thread at a time; blocks. */
    UploadProgress.@Nullable Partition progress(Catalog catalog) {
        boolean isCopy = context.metadata()
                .image()
                .topic(key.topic())
                .map(TopicImage::isReadOnly)
                .orElse(true);
        long seenMillis =
                isCopy ? leader.log().copiedUntilMillis() : context.clock().millis();
        PartitionView view = leader.partition().view();
        if (view.log() != leader.log() || !leader.partition().lease().confirms(view)) return null;
        try {
            long from = Math.max(catalog.endOffset(), view.localStartOffset());
            Map<Long, UploadProgress.Waiting> transactions =
                    waiting.in(leader.log().local(), from, view.logEndOffset());
            return transactions == null || leader.log().isClosed()
                    ? null
                    : new UploadProgress.Partition(
                            catalog.version(), seenMillis, from >= view.logEndOffset(), transactions);
        } catch (IOException changed) {
            LOG.debug("{}: the records that wait for their upload are reported later", partition(), changed);
            return null;
        }
    }
}
