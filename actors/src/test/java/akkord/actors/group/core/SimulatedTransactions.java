package akkord.actors.group.core;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.group.GroupReply.KnownOffset;
import akkord.protocol.group.GroupReply.OffsetsFetched;
import akkord.protocol.group.GroupRequest.CommitOffsets;
import akkord.protocol.group.GroupRequest.FetchOffsets;
import akkord.protocol.group.GroupRequest.OffsetToCommit;
import akkord.protocol.transaction.TransactionMarker;
import akkord.protocol.transaction.TransactionReply;
import akkord.protocol.transaction.TransactionalProducer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * Coordinators of transactional producers as they are promised to be, and a network between them and a group that delays, loses
 * and repeats, each for long at times.
 *
 * <p>Promises checked: the group stands where the latest commit that counts says, in the order in which commits were taken,
 * whatever ended when; in the end nothing waits for a transaction. Where only members commit, and go on from stable offsets, what
 * they have done with a partition in committed transactions follows on each other, without a gap and without anything twice.
 */
final class SimulatedTransactions {

    /** What a group might do wrong, brought about by what it is told. */
    enum Fault {
        NONE,
        /** Readers begin though a transaction is open. */
        READS_UNSTABLE_OFFSETS,
        /** The end of one transaction is taken for that of another. */
        CONFUSES_TRANSACTIONS,
        /** What comes after the end waits for it all the same. */
        TAKES_WHAT_IS_LATE,
        /** Whoever had a partition goes on to commit it. */
        TAKES_FORMER_MEMBERS,
        /** A transaction that ends late takes back what was committed after it. */
        TAKES_THE_LAST_END
    }

    /** One in so many messages. */
    private static final int RARELY = 20;

    private final Hand hand;
    private final Random random;
    private final Fault fault;
    private final Consumer<String> note;
    private final Queue<InFlight> network = new PriorityQueue<>(Comparator.comparingLong(InFlight::arrives));
    private final Map<Long, SimulatedProducer> producers = new HashMap<>();
    private final boolean exactlyOnce;
    /** In the order in which they were taken. */
    private final Map<TopicPartition, List<Taken>> taken = new HashMap<>();

    private boolean quiet;
    private int committed;

    private record InFlight(long arrives, Runnable delivery) {}

    /** From where to where a member has come in a partition. */
    record Stretch(long from, long to) {}

    /** A commit that the group has taken. */
    private static final class Taken {
        private final long offset;
        private boolean counts;

        Taken(long offset) {
            this.offset = offset;
        }

        @Override
        public String toString() {
            return offset + (counts ? "" : "?");
        }
    }

    /** @param exactlyOnce whether only members commit, and in transactions only */
    SimulatedTransactions(Hand hand, Random random, Fault fault, boolean exactlyOnce, Consumer<String> note) {
        this.exactlyOnce = exactlyOnce;
        this.hand = hand;
        this.random = random;
        this.fault = fault;
        this.note = note;
    }

    SimulatedProducer producer() {
        long id = producers.size();
        SimulatedProducer producer = new SimulatedProducer(id, this, random);
        producers.put(id, producer);
        return producer;
    }

    Hand hand() {
        return hand;
    }

    Fault fault() {
        return fault;
    }

    void note(String line) {
        note.accept(line);
    }

    void quieten() {
        quiet = true;
    }

    boolean isExactlyOnce() {
        return exactlyOnce;
    }

    boolean isQuiet() {
        return quiet;
    }

    int committed() {
        return committed;
    }

    /** Between any two things that happen to the group. */
    void act() {
        while (!hand.unverified.isEmpty()) verify(hand.unverified.remove(0));
        while (!network.isEmpty() && network.peek().arrives() <= hand.now)
            network.remove().delivery().run();
        for (SimulatedProducer producer : producers.values()) producer.coordinate(hand.now);
    }

    /** The group asks, and is answered in any case: by whoever gives up if by nobody else. */
    private void verify(UnverifiedCommit commit) {
        GroupCore asker = hand.core;
        boolean lost = !quiet && random.nextInt(RARELY) == 0;
        deliver(() -> {
            TransactionReply.Joined answer = lost
                    ? TransactionReply.Joined.refused(new Refusal(ErrorCode.NOT_COORDINATOR, "no answer"))
                    : producers.get(commit.producerId()).join(commit.question("g"));
            deliver(() -> {
                if (hand.core == asker) hand.run(asker.verified(commit, late(answer), hand.now));
            });
        });
    }

