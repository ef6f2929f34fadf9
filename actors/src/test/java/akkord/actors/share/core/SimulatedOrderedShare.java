package akkord.actors.share.core;

import akkord.protocol.order.OrderBy;
import akkord.protocol.order.Unblocking;
import akkord.protocol.share.AckBatch;
import akkord.protocol.share.AckType;
import akkord.protocol.share.ReadableLog;
import akkord.protocol.share.RecordKeys;
import akkord.protocol.share.ShareReply;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;

/**
 * One history of a share-partition with order by key. Members release, reject, stall and vanish, the keeper dies before and after its
 * writes, and compaction and retention remove records. Then the faults stop, members wait without a timeout, and every record must
 * come to an end.
 */
final class SimulatedOrderedShare {
    private static final int FAULTY_STEPS = 1_500;
    private static final int HEALED_STEPS_MAX = 50_000;

    /** A planted bug that the simulation must find. */
    enum Fault {
        NONE,
        KEY_IS_FREED_BEFORE_THE_WRITE,
        RELEASE_LETS_THE_SUCCESSOR_PASS,
        DELAY_LETS_THE_SUCCESSOR_PASS,
        SNAPSHOT_LOSES_WITHHELD_RECORDS,
        NEW_KEEPER_DOES_NOT_READ_KEYS_AGAIN,
        ACKNOWLEDGEMENT_WAKES_NO_FETCH
    }

    private static final class Entry {
        long key;
        long dueMillis;
        int attempts;
        boolean isRemoved;
        boolean wasScanned;
        /** A member's acceptance, or the record's dead letter, is in the journal. */
        boolean isSettled;
    }

    private static final class Member {
        final String id;
        final Deque<Long> held = new ArrayDeque<>();
        long sleepsUntil;

        Member(String id) {
            this.id = id;
        }
    }

    long deliveries;
    long unblocked;

    private final Random random;
    private final Fault fault;
    private final ShareLimits limits;
    private final int keyCount;
    private final List<Entry> log = new ArrayList<>();
    private final List<Member> members = List.of(new Member("a"), new Member("b"), new Member("c"));
    private final List<ShareEvent> journal = new ArrayList<>();
    private final List<ShareEffect> unwritten = new ArrayList<>();
    private final List<Entry> unwrittenAcceptances = new ArrayList<>();
    private final List<Runnable> chores = new ArrayList<>();

    private ShareCore core;
    private ShareSnapshot snapshot;
    private long now = 1_000;
    private int logStart;
    private int leaderEpoch;
    private boolean isHealed;

    SimulatedOrderedShare(long seed, Fault fault) {
        this.random = new Random(seed * 0x9E3779B97F4A7C15L);
        this.fault = fault;
        keyCount = 1 + random.nextInt(12);
        limits = new ShareLimits(
                4 + random.nextInt(20),
                3,
                1_000,
                true,
                1_000,
                new LetterLimits(true, 1_000, 10, 100, 100),
                new DelayLimits(true, 50L * random.nextInt(2), 400, 1_000, 0),
                false,
                new OrderLimits(
                        new RecordKeys.Source(OrderBy.KEY, false),
                        random.nextBoolean(),
                        random.nextInt(4) == 0 ? 2_000 : 1 << 20));
        recover();
    }

    void run() {
        for (int step = 0; step < FAULTY_STEPS; step++) {
            disturb();
            step();
        }
        isHealed = true;
        members.forEach(member -> member.sleepsUntil = 0);
        for (int step = 0; step < HEALED_STEPS_MAX && core.snapshot().startOffset() < log.size(); step++) step();
        write();
        for (int offset = 0; offset < log.size(); offset++)
            require(isOver(log.get(offset)), offset, "is lost or stuck");
    }

