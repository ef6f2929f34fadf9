package akkord.protocol.door.kafka.produce;

import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.partition.Acks;
import akkord.protocol.transaction.TransactionalProducer;
import org.jspecify.annotations.Nullable;

/**
 * The destination and terms of one partition's batch.
 *
 * @param name the topic's name; null if the topic id is unknown
 * @param id null if the request names topics by name
 * @param deadlineMillis until when the client waits for replication
 * @param transaction used only if the batch is marked as transactional
 */
record ProduceTarget(
        Place place,
        @Nullable String name,
        @Nullable TopicId id,
        Acks acks,
        long deadlineMillis,
        @Nullable TransactionalProducer transaction) {

    /** A partition as requests of this connection name it: by name (id zero) or by id (name empty). */
    record Place(String topic, TopicId id, int partition) {}

    /** Null where there is no such topic. */
    @Nullable
    TopicPartition partition() {
        return name == null ? null : new TopicPartition(name, place.partition());
    }
}
