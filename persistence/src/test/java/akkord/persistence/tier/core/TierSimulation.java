package akkord.persistence.tier.core;

import akkord.persistence.tier.core.SimulatedReplica.Entry;
import akkord.protocol.config.BrokerSettings;
import akkord.protocol.config.TopicConfigSchema;
import akkord.protocol.config.TopicSettings;
import akkord.protocol.partition.FollowerAgreement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One random history of a tiered partition with three replicas. The real {@link TierCore} and {@link Catalog} run against a journal
 * and a store whose requests are slow, fail, lose their responses or arrive after their timeout. Leaders crash between any two
 * steps, or go on unaware of an election; elections may be unclean, and all disks may be lost. The promises are checked after every
 * step.
 */
final class TierSimulation {

    private static final boolean TRACES = Long.getLong("akkord.tiers.seed") != null;
    private static final int STEPS = 700;
    private static final int QUIET_ROUNDS = 40;
    private static final long STEP_MILLIS = 10;
    private static final TierTimes TIMES = new TierTimes(30, 100, 1000, 100_000);
    private static final List<TopicSettings> SETTINGS = List.of(
            settings(-1, -1, 0, -1),
            settings(-1, -1, 10, -1),
            settings(30, -1, 15, -1),
            settings(30, -1, -2, -2),
            settings(-1, 2500, -1, 300));

    private final Random random;
    private final TierRules rules;
    private final TopicSettings settings;
    private final boolean allowsUnclean;
    private final List<SimulatedReplica> replicas =
            List.of(new SimulatedReplica(), new SimulatedReplica(), new SimulatedReplica());
    private final Set<SimulatedReplica> inSync = new LinkedHashSet<>(replicas);
    private final List<Term> terms = new ArrayList<>();
    private final List<Runnable> inFlight = new ArrayList<>();

    /** For each object the history up to its end. */
    private final Map<RemoteSegment, List<Entry>> objects = new LinkedHashMap<>();

    /** The same for all uploads, and for each log start by its offset and epoch. */
    private final Map<RemoteSegment, List<Entry>> uploads = new HashMap<>();

    private final Map<List<Long>, List<Entry>> deletedBelowStart = new HashMap<>();
    private final TreeMap<Long, Catalog> manifests = new TreeMap<>();
    private final Map<RemoteSegment, Long> droppedMillis = new HashMap<>();
    private Catalog journal = Catalog.EMPTY;
    private Term current;
    private long now;
    private int failurePercent;
    private boolean storeIsAway;
    private int uncleanElections;

    /** After several unclean elections, records below this offset may be missing or from another history. */
    private long intactFrom;

    boolean comparesFollowers = true;

    /** One leader epoch. */
    private final class Term {
        final SimulatedReplica log;
        final int epoch;
        final TierCore core = new TierCore(TIMES, rules);

        @Nullable
        Catalog published;

        long deleteBelow;
        boolean closed;

        Term(SimulatedReplica log, int epoch) {
            this.log = log;
            this.epoch = epoch;
        }

        void on(TierEvent event) {
            if (closed) return;
            core.on(event, now);
            advance();
        }

        void advance() {
            if (!closed) core.next(log, settings, now).forEach(effect -> run(this, effect));
        }
    }

    TierSimulation(long seed, Function<TierSimulation, TierRules> rules) {
        this.random = new Random(seed * 0x9E3779B97F4A7C15L);
        this.rules = rules.apply(this);
        this.settings = SETTINGS.get(random.nextInt(SETTINGS.size()));
        this.allowsUnclean = random.nextBoolean();
        this.failurePercent = random.nextInt(25);
        this.current = new Term(replicas.get(0), 0);
        terms.add(current);
    }

    private static TopicSettings settings(long bytes, long millis, long localBytes, long localMillis) {
        return TopicConfigSchema.resolve(
                Map.of(
                        "remote.storage.enable",
                        "true",
                        "retention.bytes",
                        "" + bytes,
                        "retention.ms",
                        "" + millis,
                        "local.retention.bytes",
                        "" + localBytes,
                        "local.retention.ms",
                        "" + localMillis),
                BrokerSettings.DEFAULTS);
    }

    /** The size of the objects that the journal does not list. */
    long orphanBytes() {
        return objects.keySet().stream()
                .filter(object -> !journal.segments().contains(object.baseOffset(), object.id()))
                .mapToLong(RemoteSegment::bytes)
                .sum();
    }

    void run() {
        for (int step = 0; step < STEPS; step++) {
            now += STEP_MILLIS;
            step();
            check();
        }
        failurePercent = 0;
        terms.forEach(term -> term.closed = term != current);
        storeIsAway = true;
        settle();
        checkRetention();
        storeIsAway = false;
        settle();
        checkStoreIsTidy();
    }