    private void disturb() {
        int dice = random.nextInt(400);
        Member member = members.get(random.nextInt(members.size()));
        if (dice < 90) append();
        else if (dice < 100 && !log.isEmpty())
            log.get(log.size() - 1 - random.nextInt(Math.min(60, log.size()))).isRemoved = true;
        else if (dice == 100) while (logStart < log.size() - 40) log.get(logStart++).isRemoved = true;
        else if (dice == 101) leaderEpoch++;
        else if (dice == 102) member.sleepsUntil = now + 2_000;
        else if (dice == 103) unwritten.addAll(core.releaseAll(member.id, released -> {}, now));
        else if (dice == 104) {
            unwritten.addAll(core.handOver());
            write();
            recover();
        } else if (dice > 395) {
            if (random.nextBoolean()) persist();
            recover();
        }
    }

    private void append() {
        Entry entry = new Entry();
        entry.key = random.nextInt(keyCount + 1);
        entry.dueMillis = random.nextInt(10) == 0 ? now + random.nextInt(2_000) : 0;
        // a marker or an aborted record
        entry.isRemoved = random.nextInt(10) == 0;
        log.add(entry);
    }

    private void step() {
        now += random.nextInt(20);
        if (core.nextDeadlineMillis() <= now) unwritten.addAll(core.timePassed(now));
        for (Member member : members) {
            if (now < member.sleepsUntil || random.nextBoolean()) continue;
            if (member.held.isEmpty()) acquire(member);
            else settle(member, member.held.remove());
        }
        if (!chores.isEmpty() && random.nextBoolean()) chores.remove(0).run();
        if (limits.holdsKeys() && random.nextInt(100) == 0) {
            Unblocking all = new Unblocking(Unblocking.Action.values()[random.nextInt(2)], 0, Long.MAX_VALUE);
            unwritten.addAll(
                    core.unblock(all, reply -> unblocked += reply.offsets().size(), now));
        }
        if (random.nextBoolean()) write();
    }

    private void acquire(Member member) {
        ReadableLog readable = new ReadableLog(logStart, log.size(), leaderEpoch);
        long waitMillis = isHealed ? Integer.MAX_VALUE : 300;
        member.sleepsUntil = now + waitMillis;
        unwritten.addAll(core.acquire(
                member.id,
                readable,
                1 + random.nextInt(6),
                0,
                acquired -> {
                    for (ShareReply.AcquiredRange range : acquired.ranges())
                        for (long offset = range.firstOffset(); offset <= range.lastOffset(); offset++)
                            deliver(member, (int) offset, range.deliveryCount());
                    if (acquired.ranges().isEmpty())
                        chores.add(() -> unwritten.addAll(
                                core.awaitAvailable(readable, waitMillis, available -> member.sleepsUntil = 0, now)));
                    else member.sleepsUntil = 0;
                },
                now));
    }

    /** Checks the promise. */
    private void deliver(Member member, int offset, int attempt) {
        Entry entry = log.get(offset);
        member.held.add((long) offset);
        if (entry.isRemoved) return;
        deliveries++;
        require(now >= entry.dueMillis, offset, "is early");
        require(attempt <= limits.deliveriesMax(), offset, "exceeds the delivery limit");
        entry.attempts++;
        if (entry.key == OrderBy.NO_KEY) return;
        for (int other = 0; other < log.size(); other++) {
            if (log.get(other).key != entry.key) continue;
            if (other < offset)
                require(isOver(log.get(other)), offset, "comes before an earlier record of its key is settled");
            if (other > offset) require(log.get(other).attempts == 0, offset, "comes after a later record of its key");
        }
    }

