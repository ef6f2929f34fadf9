package akkord.persistence.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.persistence.log.KeyedRecords.Keyed;
import akkord.persistence.log.file.DiskRate;
import akkord.persistence.log.file.Force;
import akkord.persistence.log.file.LogFiles;
import akkord.protocol.codec.BatchCompression;
import akkord.protocol.config.TopicSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What else becomes of a log that is compacted: it is closed, cut or emptied by others meanwhile, and it grows old. */
class CompactionMeanwhileTest {

    private static final int KEYS = 9;
    private static final TopicSettings SETTINGS =
            TestLogs.settings("segment.bytes", "2000", "cleanup.policy", "compact", "min.cleanable.dirty.ratio", "0");

    @TempDir
    Path folder;

    private Path data;
    private final Interrupted force = new Interrupted();

    @FunctionalInterface
    private interface Action {
        void run() throws IOException;
    }

    /** Does something when a compaction has noted what it begins, and looks whether all is noted that is not finished. */
    private static final class Interrupted implements Force {

        private @Nullable Action meanwhile;
        private final List<Path> unnoted = new ArrayList<>();

        @Override
        public void file(Path path, FileChannel channel) {
            boolean isCompacted = LogFiles.baseOffset(path) >= 0 && LogFiles.rounds(path) > 0;
            if (isCompacted && !Files.exists(LogFiles.beside(path, SegmentReplacement.NOTE_SUFFIX))) unnoted.add(path);
        }

        @Override
        public void folder(Path path) throws IOException {
            Action due = meanwhile;
            if (due == null || !hasNote(path)) return;
            meanwhile = null;
            due.run();
        }

        private static boolean hasNote(Path path) throws IOException {
            try (Stream<Path> files = Files.list(path)) {
                return files.anyMatch(file -> file.toString().endsWith(SegmentReplacement.NOTE_SUFFIX));
            }
        }
    }

    /** Something is done before a turn of the log's owner. */
    private record Before(PartitionLog log, int turn, Action action, int[] turns) implements LogCompaction.Owner {

        Before(PartitionLog log, int turn, Action action) {
            this(log, turn, action, new int[1]);
        }

        @Override
        public <T> T inTurn(LogCompaction.Step<T> step) throws IOException {
            if (turns[0]++ == turn) action.run();
            return step.run(log.logEndOffset());
        }
    }

    @BeforeEach
    void begin() throws IOException {
        data = Files.createDirectory(folder.resolve("data"));
    }

    private static void write(PartitionLog log, int batches) throws IOException {
        for (int i = 0; i < batches; i++) {
            long offset = log.logEndOffset();
            List<Keyed> two = List.of(record(offset), record(offset + 1));
            log.append(new ByteBuffer[] {KeyedRecords.batch(two, BatchCompression.NONE, 0)}, 0);
        }
    }

    private static Keyed record(long offset) {
        return new Keyed(offset, "k" + offset % KEYS, "v" + offset, 1000 + offset);
    }

    private static @Nullable CompactionResult compact(PartitionLog log, CompactionBudget budget) throws IOException {
        return log.compaction().run(new Before(log, -1, () -> {}), budget);
    }

    private static void assertLatestIsThere(PartitionLog log, long end) throws IOException {
        assertThat(log.logEndOffset()).isEqualTo(end);
        List<Keyed> latest = new ArrayList<>();
        for (long offset = end - KEYS; offset < end; offset++) latest.add(record(offset));
        assertThat(KeyedRecords.committed(log, 0, end)).containsAll(latest);
    }

    @Test
    void nothingIsBegunInALogThatWasClosedAndOpenedMeanwhile() throws IOException {
        try (LogEnvironment environment = TestLogs.environment(data, force)) {
            PartitionLog log = environment.openLog(TestLogs.PARTITION, TestLogs.TOPIC, SETTINGS);
            write(log, 100);
            force.meanwhile = () -> {
                log.close();
                environment.openLog(TestLogs.PARTITION, TestLogs.TOPIC, SETTINGS);
            };
            assertThatThrownBy(() -> compact(log, CompactionTest.MEANS)).isInstanceOf(IOException.class);
            assertThat(force.meanwhile).isNull();
            assertThat(force.unnoted)
                    .as("the next start takes these for finished")
                    .isEmpty();
        }
    }

