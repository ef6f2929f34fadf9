package akkord.protocol.door.kafka.rights;

import akkord.protocol.security.Operation;
import akkord.protocol.security.Resource;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The guards from which the rows of {@link RequestRights} are composed. */
final class BasicGuards {
    private BasicGuards() {}

    static <Q> Guard<Q> nothing() {
        return (inspection, request) -> {};
    }

    static <Q> Guard<Q> cluster(Operation needed) {
        return (inspection, request) -> inspection.rights().require(needed, Resource.CLUSTER);
    }

    /** Passes if the caller has {@code enough} on the cluster; otherwise applies {@code otherwise}. */
    static <Q> Guard<Q> clusterOr(Operation enough, Guard<Q> otherwise) {
        return (inspection, request) -> {
            // Check without auditing first: lacking this right does not deny the request.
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

    /** Checks each resource in the request and serves the allowed ones. */
    static <Q> Guard<Q> each(Operation needed, Guard.OfParts<Q> parts) {
        return (inspection, request) -> parts.check(inspection, needed, request);
    }

    /** Checks each resource in the response and omits the denied ones. */
    static <Q> Guard<Q> shown(Operation needed, Guard.OfParts<Q> parts) {
        return each(needed, parts);
    }

    /**
     * Lets the handler check each topic through {@code Call.mayUse}: only the handler knows the topics of a session or
     * a page, and a fetch must check again after waiting.
     */
    static <Q> Guard<Q> eachTopicInHandler(Operation needed) {
        return (inspection, request) -> inspection.leaveTopicsToHandler(needed);
    }
}
