package akkord.persistence.log;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.persistence.log.file.DiskRate;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.codec.BatchBuilder;
import akkord.protocol.codec.BatchCompression;
import akkord.protocol.codec.LogRecord;
import akkord.protocol.codec.RecordHeader;
import akkord.protocol.search.Conditions;
import akkord.protocol.search.PartitionSearch;
import akkord.protocol.search.SearchStep;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Logs written by chance, in all codecs, with transactions, gaps as compaction leaves them, cuts and deletions; and filters of keys made
 * at any time. A search finds just what a list of all records has.
 */
class RecordSearchTest {

    private static final long SEED = Long.getLong("seed", new Random().nextLong());
    private static final int ROUNDS = Integer.getInteger("rounds", 12);
    private static final int STEPS = 120;
    private static final int PRODUCERS = 3;
    private static final DiskRate UNBOUNDED = DiskRate.of(() -> Double.MAX_VALUE);

    @TempDir
    private Path folder;

    /** By their offsets. */
    private final TreeMap<Long, Written> records = new TreeMap<>();

    private final TreeMap<Long, Marker> markers = new TreeMap<>();
    private final int[] sequences = new int[PRODUCERS];

    /** @param producer whose transaction it was written in; -1: in none */
    private record Written(LogRecord record, long producer) {}

    private record Marker(long producer, boolean commits) {}

    private Random random = new Random();
    private PartitionLog log;
    private int number;
    private long now;
    private boolean isCompacted;
    /** Nothing is cut below it. */
    private long decidedBelow;

    @Test
    void aSearchFindsWhatIsThereAndNothingElse() throws IOException {
        System.out.println("-Dseed=" + SEED);
        for (int round = 0; round < ROUNDS; round++) {
            random = new Random(SEED + round);
            records.clear();
            markers.clear();
            now = 1_000_000;
            isCompacted = random.nextBoolean();
            decidedBelow = 0;
            Path data = Files.createDirectory(folder.resolve("round-" + round));
            try (LogEnvironment node = TestLogs.environment(data, TestForce.NONE)) {
                log = TestLogs.open(
                        node,
                        "cleanup.policy",
                        isCompacted ? "compact" : "delete",
                        "min.cleanable.dirty.ratio",
                        "0",
                        "segment.ms",
                        "" + Long.MAX_VALUE,
                        "segment.bytes",
                        "" + (1_000 + random.nextInt(20_000)),
                        "index.interval.bytes",
                        "" + (1 + random.nextInt(2_000)));
                for (int step = 0; step < STEPS; step++) step();
                for (int search = 0; search < 40; search++)
                    search("seed %d, round %d, search %d".formatted(SEED, round, search));
            }
            LogFixture.remove(data);
        }
    }

    private void step() throws IOException {
        switch (random.nextInt(40)) {
            case 0 -> {
                log.truncateTo(Math.max(decidedBelow, log.logEndOffset() - random.nextInt(60)));
                records.tailMap(log.logEndOffset()).clear();
                markers.tailMap(log.logEndOffset()).clear();
            }
            case 1 ->
                decidedBelow = Math.max(decidedBelow, log.advanceLogStart(log.logStartOffset() + random.nextInt(40)));
            case 2, 3, 4 -> makeFilters();
            case 11 -> {
                if (isCompacted) compact();
            }
            case 5, 6, 7, 8, 9, 10 -> end(random.nextInt(PRODUCERS), random.nextBoolean());
            default -> write();
        }
    }

    private void makeFilters() throws IOException {
        LogState state = log.state();
        for (int i = 0; i < state.segments().length; i++)
            if (random.nextInt(3) > 0 && state.readableBytes(i) > 0)
                SegmentFilter.make(
                        state.segments()[i], state.readableBytes(i), 1 + random.nextInt(4_000), UNBOUNDED, () -> {});
    }