    private void step() {
        int choice = random.nextInt(200);
        SimulatedReplica replica = replicas.get(random.nextInt(replicas.size()));
        if (choice < 30) produce();
        else if (choice < 75) fetch(replica);
        else if (choice < 95) replica.rolls.add(replica.endOffset());
        else if (choice < 115) terms.get(random.nextInt(terms.size())).advance();
        else if (choice < 120) elect(replica);
        else if (choice < 123 && replica != current.log) inSync.remove(replica);
        else if (choice == 123) storeIsAway = random.nextInt(3) == 0;
        else if (choice == 124) deleteRecords();
        else if (choice == 125 && allowsUnclean && random.nextInt(8) == 0) loseAllDisks();
        else if (!inFlight.isEmpty())
            inFlight.remove(random.nextInt(inFlight.size())).run();
    }

    private void settle() {
        for (int round = 0; round < QUIET_ROUNDS; round++) {
            now += 10 * STEP_MILLIS;
            replicas.forEach(this::fetch);
            current.advance();
            while (!inFlight.isEmpty()) inFlight.remove(0).run();
            check();
        }
    }

    // Replication

    private void produce() {
        SimulatedReplica log = current.log;
        if (log.endOffset() == 0 && current.epoch > 0 && current.published == null) return;
        for (int left = 1 + random.nextInt(3); left > 0; left--) log.history.add(new Entry(current.epoch, now));
        if (inSync.size() == 1) log.highWatermark = log.endOffset();
    }

    private void fetch(SimulatedReplica follower) {
        SimulatedReplica leader = current.log;
        if (follower == leader) return;
        closeTermsOf(follower);
        FollowerAgreement agreement = FollowerAgreement.check(
                leader::epochEnd, leader.start, leader.endOffset(), follower.endOffset(), follower.lastEpoch());
        if (comparesFollowers
                && follower.start > leader.start
                && (follower.lastEpoch() < 0 || !inSync.contains(follower))) {
            if (current.published == null) return;
            if (FollowerAgreement.lacksUnuploadedRecords(follower.start, leader.start, current.published.endOffset()))
                agreement = new FollowerAgreement.OutOfRange();
        }
        if (agreement instanceof FollowerAgreement.OutOfRange) follower.restartAt(leader.start, leader.history);
        else if (agreement instanceof FollowerAgreement.Diverging diverging)
            follower.truncateTo(Math.min(
                    diverging.leaders().endOffset(),
                    follower.endOfEpoch(diverging.leaders().leaderEpoch())));
        else copy(leader, follower);
    }

    private void copy(SimulatedReplica leader, SimulatedReplica follower) {
        long end = Math.min(leader.endOffset(), follower.endOffset() + 1 + random.nextInt(20));
        follower.history = new ArrayList<>(leader.history.subList(0, (int) end));
        follower.deleteBelow(leader.start);
        if (end >= leader.highWatermark && end >= leader.epochStart) inSync.add(follower);
        // A follower's position counts only once its log agrees with the leader's.
        long onAll = inSync.stream()
                .mapToLong(member -> agreedEnd(leader, member))
                .min()
                .orElseThrow();
        leader.highWatermark = Math.max(leader.highWatermark, onAll);
        follower.highWatermark = Math.max(follower.highWatermark, Math.min(end, leader.highWatermark));
    }

    private static long agreedEnd(SimulatedReplica leader, SimulatedReplica member) {
        long end = member.endOffset();
        return end > 0 && end <= leader.endOffset() && member.at(end - 1) == leader.at(end - 1) ? end : 0;
    }

    private void closeTermsOf(SimulatedReplica replica) {
        for (Term term : terms) term.closed |= term.log == replica;
    }

    private void elect(SimulatedReplica replica) {
        if (!inSync.contains(replica)) {
            if (!allowsUnclean) return;
            lostRecords(replica);
        }
        if (random.nextBoolean()) current.closed = true;
        lead(replica);
    }

    private void loseAllDisks() {
        for (SimulatedReplica replica : replicas) {
            closeTermsOf(replica);
            replica.restartAt(0, List.of());
        }
        lostRecords(replicas.get(0));
        lead(replicas.get(0));
    }

    private void lostRecords(SimulatedReplica leader) {
        inSync.clear();
        inSync.add(leader);
        if (++uncleanElections > 1) intactFrom = leader.start;
    }

    private void lead(SimulatedReplica replica) {
        closeTermsOf(replica);
        terms.removeIf(term -> term.closed);
        replica.epochStart = replica.endOffset();
        if (inSync.size() == 1) replica.highWatermark = replica.endOffset();
        current = new Term(replica, current.epoch + 1);
        terms.add(current);
    }

    private void deleteRecords() {
        long offset = random.nextInt(1 + (int) current.log.highWatermark);
        current.deleteBelow = Math.max(current.deleteBelow, offset);
        current.on(new TierEvent.DeleteBelow(offset));
    }

