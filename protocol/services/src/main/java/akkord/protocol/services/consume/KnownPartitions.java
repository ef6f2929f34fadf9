package akkord.protocol.services.consume;

import akkord.protocol.domain.TopicPartition;
import akkord.protocol.group.GroupReply.KnownOffset;
import akkord.protocol.metadata.MetadataImage;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The partitions that a group knew before its members rejoined. A partition added since is read from its start,
 * whatever the group's start position for new topics, because records may have been written before the group noticed
 * it.
 *
 * @param last by topic, the highest partition with a committed offset; partitions are numbered in order of creation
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

    /** Whether the offset belongs to the current topic, not to a deleted one with the same name. */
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
