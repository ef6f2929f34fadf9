package akkord.actors.queue.core;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.offsets.OffsetSet;
import akkord.protocol.offsets.Span;
import akkord.protocol.queue.MessageTerms;
import akkord.protocol.queue.Outcome;
import akkord.protocol.queue.QueueCounts;
import akkord.protocol.queue.QueueOptions;
import akkord.protocol.queue.consumer.ConsumerCore;
import akkord.protocol.queue.keeper.Arrival;
import akkord.protocol.queue.keeper.KeeperReply;
import akkord.protocol.queue.keeper.KeeperReply.Position;
import akkord.protocol.queue.keeper.KeeperRequest;
import akkord.protocol.queue.keeper.LogReport;
import akkord.protocol.queue.keeper.MessageKey;
import akkord.protocol.queue.keeper.Offer;
import akkord.protocol.queue.keeper.Settlement;
import akkord.protocol.queue.keeper.Sync;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The rules that the simulation's promises do not cover: order, turns, bounds, and a log that loses records. */
class QueueCoreTest {

    private static final long NEVER = MessageTerms.NEVER;

    private final Set<String> endedProcesses = new HashSet<>();
    private final List<QueueEffect> chores = new ArrayList<>();
    private QueueCore core;
    private Position position = new Position(0, 0, -1, false);
    private long now = 1_000;
    private int writes;

    @Test
    void consumersWithRoomGetMessagesInTurn() {
        start(QueueOptions.DURABLE);
        List<Worker> workers = List.of(new Worker("a"), new Worker("b"), new Worker("c"));
        for (int message = 0; message < 6; message++) {
            workers.forEach(worker -> worker.poll(10));
            arrive(1, 0, 0, NEVER);
        }
        assertThat(workers)
                .map(worker -> worker.got)
                .containsExactly(List.of(0L, 3L), List.of(1L, 4L), List.of(2L, 5L));
    }

    @Test
    void aConsumerOfALowerPriorityGetsOnlyWhatTheHigherOneHasNoRoomFor() {
        start(QueueOptions.DURABLE);
        Worker low = new Worker("low");
        Worker high = new Worker("high");
        high.priority = 5;
        low.poll(10);
        high.poll(3);
        arrive(1, 0, 0, NEVER);
        arrive(3, 0, 0, NEVER);
        assertThat(low.got)
                .as("while the next request of the higher one is on its way")
                .isEmpty();

        high.poll(2);

        assertThat(high.got).containsExactly(0L, 1L, 2L);
        assertThat(low.got).containsExactly(3L);
    }

    @Test
    void aMessageWithTheLifetimeZeroIsOnlyForAWaitingConsumer() {
        start(QueueOptions.DURABLE);
        arrive(1, 0, 0, MessageTerms.UNLESS_TAKEN);
        Worker worker = new Worker("a");
        worker.poll(1);
        arrive(2, 0, 0, MessageTerms.UNLESS_TAKEN);
        worker.settle(1, Outcome.RELEASE);
        now += MessageTerms.TAKEN_WITHIN_MILLIS;
        worker.poll(10);

        assertThat(worker.got).containsExactly(1L);
        assertThat(counts().deadTotal()).isEqualTo(3);
    }

    @Test
    void aSkippedMessageGoesOnlyToOtherConsumersEvenIfItIsNotTheirTurn() {
        start(QueueOptions.DURABLE);
        Worker selective = new Worker("a");
        Worker other = new Worker("b");
        arrive(2, 0, 0, NEVER);
        selective.poll(1);
        other.poll(1);
        other.poll(1);
        selective.send(Sync.Step.UPDATE, 1, List.of(new Settlement(Outcome.SKIP, List.of(new Span(0, 1)))));
        selective.poll(1);
        arrive(1, 0, 0, NEVER);

        assertThat(selective.got).containsExactly(0L, 2L);
        assertThat(other.got).containsExactly(1L, 0L);
    }

    @Test
    void aRequeuedMessageComesBeforeLaterOnesAndAfterHigherPriorities() {
        start(QueueOptions.builder().priorityMax(5).build());
        Worker worker = new Worker("a");
        arrive(3, 0, 0, NEVER);
        worker.poll(1);
        worker.settle(0, Outcome.REQUEUE);
        arrive(1, 5, 0, NEVER);
        worker.poll(10);
        assertThat(worker.got).containsExactly(0L, 3L, 0L, 1L, 2L);
    }

