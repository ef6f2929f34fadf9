package akkord.persistence.log;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.persistence.log.KeyedRecords.Keyed;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.codec.BatchCompression;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MissingMaxTimestampTest {

    @Test
    void aBatchThatTheFirstReleaseStoredWithoutItIsFoundByTimeAndRetained(@TempDir Path data) throws IOException {
        ByteBuffer dated = KeyedRecords.batch(List.of(new Keyed(0, "k", "v", 1_000)), BatchCompression.NONE, 0);
        ByteBuffer undated = KeyedRecords.batch(
                List.of(new Keyed(1, "k", "v", 2_000), new Keyed(2, "k", "v", 9_000)), BatchCompression.GZIP, 0);
        RecordBatch.setMaxTimestamp(undated, 0, -1);
        Path timeIndex;
        try (LogEnvironment environment = TestLogs.environment(data)) {
            PartitionLog log = TestLogs.open(environment);
            log.append(new ByteBuffer[] {dated, undated}, 0);
            timeIndex = log.folder().resolve("00000000000000000000.timeindex");
        }
        assertThat(timeIndex).exists();
        // That release indexed only the first batch.
        Files.write(timeIndex, ByteBuffer.allocate(12).putLong(1_000).putInt(0).array());

        try (LogEnvironment environment = TestLogs.environment(data)) {
            PartitionLog log = TestLogs.open(environment, "retention.ms", "5000");

            assertThat(log.reader().firstAtOrAfter(8_000, 3)).isPresent();
            assertThat(log.clean(10_000, 3)).isZero();
            assertThat(log.clean(15_000, 3)).isOne();
        }
    }
}
