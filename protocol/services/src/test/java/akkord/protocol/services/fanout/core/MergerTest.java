package akkord.protocol.services.fanout.core;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.services.client.EpochOffset;
import akkord.protocol.services.client.LeaderEpochs;
import akkord.protocol.services.client.TopicCalls.Bounds;
import akkord.protocol.services.fanout.core.Dispatcher.Scan;
import com.google.common.collect.ImmutableSortedMap;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MergerTest {

    private static final int PARTITIONS = 3;
    private static final int CHECKS_MAX = 3;

    /** Three logs and one subscriber of the key "wanted". A record's value is its number among all records. */
    private static final class World implements Ordering {
        final List<List<LogRecord>> logs = IntStream.range(0, PARTITIONS)
                .<List<LogRecord>>mapToObj(log -> new ArrayList<>())
                .toList();
        final List<List<Predecessor>> predecessors = new ArrayList<>();
        final List<Integer> wanted = new ArrayList<>();
        final List<Integer> received = new ArrayList<>();
        final HeldBytes held;
        final Dispatcher dispatcher;
        boolean isReady = true;
        List<TopicIdPartition> overtakable = List.of(id(0), id(1), id(2));
        int answersUntilUnread = Integer.MAX_VALUE;
        Inbox inbox;

        World() {
            this(new HeldBytes(12_000, 3000));
        }

        World(HeldBytes held) {
            this.held = held;
            dispatcher = new Dispatcher(FilterSyntax.MQTT, (topic, record) -> record.keyText(), this, held);
            for (int log = 0; log < PARTITIONS; log++)
                dispatcher.addPartition("t", id(log), EpochOffset.ZERO, 0, LeaderEpochs.FIRST);
            inbox = dispatcher.resume(Map.of(), List.of("wanted"), () -> isReady = true);
        }

        @Override
        public List<Predecessor> predecessors(LogRecord record) {
            return predecessors.get(number(record));
        }

        @Override
        public boolean willBeRead(TopicIdPartition partition) {
            return answersUntilUnread-- > 0;
        }

        @Override
        public boolean mayOvertake(SharedRecord record, TopicIdPartition unreadable) {
            return overtakable.contains(unreadable);
        }

        void answerAsLeaders() {
            for (Predecessor asked : dispatcher.unconfirmed()) {
                int end = logs.get(asked.partition().partition()).size();
                dispatcher.endFound(asked, new Bounds(0, end, end, false, LeaderEpochs.FIRST));
            }
        }

        void write(int log, String key) {
            write(
                    log,
                    key,
                    IntStream.range(0, PARTITIONS)
                            .mapToObj(other ->
                                    new Predecessor(id(other), logs.get(other).size() - 1))
                            .toList());
        }

        void write(int log, String key, List<Predecessor> after) {
            if (key.equals("wanted")) wanted.add(predecessors.size());
            logs.get(log)
                    .add(new LogRecord(
                            logs.get(log).size(),
                            0,
                            ByteString.copyFromUtf8(key),
                            ByteString.copyFromUtf8("" + predecessors.size()),
                            List.of()));
            predecessors.add(after);
        }

        void read(int log) {
            List<LogRecord> all = logs.get(log);
            dispatcher.append(
                    id(log), all.subList((int) dispatcher.heads().get(id(log)).offset(), all.size()), all.size());
        }

        boolean scan() {
            List<Scan> scans = dispatcher.takeScans(1);
            for (Scan scan : scans) {
                List<LogRecord> all = logs.get(scan.partition().partition());
                int next = Math.min(all.size(), (int) scan.from() + 10);
                dispatcher.scanned(scan, all.subList((int) scan.from(), next), next);
            }
            return !scans.isEmpty();
        }

        /** Polls only after a wake-up, as a door does. */
        void poll(int most) {
            dispatcher.takeReady().forEach(Runnable::run);
            for (int count = 0; isReady && count < most; count++) {
                Match match = inbox.isDrained() ? null : dispatcher.pollAndRest(inbox);
                isReady = match != null;
                if (match != null) received.add(number(match.record().record()));
            }
        }

        void reconnect() {
            Map<TopicIdPartition, EpochOffset> position = dispatcher.position(inbox);
            dispatcher.close(inbox);
            inbox = dispatcher.resume(position, List.of("wanted"), () -> isReady = true);
            isReady = true;
        }

        void check(int times) {
            for (int count = 0; count < times; count++) {
                poll(Integer.MAX_VALUE);
                dispatcher.checkWaits(CHECKS_MAX);
            }
            poll(Integer.MAX_VALUE);
        }
    }

    @Test
    void aWaitForAnUnknownPartitionMayEndAtAnyMoment() {
        for (int answers = 0; answers < 8; answers++) {
            World world = new World();
            world.answersUntilUnread = answers;
            for (int log = 0; log < 2; log++) {
                world.write(log, "wanted", List.of(new Ordering.Predecessor(id(PARTITIONS), 0)));
                world.read(log);
            }
            for (int check = 0; check <= answers; check++) {
                world.poll(2);
                world.dispatcher.checkWaits(Integer.MAX_VALUE);
            }
            assertThat(world.received).containsExactlyInAnyOrder(0, 1);
        }
    }

    @Test
    void aSubscriberGetsOneWritersRecordsInOrderHoweverThePartitionsAreRead() {
        for (int seed = 0; seed < 500; seed++) {
            Random random = new Random(seed);
            World world = new World();
            for (int step = 0; step < 400; step++)
                switch (random.nextInt(12)) {
                    case 0, 1, 2, 3 ->
                        world.write(random.nextInt(PARTITIONS), random.nextInt(3) == 0 ? "other" : "wanted");
                    case 4, 5 -> world.read(random.nextInt(PARTITIONS));
                    case 6, 7 -> world.scan();
                    case 8 -> {
                        if (random.nextInt(4) == 0) world.reconnect();
                    }
                    default -> world.poll(random.nextInt(1 + seed % 8));
                }
            for (int log = 0; log < PARTITIONS; log++) world.read(log);
            world.poll(Integer.MAX_VALUE);
            for (int scans = 0; scans < 1000 && world.scan(); scans++) world.check(CHECKS_MAX);

            assertThat(world.received).as("seed %d", seed).isEqualTo(world.wanted);
            assertThat(world.held.get()).as("seed %d", seed).isZero();
        }
    }

    @Test
    void backlogsThatDoNotFitTogetherShrinkUntilTheyDo() {
        World world = new World(new HeldBytes(5000, 1 << 20));
        for (int number = 0; number < 600; number++) world.write(PARTITIONS - 1 - number % PARTITIONS, "wanted");
        for (int log = 0; log < PARTITIONS; log++) world.read(log);

        int scans = 0;
        for (world.check(0); world.scan(); world.check(0)) scans++;

        assertThat(world.received).isEqualTo(world.wanted);
        assertThat(scans).isLessThan(300);
    }

    @Test
    void recordsWaitOnlyOnceForAPartitionThatCannotBeRead() {
        World world = new World();
        world.write(0, "wanted");
        world.write(1, "wanted");
        world.read(1);

        world.check(CHECKS_MAX - 1);
        assertThat(world.received).isEmpty();
        world.check(1);
        world.write(0, "wanted");
        world.write(1, "wanted");
        world.read(1);
        world.check(0);

        assertThat(world.received).containsExactly(1, 3);
    }

    @Test
    void recordsThatNameEachOtherAreDeliveredAtOnce() {
        World world = new World();
        world.write(0, "wanted", List.of(new Ordering.Predecessor(id(1), 0)));
        world.write(1, "wanted");
        world.read(0);
        world.read(1);

        world.check(1);

        assertThat(world.received).containsExactlyInAnyOrder(0, 1);
    }

    @Test
    void aBacklogInAPartitionWithoutALeaderHoldsUpTheOthersOnlyForTheWait() {
        World world = new World();
        world.write(0, "wanted");
        world.write(1, "wanted");
        world.read(0);
        world.dispatcher.rewind(world.inbox, id(0), EpochOffset.ZERO);
        world.dispatcher.poll(world.inbox);
        assertThat(world.dispatcher.takeScans(1))
                .as("a scan that gets no answer")
                .hasSize(1);
        world.dispatcher.awaitLeader(id(0), 1);
        world.read(1);

        world.check(CHECKS_MAX - 1);
        assertThat(world.received).isEmpty();
        world.check(1);
        assertThat(world.received).containsExactly(1);
    }

    @Test
    void aRecordThatMayNotOvertakeWaitsForAllRecordsThatTheLeaderHas() {
        for (long named : List.of(0L, 99L)) {
            World world = new World();
            world.overtakable = List.of();
            world.write(0, "wanted");
            world.write(1, "wanted", List.of(new Ordering.Predecessor(id(0), named)));
            world.read(1);

            world.check(10 * CHECKS_MAX);
            world.answerAsLeaders();
            world.check(10 * CHECKS_MAX);
            assertThat(world.received).isEmpty();

            world.read(0);
            world.check(CHECKS_MAX);
            world.answerAsLeaders();
            world.check(0);
            assertThat(world.received).containsExactly(0, 1);
        }
    }

    @Test
    void aBlockedPartitionHoldsNoFurtherRecordsAndUnrelatedOnesOvertakeIt() {
        World world = new World();
        world.overtakable = List.of(id(1));
        world.write(0, "wanted");
        world.dispatcher.awaitLeader(id(0), 1);
        world.write(1, "wanted", List.of(Ordering.Predecessor.endOfEpoch(id(0), 0)));
        world.write(2, "wanted", List.of(new Ordering.Predecessor(id(1), 0)));
        world.read(1);
        world.read(2);
        world.check(10 * CHECKS_MAX);
        long heldBytes = world.held.get();
        world.write(1, "wanted");
        world.read(1);

        assertThat(world.received).containsExactly(2);
        assertThat(world.held.get()).isEqualTo(heldBytes);
        assertThat(world.dispatcher.isBlocked(world.inbox, id(1))).isTrue();

        world.dispatcher.changeLeader(id(0), 0, new LeaderEpochs(2, ImmutableSortedMap.of(0, 1L)));
        world.read(0);
        do world.check(0);
        while (world.scan());

        assertThat(world.received).containsExactly(2, 0, 1, 3);
        assertThat(world.dispatcher.isBlocked(world.inbox, id(1))).isFalse();
    }

    private static TopicIdPartition id(int partition) {
        return new TopicIdPartition(new TopicId(1, 1), partition);
    }

    private static int number(LogRecord record) {
        return Integer.parseInt(record.valueOrEmpty().toStringUtf8());
    }
}
