package akkord.persistence.log;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.persistence.log.KeyedRecords.Keyed;
import akkord.persistence.log.checkpoint.RecoveryPoints;
import akkord.persistence.log.file.DiskRate;
import akkord.persistence.log.file.Force;
import akkord.persistence.log.file.LogFiles;
import akkord.persistence.log.producers.ProducerEntry;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.codec.BatchCompression;
import akkord.protocol.config.TopicSettings;
import akkord.protocol.partition.LogSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Logs that are written by producers of all kinds, compacted, stopped, killed and left without power by chance, also in the
 * middle of a compaction. The truth is a list of what was written: of each key the latest committed record is there, and what
 * is read is what was written.
 */
@Tag("slow")
final class CompactionHistoryTest {

    private static final long SEED = Long.getLong("seed", new Random().nextLong());
    private static final int ROUNDS = Integer.getInteger("rounds", 30);
    private static final int STEPS = 70;
    private static final int PRODUCERS = 5;
    private static final int DELETE_RETENTION_MILLIS = 1000;

    @TempDir
    private Path folder;

    private final int[] sequences = new int[PRODUCERS];
    private Random random = new Random();
    private TopicSettings settings = TestLogs.settings();
    private Striking force = new Striking();
    private LogEnvironment node;
    private PartitionLog log;
    private Path data;
    private long nowMillis = 1_000_000;
    private int number;
    private int copies;

    /** Everything that was ever written, by offset; of a transaction, once it is committed. */
    private final TreeMap<Long, Keyed> committed = new TreeMap<>();

    private final Map<Integer, List<Keyed>> open = new HashMap<>();

    /** Producers that the log need not know any more. */
    private final Set<Integer> expired = new HashSet<>();

    /** When a compaction first met each deletion, by its offset. */
    private final Map<Long, Long> met = new HashMap<>();

    /** Up to where the log has at most one record a key, and none that was deleted for long. */
    private long cleanBelow;

    @Test
    void ofEachKeyTheLatestCommittedRecordIsThere() throws IOException {
        System.out.println("-Dseed=" + SEED);
        for (int round = 0; round < ROUNDS; round++) {
            random = new Random(SEED + round);
            begin(round);
            for (int step = 0; step < STEPS; step++) {
                String what = step();
                force.power.observe();
                check("seed %d, round %d, step %d: %s".formatted(SEED, round, step, what));
            }
            node.close();
            LogFixture.remove(data);
        }
    }

    private void begin(int round) throws IOException {
        data = Files.createDirectory(folder.resolve("round-" + round));
        settings = TestLogs.settings(
                "segment.bytes",
                "" + (700 + random.nextInt(3000)),
                "cleanup.policy",
                "compact",
                "min.cleanable.dirty.ratio",
                "0",
                "delete.retention.ms",
                "" + DELETE_RETENTION_MILLIS);
        committed.clear();
        met.clear();
        expired.clear();
        open.clear();
        cleanBelow = 0;
        java.util.Arrays.fill(sequences, 0);
        open();
    }

    private void open() throws IOException {
        force = new Striking();
        force.power.trust(data);
        node = LogEnvironment.open(data, new LogBounds(8, 100), TestLogs.TIMES, new TestClock(), force);
        log = node.openLog(TestLogs.PARTITION, TestLogs.TOPIC, settings);
    }

    private String step() throws IOException {
        nowMillis += random.nextInt(200);
        switch (random.nextInt(25)) {
            case 0 -> {
                node.close();
                open();
                return "a restart";
            }
            case 1 -> {
                node.checkpoint();
                log.checkpointProducers();
                return "a checkpoint";
            }
            case 2 -> {
                log.force();
                return leave(data, random.nextBoolean());
            }
            case 3 -> {
                node.close();
                for (Path snapshot : snapshots()) Files.delete(snapshot);
                if (random.nextBoolean())
                    Files.delete(data.resolve(LogEnvironment.FOLDER).resolve(RecoveryPoints.FILE));
                open();
                return "a restart without notes";
            }
            case 4 -> {
                log.producers().expire(Long.MAX_VALUE, 0);
                for (int producer = 1; producer < PRODUCERS; producer++)
                    if (!open.containsKey(producer)) expired.add(producer);
                return "producers are forgotten";
            }
            case 5, 6, 7 -> {
                return compact();
            }
            default -> {
                return append();
            }
        }
    }

    private List<Path> snapshots() throws IOException {
        try (var files = Files.list(LogFiles.folder(data.resolve(LogEnvironment.FOLDER), TestLogs.PARTITION))) {
            return files.filter(file -> file.toString().endsWith(LogFiles.SNAPSHOT_SUFFIX))
                    .toList();
        }
    }

