package akkord.protocol.services.fetch;

import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.partition.LogReader;
import akkord.protocol.partition.PartitionView;
import java.io.IOException;

/**
 * A fetch's position in one partition.
 *
 * @param topicId the topic's id at the start; the offsets are invalid in a topic recreated under the same name
 * @param leaderEpoch the leader epoch of {@code offset}; negative if it is not known yet, or {@link #WITHOUT_EPOCHS}
 * @param clientOffset the position last sent to the client; there are no records for it between that and {@code offset}
 * @param end the offset to stop at, or {@link Long#MAX_VALUE}
 */
record FetchPosition(
        TopicPartition partition,
        TopicId topicId,
        long offset,
        int leaderEpoch,
        long clientOffset,
        long end,
        Isolation isolation,
        RecordForm form) {

    /** For a client that has not set {@code Start.leader_epoch}. No leader has a later epoch, so its position is never moved back. */
    static final int WITHOUT_EPOCHS = Integer.MAX_VALUE;

    private static final long NOT_SENT = -1;

    /** A position of a client that has not set {@code Start.leader_epoch}. */
    FetchPosition(
            TopicPartition partition, TopicId topicId, long offset, long end, Isolation isolation, RecordForm form) {
        this(partition, topicId, offset, WITHOUT_EPOCHS, offset, end, isolation, form);
    }

    FetchPosition at(long newOffset) {
        return new FetchPosition(partition, topicId, newOffset, leaderEpoch, clientOffset, end, isolation, form);
    }

    /**
     * Returns this position in the leader's epoch, which the next response tells the client. If the log has lost records that the reader
     * had passed, that is the end of the position's epoch.
     */
    FetchPosition inEpochOf(PartitionView leader) throws IOException {
        LogReader log = leader.log();
        if (leaderEpoch >= leader.leaderEpoch() || log == null) return this;
        if (leaderEpoch < 0 && offset > leader.highWatermark()) return this;
        long epochEnd = leaderEpoch < 0
                ? offset
                : Math.max(
                        leader.logStartOffset(),
                        log.exactEndOffsetForEpoch(leaderEpoch).endOffset());
        return new FetchPosition(
                partition, topicId, Math.min(offset, epochEnd), leader.leaderEpoch(), NOT_SENT, end, isolation, form);
    }

    /** This position after it was sent to the client. */
    FetchPosition answered() {
        return new FetchPosition(partition, topicId, offset, leaderEpoch, offset, end, isolation, form);
    }

    boolean isAtEnd() {
        return offset >= end;
    }
}