    @Test
    void aSingleActiveConsumerThatStopsListeningStaysActiveUntilItHoldsNothing() {
        start(QueueOptions.builder().singleActiveConsumer(true).build());
        Worker active = new Worker("a");
        Worker next = new Worker("b");
        arrive(2, 0, 0, NEVER);
        active.poll(1);
        next.poll(10);

        active.listens = false;
        active.send(Sync.Step.UPDATE, 0, List.of());
        assertThat(next.got).isEmpty();

        active.settle(0, Outcome.RELEASE);
        assertThat(next.got).containsExactly(0L, 1L);
    }

    @Test
    void thePauseBeforeARetryDoublesUpToItsMaximum() {
        start(QueueOptions.builder().retryMillis(100).retryMillisMax(500).build());
        Worker worker = new Worker("a");
        arrive(1, 0, 0, NEVER);
        List<Long> pauses = new ArrayList<>();
        for (int failure = 0; failure < 5; failure++) {
            worker.poll(1);
            worker.settle(0, Outcome.REQUEUE);
            pauses.add(core.nextDeadlineMillis() - now);
            now = core.nextDeadlineMillis();
        }
        assertThat(pauses).containsExactly(100L, 200L, 400L, 500L, 500L);
    }

    @Test
    void aHeldMessageThatExpiresDiesOnlyIfItReturns() {
        start(QueueOptions.DURABLE);
        Worker worker = new Worker("a");
        arrive(3, 0, 0, now + 100);
        worker.poll(2);
        now += 100;
        worker.settle(0, Outcome.ACK);
        worker.settle(1, Outcome.RELEASE);
        worker.poll(10);
        assertThat(worker.got).containsExactly(0L, 1L);
        assertThat(counts())
                .extracting(QueueCounts::acknowledgedTotal, QueueCounts::deadTotal)
                .containsExactly(1L, 2L);
    }

    @Test
    void theTimersOfFinishedMessagesDoNotKeepAQueueFull() {
        core = new QueueCore(new QueueLimits(10, 4_000, 15_000, 100, 1_000), endedProcesses::contains, now);
        core.configure(QueueOptions.DURABLE, now);
        arrive(1, 0, 0, NEVER);
        new Worker("holder").poll(1);
        for (int count = 0; count < 4_000; count++) arrive(1, 0, 0, now + 86_400_000 + count);
        assertThat(position.isFull()).isTrue();

        Worker worker = new Worker("a");
        for (long offset = 1; offset <= 4_000; offset++) {
            worker.poll(1);
            worker.settle(offset, Outcome.ACK);
        }
        arrive(1, 0, 0, NEVER);
        assertThat(counts().ready()).isEqualTo(1);
    }

    @Test
    void aSilentConsumerKeepsItsMessagesForTheWholeLeaseUnlessItsProcessHasEnded() {
        start(QueueOptions.DURABLE);
        arrive(2, 0, 0, NEVER);
        new Worker("silent").poll(1);
        new Worker("restarted").poll(1);
        endedProcesses.add("restarted");
        for (int tick = 0; tick < QueueLimits.LEASE_TICKS; tick++) core.tick(now);
        assertThat(counts().held()).isEqualTo(1);
        core.tick(now);
        assertThat(counts().held()).isZero();
    }

    @Test
    void offsetsThatTheLogHasLostAreFreeForOtherMessages() {
        start(QueueOptions.DURABLE);
        arrive(2, 0, 0, NEVER);
        arrive(2, 0, 0, now + 100);
        Worker worker = new Worker("a");
        worker.poll(3);

        report(new LogReport(1, 0, 4, 0, 2, 4, List.of(new Arrival(2, 2, 0, 0, NEVER))));
        now += 100;

        worker.settle(2, Outcome.ACK);
        assertThat(worker.refusal).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
        assertThat(counts().ready()).isEqualTo(4);
    }

