package akkord.actors.queue.core;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.actors.queue.core.QueueSnapshot.StoredBacklog;
import akkord.protocol.offsets.OffsetSet;
import akkord.protocol.offsets.Span;
import akkord.protocol.order.KeyOrder;
import akkord.protocol.order.OrderBy;
import akkord.protocol.order.Unblocking;
import akkord.protocol.queue.MessageTerms;
import akkord.protocol.queue.QueueCounts;
import akkord.protocol.queue.QueueOptions;
import akkord.protocol.queue.keeper.Arrival;
import akkord.protocol.queue.keeper.CommitId;
import akkord.protocol.queue.keeper.KeeperReply;
import akkord.protocol.queue.keeper.KeeperRequest;
import akkord.protocol.queue.keeper.LogReport;
import akkord.protocol.queue.keeper.MessageKey;
import akkord.protocol.queue.keeper.Sync;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;

/**
 * One history of a queue: a log, its leader's reports, a keeper that dies before and after its writes, consumers, and a network that
 * loses, repeats and reorders. Then the faults stop, and every message must come to an end.
 */
final class SimulatedQueue {

    static final int LEASE_MILLIS = 2_000;

    private static final int FAULTY_STEPS = 3_000;
    private static final int HEALED_STEPS_MAX = 60_000;
    private static final QueueLimits LIMITS = new QueueLimits(100, 10_000, LEASE_MILLIS, 5, 100);

    final Random random;
    final QueueFault fault;
    final QueueFacts facts;
    final Set<String> endedProcesses = new HashSet<>();
    long now = 1_000_000;
    boolean isHealed;
    long failovers;
    long claims;
    long claimsBeyondTheEnd;

    /** In a steady history most messages are plain, and the consumers keep up with them. */
    final boolean isSteady;

    private final QueueOptions options;
    private final int pullersInFour;
    /** The number of ordering keys; 0 in half of the histories. */
    private final int keyCount;

    /** By offset; null for a marker. */
    private final List<MessageTerms> log = new ArrayList<>();

    private final List<Runnable> network = new ArrayList<>();
    private final List<SimulatedConsumer> consumers = new ArrayList<>();
    private final List<QueueEvent> journal = new ArrayList<>();
    private final Map<CommitId, Boolean> outcomes = new HashMap<>();

    private QueueSnapshot snapshot;
    private QueueCore keeper;
    private KeeperReply.Position reported = new KeeperReply.Position(0, -1, -1, false);
    private long logStart;
    private long nextTickMillis;
    private int names;
    private long numbers;

    SimulatedQueue(long seed, QueueFault fault) {
        this.random = new Random(seed * 0x9E3779B97F4A7C15L);
        this.fault = fault;
        this.isSteady = seed % 4 == 2;
        this.pullersInFour = isSteady ? (int) (seed % 3) / 2 : (int) (seed % 3) * 2;
        this.keyCount = seed % 2 == 0 ? 0 : 5 + random.nextInt(30);
        this.options = QueueOptions.builder()
                .deadLetterQueue("dead")
                .priorityMax(3 * random.nextInt(2))
                .deliveryLimit(random.nextBoolean() ? 3 : QueueOptions.NONE)
                .lengthMax(random.nextInt(4) == 0 ? 20 : QueueOptions.NONE)
                .bytesMax(random.nextInt(4) == 0 ? 500 : QueueOptions.NONE)
                .retryMillis(50L * random.nextInt(2))
                .retryMillisMax(400)
                .holdsKeys(seed % 4 == 1)
                .singleActiveConsumer(random.nextInt(5) == 0)
                .build();
        this.facts = new QueueFacts(options);
        recover();
    }

    void run() {
        for (int step = 0; step < FAULTY_STEPS; step++) step();
        isHealed = true;
        for (int step = 0; step < HEALED_STEPS_MAX && logStart < log.size(); step++) step();
        assertThat(logStart).as("the log's start, once all is settled").isEqualTo(log.size());
        QueueCounts counts = count();
        assertThat(List.of(counts.ready(), counts.held(), counts.delayed(), counts.deadLettersDue()))
                .containsOnly(0L);
        assertThat(counts.publishedTotal()).isEqualTo(facts.count());
        assertThat(counts.deadTotal()).isEqualTo(facts.letters);
        assertThat(counts.acknowledgedTotal()).isEqualTo(facts.count() - facts.letters);
    }

    void ask(KeeperRequest request, Consumer<KeeperReply> replyTo) {
        transmit(() -> keeper.handle(tampered(request), reply -> transmit(() -> replyTo.accept(reply)), keeperNow()));
    }

    /** Asks the coordinator to end a transaction, and returns its outcome, which the first request decides. */
    boolean end(CommitId commit, boolean commits) {
        return outcomes.computeIfAbsent(commit, open -> commits);
    }

    void later(Runnable delivery) {
        network.add(delivery);
    }

