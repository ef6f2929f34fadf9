package akkord.protocol.services.consume;

import akkord.protocol.domain.TopicPartition;
import akkord.protocol.group.GroupReply.KnownOffset;
import akkord.protocol.metadata.MetadataImage;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Which partitions a group knew before its members joined anew. One that its topic got since is read from its start, wherever
 * the group begins in topics that it has never read: records may have been written before anybody saw that it is there.
 *
 * @param last by topic: the highest partition of which something is committed, since they are numbered as they come
 */
record KnownPartitions(Map<String, Integer> last) {

    static final KnownPartitions NONE = new KnownPartitions(Map.of());

    /** For a member that commits no start, so that commits do not tell which partitions there were: all that exist now. */
    static KnownPartitions existing(Collection<String> topics, MetadataImage image) {
        Map<String, Integer> all = new HashMap<>();
        for (String name : topics)
            image.topic(name)
                    .ifPresent(topic -> all.put(name, topic.partitions().size() - 1));
        return new KnownPartitions(all);
    }

    KnownPartitions with(List<KnownOffset> committed, MetadataImage image) {
        Map<String, Integer> all = new HashMap<>(last);
        for (KnownOffset offset : committed)
            if (counts(offset, image))
                all.merge(offset.partition().topic(), offset.partition().partition(), Math::max);
        return new KnownPartitions(all);
    }

    /** Whether it is of the topic that is there now, and of none before it with the same name. */
    static boolean counts(KnownOffset offset, MetadataImage image) {
        return offset.offset() >= 0
                && image.topic(offset.partition().topic())
                        .filter(topic -> topic.id().equals(offset.topicId()))
                        .isPresent();
    }

    boolean isNew(TopicPartition partition) {
        Integer highest = last.get(partition.topic());
        return highest != null && partition.partition() > highest;
    }
}