    /** Sometimes the node ends at one of the times when something is forced. */
    private String compact() throws IOException {
        if (random.nextInt(3) == 0) nowMillis += DELETE_RETENTION_MILLIS;
        boolean crashes = random.nextInt(3) == 0;
        long memory = random.nextBoolean() ? 1 << 20 : 16L * (2 + random.nextInt(12));
        Path after = folder.resolve("copy-" + copies++);
        log.force();
        for (Keyed one : committed.values()) if (one.value() == null) met.putIfAbsent(one.offset(), nowMillis);
        if (crashes) force.strikeAt(random.nextInt(25), data, after, random);
        CompactionBudget budget =
                new CompactionBudget(memory, 0.9, random.nextInt(20_000), 1 << 20, DiskRate.of(() -> Double.MAX_VALUE));
        LogCompaction.Owner owner = new LogCompaction.Owner() {
            @Override
            public <T> T inTurn(LogCompaction.Step<T> step) throws IOException {
                return step.run(stable());
            }
        };
        CompactionResult result = log.compaction().run(owner, budget);
        if (force.struck) {
            node.close();
            LogFixture.remove(data);
            data = after;
            open();
            return "a crash during a compaction";
        }
        force.forgetStrike();
        if (result != null) cleanBelow = result.below();
        return "a compaction: " + result;
    }

    /** Only of what was forced: what was not may be missing. */
    private String leave(Path from, boolean withoutPower) throws IOException {
        Path after = folder.resolve("copy-" + copies++);
        if (withoutPower) force.power.strike(from, after, random, random.nextBoolean() ? 0 : random.nextDouble());
        else LogFixture.copy(from, after);
        node.close();
        LogFixture.remove(from);
        data = after;
        open();
        return withoutPower ? "a loss of power" : "a kill";
    }

    private long stable() {
        return log.producers().lastStableOffset(log.logEndOffset());
    }

    private String append() throws IOException {
        int producer = random.nextInt(PRODUCERS);
        boolean isOpen = open.containsKey(producer);
        if (isOpen && random.nextInt(3) == 0) {
            boolean commits = random.nextInt(3) != 0;
            log.append(new ByteBuffer[] {ProducerBatches.marker(log, producer, 0, ++number, commits)}, 0);
            List<Keyed> records = open.remove(producer);
            if (commits) for (Keyed one : records) committed.put(one.offset(), one);
            return "producer " + producer + (commits ? " commits" : " aborts");
        }
        List<Keyed> records = records();
        BatchCompression codec = BatchCompression.values()[random.nextInt(BatchCompression.values().length)];
        ByteBuffer batch = KeyedRecords.batch(records, codec, 0);
        boolean transactional = producer > 2 || isOpen;
        if (producer > 0) {
            expired.remove(producer);
            KeyedRecords.of(batch, producer, 0, sequences[producer], transactional);
            sequences[producer] += records.size();
        }
        log.append(new ByteBuffer[] {batch}, 0);
        if (transactional)
            open.computeIfAbsent(producer, first -> new ArrayList<>()).addAll(records);
        else for (Keyed one : records) committed.put(one.offset(), one);
        return "producer " + producer + " writes " + records;
    }

    private List<Keyed> records() {
        List<Keyed> records = new ArrayList<>();
        long offset = log.logEndOffset();
        int count = 1 + random.nextInt(6);
        for (int i = 0; i < count; i++) {
            int key = random.nextInt(random.nextBoolean() ? 4 : 40);
            String value = random.nextInt(4) == 0 ? null : "v" + offset + "x".repeat(random.nextInt(60));
            records.add(new Keyed(offset++, "k" + key, value, nowMillis - random.nextInt(100)));
        }
        return records;
    }

    private void check(String what) throws IOException {
        long stable = stable();
        long end = log.logEndOffset();
        if (open.isEmpty()) assertThat(stable).as(what).isEqualTo(end);
        List<Keyed> found = KeyedRecords.committed(log, 0, stable);
        Map<String, Keyed> latest = new HashMap<>();
        Set<String> seen = new HashSet<>();
        long before = -1;
        for (Keyed one : found) {
            assertThat(one).as(what).isEqualTo(committed.get(one.offset()));
            assertThat(one.offset()).as(what).isGreaterThan(before);
            before = one.offset();
            latest.put(one.key(), one);
            if (one.offset() < cleanBelow)
                assertThat(seen.add(one.key())).as(what + " " + one).isTrue();
        }
        Map<String, Keyed> truth = new HashMap<>();
        committed.headMap(stable).values().forEach(one -> truth.put(one.key(), one));
        for (Keyed one : truth.values()) {
            Keyed there = latest.get(one.key());
            boolean mayBeGone = one.value() == null
                    && met.getOrDefault(one.offset(), nowMillis) + DELETE_RETENTION_MILLIS <= nowMillis;
            if (!mayBeGone || there != null) assertThat(there).as(what).isEqualTo(one);
        }
        long from = random.nextInt((int) end + 1);
        if (from < end)
            assertThat(leadsOn(log, from)).as(what + ", from " + from).isGreaterThan(from);
        checkProducers(log, what);
        if (random.nextInt(10) == 0) checkFollower(found, stable, what);
    }

