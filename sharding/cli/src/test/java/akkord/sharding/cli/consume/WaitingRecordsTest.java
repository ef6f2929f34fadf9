package akkord.sharding.cli.consume;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.grpc.v1.PartitionUsage;
import akkord.sharding.cli.consume.WaitingRecords.Backlog;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.List;
import org.junit.jupiter.api.Test;

class WaitingRecordsTest {

    private final WaitingRecords waiting = new WaitingRecords("t", List.of(0), new PrintWriter(Writer.nullWriter()));

    @Test
    void aTransactionThatOutlastsTwoChecksIsReportedOnce() {
        assertThat(check(0, 1, 20)).isEmpty();
        assertThat(check(0, 1, 54)).containsExactly(new Backlog(0, 1, 53));
        assertThat(check(0, 1, 60)).isEmpty();
        assertThat(check(0, 61, 62)).isEmpty();
        assertThat(check(0, 61, 62)).containsExactly(new Backlog(0, 61, 1));
    }

    @Test
    void shortTransactionsAndPartitionsThatAreNotReadAreNotReported() {
        assertThat(check(0, 5, 5)).isEmpty();
        assertThat(check(0, 5, 9)).isEmpty();
        assertThat(check(0, 10, 14)).isEmpty();
        assertThat(check(1, 0, 3)).isEmpty();
        assertThat(check(1, 0, 3)).isEmpty();
    }

    private List<Backlog> check(int partition, long lastStableOffset, long highWatermark) {
        return waiting.stalled(List.of(PartitionUsage.newBuilder()
                .setPartition(partition)
                .setLastStableOffset(lastStableOffset)
                .setHighWatermark(highWatermark)
                .build()));
    }
}
