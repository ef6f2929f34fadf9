package akkord.protocol.door.kafka.group;

import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.kafka.handler.Ids;
import akkord.protocol.group.GroupRequest.OffsetToCommit;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** The offsets of a commit request, checked against the metadata. Each partition gets its own error code. */
final class RequestedOffsets {

    private final MetadataImage image;
    private final boolean byId;
    private final List<OffsetToCommit> offsets = new ArrayList<>();
    private final List<Place> places = new ArrayList<>();

    /** Sets the error code of one offset's entry in the response. */
    @FunctionalInterface
    interface Place {
        void answer(short errorCode);
    }

    /** Maps a refusal to an error code of the request's version. */
    @FunctionalInterface
    interface Codes {
        short of(@Nullable Refusal why);
    }

    /** @param byId whether topics are named by their ids */
    RequestedOffsets(MetadataImage image, boolean byId) {
        this.image = image;
        this.byId = byId;
    }

    /** @return null: there is no such topic */
    @Nullable
    TopicImage topic(String name, Uuid id) {
        Optional<TopicImage> found = byId ? image.topic(Ids.ours(id)) : image.topic(name);
        return found.orElse(null);
    }

    /**
     * Adds an offset, or sets its error at once if the partition is unknown.
     *
     * @param retentionMillis -1 for the node's default
     */
    void add(
            @Nullable TopicImage topic,
            int partition,
            long offset,
            int leaderEpoch,
            @Nullable String metadata,
            long retentionMillis,
            Place place) {
        if (topic == null) place.answer((byId ? Errors.UNKNOWN_TOPIC_ID : Errors.UNKNOWN_TOPIC_OR_PARTITION).code());
        else if (partition < 0 || partition >= topic.partitions().size())
            place.answer(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
        else {
            offsets.add(new OffsetToCommit(
                    new TopicPartition(topic.name(), partition),
                    topic.id(),
                    offset,
                    leaderEpoch,
                    metadata == null ? "" : metadata,
                    retentionMillis));
            places.add(place);
        }
    }

    /** The offsets of known partitions, to be committed. */
    List<OffsetToCommit> offsets() {
        return offsets;
    }

    /** @param refusals in the order of {@link #offsets} */
    void answer(List<@Nullable Refusal> refusals, Codes codes) {
        for (int i = 0; i < places.size(); i++) places.get(i).answer(codes.of(refusals.get(i)));
    }

    void answerAll(short errorCode) {
        for (Place place : places) place.answer(errorCode);
    }
}
