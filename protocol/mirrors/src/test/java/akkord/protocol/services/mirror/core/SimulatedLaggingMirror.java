package akkord.protocol.services.mirror.core;

import akkord.protocol.batch.CopiedBatches;
import akkord.protocol.batch.MarkerBatch;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.metadata.MirroredTopic.Cause;
import akkord.protocol.partition.AbortedTransaction;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/**
 * One history of a compacted partition with transactions and tombstones, whose mirror lags beyond {@code delete.retention.ms}. The source
 * compacts as Kafka does, or as Akkord does. A transaction must never end here with another outcome than at the source, and in the end
 * every key must have the source's value.
 */
final class SimulatedLaggingMirror implements MirroredLog {

    private static final PartitionMirror.Limits LIMITS = new PartitionMirror.Limits(1 << 20, 3, 50, 1 << 20);
    private static final Refusal FAILED = new Refusal(ErrorCode.NOT_ENOUGH_REPLICAS, "try again");
    private static final long DELETE_RETENTION_MILLIS = 2_000;
    private static final int STEPS = 250;
    private static final int KEYS = 8;
    private static final int PRODUCERS = 2;

    private static final class Transaction {
        /** Null while it is open. */
        Entry marker;
    }

    /** @param key negative for a marker. {@code isPositive} means that a record has a value, or that a marker commits */
    private record Entry(long offset, int key, boolean isPositive, int producer, Transaction transaction) {

        boolean isMarker() {
            return key < 0;
        }

        boolean isAborted() {
            return transaction != null && transaction.marker != null && !transaction.marker.isPositive;
        }
    }

    /** An entry in one log. */
    private static final class Stored {
        final Entry entry;
        boolean isTransactional;
        long deleteHorizonMillis = Long.MAX_VALUE;

        Stored(Entry entry, boolean isTransactional) {
            this.entry = entry;
            this.isTransactional = isTransactional;
        }
    }

    private final Random random;
    private final MirrorRules rules;
    private final boolean isSourceAkkord;
    private final List<Entry> written = new ArrayList<>();
    private final TreeMap<Long, Stored> source = new TreeMap<>();
    private final Map<Integer, Entry> openAtSource = new HashMap<>();

    private final TreeMap<Long, Stored> local = new TreeMap<>();
    private final Map<Integer, List<Entry>> openHere = new HashMap<>();
    private final List<AbortedTransaction> abortedHere = new ArrayList<>();
    private final Deque<MirrorEffect> mailbox = new ArrayDeque<>();
    private long end;

    private PartitionMirror core;
    private boolean mayDiscard;
    private boolean needsAudit;
    private boolean isStopped;
    private long nowMillis;

    SimulatedLaggingMirror(long seed, MirrorRules rules) {
        this.random = new Random(seed * 0x9E3779B97F4A7C15L);
        this.rules = rules;
        this.isSourceAkkord = random.nextBoolean();
        newLeader();
    }

    /** @throws AssertionError if a promise is broken */
    void run() throws IOException {
        for (int step = 0; step < STEPS; step++) {
            int dice = random.nextInt(100);
            if (dice < 25) produce();
            else if (dice < 60) request();
            else if (dice < 85) answer(random.nextInt(8) == 0);
            else if (dice < 88) compactSource();
            else if (dice < 91) lag();
            else if (dice < 93) newLeader();
            else if (dice < 94) core.onSourceError();
            else if (dice < 96) compact(local, lastStableOffset(), true);
            else discard();
        }
        for (int producer = 0; producer < PRODUCERS; producer++) if (openAtSource.containsKey(producer)) end(producer);
        for (int step = 0; step < 20 * STEPS && (end < written.size() || needsAudit || isStopped); step++) {
            request();
            answer(false);
            discard();
        }
        check(end == written.size() && !needsAudit, "the mirror does not settle");
        check(openHere.isEmpty(), "a transaction stays open");
        check(values(local).equals(values(source)), "the keys have other values than at the source");
    }

    private static void check(boolean holds, String broken) {
        if (!holds) throw new AssertionError(broken);
    }

    /** The offset of each key's value. */
    private static Map<Integer, Long> values(TreeMap<Long, Stored> log) {
        Map<Integer, Long> values = new HashMap<>();
        for (Stored stored : log.values()) {
            Entry entry = stored.entry;
            if (entry.isMarker() || entry.isAborted()) continue;
            if (entry.isPositive) values.put(entry.key, entry.offset);
            else values.remove(entry.key);
        }
        return values;
    }