    private TransactionReply.Joined late(TransactionReply.Joined answer) {
        return fault == Fault.TAKES_WHAT_IS_LATE && answer.why() == null
                ? new TransactionReply.Joined(null, answer.transaction() + 1)
                : answer;
    }

    /** Carries something to the other side, or does not, or twice. */
    void send(Runnable delivery) {
        if (!quiet && random.nextInt(RARELY) == 0) return;
        deliver(delivery);
        if (!quiet && random.nextInt(RARELY) == 0) deliver(delivery);
    }

    private void deliver(Runnable delivery) {
        int longest = quiet || random.nextInt(RARELY) > 0 ? 30 : 6_000;
        network.add(new InFlight(hand.now + random.nextInt(longest), delivery));
    }

    /** @return from where to go on; null: a transaction is open that may change it */
    Long stableOffset(TopicPartition partition) {
        boolean stable = fault != Fault.READS_UNSTABLE_OFFSETS;
        AtomicReference<OffsetsFetched> answer = new AtomicReference<>();
        hand.run(hand.core.fetch(new FetchOffsets(List.of(partition), null, -1, stable), answer::set, hand.now));
        if (!answer.get().settled()) return null;
        return answer.get().offsets().stream()
                .map(KnownOffset::offset)
                .findFirst()
                .orElse(0L);
    }

    /** The group has taken a commit that counts at once. */
    void committed(TopicPartition partition, long offset) {
        Taken now = new Taken(offset);
        taken(partition).add(now);
        count(partition, now);
    }

    /** Those from before it are nothing any more, and so is this one if it is from before one that counts. */
    private void count(TopicPartition partition, Taken now) {
        List<Taken> all = taken(partition);
        int place = all.indexOf(now);
        if (place < 0) return;
        now.counts = true;
        all.subList(0, place).clear();
    }

    private List<Taken> taken(TopicPartition partition) {
        return taken.computeIfAbsent(partition, none -> new ArrayList<>());
    }

    /** @return to be run when it is answered that this counts */
    Runnable taken(TopicPartition partition, Stretch stretch) {
        Taken waits = new Taken(stretch.to());
        taken(partition).add(waits);
        return () -> {
            if (exactlyOnce)
                assertThat(stretch.from())
                        .as("what was done in " + partition + " from " + stretch.from() + " to " + stretch.to())
                        .isEqualTo(expected(partition, 0));
            count(partition, waits);
            if (fault == Fault.TAKES_THE_LAST_END) takeAgain(partition, stretch.to());
        };
    }

    void ended() {
        committed++;
    }

    private void takeAgain(TopicPartition partition, long offset) {
        OffsetToCommit last = new OffsetToCommit(partition, TopicId.ZERO, offset, -1, "", -1);
        UnverifiedCommit again = new UnverifiedCommit(
                new CommitOffsets("", null, -1, List.of(last)),
                new TransactionalProducer("nobody", true),
                -1,
                (short) 0,
                reply -> {});
        hand.run(hand.core.commitInTransaction(again));
        hand.unverified.remove(again);
        hand.run(hand.core.verified(again, new TransactionReply.Joined(null, 0), hand.now));
        hand.run(hand.core.endTransaction(new TransactionMarker(-1, (short) 0, 0, true), reply -> {}));
    }

    private long expected(TopicPartition partition, long otherwise) {
        List<Taken> all = taken(partition);
        return all.isEmpty() || !all.get(0).counts ? otherwise : all.get(0).offset;
    }

    void check() {
        List<KnownOffset> known = known(null).offsets();
        int counted = 0;
        for (TopicPartition partition : taken.keySet()) if (expected(partition, -1) >= 0) counted++;
        boolean agrees = known.size() == counted
                && known.stream().allMatch(each -> each.offset() == expected(each.partition(), -1));
        if (!agrees) throw new AssertionError("the group stands at " + known + ", and should at " + taken);
    }

    private OffsetsFetched known(List<TopicPartition> partitions) {
        AtomicReference<OffsetsFetched> answer = new AtomicReference<>();
        boolean stable = fault != Fault.READS_UNSTABLE_OFFSETS;
        hand.run(hand.core.fetch(new FetchOffsets(partitions, null, -1, stable), answer::set, hand.now));
        return answer.get();
    }

    /** When all has been quiet for long. */
    void checkThatNothingWaits() {
        assertThat(hand.core.snapshot().pending()).as("offsets that wait").isNull();
        check();
    }
}
