package akkord.protocol.services.mirror.core;

import akkord.protocol.batch.CopiedBatches;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.metadata.MirroredTopic.Cause;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;

/**
 * One history of a mirrored partition. The source takes records, truncates, deletes and compacts; the mirror's leader changes and its
 * appends fail; an operator discards. Every record knows the one that was before it at the source, so a log that mixes two histories shows.
 */
final class SimulatedMirror implements MirroredLog {

    private static final PartitionMirror.Limits LIMITS = new PartitionMirror.Limits(1 << 20, 3, 50, 1 << 20);
    private static final Refusal FAILED = new Refusal(ErrorCode.NOT_ENOUGH_REPLICAS, "try again");
    private static final int STEPS = 300;
    private static final int KEYS = 12;

    /** @param id unique over all histories */
    private record Entry(long offset, int key, int id, Entry before) {

        boolean follows(Entry earlier) {
            Entry ancestor = this;
            while (ancestor != null && ancestor.offset > earlier.offset) ancestor = ancestor.before;
            return ancestor != null && ancestor.id == earlier.id;
        }
    }

    private final Random random;
    private final MirrorRules rules;
    private final boolean compacted;
    private final boolean skipsLost;
    private final List<Entry> written = new ArrayList<>();

    private final List<Entry> source = new ArrayList<>();
    private Entry head;
    private long sourceStart;
    /** A truncation comes with a new leader, so the mirror's next request fails. */
    private boolean hasNewLeader;
    /** Records below it may be compacted, and are on all replicas of the source. */
    private long cleanBelow;

    private final List<Entry> local = new ArrayList<>();
    private long start;
    private long end;
    private Entry last;
    /** The log has two histories, because compaction hid a divergence. Only a partition that needs an audit may become so. */
    private boolean isMixed;

    private final Deque<MirrorEffect> mailbox = new ArrayDeque<>();

    private PartitionMirror core;
    private boolean mayDiscard;
    private boolean needsAudit;
    private boolean isStopped;
    private long nowMillis;

    SimulatedMirror(long seed, MirrorRules rules) {
        this.random = new Random(seed * 0x9E3779B97F4A7C15L);
        this.rules = rules;
        this.compacted = random.nextBoolean();
        this.skipsLost = random.nextInt(4) == 0;
        newLeader();
    }

    /** @throws AssertionError if a promise is broken */
    void run() throws IOException {
        for (int step = 0; step < STEPS; step++) {
            int dice = random.nextInt(100);
            if (dice < 30) produce();
            else if (dice < 60) request();
            else if (dice < 85) answer(random.nextInt(10) == 0);
            else if (dice < 88) truncateSource();
            else if (dice < 92) cleanSource();
            else if (dice < 94) newLeader();
            else if (dice < 97) compact(local);
            else discard();
        }
        for (int step = 0; step < 10 * STEPS; step++) {
            request();
            answer(false);
            discard();
        }
        check(end == sourceEnd(), "the mirror ends at " + end + ", and the source at " + sourceEnd());
        if (compacted) check(latest(local).equals(latest(source)), "the keys have other values than at the source");
        else check(ids(local).equals(ids(source)), "the mirror has other records than the source");
    }

    private static void check(boolean holds, String broken) {
        if (!holds) throw new AssertionError(broken);
    }

    private static List<Integer> ids(List<Entry> log) {
        return log.stream().map(Entry::id).toList();
    }

    private static Map<Integer, Integer> latest(List<Entry> log) {
        return log.stream().collect(Collectors.toMap(Entry::key, Entry::id, (older, newer) -> newer));
    }

    private long sourceEnd() {
        return head == null ? 0 : head.offset + 1;
    }

    private void produce() {
        head = new Entry(sourceEnd(), random.nextInt(KEYS), written.size(), head);
        written.add(head);
        source.add(head);
    }

    private void truncateSource() {
        long below = Math.max(Math.max(sourceStart, cleanBelow), sourceEnd() - 1 - random.nextInt(12));
        source.removeIf(entry -> entry.offset >= below);
        while (head != null && head.offset >= below) head = head.before;
        hasNewLeader = true;
    }

    private boolean hasDiverged() {
        return last != null && (head == null || !head.follows(last));
    }

    /** Retention would hide a divergence, and the mirror would delete the records that differ, which the checks here do not allow for. */
    private void cleanSource() {
        if (!compacted && (hasDiverged() || !mailbox.isEmpty())) return;
        if (compacted) {
            compact(source);
            cleanBelow = sourceEnd();
        } else {
            sourceStart = Math.min(sourceEnd(), sourceStart + random.nextInt(20));
            source.removeIf(entry -> entry.offset < sourceStart);
        }
    }