    private void lag() {
        for (int records = random.nextInt(15); records > 0; records--) produce();
        for (int passes = 0; passes < 3; passes++) {
            compactSource();
            nowMillis += DELETE_RETENTION_MILLIS;
        }
    }

    private void produce() {
        int producer = random.nextInt(PRODUCERS + 1) - 1;
        Entry first = openAtSource.get(producer);
        if (first != null && random.nextInt(5) < 2) {
            end(producer);
            return;
        }
        Transaction transaction = producer < 0 ? null : first == null ? new Transaction() : first.transaction;
        Entry entry = write(random.nextInt(KEYS), random.nextInt(6) > 0, producer, transaction);
        if (producer >= 0) openAtSource.putIfAbsent(producer, entry);
    }

    private void end(int producer) {
        Transaction transaction = openAtSource.remove(producer).transaction;
        transaction.marker = write(-1, random.nextBoolean(), producer, transaction);
    }

    private Entry write(int key, boolean isPositive, int producer, Transaction transaction) {
        Entry entry = new Entry(written.size(), key, isPositive, producer, transaction);
        written.add(entry);
        source.put(entry.offset, new Stored(entry, transaction != null));
        return entry;
    }

    private long sourceStable() {
        return openAtSource.values().stream().mapToLong(Entry::offset).min().orElse(written.size());
    }

    private void compactSource() {
        compact(source, sourceStable(), isSourceAkkord);
    }

    /** The last batch is in the active segment. A marker expires only once no transactional batch of its transaction is left. */
    private void compact(TreeMap<Long, Stored> log, long stable, boolean clearsAttribute) {
        if (log.isEmpty()) return;
        Map<Long, Stored> clean = log.headMap(Math.min(stable, log.lastKey()));
        Map<Integer, Long> latest = new HashMap<>();
        for (Stored stored : clean.values())
            if (!stored.entry.isAborted()) latest.put(stored.entry.key, stored.entry.offset);
        List<Transaction> withBatches = new ArrayList<>();
        for (Stored stored : List.copyOf(clean.values())) {
            Entry entry = stored.entry;
            boolean expires = entry.isMarker() ? !withBatches.contains(entry.transaction) : !entry.isPositive;
            if (stored.deleteHorizonMillis <= nowMillis
                    || (!entry.isMarker() && (entry.isAborted() || latest.get(entry.key) > entry.offset))) {
                log.remove(entry.offset);
                continue;
            }
            if (expires)
                stored.deleteHorizonMillis = Math.min(stored.deleteHorizonMillis, nowMillis + DELETE_RETENTION_MILLIS);
            if (clearsAttribute) stored.isTransactional = false;
            if (stored.isTransactional) withBatches.add(entry.transaction);
        }
    }

    private void newLeader() {
        mailbox.clear();
        core = new PartitionMirror(
                this,
                new PartitionMirror.Terms(true, false, false, mayDiscard, false, needsAudit, DELETE_RETENTION_MILLIS),
                LIMITS,
                rules);
    }

    private void discard() {
        if (!isStopped) return;
        isStopped = false;
        mayDiscard = true;
        newLeader();
    }

    private void request() throws IOException {
        nowMillis += 10;
        if (core.awaitsAudit()) core.beginAudit(1 + random.nextInt(KEYS));
        long next = core.next();
        if (isStopped || next == PartitionMirror.NOTHING) return;
        if (next == PartitionMirror.RANGE) {
            take(core.onRange(0, written.size(), nowMillis));
            return;
        }
        ByteBuffer batches = TestBatches.joined(source.tailMap(next).values().stream()
                .limit(1 + random.nextInt(5))
                .map(SimulatedLaggingMirror::batch)
                .toList());
        take(core.onRead(next, new SourceRead(batches, 0, written.size(), sourceStable(), true), nowMillis));
    }