    private void settle(Member member, long offset) {
        Entry entry = log.get((int) offset);
        int dice = isHealed ? 0 : random.nextInt(20);
        AckType type = entry.isRemoved
                ? AckType.GAP
                : dice < 12 ? AckType.ACCEPT : dice < 19 ? AckType.RELEASE : AckType.REJECT;
        AckType sent = type == AckType.RELEASE && fault == Fault.RELEASE_LETS_THE_SUCCESSOR_PASS ? AckType.GAP : type;
        for (ShareEffect effect :
                core.acknowledge(member.id, List.of(AckBatch.of(offset, offset, sent)), reply -> {}, now)) {
            Object reply = effect instanceof ShareEffect.Answer<?> answer ? answer.reply() : null;
            if (reply instanceof ShareReply.Acknowledged done && done.why() == null && type == AckType.ACCEPT)
                unwrittenAcceptances.add(entry);
            if (!(reply instanceof ShareReply.Available) || fault != Fault.ACKNOWLEDGEMENT_WAKES_NO_FETCH)
                unwritten.add(effect);
        }
        // The first member leaves at the end, so the others must be woken for its keys.
        if (isHealed && member == members.get(0) && member.held.isEmpty()) member.sleepsUntil = Long.MAX_VALUE;
    }

    private void write() {
        if (fault != Fault.KEY_IS_FREED_BEFORE_THE_WRITE) persist();
        for (ShareEffect effect : unwritten) {
            if (effect instanceof ShareEffect.Answer<?> answer) answer.give();
            else if (effect instanceof ShareEffect.ScanKeys scan) scan(scan);
            else if (effect instanceof ShareEffect.CopyLetters copy)
                chores.add(() -> unwritten.addAll(core.lettersCopied(copy.copy(), 1, false, now)));
        }
        if (fault == Fault.KEY_IS_FREED_BEFORE_THE_WRITE) persist();
        unwritten.clear();
    }

    private void persist() {
        for (ShareEffect effect : unwritten) {
            if (!(effect instanceof ShareEffect.Persist persist)) continue;
            journal.add(persist.event());
            if (persist.event() instanceof ShareEvent.Changed changed)
                changed.letters().forEach(letter -> log.subList((int) letter.first(), (int) letter.last() + 1)
                        .forEach(entry -> entry.isSettled = true));
        }
        unwrittenAcceptances.forEach(entry -> entry.isSettled = true);
        unwrittenAcceptances.clear();
        if (random.nextInt(30) > 0) return;
        ShareSnapshot whole = core.snapshot();
        snapshot = fault != Fault.SNAPSHOT_LOSES_WITHHELD_RECORDS
                ? whole
                : new ShareSnapshot(
                        whole.startOffset(),
                        whole.stretches(),
                        whole.letters(),
                        whole.held(),
                        whole.deferred(),
                        whole.origin(),
                        whole.checkedEpoch(),
                        null,
                        null);
        journal.clear();
    }

    private void scan(ShareEffect.ScanKeys scan) {
        long end = Math.min(log.size(), scan.from() + random.nextInt(30));
        List<RecordKeys.Keyed> records = new ArrayList<>();
        for (long offset = scan.from(); offset < end; offset++) {
            Entry entry = log.get((int) offset);
            boolean losesKey = (fault == Fault.DELAY_LETS_THE_SUCCESSOR_PASS && entry.dueMillis > 0)
                    || (fault == Fault.NEW_KEEPER_DOES_NOT_READ_KEYS_AGAIN && entry.wasScanned);
            entry.wasScanned = true;
            if (!entry.isRemoved)
                records.add(new RecordKeys.Keyed(offset, losesKey ? OrderBy.NO_KEY : entry.key, entry.dueMillis));
        }
        chores.add(() -> unwritten.addAll(core.keysScanned(scan, new RecordKeys.Scan(end, records), now)));
    }

    private void recover() {
        unwritten.clear();
        unwrittenAcceptances.clear();
        chores.clear();
        core = new ShareCore(() -> limits, () -> 1);
        if (snapshot != null) core.load(snapshot);
        journal.forEach(core::replay);
        core.recovered(now);
    }

    private static boolean isOver(Entry entry) {
        return entry.isSettled || entry.isRemoved;
    }

    private static void require(boolean promise, long offset, String broken) {
        if (!promise) throw new AssertionError("offset " + offset + " " + broken);
    }
}