    private void compact(List<Entry> log) {
        Map<Integer, Integer> latest = latest(log);
        if (compacted) log.removeIf(entry -> latest.get(entry.key) != entry.id);
    }

    private void newLeader() {
        mailbox.clear();
        core = new PartitionMirror(
                this,
                new PartitionMirror.Terms(
                        compacted, !compacted, skipsLost, mayDiscard, false, needsAudit, Long.MAX_VALUE),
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
        if (hasNewLeader) {
            hasNewLeader = false;
            core.onSourceError();
        } else if (next == PartitionMirror.RANGE) take(core.onRange(sourceStart, sourceEnd(), nowMillis));
        else if (next < sourceStart || next > sourceEnd()) core.onOutOfRange();
        else {
            ByteBuffer batches = batches(source.stream()
                    .filter(entry -> entry.offset >= next)
                    .limit(1 + random.nextInt(4))
                    .toList());
            take(core.onRead(next, new SourceRead(batches, sourceStart, sourceEnd(), sourceEnd(), true), nowMillis));
        }
    }

    private void take(List<MirrorEffect> effects) {
        for (MirrorEffect effect : effects) {
            if (effect instanceof MirrorEffect.Stop stop) {
                Cause cause = stop.stop().cause();
                check(
                        switch (cause) {
                            case DIVERGED -> hasDiverged() || isMixed;
                            case OUTDATED -> isMixed;
                            default -> cause == Cause.OVERTAKEN && sourceStart > end;
                        },
                        "stopped without cause: " + stop);
                isStopped = true;
                mayDiscard = false;
            } else if (effect instanceof MirrorEffect.RequireAudit) {
                needsAudit = true;
                newLeader();
            } else if (effect instanceof MirrorEffect.Realigned) {
                needsAudit = false;
                mayDiscard = false;
                newLeader();
            } else if (!(effect instanceof MirrorEffect.Skipped)) mailbox.add(effect);
        }
    }

    private void answer(boolean fails) {
        MirrorEffect effect = mailbox.poll();
        if (effect == null) return;
        boolean isRefused = fails || effect instanceof MirrorEffect.Append append && append.logEndOffset() != end;
        if (!isRefused) apply(effect);
        take(core.onDone(effect, isRefused ? FAILED : null));
    }

    private void apply(MirrorEffect effect) {
        if (effect instanceof MirrorEffect.Append append) append(append);
        else if (effect instanceof MirrorEffect.DeleteBelow delete) {
            check(delete.offset() <= sourceStart, "deleted records that the source has");
            start = Math.max(start, delete.offset());
            local.removeIf(entry -> entry.offset < start);
        } else if (effect instanceof MirrorEffect.Truncate truncate) {
            check(mayDiscard, "truncated without permission");
            end = truncate.offset();
            start = Math.min(start, end);
            isMixed &= end > 0;
            local.removeIf(entry -> entry.offset >= end);
            while (last != null && last.offset >= end) last = last.before;
        }
    }

    private void append(MirrorEffect.Append append) {
        check(
                end == 0 || append.startOffset() <= end || skipsLost || mayDiscard,
                "skipped lost records without permission");
        if (start == end) start = Math.max(start, append.startOffset());
        ByteBuffer batches = append.batches();
        for (int at = batches.position(); at < batches.limit(); at += RecordBatch.sizeInBytes(batches, at)) {
            Entry entry = written.get((int) RecordBatch.baseTimestamp(batches, at));
            boolean follows = last == null || entry.follows(last);
            isMixed |= !follows;
            check(
                    follows || needsAudit,
                    "offset " + entry.offset + " is of another history than the records before it");
            local.add(entry);
            last = entry;
        }
        end = append.endOffset();
    }

    /** One record in each batch, whose timestamp is its id. */
    private static ByteBuffer batches(List<Entry> entries) {
        return TestBatches.joined(entries.stream()
                .map(entry -> TestBatches.keyed(entry.offset, entry.id, -1, entry.key, "value " + entry.id))
                .toList());
    }

    @Override
    public long startOffset() {
        return start;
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
        return end;
    }

    /** As in a real log, an empty batch covers each offset without a record. */
    @Override
    public ByteBuffer read(long offset, int bytesMax) {
        List<Entry> found =
                local.stream().filter(entry -> entry.offset == offset).toList();
        return found.isEmpty() ? CopiedBatches.filler(offset, 1) : batches(found);
    }
}
