package akkord.actors.group.core.streams;

import akkord.actors.group.core.consumer.SubscribedTopic;
import akkord.protocol.group.streams.StreamsStatus;
import akkord.protocol.group.streams.Tasks;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A target assignment of tasks.
 *
 * @param epoch the group epoch, which increases with every target
 * @param metadataVersion of the metadata image that it was computed from
 * @param topics the existing source and internal topics, sorted by name
 * @param problem why the application cannot run with these topics; null if it can
 * @param tasks the task count by subtopology
 * @param members the tasks of each member, by member id; a missing member waits for the next target
 */
public record StreamsTarget(
        int epoch,
        long metadataVersion,
        List<SubscribedTopic> topics,
        @Nullable StreamsStatus problem,
        Map<String, Integer> tasks,
        SharingRules rules,
        Map<String, Tasks> members) {

    /** The target of a group that has never had members. */
    public static final StreamsTarget NONE =
            new StreamsTarget(0, 0, List.of(), null, Map.of(), SharingRules.PLAIN, Map.of());

    public StreamsTarget {
        topics = List.copyOf(topics);
        tasks = Map.copyOf(tasks);
        members = Map.copyOf(members);
    }

    public Tasks of(String memberId) {
        return members.getOrDefault(memberId, Tasks.NONE);
    }

    public StreamsTarget withMembers(Map<String, Tasks> others) {
        return new StreamsTarget(epoch, metadataVersion, topics, problem, tasks, rules, others);
    }
}