    private static long leadsOn(PartitionLog log, long from) throws IOException {
        try (LogSlice slice = log.reader().read(from, Long.MAX_VALUE, 1, true)) {
            ByteBuffer bytes = ByteBuffer.allocate(slice.length());
            slice.copyTo(bytes);
            return RecordBatch.endOffset(bytes.flip());
        }
    }

    /** Whoever leads next must know what each has written last, and what is open. */
    private void checkProducers(PartitionLog one, String what) {
        for (int producer = 1; producer < PRODUCERS; producer++) {
            ProducerEntry known = one.producers().find(producer);
            if (sequences[producer] == 0 || expired.contains(producer)) continue;
            assertThat(known).as(what + ", producer " + producer).isNotNull();
            assertThat(known.lastSequence()).as(what).isEqualTo(sequences[producer] - 1);
            List<Keyed> unfinished = open.get(producer);
            assertThat(known.transactionFirstOffset())
                    .as(what + ", producer " + producer)
                    .isEqualTo(unfinished == null ? -1 : unfinished.get(0).offset());
        }
    }

    /** One that copies the log as it is now, gaps and all, and then starts again. */
    private void checkFollower(List<Keyed> found, long stable, String what) throws IOException {
        Path elsewhere = Files.createDirectory(folder.resolve("follower-" + copies++));
        for (int start = 0; start < 2; start++) {
            try (LogEnvironment other = TestLogs.environment(elsewhere, TestForce.NONE)) {
                PartitionLog follower = other.openLog(TestLogs.PARTITION, TestLogs.TOPIC, settings);
                copy(follower);
                assertThat(follower.logEndOffset()).as(what).isEqualTo(log.logEndOffset());
                assertThat(KeyedRecords.committed(follower, 0, stable)).as(what).isEqualTo(found);
                assertThat(follower.producers().lastStableOffset(follower.logEndOffset()))
                        .as(what)
                        .isEqualTo(stable);
                checkProducers(follower, what + ", follower");
                if (start == 0 && follower.logEndOffset() > 0)
                    follower.truncateTo(random.nextInt((int) follower.logEndOffset()));
                copy(follower);
                assertThat(KeyedRecords.committed(follower, 0, stable)).as(what).isEqualTo(found);
            }
        }
        LogFixture.remove(elsewhere);
    }

    private void copy(PartitionLog follower) throws IOException {
        while (follower.logEndOffset() < log.logEndOffset()) {
            try (LogSlice slice = log.reader().read(follower.logEndOffset(), Long.MAX_VALUE, 700, true)) {
                ByteBuffer bytes = ByteBuffer.allocate(slice.length());
                slice.copyTo(bytes);
                follower.append(new ByteBuffer[] {bytes.flip()}, 0);
            }
        }
    }

    private final class TestClock extends Clock {

        @Override
        public ZoneId getZone() {
            return ZoneOffset.UTC;
        }

        @Override
        public Clock withZone(ZoneId zone) {
            return this;
        }

        @Override
        public Instant instant() {
            return Instant.ofEpochMilli(nowMillis);
        }
    }

    /** Loses its power, or its process, when something is forced for the n-th time. */
    private static final class Striking implements Force {

        private final PowerLoss power = new PowerLoss();
        private int left = -1;
        private boolean struck;
        private @Nullable Runnable strike;

        synchronized void strikeAt(int time, Path from, Path to, Random random) {
            left = time;
            boolean withoutPower = random.nextBoolean();
            double luck = random.nextBoolean() ? 0 : random.nextDouble();
            strike = () -> {
                try {
                    power.observe();
                    if (withoutPower) power.strike(from, to, random, luck);
                    else LogFixture.copy(from, to);
                } catch (IOException failed) {
                    throw new java.io.UncheckedIOException(failed);
                }
            };
        }

        synchronized void forgetStrike() {
            left = -1;
        }

        private synchronized void mayStrike() {
            if (struck || left < 0 || left-- > 0 || strike == null) return;
            struck = true;
            strike.run();
        }

        @Override
        public void file(Path path, FileChannel channel) throws IOException {
            mayStrike();
            if (!struck) power.file(path, channel);
        }

        @Override
        public void folder(Path path) throws IOException {
            mayStrike();
            if (!struck) power.folder(path);
        }
    }
}
