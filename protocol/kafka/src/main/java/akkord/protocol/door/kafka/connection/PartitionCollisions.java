package akkord.protocol.door.kafka.connection;

import akkord.protocol.domain.HashCollisions;
import java.nio.ByteBuffer;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ByteBufferAccessor;

/**
 * Reads a request for Kafka's request classes, which build the error responses. Some of them keep partitions in hash tables, and different
 * topics can have partitions of one hash code. So each number counts in {@link HashCollisions} as a partition of the topic before it.
 */
final class PartitionCollisions extends ByteBufferAccessor {

    private final HashCollisions collisions = new HashCollisions();
    private String topic = "";
    private Uuid topicId = Uuid.ZERO_UUID;

    PartitionCollisions(ByteBuffer bytes) {
        super(bytes);
    }

    @Override
    public String readString(int length) {
        topic = super.readString(length);
        return topic;
    }

    @Override
    public Uuid readUuid() {
        topicId = super.readUuid();
        return topicId;
    }

    @Override
    public int readInt() {
        int number = super.readInt();
        collisions.count(new TopicIdPartition(topicId, number, topic));
        return number;
    }
}