    @Test
    void nothingIsBegunInALogThatWasEmptiedMeanwhile() throws IOException {
        try (LogEnvironment environment = TestLogs.environment(data, force)) {
            PartitionLog log = environment.openLog(TestLogs.PARTITION, TestLogs.TOPIC, SETTINGS);
            write(log, 100);
            force.meanwhile = () -> log.truncateFullyAndStartAt(0);
            assertThat(compact(log, CompactionTest.MEANS)).isNull();
            assertThat(force.meanwhile).isNull();
            assertThat(force.unnoted)
                    .as("the next start takes these for finished")
                    .isEmpty();
        }
    }

    @Test
    void aLogThatWasCutBeforeItWasLookedAtIsThereAfterACrash() throws IOException {
        Path killed = folder.resolve("killed");
        try (LogEnvironment environment = TestLogs.environment(data, force)) {
            PartitionLog log = environment.openLog(TestLogs.PARTITION, TestLogs.TOPIC, SETTINGS);
            write(log, 100);
            LogCompaction.Owner owner = new Before(log, 0, () -> {
                log.truncateTo(50);
                write(log, 75);
            });
            log.compaction().run(owner, CompactionTest.MEANS);
            LogFixture.copy(data, killed);
        }
        try (LogEnvironment environment =
                LogEnvironment.open(killed, new LogBounds(8, 100), TestLogs.TIMES, Clock.systemUTC(), PageCache.KEPT)) {
            assertLatestIsThere(environment.openLog(TestLogs.PARTITION, TestLogs.TOPIC, SETTINGS), 200);
        }
    }

    @Test
    void aLogThatIsCutWhileItIsReadIsNotTakenForDamaged() throws IOException {
        try (LogEnvironment environment = TestLogs.environment(data, force)) {
            PartitionLog log = environment.openLog(TestLogs.PARTITION, TestLogs.TOPIC, SETTINGS);
            write(log, 100);
            int[] reads = new int[1];
            DiskRate rate = DiskRate.of(() -> {
                if (reads[0]++ == 1) cut(log, 50);
                return Double.MAX_VALUE;
            });
            CompactionBudget budget = new CompactionBudget(1 << 20, 0.9, 1 << 16, 1 << 20, rate);
            assertThat(compact(log, budget)).isNull();
            assertThat(log.logEndOffset()).isEqualTo(50);
            write(log, 75);
            assertThat(compact(log, CompactionTest.MEANS)).isNotNull();
            assertLatestIsThere(log, 200);
        }
    }

    /** Where the newest one is of batches that are cut, the whole log would have to be read while its producers wait. */
    @Test
    void whatIsKnownOfProducersBehindThePassIsKept() throws IOException {
        try (LogEnvironment environment = TestLogs.environment(data, force)) {
            PartitionLog log = environment.openLog(TestLogs.PARTITION, TestLogs.TOPIC, SETTINGS);
            while (log.state().segments().length < 2) write(log, 1);
            write(log, 3);
            long earlier = log.logEndOffset();
            log.checkpointProducers();
            write(log, 3);
            assertThat(compact(log, CompactionTest.MEANS)).isNotNull();
            assertThat(LogFiles.file(log.folder(), earlier, LogFiles.SNAPSHOT_SUFFIX))
                    .exists();
            write(log, 50);
            assertThat(compact(log, CompactionTest.MEANS)).isNotNull();
            assertThat(LogFiles.file(log.folder(), earlier, LogFiles.SNAPSHOT_SUFFIX))
                    .doesNotExist();
        }
    }

    /** Of each day one record stays; put together, the old ones would be as young as the latest for good. */
    @Test
    void whatIsTooOldGoesFromACompactedLogToo() throws IOException {
        long day = 86_400_000;
        TopicSettings both = TestLogs.settings(
                "segment.bytes", "400",
                "cleanup.policy", "compact,delete",
                "min.cleanable.dirty.ratio", "0",
                "segment.ms", "" + day / 2,
                "retention.ms", "" + 3 * day);
        try (LogEnvironment environment = TestLogs.environment(data, force)) {
            PartitionLog log = environment.openLog(TestLogs.PARTITION, TestLogs.TOPIC, both);
            for (int today = 1; today <= 5; today++) {
                for (int i = 0; i < 4; i++) {
                    long offset = log.logEndOffset();
                    Keyed one = new Keyed(offset, i == 0 ? "day" + today : "often", "v".repeat(20), today * day);
                    log.append(new ByteBuffer[] {KeyedRecords.batch(List.of(one), BatchCompression.NONE, 0)}, 0);
                }
                compact(log, CompactionTest.MEANS);
            }
            log.clean(4 * day + day / 2, log.logEndOffset());
            assertThat(KeyedRecords.committed(log, log.logStartOffset(), log.logEndOffset()))
                    .extracting(Keyed::key)
                    .contains("day2", "day3", "day4", "day5")
                    .doesNotContain("day1");
        }
    }

