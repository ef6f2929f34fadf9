package akkord.persistence.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.persistence.folders.PlacedLog;
import akkord.persistence.log.KeyedRecords.Keyed;
import akkord.persistence.log.file.DiskRate;
import akkord.persistence.log.file.LogFiles;
import akkord.protocol.codec.BatchCompression;
import akkord.protocol.config.TopicSettings;
import akkord.protocol.offsets.OffsetSet;
import akkord.protocol.offsets.Span;
import akkord.protocol.partition.DamagedLogException;
import akkord.protocol.partition.LogSlice;
import akkord.protocol.queue.keeper.UnsettledOffsets;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Segments that are replaced under those who read, and by those who die. */
class CompactionTest {

    private static final long SEED = Long.getLong("seed", new Random().nextLong());
    private static final int CRASHES_BETWEEN_FORCES = 6;
    private static final int KEYS = 9;
    private static final TopicSettings SETTINGS =
            TestLogs.settings("segment.bytes", "2000", "cleanup.policy", "compact", "min.cleanable.dirty.ratio", "0");
    static final CompactionBudget MEANS =
            new CompactionBudget(1 << 20, 0.9, 1 << 16, 1 << 20, DiskRate.of(() -> Double.MAX_VALUE));

    @TempDir
    Path folder;

    /** Everything is stable, and this thread is the owner. */
    private record Directly(PartitionLog log) implements LogCompaction.Owner {
        @Override
        public <T> T inTurn(LogCompaction.Step<T> step) throws IOException {
            return step.run(log.logEndOffset());
        }
    }

    private static CompactionResult compact(PartitionLog log) throws IOException {
        return log.compaction().run(new Directly(log), MEANS);
    }

    private static void write(PartitionLog log, int from, int to) throws IOException {
        for (int i = from; i < to; i++) {
            long offset = log.logEndOffset();
            List<Keyed> two = List.of(record(offset), record(offset + 1));
            log.append(new ByteBuffer[] {KeyedRecords.batch(two, BatchCompression.NONE, 0)}, 0);
        }
    }

    private static Keyed record(long offset) {
        return new Keyed(offset, "k" + offset % KEYS, "v" + offset, 1000 + offset);
    }

    private static void assertLatestIsThere(PartitionLog log, String what) throws IOException {
        Map<String, Keyed> latest = new TreeMap<>();
        for (Keyed one : KeyedRecords.committed(log, log.logStartOffset(), log.logEndOffset())) {
            assertThat(one).as(what).isEqualTo(record(one.offset()));
            latest.put(one.key(), one);
        }
        long end = log.logEndOffset();
        assertThat(latest.values())
                .as(what)
                .extracting(Keyed::offset)
                .containsExactlyInAnyOrderElementsOf(Stream.iterate(end - KEYS, offset -> offset + 1)
                        .limit(KEYS)
                        .toList());
    }

    @Test
    void whereverACrashComesTheLatestOfEachKeyIsThere() throws IOException {
        System.out.println("-Dseed=" + SEED);
        Path data = Files.createDirectory(folder.resolve("live"));
        CrashCamera camera = new CrashCamera(data);
        long end;
        try (LogEnvironment environment = TestLogs.environment(data, camera)) {
            PartitionLog log = environment.openLog(TestLogs.PARTITION, TestLogs.TOPIC, SETTINGS);
            write(log, 0, 60);
            compact(log);
            write(log, 60, 140);
            log.force();
            end = log.logEndOffset();
            camera.begin();
            assertThat(compact(log)).isNotNull();
            camera.end();
        }
        Random random = new Random(SEED);
        int crashes = 0;
        for (Map<String, byte[]> left : camera.crashes(CRASHES_BETWEEN_FORCES, random)) {
            Path crashed = Files.createDirectory(folder.resolve("crashed"));
            CrashCamera.write(left, crashed);
            String what = "seed " + SEED + ", crash " + crashes++ + ", " + left.keySet();
            PageCache pageCache = PageCache.values()[crashes % 2];
            for (int start = 0; start < 2; start++) {
                try (LogEnvironment environment = LogEnvironment.open(
                        crashed, new LogBounds(8, 100), TestLogs.TIMES, Clock.systemUTC(), pageCache)) {
                    PartitionLog log = environment.openLog(TestLogs.PARTITION, TestLogs.TOPIC, SETTINGS);
                    assertThat(log.logEndOffset()).as(what).isEqualTo(end + start * 20);
                    assertLatestIsThere(log, what);
                    write(log, 0, 10);
                    compact(log);
                    assertLatestIsThere(log, what);
                    assertThat(Files.list(log.folder()).map(Path::toString))
                            .as(what)
                            .noneMatch(file -> file.endsWith(SegmentReplacement.NOTE_SUFFIX));
                }
            }
            LogFixture.remove(crashed);
        }
        assertThat(crashes).isGreaterThan(50);
    }

