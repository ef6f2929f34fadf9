package akkord.sharding.node;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.persistence.log.removal.StrayLog;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.FetchResponse;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MovedLogsTest {

    /** Its last epoch, 2, begins at offset 10. */
    private static final StrayLog LOG = new StrayLog(Path.of("t-0"), new TopicPartition("t", 0), null, 2, 10, false);

    @ParameterizedTest(name = "the leader {0}")
    @CsvSource({
        "has the records, 0, 20, 2, 1",
        "has deleted them by retention, 15, 20, 5, 1",
        "is empty, 0, 0, 2, 0",
        "has other records at their offsets, 0, 20, 5, 0"
    })
    void aLogIsDeletedOnlyIfItsLeaderHasGotItsRecords(String leader, long start, long end, int epoch, int deletions)
            throws IOException {
        ByteBuffer batch = ByteBuffer.allocate(RecordBatch.HEADER_BYTES);
        RecordBatch.setPartitionLeaderEpoch(batch, 0, epoch);
        FetchResponse.Builder response = FetchResponse.newBuilder();
        response.addPartitionsBuilder()
                .setLogStartOffset(start)
                .setHighWatermark(end)
                .getBatchesBuilder()
                .setBytes(ByteString.copyFrom(batch));
        List<StrayLog> deleted = new ArrayList<>();

        new MovedLogs(request -> CompletableFuture.completedFuture(response.build()))
                .deleteCopied(List.of(LOG), deleted::add);

        assertThat(deleted).hasSize(deletions);
    }
}
