package akkord.actors.group.core.consumer;

import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The input of an assignor.
 *
 * @param members by member id
 * @param partitions the partition count of each subscribed topic
 * @param racks the racks of members and replicas; only a preference
 */
public record AssignmentTask(
        SortedMap<String, Candidate> members, SortedMap<TopicId, Integer> partitions, Racks racks) {

    /** @param has the member's previous target assignment */
    public record Candidate(@Nullable String instanceId, Set<TopicId> topics, Set<TopicIdPartition> has) {}

    /** A task without rack information. */
    public static AssignmentTask of(Map<String, Candidate> members, Map<TopicId, Integer> partitions) {
        return of(members, partitions, Racks.UNKNOWN);
    }

    public static AssignmentTask of(Map<String, Candidate> members, Map<TopicId, Integer> partitions, Racks racks) {
        return new AssignmentTask(new TreeMap<>(members), inOrder(partitions), racks);
    }

    /** All partitions, sorted. */
    public SortedSet<TopicIdPartition> all() {
        SortedSet<TopicIdPartition> all = new TreeSet<>();
        partitions.forEach((topic, count) -> {
            for (int partition = 0; partition < count; partition++) all.add(new TopicIdPartition(topic, partition));
        });
        return all;
    }

    /** Whether all members subscribe to the same topics. */
    public boolean uniform() {
        return members.values().stream().map(Candidate::topics).distinct().count() <= 1;
    }

    private static SortedMap<TopicId, Integer> inOrder(Map<TopicId, Integer> partitions) {
        SortedMap<TopicId, Integer> ordered =
                new TreeMap<>(Comparator.comparingLong(TopicId::high).thenComparingLong(TopicId::low));
        ordered.putAll(partitions);
        return ordered;
    }
}
