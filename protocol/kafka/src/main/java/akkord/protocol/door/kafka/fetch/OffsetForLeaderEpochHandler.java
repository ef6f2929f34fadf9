package akkord.protocol.door.kafka.fetch;

import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.kafka.connection.Call;
import akkord.protocol.door.kafka.connection.RequestHandler;
import akkord.protocol.door.kafka.handler.Leaders;
import akkord.protocol.partition.LogAnswer;
import akkord.protocol.partition.LogReader;
import akkord.protocol.partition.LogSlice;
import akkord.protocol.partition.PartitionView;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.OffsetForLeaderTopicResult;

/** Returns the end offset of a leader epoch, by which clients and followers detect truncation (KIP-101, KIP-320). */
final class OffsetForLeaderEpochHandler implements RequestHandler<OffsetForLeaderEpochRequestData> {

    private final Leaders leaders;

    OffsetForLeaderEpochHandler(Leaders leaders) {
        this.leaders = leaders;
    }

    @Override
    public void handle(Call call, OffsetForLeaderEpochRequestData request) {
        OffsetForLeaderEpochResponseData response = new OffsetForLeaderEpochResponseData();
        for (OffsetForLeaderTopic topic : request.topics()) {
            OffsetForLeaderTopicResult result = new OffsetForLeaderTopicResult().setTopic(topic.topic());
            for (OffsetForLeaderPartition partition : topic.partitions())
                result.partitions().add(end(topic.topic(), partition));
            response.topics().add(result);
        }
        call.answer(response);
    }

    private EpochEndOffset end(String topic, OffsetForLeaderPartition wanted) {
        EpochEndOffset slot = new EpochEndOffset().setPartition(wanted.partition());
        Leaders.Found found =
                leaders.findConfirmed(new TopicPartition(topic, wanted.partition()), wanted.currentLeaderEpoch());
        if (found instanceof Leaders.Found.Refused refused)
            slot.setErrorCode(refused.why().code());
        if (found instanceof Leaders.Found.Leader leader) {
            LogReader.EpochEnd end = end(leader, wanted.leaderEpoch());
            slot.setLeaderEpoch(end.leaderEpoch()).setEndOffset(end.endOffset());
        }
        return slot;
    }

    /**
     * Like Kafka's {@code LeaderEpochFileCache.endOffsetFor}. The current epoch ends at the log end offset, even before
     * its first record. An epoch older than all in the log ends at the log start offset. An epoch whose tail was
     * compacted away ends at the next batch, where a consumer of that epoch continues without missing anything.
     */
    static LogReader.EpochEnd end(Leaders.Found.Leader leader, int epoch) {
        PartitionView view = leader.view();
        if (epoch < 0 || epoch > view.leaderEpoch()) return LogReader.EpochEnd.UNKNOWN;
        if (epoch == view.leaderEpoch()) return new LogReader.EpochEnd(epoch, view.logEndOffset());
        LogReader.EpochEnd end = leader.log().endOffsetForEpoch(epoch);
        if (end.leaderEpoch() < 0)
            return new LogReader.EpochEnd(epoch, leader.log().logStartOffset());
        return new LogReader.EpochEnd(end.leaderEpoch(), Math.max(end.endOffset(), nextBatch(leader, end.endOffset())));
    }

    /**
     * The base offset of the next batch. A log copied after compaction knows epochs only from its remaining batches.
     */
    private static long nextBatch(Leaders.Found.Leader leader, long offset) {
        LogAnswer<Long> next = leader.ask(() -> {
            try (LogSlice slice =
                    leader.log().local().read(offset, leader.view().logEndOffset(), 0, true)) {
                return slice.firstBatchOffset();
            }
        });
        return next instanceof LogAnswer.Given<Long> found ? found.value() : offset;
    }
}