    // The effects of the core

    private void run(Term term, TierEffect effect) {
        if (TRACES)
            System.out.printf(
                    "epoch %d, log %d to %d, %d unclean: %s%n",
                    term.epoch, term.log.start, term.log.endOffset(), uncleanElections, effect);
        if (effect instanceof TierEffect.Attach) request(term, false, () -> attach(term));
        else if (effect instanceof TierEffect.Change change) {
            markDeletable(term);
            deletedBelowStart.put(
                    List.of(change.change().startOffset(), (long) term.epoch), List.copyOf(term.log.history));
            markReplaced(term, change.change().startOffset());
            request(term, false, () -> change(term, change));
        } else if (effect instanceof TierEffect.ContinueFromStore from)
            inFlight.add(() -> continueFromStore(term, from));
        else if (effect instanceof TierEffect.Publish publish) publish(term, publish);
        else if (effect instanceof TierEffect.Upload upload) upload(term, upload);
        else if (effect instanceof TierEffect.Tidy tidy) tidy(term, tidy);
    }

    private boolean fails() {
        return random.nextInt(100) < failurePercent;
    }

    /** A request that may be lost, or be executed at any time after its sender has given up. */
    private void request(Term term, boolean toStore, Supplier<TierEvent> execution) {
        TierEvent failure = toStore ? new TierEvent.StoreFailed() : new TierEvent.JournalFailed();
        if ((toStore && storeIsAway) || fails()) inFlight.add(() -> term.on(failure));
        else if (fails()) {
            inFlight.add(() -> term.on(failure));
            inFlight.add(() -> Objects.requireNonNull(execution.get()));
        } else
            inFlight.add(() -> {
                TierEvent result = execution.get();
                inFlight.add(() -> term.on(result));
            });
    }

    private TierEvent attach(Term term) {
        if (!journal.mayAttach(term.epoch)) return new TierEvent.JournalFailed();
        journal = journal.attached(term.epoch);
        return new TierEvent.Attached(journal);
    }

    private TierEvent change(Term term, TierEffect.Change change) {
        if (!journal.mayChange(term.epoch, change.basedOnVersion())) return new TierEvent.JournalFailed();
        SegmentList before = journal.segments();
        journal = journal.changed(change.change());
        for (int i = 0; i < before.size(); i++) {
            RemoteSegment segment = before.get(i);
            if (!journal.segments().contains(segment.baseOffset(), segment.id())) droppedMillis.put(segment, now);
        }
        return new TierEvent.Changed();
    }

    /** Applies the topic's limits to single records, independently of the rules. */
    private void markDeletable(Term term) {
        List<Entry> history = term.log.history;
        for (int offset = 0; offset < history.size(); offset++)
            history.get(offset).isDeletable |= offset < term.deleteBelow
                    || (settings.retentionBytes() >= 0 && history.size() - offset > settings.retentionBytes())
                    || (settings.retentionMillis() >= 0
                            && now - history.get(offset).millis > settings.retentionMillis());
    }

    /** Earlier records that the leader's log has replaced need not come back at offsets that it deletes. */
    private void markReplaced(Term term, long start) {
        for (SimulatedReplica other : replicas)
            for (long offset = 0; offset < Math.min(start, Math.min(other.endOffset(), term.log.endOffset())); offset++)
                other.at(offset).isDeletable |=
                        other.at(offset) != term.log.at(offset) && other.at(offset).epoch <= term.epoch;
    }

    private void continueFromStore(Term term, TierEffect.ContinueFromStore from) {
        long offset = from.catalog().endOffset();
        RemoteSegment last = from.catalog().segments().endingAt(offset);
        List<Entry> stored = last == null
                ? deletedBelowStart.get(List.of(offset, (long) from.catalog().startEpoch()))
                : uploads.get(last);
        if (!term.closed && term.log.endOffset() == from.logEndOffset()) {
            require(uncleanElections > 0, "a leader discards its log after a clean election");
            term.log.restartAt(offset, stored);
            if (uncleanElections > 1 && term == current) intactFrom = term.log.start;
        }
        term.on(new TierEvent.Continued());
    }

    private void publish(Term term, TierEffect.Publish publish) {
        term.published = publish.catalog();
        term.log.deleteBelow(publish.localStartOffset());
    }

    private void upload(Term term, TierEffect.Upload upload) {
        SimulatedReplica log = term.log;
        long end = upload.segment().endOffset();
        RemoteSegment segment = new RemoteSegment(
                upload.from(),
                end,
                RemoteSegment.id(upload.catalogVersion(), random.nextInt()),
                (int) (end - upload.from()),
                0,
                upload.segment().latestMillis(),
                upload.segment().latestMillis(),
                log.at(upload.from()).epoch,
                log.at(end - 1).epoch);
        List<Entry> content = List.copyOf(log.history.subList(0, (int) end));
        uploads.put(segment, content);
        request(term, true, () -> {
            objects.put(segment, content);
            return new TierEvent.Uploaded(segment);
        });
    }