    private void step() {
        now += random.nextInt(20);
        if (!isHealed && random.nextInt(6) == 0) publish();
        if (random.nextInt(8) == 0) report();
        if (options.holdsKeys() && random.nextInt(100) == 0)
            ask(new KeeperRequest.Unblock(new Unblocking(Unblocking.Action.SKIP, 0, Long.MAX_VALUE)), done -> {});
        consumers.removeIf(SimulatedConsumer::isOver);
        if (consumers.size() < 3 && random.nextInt(20) == 0)
            consumers.add(new SimulatedConsumer(
                    this,
                    "c" + ++names,
                    random.nextInt(4) < pullersInFour ? 0 : 1 + random.nextInt(isSteady ? 40 : 10)));
        for (SimulatedConsumer consumer : consumers) if (random.nextBoolean()) consumer.step();
        for (int left = 1 + network.size() / 3; left > 0 && !network.isEmpty(); left--)
            network.remove(random.nextInt(network.size())).run();
        if (now >= nextTickMillis) {
            keeper.tick(keeperNow());
            nextTickMillis = now + LIMITS.tickMillis();
        }
        if (random.nextBoolean()) write();
    }

    private void transmit(Runnable delivery) {
        int fate = isHealed ? 2 : random.nextInt(30);
        if (fate > 0) network.add(delivery);
        if (fate == 1) {
            long lateMillis = now + random.nextInt(500);
            network.add(new Runnable() {
                @Override
                public void run() {
                    if (now >= lateMillis) delivery.run();
                    else network.add(this);
                }
            });
        }
    }

    private void publish() {
        MessageTerms terms = isSteady && random.nextInt(40) > 0
                ? MessageTerms.PLAIN
                : new MessageTerms(
                        random.nextInt(options.priorityMax() + 1),
                        random.nextInt(4) == 0 ? now + random.nextInt(3_000) : 0,
                        expiry());
        for (int left = 1 + random.nextInt(3); left > 0; left--) {
            facts.published(log.size(), terms, key(log.size()));
            log.add(terms);
        }
        if (random.nextInt(isSteady ? 50 : 10) == 0) log.add(null);
    }

    private long expiry() {
        if (random.nextInt(20) == 0) return MessageTerms.UNLESS_TAKEN;
        return random.nextInt(6) == 0 ? now + random.nextInt(3_000) : MessageTerms.NEVER;
    }

    private long key(long offset) {
        return Math.floorMod((offset * 0x9E3779B97F4A7C15L) >> 40, keyCount + 1);
    }

    private List<MessageKey> keys(List<Arrival> arrivals) {
        List<MessageKey> keys = new ArrayList<>();
        for (Arrival arrival : arrivals)
            if (fault != QueueFault.DELAY_LETS_THE_SUCCESSOR_PASS || arrival.dueMillis() == 0)
                Span.forEach(List.of(arrival.span()), offset -> {
                    if (key(offset) != OrderBy.NO_KEY) keys.add(new MessageKey(offset, key(offset)));
                });
        return keys;
    }

    private int bodyBytes(long offset) {
        return options.bytesMax() == QueueOptions.NONE ? 0 : (int) (offset * 37 % 100);
    }

    /** Adds the sizes up here, so that sizes that the keeper has lost show. */
    private void checkBytes(QueueSnapshot state) {
        long[] bytes = {0};
        for (byte[] lane : state.backlog().ready().values())
            OffsetSet.fromBytes(lane).forEach(offset -> bytes[0] += bodyBytes(offset));
        assertThat(bytes[0]).as("the bytes of the ready messages").isLessThanOrEqualTo(Math.max(0, options.bytesMax()));
    }

    private void report() {
        long from = Math.max(0, reported.end());
        long to = Math.min(log.size(), from + 1 + random.nextInt(20));
        List<Arrival> arrivals = new ArrayList<>();
        for (long offset = from; offset < to; offset++)
            if (log.get((int) offset) != null)
                Arrival.append(arrivals, offset, log.get((int) offset), bodyBytes(offset));
        LogReport report = new LogReport(
                0,
                logStart,
                reported.end(),
                reported.leaderEpoch(),
                from,
                to,
                arrivals,
                List.of(),
                keys(arrivals),
                (long) log.size());
        ask(new KeeperRequest.Report(report), reply -> {
            reported = (KeeperReply.Position) reply;
            facts.trimmed(logStart, reported.start());
            logStart = Math.max(logStart, reported.start());
        });
    }

    private void write() {
        QueueDecision decision = keeper.decide(keeperNow());
        int death = isHealed ? 2 : random.nextInt(150);
        if (fault == QueueFault.ANSWERS_BEFORE_THE_WRITE && death == 0) run(decision.effects());
        if (death > 0) persist(decision.events());
        if (death > 1) run(decision.effects());
        else recover();
    }

    private void persist(List<QueueEvent> events) {
        for (QueueEvent event : events) if (!isForgotten(event)) journal.add(event);
        claims += events.stream().filter(QueueEvent.Claimed.class::isInstance).count();
        for (int index = 1; index < events.size(); index++)
            if (events.get(index) instanceof QueueEvent.Claimed && events.get(index - 1) instanceof QueueEvent.Arrived)
                claimsBeyondTheEnd++;
        if (events.isEmpty() || random.nextInt(20) > 0) return;
        QueueSnapshot live = keeper.snapshot();
        if (!keeper.delaysDrop()) checkBytes(live);
        if (fault == QueueFault.NONE && random.nextInt(10) == 0)
            assertThat(restored().snapshot())
                    .as("the state that the journal gives")
                    .usingRecursiveComparison()
                    .ignoringFields(
                            "backlog.expiryTimes",
                            "backlog.dueTimes",
                            "backlog.marks",
                            "backlog.keys.successors",
                            "backlog.priorities",
                            "backlog.sizes")
                    .isEqualTo(live);
        snapshot = tampered(live);
        journal.clear();
    }