    /** The first start has too little memory for the batch that holds it, so that it stays there, and its deletion, too. */
    @Test
    void whatWasDeletedStaysAwayWhenTheNodeGetsMoreMemory() throws IOException {
        TopicSettings soon = TestLogs.settings(
                "segment.bytes", "2000",
                "cleanup.policy", "compact",
                "min.cleanable.dirty.ratio", "0",
                "delete.retention.ms", "0");
        for (int batchBytesMax : new int[] {10_000, 1 << 20}) {
            try (LogEnvironment environment = TestLogs.environment(data, force)) {
                PartitionLog log = environment.openLog(TestLogs.PARTITION, TestLogs.TOPIC, soon);
                if (log.logEndOffset() == 0) {
                    Keyed large = new Keyed(0, "gone", "v".repeat(100_000), 1);
                    log.append(new ByteBuffer[] {KeyedRecords.batch(List.of(large), BatchCompression.GZIP, 0)}, 0);
                    Keyed deletion = new Keyed(1, "gone", null, 2);
                    log.append(new ByteBuffer[] {KeyedRecords.batch(List.of(deletion), BatchCompression.NONE, 0)}, 0);
                }
                CompactionBudget budget =
                        new CompactionBudget(1 << 20, 0.9, 1 << 16, batchBytesMax, DiskRate.of(() -> Double.MAX_VALUE));
                for (int pass = 0; pass < 4; pass++) {
                    write(log, 50);
                    compact(log, budget);
                    assertThat(KeyedRecords.committed(log, 0, log.logEndOffset()))
                            .as("with " + batchBytesMax + " bytes for a batch, pass " + pass)
                            .filteredOn(one -> one.key().equals("gone"))
                            .satisfies(left -> assertThat(left.isEmpty()
                                            || left.get(left.size() - 1).value() == null)
                                    .isTrue());
                }
            }
        }
    }

    @Test
    void aLargeBatchThatFitsTheBudgetIsCompactedAndItsTombstoneRemoved() throws IOException {
        TopicSettings soon = TestLogs.settings(
                "segment.bytes",
                "2000",
                "cleanup.policy",
                "compact",
                "min.cleanable.dirty.ratio",
                "0",
                "delete.retention.ms",
                "0");
        try (LogEnvironment environment = TestLogs.environment(data, force)) {
            PartitionLog log = environment.openLog(TestLogs.PARTITION, TestLogs.TOPIC, soon);
            for (Keyed one : List.of(new Keyed(0, "gone", "v".repeat(17 << 20), 1), new Keyed(1, "gone", null, 2)))
                log.append(new ByteBuffer[] {KeyedRecords.batch(List.of(one), BatchCompression.NONE, 0)}, 0);
            for (int pass = 0; pass < 3; pass++) {
                write(log, 50);
                compact(
                        log,
                        new CompactionBudget(1 << 20, 0.9, 1 << 16, 18 << 20, DiskRate.of(() -> Double.MAX_VALUE)));
            }
            assertThat(KeyedRecords.committed(log, 0, log.logEndOffset()))
                    .extracting(Keyed::key)
                    .doesNotContain("gone");
        }
    }

    /** A node counts for all of its logs, and each start goes on from where a log was. */
    @Test
    void aLogIsThereHoweverOftenTheNodeHasCompacted() throws IOException {
        for (int start = 0; start < 3; start++) {
            try (LogEnvironment environment = TestLogs.environment(data, force)) {
                PartitionLog log = environment.openLog(TestLogs.PARTITION, TestLogs.TOPIC, SETTINGS);
                assertThat(log.logEndOffset()).isEqualTo(start * 200);
                write(log, 100);
                assertThat(compact(log, CompactionTest.MEANS)).isNotNull();
                assertLatestIsThere(log, (start + 1) * 200);
            }
            if (start == 0) renumber(999_999_999);
        }
    }

    /** As if the first segment had been compacted last at that time. */
    private void renumber(long rounds) throws IOException {
        Path log = LogFiles.folder(data.resolve(LogEnvironment.FOLDER), TestLogs.PARTITION);
        Path first;
        try (Stream<Path> files = Files.list(log)) {
            first = files.filter(file -> LogFiles.baseOffset(file) == 0)
                    .findFirst()
                    .orElseThrow();
        }
        Files.move(first, LogFiles.segment(log, 0, rounds));
    }

    private static void cut(PartitionLog log, long offset) {
        try {
            log.truncateTo(offset);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
