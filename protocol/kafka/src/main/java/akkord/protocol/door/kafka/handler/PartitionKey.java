package akkord.protocol.door.kafka.handler;

import akkord.protocol.domain.TopicId;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.TopicImage;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;

/** A partition as a fetch names it: by name (id zero) or by id (name empty). Ordered, so that hash tables stay fast when hash codes collide. */
public record PartitionKey(String topic, TopicId id, int partition) implements Comparable<PartitionKey> {

    private static final Comparator<PartitionKey> ORDER = Comparator.comparingInt(PartitionKey::partition)
            .thenComparing(PartitionKey::topic)
            .thenComparingLong(key -> key.id.high())
            .thenComparingLong(key -> key.id.low());

    @Override
    public int compareTo(PartitionKey other) {
        return ORDER.compare(this, other);
    }

    public static PartitionKey of(FetchTopic topic, int partition) {
        return new PartitionKey(topic.topic(), Ids.ours(topic.topicId()), partition);
    }

    /** By id. */
    public static PartitionKey of(Uuid topic, int partition) {
        return new PartitionKey("", Ids.ours(topic), partition);
    }

    /** The name of its topic, if that exists. */
    public Optional<String> topicName(MetadataImage image) {
        return (topic.isEmpty() ? image.topic(id) : image.topic(topic)).map(TopicImage::name);
    }

    /** The entry of its topic in {@code response}; partitions of one topic that follow each other share it. */
    public FetchableTopicResponse topicIn(FetchResponseData response) {
        List<FetchableTopicResponse> topics = response.responses();
        FetchableTopicResponse last = topics.isEmpty() ? null : topics.get(topics.size() - 1);
        if (last != null
                && last.topic().equals(topic)
                && Ids.ours(last.topicId()).equals(id)) return last;
        FetchableTopicResponse next =
                new FetchableTopicResponse().setTopic(topic).setTopicId(Ids.wire(id));
        topics.add(next);
        return next;
    }
}