    @Test
    void aBackupGetsTheUnfinishedMessagesOfALongQueueInParts() {
        start(QueueOptions.DURABLE);
        arrive(2_500_000, 0, 0, NEVER);
        Worker worker = new Worker("a");
        worker.poll(3);
        worker.settle(1, Outcome.ACK);

        List<OffsetSet> parts = new ArrayList<>();
        KeeperReply.Unfinished part = null;
        while (part == null || !part.isLast()) {
            part = (KeeperReply.Unfinished) ask(new KeeperRequest.ListUnfinished(part == null ? 0 : part.below()));
            parts.add(OffsetSet.fromBytes(part.offsets()));
        }
        assertThat(part.below()).isEqualTo(2_500_000);
        assertThat(parts).map(OffsetSet::size).containsExactly(1_048_575L, 1_048_576L, 402_848L);
        assertThat(parts.get(0).next(1)).isEqualTo(2);
    }

    @Test
    void aReplacedLeaderCannotReport() {
        start(QueueOptions.DURABLE);
        report(new LogReport(3, 0, 0, -1, 0, 2, List.of(new Arrival(0, 2, 0, 0, NEVER))));
        report(new LogReport(2, 0, 2, 3, 0, 0, List.of()));
        assertThat(position).isEqualTo(new Position(0, 2, 3, false));
    }

    @Test
    void recordsThatWereDeletedFromTheLogAreNoLongerCounted() {
        start(QueueOptions.DURABLE);
        arrive(10, 0, 0, NEVER);
        report(new LogReport(0, 7, 10, 0, 10, 10, List.of()));
        assertThat(counts().ready()).isEqualTo(3);
    }

    @Test
    void anUnusedQueueIsDeletedButNotWhileItHasAConsumer() {
        start(QueueOptions.builder().unusedMillis(5_000).build());
        Worker worker = new Worker("a");
        now += 5_000;
        core.tick(now);
        worker.send(Sync.Step.LEAVE, 0, List.of());
        now += 4_999 + QueueCore.REPLY_MILLIS;
        core.tick(now);
        decide();
        assertThat(chores).isEmpty();
        core.tick(++now);
        decide();
        assertThat(chores).containsExactly(new QueueEffect.DeleteQueue());
    }

    @Test
    void anUnusedQueueStaysUntilItsDelayedMessageIsADeadLetter() {
        start(QueueOptions.builder()
                .unusedMillis(2_000)
                .deadLetterExchange("jobs")
                .build());
        arrive(1, 0, now + 9_000, now + 10_000);
        for (int second = 0; second < 11; second++) {
            now += 1_000;
            core.caughtUp(now);
            decide();
        }
        assertThat(chores).singleElement().isInstanceOf(QueueEffect.CopyLetters.class);
    }

    @Test
    void aMillionDelaysAndTenMillionMessagesTakeLessThanTenMegabytesAndTheLimitStopsMore() {
        start(QueueOptions.DURABLE);
        arrive(10_000_000, 0, 0, NEVER);
        Random random = new Random(1);
        while (!position.isFull()) {
            List<Arrival> arrivals = new ArrayList<>();
            for (int index = 0; index < LogReport.ARRIVALS_MAX; index++)
                arrivals.add(new Arrival(position.end() + index, 1, 0, now + 1 + random.nextInt(1 << 30), NEVER));
            report(next(arrivals.size(), arrivals));
        }
        arrive(1, 0, now + 1, NEVER);

        assertThat(counts().delayed()).isBetween(1_000_000L, 1_002_000L).isEven();
        QueueSnapshot.StoredBacklog stored = core.snapshot().backlog();
        assertThat(stored.open().length
                        + stored.dueTimes().stream()
                                .mapToLong(chunk -> chunk.length + 24)
                                .sum())
                .isLessThan(10_000_000);
    }

    @Test
    void refusedLettersLetLaterOnesPassAndAreAllTriedAgain() {
        start(QueueOptions.builder().deadLetterExchange("retry").build());
        arrive(350, 0, 0, now);
        Set<Long> copied = new HashSet<>();
        for (long room : List.of(349L, 0L)) {
            for (int step = 0; step < 30; step++, now += 100) {
                decide();
                if (chores.isEmpty()) continue;
                List<Span> taken = new ArrayList<>();
                List<Span> refused = new ArrayList<>();
                Span.forEach(
                        ((QueueEffect.CopyLetters) chores.remove(0)).letters().offsets(),
                        offset -> Span.append(offset >= room ? taken : refused, offset));
                Span.forEach(taken, copied::add);
                core.lettersCopied(taken, refused, now);
            }
            assertThat(copied).hasSize((int) (350 - room));
        }
    }