    @Test
    void aQueueLosesOnlyTheMessagesThatItsKeeperKnowsAsSettled() throws IOException {
        TopicSettings settings = TestLogs.settings("segment.bytes", "2000");
        OffsetSet unsettled = new OffsetSet();
        List.of(0L, 101L, 250L).forEach(unsettled::add);
        unsettled.add(new Span(400, 100));
        try (LogEnvironment environment = TestLogs.environment(folder, new CrashCamera(folder))) {
            PartitionLog log = environment.openLog(TestLogs.PARTITION, TestLogs.TOPIC, settings);
            write(log, 0, 400);
            // A later leader has given the offsets from 800 on to messages that the keeper does not know.
            for (long offset = 800; offset < 1_000; offset++)
                log.append(new ByteBuffer[] {KeyedRecords.batch(List.of(record(offset)), BatchCompression.NONE, 0)}, 1);
            Supplier<UnsettledOffsets> keeper = () -> new UnsettledOffsets(unsettled, 1_000, 0);
            assertThat(log.compaction().removeSettled(new Directly(log), MEANS, keeper))
                    .isNotNull();
            assertThat(log.compaction().removeSettled(new Directly(log), MEANS, keeper))
                    .as("a second pass")
                    .isNull();
        }
        try (LogEnvironment environment = TestLogs.environment(folder, new CrashCamera(folder))) {
            List<Keyed> left =
                    KeyedRecords.committed(environment.openLog(TestLogs.PARTITION, TestLogs.TOPIC, settings), 0, 1_000);
            unsettled.add(new Span(800, 200));
            unsettled.forEach(offset -> assertThat(left).contains(record(offset)));
            assertThat(left).hasSizeLessThan(450);
        }
    }

    /** To and fro between two folders of its node; its segments are replaced when they have been copied. */
    @Test
    void aLogIsCompactedWhileItMoves() throws IOException {
        try (TwoFolders f = new TwoFolders(folder)) {
            PlacedLog log = f.open(SETTINGS);
            write(log.log(), 0, 60);
            for (int move = 0; move < 4; move++) {
                Path to = f.own.equals(f.logs.of(TestLogs.PARTITION)) ? f.second : f.own;
                TwoFolders.move(log, to, () -> {
                    write(log.log(), 0, 40);
                    assertThat(compact(log.log())).isNotNull();
                });
                assertThat(f.logs.of(TestLogs.PARTITION)).isEqualTo(to);
                assertLatestIsThere(log.log(), "move " + move);
            }
        }
        try (TwoFolders f = new TwoFolders(folder)) {
            PartitionLog log = f.open(SETTINGS).log();
            assertThat(log.logEndOffset()).isEqualTo(440);
            assertLatestIsThere(log, "opened again");
        }
    }

    @Test
    void whoReadsWhileSegmentsAreReplacedMissesNothing() throws Exception {
        try (LogEnvironment environment = TestLogs.environment(folder, TestForce.NONE)) {
            PartitionLog log = environment.openLog(TestLogs.PARTITION, TestLogs.TOPIC, SETTINGS);
            write(log, 0, 50);
            AtomicBoolean over = new AtomicBoolean();
            List<CompletableFuture<Integer>> readers = new ArrayList<>();
            for (int i = 0; i < 3; i++) readers.add(CompletableFuture.supplyAsync(() -> readUntil(over, log)));
            for (int round = 0; round < 60; round++) {
                write(log, 0, 40);
                assertThat(compact(log)).isNotNull();
            }
            over.set(true);
            for (CompletableFuture<Integer> reader : readers)
                assertThat(reader.get()).isPositive();
            assertThat(log.state().segments()).hasSizeLessThan(10);
        }
    }

