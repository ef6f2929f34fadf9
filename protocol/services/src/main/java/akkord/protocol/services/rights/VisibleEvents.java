package akkord.protocol.services.rights;

import akkord.protocol.grpc.v1.ClusterEvent;
import akkord.protocol.security.Operation;
import akkord.protocol.security.Resource;
import akkord.protocol.security.ResourcePattern;
import akkord.protocol.security.ResourceType;
import akkord.protocol.security.Rights;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Filters the cluster log for a caller. Its free text may name any topic, so a kind not listed here is shown only to
 * callers that may describe all topics, and only if none of its words is a topic denied to them.
 */
final class VisibleEvents {
    /** These name no topic but the one in their details. */
    private static final Set<String> PLAIN_KINDS = Set.of(
            "cluster-formed",
            "controller-moved",
            "node-joined",
            "node-left",
            "node-back",
            "node-status",
            "node-changed",
            "node-unregistered",
            "node-cut-off",
            "voter-added",
            "voter-removed",
            "voters-not-spread",
            "topic-created",
            "topic-deleted",
            "partitions-added");

    private static final Map<String, ResourceType> SUBJECTS = Map.of(
            "topic", ResourceType.TOPIC, "group", ResourceType.GROUP, "transactionalId", ResourceType.TRANSACTIONAL_ID);
    private static final Pattern WORD = Pattern.compile("[A-Za-z0-9._-]+");

    private VisibleEvents() {}

    static @Nullable ClusterEvent event(Rights rights, ClusterEvent event) {
        for (Map.Entry<String, String> detail : event.getDetailsMap().entrySet()) {
            ResourceType type = SUBJECTS.get(detail.getKey());
            if (type == null) continue;
            Resource subject = new Resource(type, detail.getValue());
            if (!rights.sees(subject)) return null;
            if (event.getKind().equals("config-changed") && !rights.allows(Operation.DESCRIBE_CONFIGS, subject))
                return null;
        }
        boolean visible = PLAIN_KINDS.contains(event.getKind())
                || mayRead(
                        rights, event.getMessage() + " " + event.getDetailsMap().values());
        return visible ? event : null;
    }

    static boolean mayRead(Rights rights, String text) {
        return rights.sees(Resource.topic(ResourcePattern.WILDCARD))
                && WORD.matcher(text).results().allMatch(word -> maySee(rights, word.group()));
    }

    /** A topic's name may be followed by a partition's number, or by a full stop. */
    private static boolean maySee(Rights rights, String word) {
        for (int end = 1; end <= word.length(); end++) {
            boolean mayEnd = end == word.length() || word.charAt(end) == '-' || word.charAt(end) == '.';
            if (mayEnd && !rights.sees(Resource.topic(word.substring(0, end)))) return false;
        }
        return true;
    }
}