    @Test
    void anAutoDeleteQueueClosesOnlyWhenAClientHasClosedItsLastConsumer() {
        start(QueueOptions.builder().autoDelete(true).build());
        Worker first = new Worker("a");
        new Worker("restarted");
        first.send(Sync.Step.LEAVE, 0, List.of());
        ask(new KeeperRequest.Abandon());
        endedProcesses.add("restarted");
        core.tick(now);
        decide();
        assertThat(chores).isEmpty();

        ask(new KeeperRequest.Abandon());

        assertThat(chores).containsExactly(new QueueEffect.DeleteQueue());
        assertThat(ask(new KeeperRequest.Touch())).isInstanceOf(KeeperReply.Refused.class);
    }

    @Test
    void writesOfSeveralNodesShareTheRoomOfAQueueThatRejects() {
        start(QueueOptions.builder()
                .lengthMax(10)
                .overflow(QueueOptions.Overflow.REJECT_PUBLISH)
                .build());
        List<Long> granted = new ArrayList<>();
        for (long write = 1; write <= 3; write++)
            core.handle(
                    new KeeperRequest.ReserveRoom(write, 4, 0),
                    room -> granted.add(((KeeperReply.Room) room).messages()),
                    now);
        decide();
        ask(new KeeperRequest.ReleaseRoom(1, 4));
        ask(new KeeperRequest.ReleaseRoom(2, 7));
        assertThat(granted).as("before the keeper knows their messages").containsExactly(4L, 4L);

        arrive(7, 0, 0, NEVER);
        assertThat(granted).containsExactly(4L, 4L, 3L);

        for (int tick = 0; tick <= QueueLimits.LEASE_TICKS; tick++) core.tick(now);
        assertThat(ask(new KeeperRequest.ReserveRoom(4, 4, 0)))
                .as("after the node of the third write has died")
                .isEqualTo(new KeeperReply.Room(3, 0));
    }

    @Test
    void aFullQueueRefusesNoWriteWhileAConsumerWithRoomIsAboutToAsk() {
        start(QueueOptions.builder()
                .lengthMax(2)
                .overflow(QueueOptions.Overflow.REJECT_PUBLISH)
                .build());
        ConsumerCore<String> consumer = new ConsumerCore<>("a", "a", 3, false, 0, "join");
        Runnable sync = () -> {
            Sync next = consumer.nextSync(now);
            consumer.answered(next, (KeeperReply.Synced) ask(new KeeperRequest.Consume(next)), now);
        };
        sync.run();
        List<KeeperReply> granted = new ArrayList<>();

        for (int round = 0; round < 2; round++) {
            arrive(2, 0, 0, NEVER);
            core.handle(new KeeperRequest.ReserveRoom(1, 9, 0), granted::add, now);
            decide();
            sync.run();
        }

        assertThat(granted).containsExactly(new KeeperReply.Room(2, 0), new KeeperReply.Room(1, 0));
    }

    @Test
    void aBurstPushesOutNoMessageForWhichAConsumerHasRoom() {
        start(QueueOptions.builder().lengthMax(1).build());
        Worker worker = new Worker("a");
        worker.poll(3);
        arrive(1, 0, 0, NEVER);
        arrive(5, 0, 0, NEVER);
        worker.poll(2);

        assertThat(worker.got).containsExactly(0L, 1L, 2L);
        assertThat(counts().ready()).isOne();
    }