    /** The listing may be much later than the manifest, and each deletion much later than the listing. */
    private void tidy(Term term, TierEffect.Tidy tidy) {
        Catalog catalog = tidy.catalog();
        boolean isFailing = storeIsAway || fails();
        inFlight.add(() -> {
            if (!isFailing || (!storeIsAway && random.nextBoolean())) manifests.put(catalog.version(), catalog);
            inFlight.add(() -> {
                if (!isFailing && tidy.sweeps()) {
                    for (RemoteSegment object : objects.keySet())
                        if (catalog.isOrphan(object.baseOffset(), object.id())
                                && !tidy.delayedIds().contains(object.id())) inFlight.add(() -> delete(object));
                    manifests.headMap(catalog.version()).clear();
                }
                term.on(isFailing ? new TierEvent.StoreFailed() : new TierEvent.Tidied());
            });
        });
    }

    private void delete(RemoteSegment object) {
        Long dropped = droppedMillis.get(object);
        require(dropped == null || now - dropped >= TIMES.deleteDelayMillis(), "an object is deleted before its delay");
        objects.remove(object);
    }

    // The promises

    private static void require(boolean holds, String otherwise) {
        if (!holds) throw new AssertionError(otherwise);
    }

    private void check() {
        checkSegments(journal, "the journal");
        if (!manifests.isEmpty()) checkSegments(manifests.lastEntry().getValue(), "the manifest");
        Catalog published = current.published;
        if (published == null) return;
        checkReadable(published);
        // A member whose log does not agree with the leader's holds back every commit.
        for (SimulatedReplica member :
                inSync.stream().filter(one -> agreedEnd(current.log, one) > 0).toList())
            for (long offset = Math.max(intactFrom, published.endOffset());
                    offset < Math.min(member.start, current.log.endOffset());
                    offset++)
                require(
                        current.log.at(offset).isDeletable,
                        "an in-sync replica has deleted a record that is not uploaded");
    }

    private void checkSegments(Catalog catalog, String owner) {
        for (int i = 0; i < catalog.segments().size(); i++) {
            RemoteSegment segment = catalog.segments().get(i);
            require(objects.containsKey(segment), owner + " lists a segment that is not in the store");
            if (i == 0) continue;
            RemoteSegment before = catalog.segments().get(i - 1);
            require(before.endOffset() <= segment.baseOffset(), owner + " lists segments that overlap");
            require(before.lastEpoch() <= segment.firstEpoch(), owner + " lists segments whose epochs decrease");
        }
    }

    private void checkReadable(Catalog catalog) {
        SimulatedReplica log = current.log;
        require(
                catalog.endOffset() <= log.endOffset(),
                "the tiers have diverged: the catalog ends above the leader's log");
        for (int i = 0; i < catalog.segments().size(); i++) {
            RemoteSegment segment = catalog.segments().get(i);
            List<Entry> stored = objects.get(segment);
            require(stored != null, "readers see a segment that is not in the store");
            for (long offset = Math.max(intactFrom, segment.baseOffset()); offset < segment.endOffset(); offset++)
                require(
                        stored.get((int) offset) == log.at(offset),
                        "the tiers have diverged: a remote record is not the leader's");
        }
        for (long offset = intactFrom; offset < log.start; offset++) {
            int index = catalog.segments().indexOf(offset);
            boolean isRemote = offset >= catalog.startOffset()
                    && index < catalog.segments().size()
                    && catalog.segments().get(index).baseOffset() <= offset;
            if (!isRemote && !log.at(offset).isDeletable)
                throw new AssertionError("a record is lost at offset " + offset);
        }
    }

    private void checkRetention() {
        SimulatedReplica log = current.log;
        if (settings.retentionBytes() < 0) return;
        log.closedSegments(log.start).stream()
                .limit(1)
                .forEach(oldest -> require(
                        oldest.endOffset() <= journal.endOffset()
                                || log.start < journal.endOffset()
                                || log.endOffset() - oldest.endOffset() < settings.retentionBytes(),
                        "the local log exceeds retention while the store is away"));
    }

    private void checkStoreIsTidy() {
        require(journal.equals(current.published), "readers do not see the journal's catalog");
        require(current.log.closedSegments(journal.endOffset()).isEmpty(), "a closed segment is never uploaded");
        require(objects.size() == journal.segments().size(), "an orphan stays in the store");
        require(!manifests.isEmpty() && manifests.lastEntry().getValue().equals(journal), "the manifest is stale");
        require(journal.startOffset() >= current.deleteBelow, "records are not deleted as requested");
    }
}
