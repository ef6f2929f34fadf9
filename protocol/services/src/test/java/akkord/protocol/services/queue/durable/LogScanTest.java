package akkord.protocol.services.queue.durable;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.domain.TopicId;
import akkord.protocol.partition.LogReader;
import akkord.protocol.partition.LogSlice;
import akkord.protocol.partition.PartitionView;
import akkord.protocol.queue.QueueOptions;
import akkord.protocol.queue.keeper.KeeperReply.Position;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Where a leader's report begins, for a keeper that knows the log up to offset 100 from the leader of epoch 3. */
class LogScanTest {

    private static final StoredQueue QUEUE = new StoredQueue(TopicId.random(), "q", "q", QueueOptions.DURABLE);
    private static final Position KEEPER = new Position(0, 100, 3, false);

    @ParameterizedTest(name = "{0}")
    @CsvSource(textBlock = """
            the same leader,                         3,   0, 120, 120, 100
            a clean successor,                       4,   0, 120, 110, 100
            a successor that has deleted epoch 3,    4, 100, 120,  -1, 100
            a shorter log,                           4,   0,  90,  90,  90
            a shorter log that has grown again,      4,   0, 120,  90,  90
            a lost log that has grown again,         4,   0, 120,  -1,   0
            """)
    void theReportBeginsWhereLogAndKeeperAgree(
            String name, int epoch, long logStart, long logEnd, long endOfEpoch3, long expected) throws IOException {
        LogReader log = new EpochsOnly(endOfEpoch3);
        PartitionView view = new PartitionView(
                QUEUE.partition(), QUEUE.id(), PartitionView.Role.LEADER, 1, epoch, null, logStart, 0, 0, logEnd, log);

        assertThat(LogScan.report(QUEUE, view, log, KEEPER, 1).from()).isEqualTo(expected);
    }

    /** A log without committed records, so that nothing is read. */
    private record EpochsOnly(long endOfEpoch) implements LogReader {

        @Override
        public EpochEnd endOffsetForEpoch(int leaderEpoch) {
            return endOfEpoch < 0 ? EpochEnd.UNKNOWN : new EpochEnd(leaderEpoch, endOfEpoch);
        }

        @Override
        public LogSlice read(long offset, long below, int maxBytes, boolean atLeastOneBatch) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Optional<TimestampedOffset> firstAtOrAfter(long timestampMillis, long below) {
            return Optional.empty();
        }

        @Override
        public Optional<TimestampedOffset> maxTimestamp(long below) {
            return Optional.empty();
        }

        @Override
        public long sizeBytes() {
            return 0;
        }
    }
}
