package akkord.protocol.services.fetch;

import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;

/**
 * Where a fetch stands in one partition.
 *
 * @param topicId of the topic it began in: its offsets mean nothing in another of the same name
 * @param clientOffset where its client thinks that it stands: between that and {@code offset} there is nothing for it
 * @param end the offset to stop at, {@link Long#MAX_VALUE} for never
 */
record FetchPosition(
        TopicPartition partition, TopicId topicId, long offset, long clientOffset, long end, Isolation isolation) {

    FetchPosition at(long newOffset) {
        return new FetchPosition(partition, topicId, newOffset, clientOffset, end, isolation);
    }

    /** The client has been told. */
    FetchPosition answered() {
        return new FetchPosition(partition, topicId, offset, offset, end, isolation);
    }

    boolean isAtEnd() {
        return offset >= end;
    }
}