    /** What the log held when it was begun to read, each time. */
    private static int readUntil(AtomicBoolean over, PartitionLog log) {
        int times = 0;
        try {
            while (!over.get() || times == 0) {
                long end = log.logEndOffset();
                Map<String, Long> latest = new TreeMap<>();
                for (Keyed one : KeyedRecords.committed(log, 0, end)) {
                    assertThat(one).isEqualTo(record(one.offset()));
                    latest.put(one.key(), one.offset());
                }
                // a later one may have taken the place of one of these meanwhile
                if (log.logEndOffset() == end) assertThat(latest).hasSize(KEYS);
                times++;
            }
            return times;
        } catch (IOException failed) {
            throw new java.io.UncheckedIOException(failed);
        }
    }

    /** As a follower copies it. */
    @Test
    void whoAsksForWhatWasLeftOutIsToldWhereItGoesOn() throws IOException {
        try (LogEnvironment environment = TestLogs.environment(folder, TestForce.NONE)) {
            PartitionLog log = environment.openLog(TestLogs.PARTITION, TestLogs.TOPIC, SETTINGS);
            write(log, 0, 1);
            ByteBuffer later = KeyedRecords.batch(List.of(record(9)), BatchCompression.NONE, 0);
            log.append(new ByteBuffer[] {later}, 0);
            for (long offset = 2; offset < 10; offset++) {
                try (LogSlice slice = log.reader().read(offset, Long.MAX_VALUE, 1 << 20, true)) {
                    assertThat(slice.firstBatchOffset()).isEqualTo(9);
                }
            }
        }
    }

    @Test
    void aSliceThatWasTakenBeforeIsReadToItsEnd() throws IOException {
        try (LogEnvironment environment = TestLogs.environment(folder, TestForce.NONE)) {
            PartitionLog log = environment.openLog(TestLogs.PARTITION, TestLogs.TOPIC, SETTINGS);
            write(log, 0, 100);
            try (LogSlice slice = log.reader().read(0, Long.MAX_VALUE, 1 << 20, true)) {
                compact(log);
                ByteBuffer bytes = ByteBuffer.allocate(slice.length());
                slice.copyTo(bytes);
                assertThat(CheckedBatches.endOf(bytes.flip(), 0)).isGreaterThan(20);
            }
        }
    }

    @Test
    void aSegmentThatLosesNothingIsNotWrittenAgain() throws IOException {
        try (LogEnvironment environment = TestLogs.environment(folder, TestForce.NONE)) {
            PartitionLog log = environment.openLog(TestLogs.PARTITION, TestLogs.TOPIC, SETTINGS);
            for (int i = 0; i < 60; i++) {
                long offset = log.logEndOffset();
                Keyed own = new Keyed(offset, "own" + offset, "v".repeat(200), 1000);
                log.append(new ByteBuffer[] {KeyedRecords.batch(List.of(own), BatchCompression.NONE, 0)}, 0);
            }
            Segment[] before = log.state().segments();
            assertThat(compact(log)).isNotNull();
            assertThat(log.state().segments()).isEqualTo(before);
            assertThat(compact(log)).as("there is nothing new").isNull();
        }
    }

    @Test
    void aLogThatWasCutIsNotGivenBackWhatItHad() throws IOException {
        try (LogEnvironment environment = TestLogs.environment(folder, TestForce.NONE)) {
            PartitionLog log = environment.openLog(TestLogs.PARTITION, TestLogs.TOPIC, SETTINGS);
            write(log, 0, 100);
            LogCompaction.Owner cuts = new LogCompaction.Owner() {
                private int turns;

                @Override
                public <T> T inTurn(LogCompaction.Step<T> step) throws IOException {
                    if (turns++ == 1) {
                        log.truncateTo(50);
                        write(log, 0, 75);
                    }
                    return step.run(log.logEndOffset());
                }
            };
            assertThat(log.compaction().run(cuts, MEANS)).isNull();
            assertThat(log.logEndOffset()).isEqualTo(200);
            assertThat(KeyedRecords.committed(log, 0, 200)).hasSize(200);
            assertThat(compact(log)).isNotNull();
            assertLatestIsThere(log, "after the cut");
        }
    }

