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

/** What a request commits: of the topics there are, each partition answered for itself. */
final class RequestedOffsets {

    private final MetadataImage image;
    private final boolean byId;
    private final List<OffsetToCommit> offsets = new ArrayList<>();
    private final List<Place> places = new ArrayList<>();

    /** Where the answer to one offset goes. */
    @FunctionalInterface
    interface Place {
        void answer(short errorCode);
    }

    /** What each refusal is called in the version of the request. */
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

    /** Answers at once where there is no such partition. @param retentionMillis -1: as the node is set */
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

    /** Those that have not been answered. */
    List<OffsetToCommit> offsets() {
        return offsets;
    }

    /** @param refusals by the place of the offset in {@link #offsets} */
    void answer(List<@Nullable Refusal> refusals, Codes codes) {
        for (int i = 0; i < places.size(); i++) places.get(i).answer(codes.of(refusals.get(i)));
    }

    void answerAll(short errorCode) {
        for (Place place : places) place.answer(errorCode);
    }
}
