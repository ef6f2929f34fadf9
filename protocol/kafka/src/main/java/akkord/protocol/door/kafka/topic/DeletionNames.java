package akkord.protocol.door.kafka.topic;

import akkord.protocol.controller.ControllerCommand.TopicRef;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicId;
import akkord.protocol.door.kafka.handler.Timeouts;
import akkord.protocol.metadata.InternalTopics;
import akkord.protocol.metadata.MetadataImage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The topics that one request wants deleted, by name or by id: each may be named once, in one way. */
final class DeletionNames {

    private final MetadataImage image;

    /** Sorted, because different pairs of a name and an id can have equal hash codes. */
    private final Map<TopicRef, Integer> times =
            new TreeMap<>(Comparator.comparing(TopicRef::name, Comparator.<String>nullsFirst(Comparator.naturalOrder()))
                    .thenComparing(ref -> String.valueOf(ref.id())));

    private final List<TopicRef> once;

    DeletionNames(List<TopicRef> refs, MetadataImage image) {
        this.image = image;
        List<TopicRef> distinct = new ArrayList<>();
        for (TopicRef ref : refs) if (times.merge(ref, 1, Integer::sum) == 1) distinct.add(ref);
        this.once = distinct.stream().filter(ref -> !isNamedToo(ref)).toList();
    }

    /** The distinct topics in request order, without the ids of topics that are also given by name. */
    List<TopicRef> once() {
        return once;
    }

    private boolean isNamedToo(TopicRef ref) {
        TopicId id = ref.id();
        if (id == null || ref.name() != null) return false;
        return image.topic(id)
                .filter(topic -> times.containsKey(new TopicRef(topic.name(), null)))
                .isPresent();
    }

    /** Why the deletion is refused before it reaches the controller, or null. */
    @Nullable
    Refusal problem(TopicRef ref, int timeoutMillis, @Nullable String clientId) {
        String name = ref.name();
        if (name == null && ref.id() == null) return invalid("neither a topic's name nor its id is given");
        if (name != null && ref.id() != null) return invalid("both a topic's name and its id are given");
        if (times.getOrDefault(ref, 0) > 1)
            return invalid(name == null ? "the topic's id is given twice" : "the topic is named twice");
        if (name != null && isGivenById(name)) return invalid("the topic is given by its name and by its id");
        if (ref.id() != null && image.topic(ref.id()).isEmpty())
            return new Refusal(ErrorCode.UNKNOWN_TOPIC_ID, "there is no topic with this id");
        try {
            Timeouts.check(timeoutMillis);
            InternalTopics.checkChange(
                    image, name != null ? name : image.topicNames().getOrDefault(ref.id(), ""), clientId);
            return null;
        } catch (RefusedException refused) {
            return refused.refusal();
        }
    }

    private boolean isGivenById(String name) {
        return image.topic(name)
                .filter(topic -> times.containsKey(new TopicRef(null, topic.id())))
                .isPresent();
    }

    private static Refusal invalid(String what) {
        return new Refusal(ErrorCode.INVALID_REQUEST, what);
    }
}
