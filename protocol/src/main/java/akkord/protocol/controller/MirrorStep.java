package akkord.protocol.controller;

import akkord.protocol.domain.TopicId;
import akkord.protocol.metadata.MirroredTopic;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;

/** One change of a topic's {@link MirroredTopic}. A step that is outdated changes nothing. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "step")
@JsonSubTypes({
    @JsonSubTypes.Type(value = MirrorStep.Adopt.class, name = "adopt"),
    @JsonSubTypes.Type(value = MirrorStep.StopPartition.class, name = "stop"),
    @JsonSubTypes.Type(value = MirrorStep.Retry.class, name = "retry"),
    @JsonSubTypes.Type(value = MirrorStep.Discard.class, name = "discard"),
    @JsonSubTypes.Type(value = MirrorStep.RequireAudit.class, name = "audit"),
    @JsonSubTypes.Type(value = MirrorStep.Realigned.class, name = "realigned"),
    @JsonSubTypes.Type(value = MirrorStep.Seal.class, name = "seal"),
    @JsonSubTypes.Type(value = MirrorStep.Release.class, name = "release")
})
public sealed interface MirrorStep {

    TopicId topic();

    /** Makes an existing topic read-only, and begins new leader epochs, in which only the mirror writes. */
    record Adopt(TopicId topic, TopicId sourceId, long nowMillis) implements MirrorStep {}

    record StopPartition(TopicId topic, int partition, int leaderEpoch, MirroredTopic.Stop stop)
            implements MirrorStep {}

    /** The stopped partitions compare themselves with the source again. */
    record Retry(TopicId topic) implements MirrorStep {}

    /** Like {@link Retry}, and they may discard the records in which they differ. */
    record Discard(TopicId topic) implements MirrorStep {}

    /** Adds the partition to {@link MirroredTopic#unaudited}. */
    record RequireAudit(TopicId topic, int partition, int leaderEpoch) implements MirrorStep {}

    /**
     * A discarding, unconfirmed or unaudited partition agrees with the source. It gets a new leader epoch, since its log may have been
     * truncated.
     */
    record Realigned(TopicId topic, int partition, int leaderEpoch) implements MirrorStep {}

    /** Begins the promotion. */
    record Seal(TopicId topic) implements MirrorStep {}

    /** Ends the promotion, once no partition has an open transaction. */
    record Release(TopicId topic) implements MirrorStep {}
}
