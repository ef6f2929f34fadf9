package akkord.protocol.services.fanout.core;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.services.client.EpochOffset;
import akkord.protocol.services.client.LeaderEpochs;
import akkord.protocol.services.fanout.core.Dispatcher.Scan;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class DispatcherTest {

    private static final TopicIdPartition PARTITION = new TopicIdPartition(new TopicId(1, 1), 0);
    private static final List<String> KEYS = List.of("a", "a.b", "b", "a.b.c");
    private static final List<String> FILTERS = List.of("#", "a.*", "#.b.#", "b");

    private final List<LogRecord> log = new ArrayList<>();
    private HeldBytes held = new HeldBytes(3000, 1500);
    private Dispatcher dispatcher = dispatcher();
    private int scans;

    /** Polls only after it was told that there may be a record, as a door does. */
    private final class Reader {
        final List<Long> offsets = new ArrayList<>();
        final String filter;
        final int from = log.size();
        boolean isReady = true;
        Inbox inbox = dispatcher.open(() -> isReady = true);

        Reader(String filter) {
            this.filter = filter;
            dispatcher.addFilter(inbox, filter);
        }

        void poll(int most) {
            for (int count = 0; isReady && count < most; count++) {
                Match match = inbox.isDrained() ? null : dispatcher.pollAndRest(inbox);
                isReady = match != null;
                if (match != null) offsets.add(match.record().offset());
            }
        }

        void resumeAt(Map<TopicIdPartition, EpochOffset> position) {
            dispatcher.close(inbox);
            inbox = dispatcher.resume(position, List.of(filter), () -> isReady = true);
            isReady = true;
        }
    }

    @Test
    void everyReaderGetsEachMatchOnceAndInOrderWithinBoundedMemory() {
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            log.clear();
            held = new HeldBytes(3000, 1500);
            dispatcher = dispatcher();
            List<Reader> readers = new ArrayList<>(List.of(new Reader("#")));
            for (int step = 0; step < 300; step++) {
                Reader reader = readers.get(random.nextInt(readers.size()));
                switch (random.nextInt(8)) {
                    case 0, 1 -> append(random.nextInt(5));
                    case 2 -> readers.add(new Reader(FILTERS.get(random.nextInt(FILTERS.size()))));
                    case 3 -> reader.resumeAt(dispatcher.position(reader.inbox));
                    case 4 -> runScans();
                    default -> reader.poll(random.nextInt(6));
                }
                dispatcher.takeReady().forEach(Runnable::run);
                assertThat(held.get()).isLessThan(3000 + 10 * (300 + 32 * readers.size()));
            }
            catchUp(readers);

            for (Reader reader : readers)
                assertThat(reader.offsets)
                        .as("seed %d", seed)
                        .isEqualTo(log.subList(reader.from, log.size()).stream()
                                .filter(record -> FilterSyntax.AMQP.matches(reader.filter, record.keyText()))
                                .map(LogRecord::offset)
                                .toList());
            assertThat(held.get()).isZero();
        }
    }

    @Test
    void returningReadersShareTheirScans() {
        append(100);
        List<Reader> readers =
                IntStream.range(0, 500).mapToObj(number -> new Reader("none")).toList();
        for (int number = 0; number < readers.size(); number++)
            readers.get(number).resumeAt(Map.of(PARTITION, new EpochOffset(number % 100, 0)));

        catchUp(readers);

        assertThat(readers)
                .allMatch(reader ->
                        dispatcher.position(reader.inbox).equals(Map.of(PARTITION, new EpochOffset(100L, 0))));
        assertThat(scans).isLessThanOrEqualTo(20);
    }

    @Test
    void aScanForThousandsOfReadersEndsEarlyAndEachStillGetsItsRecordsOnce() {
        held = new HeldBytes(1 << 30, 1 << 20);
        dispatcher = dispatcher();
        append(10);
        List<Reader> readers =
                IntStream.range(0, 10_000).mapToObj(number -> new Reader("#")).toList();
        for (int number = 0; number < readers.size(); number++)
            readers.get(number).resumeAt(Map.of(PARTITION, new EpochOffset(number % 10, 0)));

        runScans();
        readers.get(0).poll(Integer.MAX_VALUE);
        assertThat(readers.get(0).offsets).containsExactly(0L, 1L);

        catchUp(readers);
        for (int number = 0; number < readers.size(); number++)
            assertThat(readers.get(number).offsets)
                    .isEqualTo(LongStream.range(number % 10, 10).boxed().toList());
    }

    @Test
    void aReaderFromANodeThatWasAheadGetsNothingTwice() {
        Reader reader = new Reader("#");
        reader.resumeAt(Map.of(PARTITION, new EpochOffset(3L, 0)));

        append(2);
        append(3);
        catchUp(List.of(reader));

        assertThat(reader.offsets).containsExactly(3L, 4L);
        assertThat(scans).isZero();
    }

    @Test
    void aReaderThatRetentionHasOvertakenContinuesAtTheLogsStart() {
        append(6);
        Reader reader = new Reader("#");
        reader.resumeAt(Map.of());

        assertThat(dispatcher.skipDeleted(dispatcher.takeScans(1).get(0), 4)).isOne();
        catchUp(List.of(reader));

        assertThat(reader.offsets).containsExactly(4L, 5L);
    }

    @Test
    void wildcardsForManyLevelsMatchAnywhereAndOnlyOnce() {
        FilterTrie<String> trie = new FilterTrie<>(FilterSyntax.AMQP);
        List<String> filters = List.of("#.b.#", "#.#", "*.b", "b.#.b", "#.".repeat(50) + "c");
        filters.forEach(filter -> trie.add(filter, filter));
        List<String> found = new ArrayList<>();

        trie.match("b.".repeat(500) + "b", found::add);

        assertThat(found).containsExactlyInAnyOrder("#.b.#", "#.#", "b.#.b");
        filters.forEach(filter -> trie.remove(filter, filter));
        assertThat(trie.isEmpty()).isTrue();
    }

    @Test
    void readersGetTheRecordsThatReplaceALostTail() {
        Reader atHead = new Reader("#");
        Reader ahead = new Reader("#");
        append(3);
        catchUp(List.of(atHead));
        ahead.resumeAt(Map.of(PARTITION, new EpochOffset(4L, 0)));

        log.subList(1, 3).clear();
        append(0);
        append(2);
        catchUp(List.of(atHead, ahead));

        assertThat(atHead.offsets).containsExactly(0L, 1L, 2L, 1L, 2L);
        assertThat(ahead.offsets).containsExactly(1L, 2L);
    }

    private Dispatcher dispatcher() {
        Dispatcher fresh = new Dispatcher(FilterSyntax.AMQP, (topic, record) -> record.keyText(), Ordering.NONE, held);
        fresh.addPartition("t", PARTITION, EpochOffset.ZERO, 0, LeaderEpochs.FIRST);
        return fresh;
    }

    private void append(int count) {
        List<LogRecord> records = LongStream.range(log.size(), (long) log.size() + count)
                .mapToObj(offset -> new LogRecord(
                        offset,
                        0,
                        ByteString.copyFromUtf8(KEYS.get((int) (offset * offset / 3 % KEYS.size()))),
                        null,
                        List.of()))
                .toList();
        log.addAll(records);
        dispatcher.append(PARTITION, records, log.size());
    }

    private boolean runScans() {
        List<Scan> due = dispatcher.takeScans(1);
        for (Scan scan : due) {
            int next = Math.min(log.size(), (int) scan.from() + 10);
            dispatcher.scanned(scan, log.subList((int) scan.from(), next), next);
            scans++;
        }
        return !due.isEmpty();
    }

    private void catchUp(List<Reader> readers) {
        do {
            dispatcher.takeReady().forEach(Runnable::run);
            readers.forEach(reader -> reader.poll(Integer.MAX_VALUE));
        } while (runScans());
    }
}
