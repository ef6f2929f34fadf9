package akkord.actors.group.core;

import akkord.protocol.domain.RequestNumber;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.metadata.MetadataImage;
import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * A group's committed offset in one partition.
 *
 * @param topicId tells the topic from a later one with the same name; ZERO if unknown
 * @param leaderEpoch of the record before {@code offset}; -1 if unknown
 * @param metadata the client's metadata string
 * @param expiresMillis the expiry time that the client requested; -1 to use the group's settings
 * @param topicSeenVersion the version of a metadata image that had the topic; 0 if the coordinator had none, or was an
 *     older build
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
