package akkord.protocol.services.fetch;

import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;

/**
 * A fetch's position in one partition.
 *
 * @param topicId the topic's id at the start; the offsets are invalid in a topic recreated under the same name
 * @param clientOffset the position last sent to the client; there are no records for it between that and {@code offset}
 * @param end the offset to stop at, or {@link Long#MAX_VALUE}
 */
record FetchPosition(
        TopicPartition partition,
        TopicId topicId,
        long offset,
        long clientOffset,
        long end,
        Isolation isolation,
        RecordForm form) {

    FetchPosition at(long newOffset) {
        return new FetchPosition(partition, topicId, newOffset, clientOffset, end, isolation, form);
    }

    /** This position after it was sent to the client. */
    FetchPosition answered() {
        return new FetchPosition(partition, topicId, offset, offset, end, isolation, form);
    }

    boolean isAtEnd() {
        return offset >= end;
    }
}