    private void take(List<MirrorEffect> effects) {
        for (MirrorEffect effect : effects) {
            if (effect instanceof MirrorEffect.Stop stop) {
                check(
                        hasCause(stop.stop().cause(), written.get((int)
                                stop.stop().offset())),
                        "stopped without cause: " + stop);
                needsAudit |= stop.stop().cause() == Cause.MARKER_LOST;
                isStopped = true;
                mayDiscard = false;
            } else if (effect instanceof MirrorEffect.RequireAudit || effect instanceof MirrorEffect.Realigned) {
                needsAudit = effect instanceof MirrorEffect.RequireAudit;
                mayDiscard = false;
                newLeader();
            } else mailbox.add(effect);
        }
    }

    private boolean hasCause(Cause cause, Entry at) {
        if (cause == Cause.MARKER_LOST)
            return source.headMap(end).values().stream()
                    .noneMatch(stored -> stored.isTransactional && stored.entry.transaction == at.transaction);
        return cause == Cause.OUTDATED
                && written.stream()
                        .anyMatch(later -> later.key == at.key
                                && later.offset > at.offset
                                && !later.isPositive
                                && !later.isAborted()
                                && !source.containsKey(later.offset)
                                && !local.containsKey(later.offset));
    }

    private void answer(boolean fails) {
        MirrorEffect effect = mailbox.poll();
        if (effect == null) return;
        if (fails || effect instanceof MirrorEffect.Append append && append.logEndOffset() != end) {
            take(core.onDone(effect, FAILED));
            return;
        }
        if (effect instanceof MirrorEffect.Append append) {
            ByteBuffer batches = append.batches();
            for (int at = batches.position(); at < batches.limit(); at += RecordBatch.sizeInBytes(batches, at))
                append(
                        written.get((int) RecordBatch.baseOffset(batches, at)),
                        RecordBatch.isTransactional(batches, at));
            end = append.endOffset();
        } else {
            check(mayDiscard && effect.equals(new MirrorEffect.Truncate(0)), "an unexpected " + effect);
            end = 0;
            local.clear();
            openHere.clear();
            abortedHere.clear();
        }
        take(core.onDone(effect, null));
    }

    /** As in a real log, a marker ends all of its producer's batches since the marker before. */
    private void append(Entry entry, boolean isTransactional) {
        local.put(entry.offset, new Stored(entry, isTransactional));
        if (!entry.isMarker()) {
            if (isTransactional)
                openHere.computeIfAbsent(entry.producer, id -> new ArrayList<>())
                        .add(entry);
            return;
        }
        List<Entry> ended = openHere.remove(entry.producer);
        if (ended == null) return;
        for (Entry one : ended)
            check(
                    one.isAborted() != entry.isPositive,
                    "the " + (entry.isPositive ? "aborted" : "committed") + " record at offset " + one.offset
                            + " gets the outcome of the marker at offset " + entry.offset);
        if (!entry.isPositive)
            abortedHere.add(new AbortedTransaction(entry.producer, ended.get(0).offset, entry.offset));
    }

    private static ByteBuffer batch(Stored stored) {
        Entry entry = stored.entry;
        ByteBuffer batch = entry.isMarker()
                ? MarkerBatch.create(
                        entry.producer, (short) 0, 0, entry.isPositive, 0, MarkerBatch.NONE, MarkerBatch.NONE)
                : TestBatches.keyed(entry.offset, 0, entry.producer, entry.key, entry.isPositive ? "value" : null);
        RecordBatch.setBaseOffset(batch, 0, entry.offset);
        if (!entry.isMarker() && !stored.isTransactional) RecordBatch.clearTransactional(batch, 0);
        return batch;
    }

    @Override
    public long startOffset() {
        return 0;
    }

    @Override
    public long endOffset() {
        return end;
    }

    @Override
    public long highWatermark() {
        return end;
    }

    @Override
    public long lastStableOffset() {
        return openHere.values().stream()
                .mapToLong(open -> open.get(0).offset)
                .min()
                .orElse(end);
    }

    @Override
    public ByteBuffer read(long offset, int bytesMax) {
        List<ByteBuffer> batches = new ArrayList<>();
        for (long at = offset; at < Math.min(end, offset + 6); at++)
            batches.add(local.containsKey(at) ? batch(local.get(at)) : CopiedBatches.filler(at, 1));
        return TestBatches.joined(batches);
    }

    /** The index loses a transaction with its marker. */
    @Override
    public List<AbortedTransaction> abortedTransactions(long from, long below) {
        return abortedHere.stream()
                .filter(one -> local.containsKey(one.lastOffset()))
                .toList();
    }
}
