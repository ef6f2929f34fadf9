package akkord.actors.group.core;

import akkord.protocol.domain.RequestNumber;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.metadata.MetadataImage;
import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * How far a group has come in a partition.
 *
 * @param topicId of the topic that was meant, in case another one gets its name; ZERO: not known
 * @param leaderEpoch of the record before {@code offset}; -1: not known
 * @param metadata the member's own note
 * @param expiresMillis when it is to be forgotten, where the client said so; -1: as the group's settings say
 * @param topicSeenVersion the version of a metadata image that had the topic; 0 if the coordinator had none, or was an older build
 * @param number of the request that committed it; null if that had none
 */
public record CommittedOffset(
        TopicPartition partition,
        TopicId topicId,
        long offset,
        int leaderEpoch,
        String metadata,
        long committedMillis,
        long expiresMillis,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) long topicSeenVersion,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable RequestNumber number) {

    /** How long after a commit the coordinator's node may still be waiting for the image that has the topic. */
    private static final long METADATA_LAG_MAX_MILLIS = 60_000;

    /** Whether the topic was deleted. That {@code image} lacks it is not enough: the image may be older than the topic. */
    boolean isOfDeletedTopic(MetadataImage image, long nowMillis) {
        if (topicId.equals(TopicId.ZERO)
                || image.clusterId().isEmpty()
                || image.topicNames().containsKey(topicId)) return false;
        return topicSeenVersion > 0
                ? image.version() > topicSeenVersion
                : nowMillis - committedMillis > METADATA_LAG_MAX_MILLIS;
    }
}
