package akkord.persistence.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.protocol.config.TopicSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A whole log is thrown away, and the node ends in the middle. The folder is kept as it stands at each force; between
 * two of them whatever had changed may or may not be there, file by file.
 */
@Tag("slow")
class FullTruncationTest {

    private static final long SEED = Long.getLong("seed", new Random().nextLong());
    private static final int CRASHES_BETWEEN_FORCES = 5;
    private static final TopicSettings SETTINGS = TestLogs.settings("segment.bytes", "1500", "retention.ms", "-1");
    private static final int BATCHES = 40;
    private static final long END = BATCHES * 3L;

    @TempDir
    Path folder;

    @Test
    void whereverACrashComesTheLogIsAsItWasOrEmpty() throws IOException {
        System.out.println("-Dseed=" + SEED);
        for (long start : new long[] {0, 4, 70}) {
            for (long offset : new long[] {0, 2, start, 30, 70, END + 500}) crashes(start, offset, offset != 30);
        }
    }

    private void crashes(long start, long offset, boolean withCheckpoint) throws IOException {
        Path data = Files.createDirectory(folder.resolve("live"));
        CrashCamera camera = new CrashCamera(data);
        try (LogEnvironment environment = TestLogs.environment(data, camera)) {
            PartitionLog log = environment.openLog(TestLogs.PARTITION, TestLogs.TOPIC, SETTINGS);
            TestLogs.fill(log, BATCHES);
            log.advanceLogStart(start);
            if (withCheckpoint) environment.checkpoint();
            camera.begin();
            log.truncateFullyAndStartAt(offset);
            camera.end();
        }
        Random random = new Random(SEED);
        for (Map<String, byte[]> left : camera.crashes(CRASHES_BETWEEN_FORCES, random)) check(left, start, offset);
        LogFixture.remove(data);
    }

    private void check(Map<String, byte[]> left, long start, long offset) throws IOException {
        for (PageCache pageCache : PageCache.values()) {
            Path data = Files.createDirectory(folder.resolve("crashed"));
            CrashCamera.write(left, data);
            String what = "from " + start + " to " + offset + ", " + pageCache + ", " + left.keySet();
            long grown;
            try (LogEnvironment environment = open(data, pageCache)) {
                PartitionLog log = environment.openLog(TestLogs.PARTITION, TestLogs.TOPIC, SETTINGS);
                if (log.logEndOffset() == log.logStartOffset()) {
                    assertThat(log.logStartOffset()).as(what).isEqualTo(offset);
                    assertThat(log.latestEpoch()).as(what).isEqualTo(-1);
                } else {
                    assertThat(log.logStartOffset()).as(what).isEqualTo(start);
                    assertThat(log.logEndOffset()).as(what).isEqualTo(END);
                }
                TestLogs.fill(log, 3);
                grown = log.logEndOffset();
            }
            try (LogEnvironment environment = open(data, pageCache)) {
                PartitionLog log = environment.openLog(TestLogs.PARTITION, TestLogs.TOPIC, SETTINGS);
                assertThat(log.logEndOffset()).as(what).isEqualTo(grown);
                TestLogs.readAll(log, log.logStartOffset());
            }
            LogFixture.remove(data);
        }
    }

    private static LogEnvironment open(Path data, PageCache pageCache) throws IOException {
        return LogEnvironment.open(data, new LogBounds(8, 100), TestLogs.TIMES, Clock.systemUTC(), pageCache);
    }

    @Test
    void anEmptyLogKnowsNoEpochOfTheRecordsThatWere() throws IOException {
        try (LogFixture f = new LogFixture(folder.resolve("live"), Map.of(), TestForce.NONE)) {
            f.append(5);
            f.log.truncateFullyAndStartAt(500);
            assertThat(f.log.latestEpoch()).isEqualTo(-1);
            f.restart();
            assertThat(f.log.latestEpoch()).isEqualTo(-1);
        }
    }

    @Test
    void aLogThatCouldNotBeEmptiedIsOpenedAgainEmpty() throws IOException {
        TestForce force = new TestForce();
        try (LogFixture f = new LogFixture(folder.resolve("live"), Map.of(), force)) {
            f.append(5);
            force.onFolder = new IOException("the disk is gone");
            assertThatThrownBy(() -> f.log.truncateFullyAndStartAt(500)).hasMessage("the disk is gone");
            assertThatThrownBy(() -> f.append(1)).hasMessageContaining("closed");
            force.onFolder = null;
            f.log.close();
            f.restart();
            assertThat(f.log.logStartOffset()).isEqualTo(500);
            assertThat(f.log.logEndOffset()).isEqualTo(500);
        }
    }
}
