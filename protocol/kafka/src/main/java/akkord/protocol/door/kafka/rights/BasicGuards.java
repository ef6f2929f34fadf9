package akkord.protocol.door.kafka.rights;

import akkord.protocol.security.Operation;
import akkord.protocol.security.Resource;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The words that the rows of {@link RequestRights} are written in. */
final class BasicGuards {
    private BasicGuards() {}

    static <Q> Guard<Q> nothing() {
        return (inspection, request) -> {};
    }

    static <Q> Guard<Q> cluster(Operation needed) {
        return (inspection, request) -> inspection.rights().require(needed, Resource.CLUSTER);
    }

    /** The operation on the cluster is enough. */
    static <Q> Guard<Q> clusterOr(Operation enough, Guard<Q> otherwise) {
        return (inspection, request) -> {
            // looked at first without an audit line: that it is missing refuses nothing
            if (inspection.rights().allows(enough, Resource.CLUSTER))
                inspection.rights().require(enough, Resource.CLUSTER);
            else otherwise.check(inspection, request);
        };
    }

    /** @param name may give null, which its handler refuses */
    static <Q> Guard<Q> group(Operation needed, Function<Q, String> name) {
        return (inspection, request) -> inspection
                .rights()
                .require(needed, Resource.group(Objects.requireNonNullElse(name.apply(request), "")));
    }

    static <Q> Guard<Q> transaction(Operation needed, Function<Q, String> id) {
        return (inspection, request) ->
                inspection.rights().require(needed, Resource.transactionalId(id.apply(request)));
    }

    /** One forbidden topic refuses the whole request. */
    static <Q> Guard<Q> allTopics(Operation needed, Function<Q, @Nullable List<String>> names) {
        return (inspection, request) -> {
            List<String> topics = names.apply(request);
            if (topics != null) topics.forEach(topic -> inspection.rights().require(needed, Resource.topic(topic)));
        };
    }

    /** On each resource that the request names; the others are served. */
    static <Q> Guard<Q> each(Operation needed, Guard.OfParts<Q> parts) {
        return (inspection, request) -> parts.check(inspection, needed, request);
    }

    /** On each resource that the answer names; the others are left out. */
    static <Q> Guard<Q> shown(Operation needed, Guard.OfParts<Q> parts) {
        return each(needed, parts);
    }

    /**
     * On each topic, asked by the handler through {@code Call.mayUse}: only it knows the topics of a session or of a page, and a
     * fetch that has waited must ask again.
     */
    static <Q> Guard<Q> eachTopicInHandler(Operation needed) {
        return (inspection, request) -> inspection.leaveTopicsToHandler(needed);
    }
}