    private void compact() throws IOException {
        LogCompaction.Owner owner = new LogCompaction.Owner() {
            @Override
            public <T> T inTurn(LogCompaction.Step<T> step) throws IOException {
                return step.run(stable());
            }
        };
        // it was told that all is committed up to there
        decidedBelow = log.logEndOffset();
        log.compaction().run(owner, new CompactionBudget(1 << 20, 0.9, 100, 1 << 20, UNBOUNDED));
        Set<Long> left = KeyedRecords.committed(log, log.logStartOffset(), stable()).stream()
                .map(KeyedRecords.Keyed::offset)
                .collect(Collectors.toSet());
        records.headMap(stable()).keySet().retainAll(left);
    }

    private long stable() {
        return Math.max(log.logStartOffset(), log.producers().lastStableOffset(log.logEndOffset()));
    }

    private void end(long producer, boolean commits) throws IOException {
        var known = log.producers().find(producer);
        if (known == null || !known.isInTransaction()) return;
        markers.put(log.logEndOffset(), new Marker(producer, commits));
        log.append(new ByteBuffer[] {ProducerBatches.marker(log, producer, 0, ++number, commits)}, 0);
    }

    /** As the first marker behind it says. */
    private boolean isCommitted(Written written) {
        if (written.producer() < 0) return true;
        return markers.tailMap(written.record().offset()).values().stream()
                .filter(marker -> marker.producer() == written.producer())
                .findFirst()
                .orElseThrow()
                .commits();
    }

    private void write() throws IOException {
        long base = log.logEndOffset();
        BatchCompression codec = BatchCompression.values()[random.nextInt(BatchCompression.values().length)];
        BatchBuilder builder = new BatchBuilder(codec, 0);
        int count = 1 + random.nextInt(12);
        long producer = random.nextInt(3) == 0 ? random.nextInt(PRODUCERS) : -1;
        for (int i = 0; i < count; i++) {
            now += random.nextInt(100);
            long timestamp = random.nextInt(5) == 0 ? now - random.nextInt(1_000) : now;
            ByteString key = !isCompacted && random.nextInt(4) == 0 ? null : word(200);
            ByteString value = random.nextInt(10) == 0 ? null : text();
            List<RecordHeader> headers = headers();
            builder.add(timestamp, key, value, headers);
            records.put(base + i, new Written(new LogRecord(base + i, timestamp, key, value, headers), producer));
        }
        ByteBuffer batch = builder.build();
        // as compaction leaves them: without the last ones, or without any
        if (random.nextInt(5) == 0) batch.putInt(23, count - 1 + random.nextInt(5));
        if (random.nextInt(20) == 0) {
            batch.putInt(57, 0);
            records.tailMap(base).clear();
        }
        RecordBatch.setBaseOffset(batch, 0, base);
        RecordBatch.setPartitionLeaderEpoch(batch, 0, 0);
        // also makes the checksum fit
        if (producer >= 0) RecordBatch.setTransactionalProducer(batch, 0, producer, (short) 0, sequence(producer));
        else RecordBatch.setCodecAndSize(batch, 0, RecordBatch.compressionCodec(batch, 0), batch.limit());
        log.append(new ByteBuffer[] {batch}, 0);
    }

    private int sequence(long producer) {
        return sequences[(int) producer]++;
    }

    private ByteString word(int different) {
        return ByteString.copyFromUtf8("wörd" + random.nextInt(different));
    }

    private ByteString text() {
        StringBuilder text = new StringBuilder();
        for (int i = random.nextInt(12); i > 0; i--)
            text.append(word(1_000).toStringUtf8()).append(' ');
        return ByteString.copyFromUtf8(text.toString());
    }

    private List<RecordHeader> headers() {
        List<RecordHeader> headers = new ArrayList<>();
        for (int i = random.nextInt(3); i > 0; i--)
            headers.add(new RecordHeader(word(3), random.nextInt(4) == 0 ? null : word(5)));
        return headers;
    }

    /** The conditions, and what they mean. */
    private final class Asked {

