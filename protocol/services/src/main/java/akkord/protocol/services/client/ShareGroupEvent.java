package akkord.protocol.services.client;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.share.AckType;
import java.time.Duration;
import java.util.Optional;

/** An event of a queue's consumer. */
public sealed interface ShareGroupEvent {

    /**
     * A record that is locked for this consumer.
     *
     * @param count how often the record has been delivered, including this time
     * @param lockTimeout after this time the record is delivered again, unless it is acknowledged or its lock is renewed
     * @param leaderEpoch in which the record was written
     */
    record Delivery(TopicPartition partition, LogRecord record, int count, Duration lockTimeout, int leaderEpoch)
            implements ShareGroupEvent {

        public Acknowledgement acknowledgement(AckType type) {
            return new Acknowledgement(partition, record.offset(), record.offset(), type);
        }
    }

    /**
     * The response to one list of acknowledgements. Confirmations come in the order of the lists.
     *
     * @param refusal empty if all were persisted
     */
    record Confirmation(Optional<String> refusal) implements ShareGroupEvent {}
}