    private boolean isForgotten(QueueEvent event) {
        return (fault == QueueFault.FORGETS_GRANTS && event instanceof QueueEvent.Granted)
                || (fault == QueueFault.FORGETS_RESERVED_ARRIVALS
                        && pullersInFour == 0
                        && event instanceof QueueEvent.Reserved)
                || (fault == QueueFault.FORGETS_RESERVATIONS && event instanceof QueueEvent.Reserved);
    }

    private void run(List<QueueEffect> effects) {
        QueueCore asking = keeper;
        for (QueueEffect effect : effects) {
            if (effect instanceof QueueEffect.Answer answer) answer.to().accept(answer.reply());
            else if (effect instanceof QueueEffect.ResolveCommit resolve)
                ask(
                        new KeeperRequest.Resolve(
                                resolve.commit(),
                                end(resolve.commit(), false) && fault != QueueFault.PRESUMES_AN_ABORT),
                        done -> {});
            else if (effect instanceof QueueEffect.CopyLetters copy)
                later(() -> {
                    List<Span> asked = copy.letters().offsets();
                    List<Span> copied = asked.subList(0, random.nextInt(asked.size() + 1));
                    List<Span> refused =
                            random.nextInt(8) == 0 ? asked.subList(copied.size(), asked.size()) : List.of();
                    Span.forEach(copied, facts::letterWritten);
                    asking.lettersCopied(copied, refused, keeperNow());
                });
        }
    }

    private void recover() {
        keeper = restored();
        keeper.configure(options, keeperNow());
        nextTickMillis = now + LIMITS.tickMillis();
        failovers++;
    }

    private QueueCore restored() {
        QueueCore core = new QueueCore(LIMITS, endedProcesses::contains, keeperNow());
        if (snapshot != null) core.load(snapshot);
        journal.forEach(core::replay);
        return core;
    }

    private QueueCounts count() {
        List<KeeperReply> replies = new ArrayList<>();
        keeper.handle(new KeeperRequest.Count(), replies::add, keeperNow());
        write();
        return ((KeeperReply.Counted) replies.get(0)).counts();
    }

    private long keeperNow() {
        return fault == QueueFault.FIRES_EARLY ? now + 200 : now;
    }

    private KeeperRequest tampered(KeeperRequest request) {
        if (fault == QueueFault.REPEATS_REQUESTS && request instanceof KeeperRequest.Consume consume) {
            Sync sync = consume.sync();
            return new KeeperRequest.Consume(new Sync(
                    sync.consumer(),
                    sync.process(),
                    ++numbers,
                    sync.step(),
                    sync.listens(),
                    sync.exclusive(),
                    sync.priority(),
                    sync.lastGrant(),
                    sync.room(),
                    sync.settlements(),
                    sync.unused(),
                    sync.commit(),
                    sync.grants(),
                    sync.selector()));
        }
        if (fault == QueueFault.TAKES_LATE_REPORTS && request instanceof KeeperRequest.Report asked) {
            LogReport late = asked.report();
            QueueSnapshot at = keeper.snapshot();
            return new KeeperRequest.Report(new LogReport(
                    0,
                    late.logStart(),
                    at.end(),
                    at.leaderEpoch(),
                    late.from(),
                    late.to(),
                    late.arrivals(),
                    List.of(),
                    late.keys(),
                    late.basisEpochEnd()));
        }
        return request;
    }

    private QueueSnapshot tampered(QueueSnapshot whole) {
        StoredBacklog kept = whole.backlog();
        StoredBacklog backlog = new StoredBacklog(
                kept.open(),
                kept.ready(),
                kept.delayed(),
                fault == QueueFault.SNAPSHOT_LOSES_EXPIRED ? new byte[0] : kept.expired(),
                kept.letters(),
                kept.priorities(),
                fault == QueueFault.SNAPSHOT_LOSES_MARKS ? List.of() : kept.marks(),
                fault == QueueFault.SNAPSHOT_LOSES_DUE_TIMES ? List.of() : kept.dueTimes(),
                kept.expiryTimes(),
                kept.dead(),
                fault == QueueFault.SNAPSHOT_LOSES_SIZES ? List.of() : kept.sizes(),
                fault == QueueFault.SNAPSHOT_LOSES_WAITING_MESSAGES && kept.keys() != null
                        ? kept.keys().stream()
                                .map(key -> new KeyOrder.StoredKey(key.key(), key.head(), null))
                                .toList()
                        : kept.keys());
        return new QueueSnapshot(
                whole.end(), whole.leaderEpoch(), backlog, whole.consumers(), whole.totals(), whole.additions());
    }
}
