package akkord.protocol.door.kafka.produce;

import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.partition.Acks;
import akkord.protocol.transaction.TransactionalProducer;
import org.jspecify.annotations.Nullable;

/**
 * Where and how one partition's batch goes.
 *
 * @param name of the topic; null when there is none with the id that was given
 * @param id null where the client names topics
 * @param deadlineMillis until when the client waits for all replicas
 * @param transaction that the batch belongs to if it says that it belongs to one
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
