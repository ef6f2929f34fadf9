package akkord.actors.group.core.consumer;

import akkord.protocol.domain.TopicId;
import akkord.protocol.metadata.InternalTopics;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.queue.Ownership;
import akkord.protocol.security.Resource;
import akkord.protocol.security.Rights;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Resolves subscriptions to topic names. Regex matches are cached until a topic is created or deleted. */
public final class Subscriptions {

    private final Map<String, Set<String>> matches = new HashMap<>();
    private Map<TopicId, String> matchedOf = Map.of();

    /** Why the regex is invalid; null if it is valid. */
    public static @Nullable String problem(String regex) {
        return TopicRegex.problem(regex);
    }

    /** The member's subscribed topic names. Some of the topics may not exist. */
    public Set<String> topics(MemberProfile member, MetadataImage image) {
        Set<String> topics = new TreeSet<>(member.topics());
        if (member.regex().isEmpty()) return topics;
        Rights rights = Rights.of(member.subject(), image.security().acls());
        for (String topic : matching(member.regex(), image))
            if (rights.sees(Ownership.resolve(Resource.topic(topic), image))) topics.add(topic);
        return topics;
    }

    private Set<String> matching(String regex, MetadataImage image) {
        Map<TopicId, String> topics = image.topicNames();
        if (!topics.equals(matchedOf)) matches.clear();
        matchedOf = topics;
        return matches.computeIfAbsent(regex, expression -> matched(new TopicRegex(expression), image));
    }

    private static Set<String> matched(TopicRegex regex, MetadataImage image) {
        return image.topics().values().stream()
                .filter(topic -> !InternalTopics.includes(topic))
                .map(TopicImage::name)
                .filter(regex::matches)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Evicts the regexes that none of these members uses. */
    public void keepOnly(Collection<MemberProfile> members) {
        Set<String> used = new HashSet<>();
        members.forEach(member -> used.add(member.regex()));
        matches.keySet().retainAll(used);
    }
}
