package akkord.actors.queue.core;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.queue.Outcome;
import akkord.protocol.queue.QueueCounts;
import akkord.protocol.queue.QueueOptions;
import akkord.protocol.queue.consumer.ConsumerCore;
import akkord.protocol.queue.keeper.Arrival;
import akkord.protocol.queue.keeper.KeeperReply;
import akkord.protocol.queue.keeper.KeeperReply.Position;
import akkord.protocol.queue.keeper.KeeperRequest;
import akkord.protocol.queue.keeper.LogReport;
import akkord.protocol.queue.keeper.Offer;
import akkord.protocol.queue.keeper.Sync;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A busy consumer has got the messages 0 to 19, and the journal lacks the last of them. */
class UnwrittenEventsTest {

    private final List<QueueEvent> journal = new ArrayList<>();
    private final Set<String> endedProcesses = new HashSet<>();
    private final List<Offer> got = new ArrayList<>();
    private QueueCore keeper;
    private ConsumerCore<String> consumer;
    private Sync last;
    private Position position;
    private ErrorCode refusal;
    private long now = 1_000;
    private int writes;

    @BeforeEach
    void deliverTwentyMessages() {
        replaceKeeper();
        join("first");
        for (long end = 1; end < 20; end++) report(0, end, end);
        writes = 0;
        report(0, 20, 20);
        assertThat(got).hasSize(20);
        assertThat(writes).isZero();
        got.clear();
    }

    @Test
    void singleMessagesAndTheirAcknowledgementsSeldomWriteToTheJournal() {
        for (long offset = 20; offset < 1_020; offset++, now++) {
            report(0, offset + 1, offset + 1);
            consumer.acknowledge(List.of(offset));
            run();
        }
        assertThat(got).hasSize(1_000);
        assertThat(writes).isLessThan(50);
        now += 50;
        run();
        assertThat(counts().acknowledgedTotal()).isEqualTo(1_000);
    }

    @Test
    void aCloseSendsTheWaitingAcknowledgementsFirst() {
        consumer.acknowledge(List.of(0L));
        run();
        consumer.acknowledge(List.of(1L));
        consumer.close("close");
        run();
        assertThat(counts().acknowledgedTotal()).isEqualTo(2);
    }

    @Test
    void theConsumerKeepsItsMessagesThroughAFailover() {
        replaceKeeper();
        report(1, 20, 22);
        send(last);
        run();
        assertThat(got).containsExactly(new Offer(20, 1, 0), new Offer(21, 1, 0));
        assertThat(counts().held()).isEqualTo(22);
    }

    @Test
    void afterARestartTheDeliveredMessagesAreFlaggedAndNewOnesAreNot() {
        endedProcesses.add("first");
        replaceKeeper();
        report(1, 20, 22);
        join("second");
        assertThat(got).hasSize(22).allMatch(offer -> offer.redelivered() == offer.first() < 20);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aConsumerCannotAcknowledgeTheMessageThatHasTakenTheOffsetOfALostOne(boolean isHeardFirst) {
        replaceKeeper();
        if (isHeardFirst) send(last);
        run();
        report(1, 19, 21);
        consumer.settle(List.of(19L), Outcome.ACK, "ack");
        run();
        assertThat(refusal).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
        assertThat(counts().ready()).isEqualTo(21);
    }

    @Test
    void theNextKeeperKnowsAllAfterAReportWithoutNews() {
        report(0, 20, 20);
        replaceKeeper();
        assertThat(counts().deliveredTotal()).isEqualTo(20);
    }

    @Test
    void theNextKeeperKnowsAllAfterACatchUp() {
        ask(new KeeperRequest.CatchUp(20));
        replaceKeeper();
        assertThat(counts().publishedTotal()).isEqualTo(20);
    }

    @Test
    void aQuietQueueWithholdsNothingForASilentConsumer() {
        for (int tick = 0; tick < 2; tick++) {
            keeper.tick(now);
            run();
        }
        replaceKeeper();
        join("second");
        report(0, 21, 21);
        assertThat(got).containsExactly(new Offer(20, 1, 0));
    }

    private void replaceKeeper() {
        keeper = new QueueCore(new QueueLimits(10, 1_000, 15_000, 100, 1_000), endedProcesses::contains, now);
        journal.forEach(keeper::replay);
        keeper.configure(QueueOptions.DURABLE, now);
        position = null;
    }

    private void join(String name) {
        consumer = new ConsumerCore<>(name, name, 200, false, 0, "join");
        run();
    }

    /** Reports a log of plain messages, which agrees with the last leader's below {@code agreedEnd}. */
    private void report(int epoch, long agreedEnd, long end) {
        if (position == null) position = (Position) ask(new KeeperRequest.Report(LogReport.probe(epoch)));
        long from = Math.min(agreedEnd, position.end());
        List<Arrival> arrivals = from == end ? List.of() : List.of(Arrival.plain(from, end));
        position = (Position) ask(new KeeperRequest.Report(new LogReport(
                epoch,
                0,
                position.end(),
                position.leaderEpoch(),
                from,
                end,
                arrivals,
                List.of(),
                List.of(),
                agreedEnd)));
        run();
    }

    private QueueCounts counts() {
        return ((KeeperReply.Counted) ask(new KeeperRequest.Count())).counts();
    }

    private KeeperReply ask(KeeperRequest request) {
        List<KeeperReply> replies = new ArrayList<>();
        keeper.handle(request, replies::add, now);
        decide();
        return replies.get(0);
    }

    /** Runs keeper and consumer until both wait. */
    private void run() {
        decide();
        for (Sync next = consumer.nextSync(now); next != null; next = consumer.nextSync(now)) send(next);
        got.addAll(consumer.endRead(consumer.beginRead(now).size(), offset -> true, now));
    }

    private void send(Sync sync) {
        last = sync;
        keeper.handle(
                new KeeperRequest.Consume(sync),
                reply -> {
                    if (reply instanceof KeeperReply.Refused refused)
                        refusal = refused.why().code();
                    else consumer.answered(sync, (KeeperReply.Synced) reply, now);
                },
                now);
        decide();
    }

    private void decide() {
        QueueDecision decision = keeper.decide(now);
        if (journal.addAll(decision.events())) writes++;
        for (QueueEffect effect : decision.effects())
            if (effect instanceof QueueEffect.Answer answer) answer.to().accept(answer.reply());
    }
}