    @Test
    void aSilentConsumerKeepsAQueueAboveItsLimitForOneSecond() {
        start(QueueOptions.builder().lengthMax(1).build());
        new Worker("a");
        arrive(5, 0, 0, NEVER);

        assertThat(core.nextDeadlineMillis()).isEqualTo(now + 1_000);
        now += 1_000;
        assertThat(counts().ready()).isOne();
        assertThat(core.nextDeadlineMillis()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aLoopOfPullsSeldomWritesToTheJournal() {
        start(QueueOptions.DURABLE);
        arrive(100, 0, 0, NEVER);
        ConsumerCore<String> puller = new ConsumerCore<>("a", "a", 0, false, Sync.ONLY_PULLS, "join");
        List<Long> pulled = new ArrayList<>();
        writes = 0;
        while (pulled.size() < 100) {
            Sync sync = puller.nextSync(now);
            for (var done : puller.answered(sync, (KeeperReply.Synced) ask(new KeeperRequest.Consume(sync)), now))
                if (done.pulled() != null) pulled.add(done.pulled().first());
            puller.pullFirst("pull");
        }

        assertThat(pulled).isSorted().doesNotHaveDuplicates();
        assertThat(writes).isLessThan(10);
    }

    @Test
    void aPurgeRemovesTheMessagesBehindAHeldOneAndItsKeyStaysBusy() {
        start(QueueOptions.DURABLE);
        Worker worker = new Worker("a");
        arriveWithKeys(1, 1, 2, 2);
        worker.poll(1);
        assertThat(ask(new KeeperRequest.Purge(4))).isEqualTo(new KeeperReply.Purged(3));
        arriveWithKeys(1, 2);
        worker.poll(10);
        assertThat(worker.got).containsExactly(0L, 5L);
        worker.settle(0, Outcome.ACK);
        worker.poll(10);
        assertThat(worker.got).containsExactly(0L, 5L, 4L);
    }

    @Test
    void theOffsetOfALostMessageDoesNotKeepItsKey() {
        start(QueueOptions.DURABLE);
        arriveWithKeys(1, 2, 1);
        report(new LogReport(0, 0, 3, 0, 2, 2, List.of()));
        arriveWithKeys(2);
        Worker worker = new Worker("a");
        worker.poll(10);
        worker.settle(0, Outcome.ACK);
        worker.poll(10);
        assertThat(worker.got).containsExactly(0L, 1L);
    }

    private void arriveWithKeys(long... keys) {
        long from = position.end();
        List<MessageKey> keyed = IntStream.range(0, keys.length)
                .mapToObj(at -> new MessageKey(from + at, keys[at]))
                .toList();
        List<Arrival> arrivals = List.of(new Arrival(from, keys.length, 0, 0, NEVER));
        report(new LogReport(
                0, 0, from, position.leaderEpoch(), from, from + keys.length, arrivals, List.of(), keyed, null));
    }

    private void start(QueueOptions options) {
        core = new QueueCore(new QueueLimits(10, 1_000_000, 15_000, 100, 1_000), endedProcesses::contains, now);
        core.configure(options, now);
    }

    private void arrive(long count, int priority, long dueMillis, long expiresMillis) {
        report(next(count, List.of(new Arrival(position.end(), count, priority, dueMillis, expiresMillis))));
    }

    private LogReport next(long count, List<Arrival> arrivals) {
        return new LogReport(
                0, 0, position.end(), position.leaderEpoch(), position.end(), position.end() + count, arrivals);
    }

    private void report(LogReport report) {
        position = (Position) ask(new KeeperRequest.Report(report));
    }

    private QueueCounts counts() {
        return ((KeeperReply.Counted) ask(new KeeperRequest.Count())).counts();
    }

    private KeeperReply ask(KeeperRequest request) {
        List<KeeperReply> replies = new ArrayList<>();
        core.handle(request, replies::add, now);
        decide();
        return replies.get(0);
    }

    private void decide() {
        QueueDecision decision = core.decide(now);
        if (!decision.events().isEmpty()) writes++;
        for (QueueEffect effect : decision.effects()) {
            if (effect instanceof QueueEffect.Answer answer) answer.to().accept(answer.reply());
            else chores.add(effect);
        }
    }

    private final class Worker {
        final String id;
        final List<Long> got = new ArrayList<>();
        boolean listens = true;
        int priority;
        ErrorCode refusal;
        long number;
        long lastGrant;

        Worker(String id) {
            this.id = id;
            send(Sync.Step.JOIN, 0, List.of());
        }

        void poll(int room) {
            send(Sync.Step.POLL, room, List.of());
        }

        void settle(long offset, Outcome outcome) {
            send(Sync.Step.UPDATE, 0, List.of(new Settlement(outcome, List.of(new Span(offset, 1)))));
        }

        void send(Sync.Step step, int room, List<Settlement> settlements) {
            Sync sync =
                    new Sync(id, id, ++number, step, listens, false, priority, lastGrant, room, settlements, List.of());
            core.handle(new KeeperRequest.Consume(sync), this::onReply, now);
            decide();
        }

        private void onReply(KeeperReply reply) {
            if (reply instanceof KeeperReply.Synced synced) {
                lastGrant = synced.grant();
                List<Offer> offers = new ArrayList<>();
                Offer.addSingly(synced.offers(), offers);
                offers.forEach(offer -> got.add(offer.first()));
            } else refusal = ((KeeperReply.Refused) reply).why().code();
        }
    }
}
