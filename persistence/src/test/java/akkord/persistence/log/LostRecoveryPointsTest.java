package akkord.persistence.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.persistence.log.file.CheckedText;
import akkord.persistence.log.file.LogFiles;
import akkord.protocol.config.TopicSettings;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.partition.DamagedLogException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The file that says how far every log is durable is lost: what it said of a log is unknown until that log has a new point. */
class LostRecoveryPointsTest {

    private static final TopicPartition OTHER = new TopicPartition("orders", 1);
    private static final TopicSettings SETTINGS = TestLogs.settings("segment.bytes", "1500", "retention.ms", "-1");

    @TempDir
    Path data;

    private Path points;
    private Path log;

    /** One log whose first half was deleted, and another one. */
    @BeforeEach
    void stopANode() throws IOException {
        points = data.resolve("log/recovery-points");
        log = data.resolve("log/orders-0");
        try (LogEnvironment environment = TestLogs.environment(data, TestForce.NONE)) {
            PartitionLog log = open(environment, TestLogs.PARTITION);
            TestLogs.fill(log, 100);
            log.advanceLogStart(150);
            TestLogs.fill(open(environment, OTHER), 1);
        }
    }

    private static PartitionLog open(LogEnvironment environment, TopicPartition partition) throws IOException {
        return environment.openLog(partition, TestLogs.TOPIC, SETTINGS);
    }

    private void startWithOnlyTheOtherLog() throws IOException {
        try (LogEnvironment environment = TestLogs.environment(data, TestForce.NONE)) {
            open(environment, OTHER);
            environment.checkpoint();
        }
    }

    private void assertWhole() throws IOException {
        for (int starts = 0; starts < 2; starts++) {
            try (LogEnvironment environment = TestLogs.environment(data, TestForce.NONE)) {
                PartitionLog log = open(environment, TestLogs.PARTITION);
                assertThat(log.logStartOffset()).isEqualTo(150);
                assertThat(log.logEndOffset()).isEqualTo(300);
                assertThat(TestLogs.readAll(log, 150)).hasSize(50);
            }
        }
    }

    @Test
    void aLogThatWasNotOpenWhenTheFileWasWrittenAgainIsWhole() throws IOException {
        Files.delete(points);
        startWithOnlyTheOtherLog();
        startWithOnlyTheOtherLog();
        assertWhole();
    }

    @Test
    void norIsAnythingOfItCutForDamage() throws IOException {
        Files.delete(points);
        startWithOnlyTheOtherLog();
        Path segment = segments().get(1);
        byte[] bytes = Files.readAllBytes(segment);
        bytes[100]++;
        Files.write(segment, bytes);
        try (LogEnvironment environment = TestLogs.environment(data, TestForce.NONE)) {
            assertThatThrownBy(() -> open(environment, TestLogs.PARTITION))
                    .isInstanceOf(DamagedLogException.class)
                    .hasMessageContaining("nothing is cut");
        }
        assertThat(segment).hasBinaryContent(bytes);
    }

    /** Version 0.1.0 wrote the file without the logs that were not open, and noted no start in a log's folder. */
    @Test
    void aFileThatAnEarlierVersionWroteWithoutTheLogIsNoReasonToDropIt() throws IOException {
        List<String> others = Files.readAllLines(points).stream()
                .filter(line -> line.startsWith(OTHER.toString()))
                .toList();
        CheckedText.write(points, others, TestForce.NONE);
        try (Stream<Path> files = Files.list(log)) {
            for (Path file : files.filter(f -> f.toString().endsWith(".start")).toList()) Files.delete(file);
        }
        Path oldest = segments().get(0);
        long base = LogFiles.baseOffset(oldest);
        try (LogEnvironment environment = TestLogs.environment(data, TestForce.NONE)) {
            PartitionLog log = open(environment, TestLogs.PARTITION);
            assertThat(log.logStartOffset()).isEqualTo(base).isPositive();
            assertThat(log.logEndOffset()).isEqualTo(300);
        }
        assertThat(oldest).exists();
    }

    private List<Path> segments() throws IOException {
        try (Stream<Path> files = Files.list(log)) {
            return files.filter(f -> LogFiles.baseOffset(f) >= 0).sorted().toList();
        }
    }
}
