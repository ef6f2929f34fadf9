package akkord.persistence.log;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.persistence.log.KeyedRecords.Keyed;
import akkord.persistence.log.checkpoint.CleanPoint;
import akkord.persistence.log.file.LogFiles;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.codec.BatchCompression;
import akkord.protocol.config.TopicSettings;
import akkord.protocol.partition.CompactionProgress;
import akkord.protocol.partition.LogSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How one log's compaction depends on the progress of the partition's other replicas. */
class CompactionOfReplicasTest {

    private static final TopicSettings EAGER = settings("0");
    private static final TopicSettings NEVER_DIRTY_ENOUGH = settings("1");

    @TempDir
    Path folder;

    private LogEnvironment environment;
    private PartitionLog log;

    private record Owner(PartitionLog log, CompactionProgress allReplicas) implements LogCompaction.Owner {
        @Override
        public <T> T inTurn(LogCompaction.Step<T> step) throws IOException {
            return step.run(log.logEndOffset());
        }
    }

    private static TopicSettings settings(String dirtyRatio) {
        return TestLogs.settings(
                "cleanup.policy", "compact", "delete.retention.ms", "0", "min.cleanable.dirty.ratio", dirtyRatio);
    }

    @BeforeEach
    void open() throws IOException {
        environment = TestLogs.environment(folder, TestForce.NONE);
        log = environment.openLog(TestLogs.PARTITION, TestLogs.TOPIC, EAGER);
    }

    @AfterEach
    void close() throws IOException {
        environment.close();
    }

    @Test
    void anExpiredTombstoneWaitsForAllReplicasAndThenGoesFromAnIdleLogAlsoAfterARestart() throws IOException {
        write("gone", "v");
        write("gone", null);
        write("kept", "v");
        log.roll();
        compact(CompactionProgress.NONE);
        write("later", "v");
        log.roll();
        compact(new CompactionProgress(1, 0));
        assertThat(keys()).containsExactly("gone", "kept", "later");

        close();
        open();
        assertThat(compact(new CompactionProgress(1, 2))).isNull();
        assertThat(log.compaction().progress()).isEqualTo(new CompactionProgress(4, 2));

        compact(new CompactionProgress(2, 2));
        assertThat(keys()).containsExactly("kept", "later");
        assertThat(log.compaction().progress()).isEqualTo(new CompactionProgress(4, 0));
        assertThat(compact(new CompactionProgress(4, 0))).isNull();
    }

    @Test
    void aLogThatIsNotDirtyEnoughRollsAndCompactsExactlyAsFarAsAnotherReplicaWants() throws IOException {
        log.updateSettings(NEVER_DIRTY_ENOUGH);
        for (String key : List.of("a", "a", "b", "b")) write(key, "v");
        assertThat(compact(CompactionProgress.NONE)).isNull();
        assertThat(compact(new CompactionProgress(0, 5)))
                .as("it has not copied that far")
                .isNull();

        compact(new CompactionProgress(0, 3));

        assertThat(keys()).containsExactly("a", "b", "b");
        assertThat(log.compaction().progress()).isEqualTo(new CompactionProgress(3, 0));
        assertThat(compact(new CompactionProgress(0, 3))).isNull();
    }

    /** Another replica may have removed the batch, and then the marker. A copy may take the batch from here and the rest from there. */
    @Test
    void compactedBatchesOfCommittedAndAbortedTransactionsDoNotDependOnTheirMarkers() throws IOException {
        for (int producer : List.of(7, 8)) {
            ByteBuffer batch = KeyedRecords.of(batch("k" + producer, "v"), producer, 0, 0, true);
            log.append(new ByteBuffer[] {batch}, 0);
            log.append(new ByteBuffer[] {ProducerBatches.marker(log, producer, 0, 1, producer == 7)}, 0);
        }
        log.roll();

        compact(CompactionProgress.NONE);

        assertThat(keys()).containsExactly("k7");
        try (LogEnvironment other = TestLogs.environment(folder.resolve("other"), TestForce.NONE)) {
            PartitionLog copy = other.openLog(TestLogs.PARTITION, TestLogs.TOPIC, EAGER);
            copy.append(new ByteBuffer[] {batchAt(0), batchAt(2)}, 0);
            assertThat(copy.producers().lastStableOffset(3)).isEqualTo(3);
            assertThat(KeyedRecords.committed(copy, 0, 3))
                    .extracting(Keyed::key)
                    .containsExactly("k7");
        }
    }

    @Test
    void theEmptyCleanPointOfAnOlderVersionIsNotReported() throws IOException {
        write("a", "v");
        log.roll();
        Files.write(LogFiles.file(log.folder(), 1, CleanPoint.SUFFIX), new byte[0]);
        close();
        open();

        assertThat(log.compaction().look(1).from()).isZero();
        assertThat(log.compaction().progress()).isEqualTo(CompactionProgress.NONE);
        compact(CompactionProgress.NONE);
        assertThat(log.compaction().progress()).isEqualTo(new CompactionProgress(1, 0));
    }

    @Test
    void aTruncatedLogReportsNoMoreThanItHasAlsoAfterARestart() throws IOException {
        for (String key : List.of("a", "b", "c")) write(key, "v");
        log.roll();
        compact(CompactionProgress.NONE);

        log.truncateTo(1);
        for (String key : List.of("a", "b", "c")) write(key, "v");

        assertThat(log.compaction().progress().compactedBelow()).isEqualTo(1);
        close();
        open();
        assertThat(log.compaction().look(4).from()).isEqualTo(1);
    }

    private @Nullable CompactionResult compact(CompactionProgress allReplicas) throws IOException {
        return log.compaction().run(new Owner(log, allReplicas), CompactionTest.MEANS);
    }

    private void write(String key, @Nullable String value) throws IOException {
        log.append(new ByteBuffer[] {batch(key, value)}, 0);
    }

    private ByteBuffer batch(String key, @Nullable String value) {
        return KeyedRecords.batch(List.of(new Keyed(log.logEndOffset(), key, value, 1000)), BatchCompression.NONE, 0);
    }

    private ByteBuffer batchAt(long offset) throws IOException {
        try (LogSlice slice = log.reader().read(offset, offset + 1, 1 << 20, true)) {
            ByteBuffer bytes = ByteBuffer.allocate(slice.length());
            slice.copyTo(bytes);
            assertThat(RecordBatch.isCrcValid(bytes.flip(), 0)).isTrue();
            return bytes;
        }
    }

    private List<String> keys() throws IOException {
        return KeyedRecords.committed(log, 0, log.logEndOffset()).stream()
                .map(Keyed::key)
                .toList();
    }
}