    @Test
    void aDamagedBatchStopsItAndStaysWhereItIs() throws IOException {
        try (LogEnvironment environment = TestLogs.environment(folder, TestForce.NONE)) {
            PartitionLog log = environment.openLog(TestLogs.PARTITION, TestLogs.TOPIC, SETTINGS);
            write(log, 0, 100);
            Path third = log.state().segments()[2].path();
            try (FileChannel file = FileChannel.open(third, StandardOpenOption.WRITE)) {
                file.write(ByteBuffer.wrap(new byte[] {99}), 70);
            }
            assertThatThrownBy(() -> compact(log))
                    .isInstanceOf(DamagedLogException.class)
                    .hasMessageContaining(third.getFileName().toString());
            assertThat(third).exists();
            write(log, 0, 10);
            assertThat(log.logEndOffset()).isEqualTo(220);
        }
    }

    @Test
    void whatMustBeCompactedSoonDoesNotStayInTheSegmentThatIsWrittenTo() throws IOException {
        TopicSettings soon = TestLogs.settings("cleanup.policy", "compact", "max.compaction.lag.ms", "1000");
        try (LogEnvironment environment = TestLogs.environment(folder, TestForce.NONE)) {
            PartitionLog log = environment.openLog(TestLogs.PARTITION, TestLogs.TOPIC, soon);
            write(log, 0, 30);
            assertThat(compact(log)).isNull();
            log.clean(System.currentTimeMillis() + 1001, log.logEndOffset());
            assertThat(compact(log)).isNotNull();
            assertThat(KeyedRecords.committed(log, 0, 60)).hasSize(KEYS);
        }
    }

    /** Its producer may not come again, and nobody else would end it. */
    @Test
    void aTransactionThatHasEndedStaysSoAsLongAsARecordOfItIsThere() throws IOException {
        TopicSettings atOnce = TestLogs.settings(
                "segment.bytes",
                "500",
                "cleanup.policy",
                "compact",
                "min.cleanable.dirty.ratio",
                "0",
                "delete.retention.ms",
                "0");
        for (int start = 0; start < 2; start++) {
            try (LogEnvironment environment = TestLogs.environment(folder, TestForce.NONE)) {
                PartitionLog log = environment.openLog(TestLogs.PARTITION, TestLogs.TOPIC, atOnce);
                if (start == 0) {
                    ByteBuffer once = KeyedRecords.batch(
                            List.of(new Keyed(0, "once", "for ever", 1000)), BatchCompression.NONE, 0);
                    log.append(new ByteBuffer[] {KeyedRecords.of(once, 7, 0, 0, true)}, 0);
                    log.append(new ByteBuffer[] {ProducerBatches.marker(log, 7, 0, 1, true)}, 0);
                }
                for (int round = 0; round < 4; round++) {
                    write(log, 0, 20);
                    log.producers().expire(Long.MAX_VALUE, 0);
                    assertThat(compact(log)).isNotNull();
                }
                assertThat(log.producers().lastStableOffset(log.logEndOffset())).isEqualTo(log.logEndOffset());
                assertThat(KeyedRecords.committed(log, 0, 1)).hasSize(1);
            }
            try (Stream<Path> files = Files.list(folder.resolve("log/orders-0"))) {
                for (Path snapshot : files.filter(file -> file.toString().endsWith(LogFiles.SNAPSHOT_SUFFIX))
                        .toList()) Files.delete(snapshot);
            }
        }
    }

    @Test
    void aLogThatIsAlsoDeletedFromGoesOnAtItsStart() throws IOException {
        try (LogEnvironment environment = TestLogs.environment(folder, TestForce.NONE)) {
            PartitionLog log = environment.openLog(TestLogs.PARTITION, TestLogs.TOPIC, SETTINGS);
            write(log, 0, 100);
            log.advanceLogStart(90);
            assertThat(compact(log)).isNotNull();
            assertLatestIsThere(log, "from 90 on");
            log.advanceLogStart(195);
            write(log, 0, 60);
            assertThat(compact(log)).isNotNull();
            assertThat(log.logStartOffset()).isEqualTo(195);
            assertLatestIsThere(log, "from 195 on");
        }
    }
}
