package akkord.persistence.tier.core;

import akkord.protocol.config.TopicSettings;
import akkord.protocol.partition.LogReader.StoredFile;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tiers one partition during one leader epoch. It attaches to the catalog, reconciles that with the local log, and from then on
 * uploads segments, applies retention and removes orphans. Work on the journal never waits for the store, so retention and
 * deletions go on while the store is away.
 *
 * <p>Report what has happened with {@link #on}, and call {@link #next} after it and periodically. Not thread-safe.
 */
public final class TierCore {

    /** The pause after a failed upload doubles up to 64 times the first. */
    private static final int DOUBLINGS_MAX = 6;

    private final TierTimes times;
    private final TierRules rules;

    /** The last state that the journal has confirmed. */
    private Catalog catalog = Catalog.EMPTY;
    /** False while the journal may have a later state than {@link #catalog}. */
    private boolean attached;

    private boolean reconciled;
    private boolean journalBusy;
    private @Nullable CatalogChange pending;
    private long journalNotBeforeMillis = Long.MIN_VALUE;
    private long deleteBelow;
    private long discardFrom = Long.MAX_VALUE;
    private long publishedVersion = -1;

    private @Nullable TierEffect storeTask;
    private long storeNotBeforeMillis = Long.MIN_VALUE;
    private long uploadNotBeforeMillis = Long.MIN_VALUE;
    private int uploadDoublings;
    /** Verified in the store, but not known to be in the catalog. */
    private @Nullable RemoteSegment uploaded;

    /** None at first: the previous leader may have crashed between a change and its manifest. */
    private long manifestVersion = -1;

    private boolean topicChanged;
    private long manifestNotBeforeMillis = Long.MIN_VALUE;
    private long manifestCompleteUntilMillis;
    private long completeUntilMillis;
    private long sweepAtMillis = Long.MAX_VALUE;
    /** By id: when the objects of a segment that the catalog has dropped may be deleted. */
    private final Map<Long, Long> deletableAtMillis = new HashMap<>();

    public TierCore(TierTimes times) {
        this(times, TierRules.STANDARD);
    }

    TierCore(TierTimes times, TierRules rules) {
        this.times = times;
        this.rules = rules;
    }

    public void on(TierEvent event, long nowMillis) {
        if (event instanceof TierEvent.Attached result) onAttached(result.catalog(), nowMillis);
        else if (event instanceof TierEvent.Changed) onChanged(nowMillis);
        else if (event instanceof TierEvent.JournalFailed) onJournalFailed(nowMillis);
        else if (event instanceof TierEvent.Continued) journalBusy = false;
        else if (event instanceof TierEvent.Uploaded result) onUploaded(result.segment());
        else if (event instanceof TierEvent.Tidied) onTidied();
        else if (event instanceof TierEvent.StoreFailed) onStoreFailed(nowMillis);
        else if (event instanceof TierEvent.TopicChanged) topicChanged = true;
        else if (event instanceof TierEvent.DiscardFrom request) discardFrom = Math.min(discardFrom, request.offset());
        else if (event instanceof TierEvent.DeleteBelow request) deleteBelow = Math.max(deleteBelow, request.offset());
    }

    private void onAttached(Catalog loaded, long nowMillis) {
        journalBusy = false;
        attached = true;
        replaceCatalog(loaded, nowMillis);
        sweepSoon(nowMillis);
    }

    private void onChanged(long nowMillis) {
        CatalogChange change = Objects.requireNonNull(pending, "no change is pending");
        int unlessRemoved = catalog.segments().size() + change.added().size();
        replaceCatalog(catalog.changed(change), nowMillis);
        if (catalog.segments().size() < unlessRemoved) sweepSoon(nowMillis);
        if (!change.added().isEmpty()) uploaded = null;
        pending = null;
        journalBusy = false;
    }

    /** A catalog drops segments only at its two ends. */
    private void replaceCatalog(Catalog next, long nowMillis) {
        SegmentList before = catalog.segments();
        catalog = next;
        int first = 0;
        while (first < before.size() && delayIfDropped(before.get(first), nowMillis)) first++;
        int last = before.size() - 1;
        while (last > first && delayIfDropped(before.get(last), nowMillis)) last--;
    }

    private boolean delayIfDropped(RemoteSegment segment, long nowMillis) {
        if (catalog.segments().contains(segment.baseOffset(), segment.id())) return false;
        deletableAtMillis.put(segment.id(), nowMillis + times.deleteDelayMillis());
        return true;
    }

    private void onJournalFailed(long nowMillis) {
        pending = null;
        journalBusy = false;
        attached = false;
        journalNotBeforeMillis = nowMillis + times.retryMillis();
    }

    private void onUploaded(RemoteSegment segment) {
        storeTask = null;
        uploaded = segment;
        uploadDoublings = 0;
    }

    private void onTidied() {
        if (storeTask instanceof TierEffect.Tidy tidy) {
            manifestVersion = tidy.catalog().version();
            manifestCompleteUntilMillis = tidy.completeUntilMillis();
        }
        storeTask = null;
    }

    private void onStoreFailed(long nowMillis) {
        if (storeTask instanceof TierEffect.Upload) {
            uploadNotBeforeMillis = nowMillis + (times.retryMillis() << uploadDoublings);
            uploadDoublings = Math.min(uploadDoublings + 1, DOUBLINGS_MAX);
        }
        // An upload reads its whole segment first, so the small manifest tests whether the store is back.
        manifestVersion = -1;
        storeTask = null;
        storeNotBeforeMillis = nowMillis + times.retryMillis();
        sweepSoon(nowMillis);
    }

    private void sweepSoon(long nowMillis) {
        sweepAtMillis = Math.min(sweepAtMillis, nowMillis + times.deleteDelayMillis());
    }

    /** The catalog, unless the journal may have a later one. */
    public @Nullable Catalog settledCatalog() {
        return attached && reconciled && !journalBusy ? catalog : null;
    }

    /** The effects that are due now. They are valid only if the replica still leads after this call has read {@code log}. */
    public List<TierEffect> next(LocalLog log, TopicSettings settings, long nowMillis) {
        List<TierEffect> effects = new ArrayList<>();
        if (!journalBusy && nowMillis >= journalNotBeforeMillis) {
            TierEffect effect = journalEffect(log, settings, nowMillis);
            journalBusy = effect != null;
            if (effect != null) effects.add(effect);
        }
        if (!reconciled) return effects;
        long localStart = rules.localStart(catalog, log, settings.tiering(), nowMillis);
        if (catalog.version() != publishedVersion || localStart > log.startOffset())
            effects.add(new TierEffect.Publish(catalog, localStart));
        publishedVersion = catalog.version();
        if (attached
                && discardFrom == Long.MAX_VALUE
                && storeTask == null
                && uploaded == null
                && nowMillis >= storeNotBeforeMillis) {
            storeTask = storeEffect(log, settings, nowMillis);
            if (storeTask != null) effects.add(storeTask);
        }
        return effects;
    }

    private @Nullable TierEffect journalEffect(LocalLog log, TopicSettings settings, long nowMillis) {
        if (!attached) return new TierEffect.Attach();
        if (!reconciled) {
            if (rules.continuesFromStore(catalog, log))
                return new TierEffect.ContinueFromStore(log.endOffset(), catalog);
            CatalogChange repair = rules.reconcile(catalog, log);
            if (repair != null) return change(repair);
            reconciled = true;
        }
        if (discardFrom != Long.MAX_VALUE) {
            uploaded = null;
            return catalog.endOffset() <= discardFrom
                    ? null
                    : change(new CatalogChange(
                            Math.min(catalog.startOffset(), discardFrom), discardFrom, SegmentList.EMPTY));
        }
        if (uploaded != null) {
            if (rules.isUnlisted(catalog, uploaded))
                return change(CatalogChange.add(catalog, SegmentList.of(uploaded)));
            uploaded = null;
            sweepSoon(nowMillis);
        }
        long start = Math.max(deleteBelow, rules.retainedFrom(catalog, log, settings, nowMillis));
        return start > catalog.startOffset() ? change(CatalogChange.start(start)) : null;
    }

    private TierEffect change(CatalogChange change) {
        pending = change;
        return new TierEffect.Change(catalog.version(), change);
    }

    /** One task at a time, so that a sweep never sees an upload of this leader that is about to be listed. */
    private @Nullable TierEffect storeEffect(LocalLog log, TopicSettings settings, long nowMillis) {
        long from = rules.uploadFrom(catalog, log);
        RemoteSegment last =
                catalog.segments().isEmpty() ? null : catalog.segments().last();
        if (last != null) completeUntilMillis = Math.max(completeUntilMillis, last.latestMillis());
        if (from >= log.endOffset()) completeUntilMillis = nowMillis;
        boolean sweeps = nowMillis >= sweepAtMillis;
        boolean isStale = manifestVersion != catalog.version()
                || topicChanged
                || completeUntilMillis - manifestCompleteUntilMillis >= times.manifestMillis();
        if ((sweeps || isStale) && nowMillis >= manifestNotBeforeMillis) {
            manifestNotBeforeMillis = nowMillis + times.retryMillis();
            topicChanged = false;
            return sweeps ? sweep(nowMillis) : new TierEffect.Tidy(catalog, completeUntilMillis, false, Set.of());
        }
        if (!settings.tiering().uploads() || nowMillis < uploadNotBeforeMillis) return null;
        List<StoredFile> closed = log.closedSegments(from);
        return closed.isEmpty() ? null : new TierEffect.Upload(catalog.version(), from, closed.get(0), last);
    }

    /** Also schedules the next sweep, for the objects that this one must keep. */
    private TierEffect sweep(long nowMillis) {
        deletableAtMillis.values().removeIf(millis -> millis <= nowMillis);
        sweepAtMillis = deletableAtMillis.isEmpty()
                ? nowMillis + times.sweepMillis()
                : Collections.max(deletableAtMillis.values());
        return new TierEffect.Tidy(catalog, completeUntilMillis, true, Set.copyOf(deletableAtMillis.keySet()));
    }
}
