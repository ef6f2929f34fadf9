package akkord.actors.group.core.consumer;

import akkord.actors.group.core.consumer.AssignmentTask.Candidate;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.group.TopicIdPartitions;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.TopicImage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Resolves a group's subscriptions to existing topics, and detects changes since the last target assignment. */
public final class WantedTopics {

    private final Subscriptions subscriptions = new Subscriptions();

    /** The last image checked. Images are immutable, so it is compared by identity. */
    private @Nullable MetadataImage seen;

    /** Evicts cached regex matches after a change of members. */
    public void membersChanged(Collection<MemberProfile> members) {
        subscriptions.keepOnly(members);
    }

    /**
     * Whether the image is unchecked and not older than the target. A coordinator that has just moved may have older
     * metadata than its predecessor.
     */
    public boolean isNewImage(MetadataImage image, ConsumerTarget former) {
        if (image == seen || image.version() < former.metadataVersion()) return false;
        seen = image;
        return true;
    }

    /** The subscribed topics that exist, by name. */
    public SortedMap<String, SubscribedTopic> of(
            Collection<MemberProfile> members, ConsumerTarget former, MetadataImage image) {
        Map<String, SubscribedTopic> known =
                image.version() < former.metadataVersion() ? byName(former.topics()) : Map.of();
        Set<String> names = new HashSet<>();
        for (MemberProfile member : members) names.addAll(subscriptions.topics(member, image));
        SortedMap<String, SubscribedTopic> wanted = new TreeMap<>();
        for (String name : names) {
            SubscribedTopic topic = known.containsKey(name) ? known.get(name) : topic(name, image);
            if (topic != null) wanted.put(name, topic);
        }
        return wanted;
    }

    private static @Nullable SubscribedTopic topic(String name, MetadataImage image) {
        TopicImage topic = image.topic(name).orElse(null);
        return topic == null
                ? null
                : new SubscribedTopic(name, topic.id(), topic.partitions().size());
    }

    /** A description of each changed topic; empty if none has changed. */
    public static List<String> changes(ConsumerTarget former, SortedMap<String, SubscribedTopic> now) {
        return changes(former.topics(), now);
    }

    /** See {@link #changes(ConsumerTarget, SortedMap)}. */
    public static List<String> changes(List<SubscribedTopic> former, SortedMap<String, SubscribedTopic> now) {
        List<String> changes = new ArrayList<>();
        Map<String, SubscribedTopic> before = byName(former);
        now.forEach((name, topic) -> {
            SubscribedTopic was = before.remove(name);
            if (was == null) changes.add("topic " + name + " is there now");
            else if (!was.id().equals(topic.id())) changes.add("topic " + name + " was made anew");
            else if (was.partitions() != topic.partitions())
                changes.add("topic " + name + " has " + topic.partitions() + " partitions, not " + was.partitions());
        });
        before.keySet().forEach(name -> changes.add("topic " + name + " is gone"));
        return changes;
    }

    private static Map<String, SubscribedTopic> byName(List<SubscribedTopic> all) {
        Map<String, SubscribedTopic> topics = new TreeMap<>();
        all.forEach(topic -> topics.put(topic.name(), topic));
        return topics;
    }

    /** The assignor's input for a member whose previous target assignment is {@code has}. */
    public Candidate candidate(
            MemberProfile member,
            @Nullable String instanceId,
            List<TopicIdPartitions> has,
            SortedMap<String, SubscribedTopic> wanted,
            MetadataImage image) {
        Set<TopicId> topics = subscriptions.topics(member, image).stream()
                .map(wanted::get)
                .filter(Objects::nonNull)
                .map(SubscribedTopic::id)
                .collect(Collectors.toSet());
        Set<TopicIdPartition> had = TopicIdPartitions.each(has);
        return new Candidate(instanceId, topics, had);
    }

    public static AssignmentTask task(
            Map<String, Candidate> members, SortedMap<String, SubscribedTopic> wanted, Racks racks) {
        Map<TopicId, Integer> partitions = new HashMap<>();
        wanted.values().forEach(topic -> partitions.put(topic.id(), topic.partitions()));
        return AssignmentTask.of(members, partitions, racks);
    }
}