        final @Nullable ByteString key = random.nextInt(2) == 0 ? word(200) : null;
        final @Nullable ByteString prefix = random.nextInt(6) == 0 ? word(20) : null;
        final List<RecordHeader> headers = random.nextInt(6) == 0 ? headers() : List.of();
        final List<ByteString> texts =
                random.nextInt(4) == 0 ? List.of(word(1_000).substring(random.nextInt(4))) : List.of();
        final long since = random.nextInt(3) == 0 ? 1_000_000 + random.nextInt((int) (now - 999_999)) : Long.MIN_VALUE;
        final long until = random.nextInt(3) == 0 ? 1_000_000 + random.nextInt((int) (now - 999_999)) : Long.MAX_VALUE;

        Conditions conditions() {
            return new Conditions(key, prefix, headers, texts, since, until, Set.of());
        }

        boolean isFit(LogRecord record) {
            String itsKey = record.key() == null ? "\0" : record.key().toStringUtf8();
            String value = record.value() == null ? "\0" : record.value().toStringUtf8();
            return (key == null || key.toStringUtf8().equals(itsKey))
                    && (prefix == null || itsKey.startsWith(prefix.toStringUtf8()))
                    && texts.stream()
                            .map(text -> text.toString(java.nio.charset.StandardCharsets.ISO_8859_1))
                            .allMatch(text -> latin(record.key()).contains(text)
                                    || latin(record.value()).contains(text))
                    && headers.stream().allMatch(wanted -> record.headers().stream()
                            .anyMatch(header -> header.name().equals(wanted.name())
                                    && (wanted.value() == null || wanted.value().equals(header.value()))))
                    && record.timestampMillis() >= since
                    && record.timestampMillis() < until;
        }
    }

    private static String latin(@Nullable ByteString bytes) {
        return bytes == null ? "" : bytes.toString(java.nio.charset.StandardCharsets.ISO_8859_1);
    }

    private static List<Long> without(List<LogRecord> some, List<LogRecord> others) {
        return some.stream()
                .filter(hit -> !others.contains(hit))
                .map(LogRecord::offset)
                .toList();
    }

    private void search(String what) throws IOException {
        long stable = stable();
        long from = log.logStartOffset() + random.nextInt((int) (stable - log.logStartOffset()) + 1);
        long below = from + random.nextInt((int) (stable - from) + 1);
        if (random.nextBoolean()) {
            from = log.logStartOffset();
            below = stable;
        }
        boolean isNewestFirst = random.nextBoolean();
        Asked asked = new Asked();
        List<LogRecord> expected = new ArrayList<>();
        for (Written written : records.subMap(from, below).values())
            if (asked.isFit(written.record()) && isCommitted(written)) expected.add(written.record());
        if (isNewestFirst) Collections.reverse(expected);

        PartitionSearch search =
                new PartitionSearch(asked.conditions(), isNewestFirst, from, below, 1 + random.nextInt(3_000), 1 << 20);
        List<LogRecord> found = new ArrayList<>();
        for (int steps = 0; !search.isOver(); steps++) {
            assertThat(steps).as("%s gets on", what).isLessThan(10_000);
            SearchStep step = new SearchStep(1 + random.nextInt(2_000), 1 + random.nextInt(10), bytes -> {});
            search.next(log.reader(), stable, step, random::nextBoolean);
            found.addAll(step.hits());
            // as after a change of the leader
            if (random.nextInt(5) == 0)
                search = new PartitionSearch(
                        asked.conditions(), isNewestFirst, search.from(), search.below(), 500, 1 << 20);
        }
        String which = "%s: from %d below %d, newest first: %s".formatted(what, from, below, isNewestFirst);
        assertThat(without(expected, found)).as("missing in %s", which).isEmpty();
        assertThat(without(found, expected)).as("too many in %s", which).isEmpty();
        assertThat(found).as(which).isEqualTo(expected);
    }
}
