package akkord.protocol.group;

import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.group.streams.Endpoint;
import akkord.protocol.group.streams.Subtopology;
import akkord.protocol.group.streams.TaskIds;
import akkord.protocol.group.streams.TaskOffset;
import akkord.protocol.group.streams.Tasks;
import akkord.protocol.group.streams.Topology;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The description of a streams group.
 *
 * @param why GROUP_ID_NOT_FOUND also if the group has another type
 * @param epoch the group epoch
 * @param assignmentEpoch the epoch of the last task assignment
 * @param topology with the actual or planned partition counts of its internal topics; null if none is known
 */
public record StreamsDescribed(
        @Nullable Refusal why,
        GroupPhase phase,
        int epoch,
        int assignmentEpoch,
        @Nullable Topology topology,
        String assignor,
        List<Member> members)
        implements GroupMessage {

    public static StreamsDescribed refused(Refusal why) {
        return new StreamsDescribed(why, GroupPhase.DEAD, 0, 0, null, "", List.of());
    }

    /**
     * The partitions that the member's active tasks read.
     *
     * @param partitions returns a topic's partition count; 0 if it does not exist
     */
    public List<TopicPartition> readBy(Member member, ToIntFunction<String> partitions) {
        if (topology == null) return List.of();
        List<TopicPartition> read = new ArrayList<>();
        for (Subtopology part : topology.subtopologies())
            for (TaskIds tasks : member.assigned().active())
                if (tasks.subtopology().equals(part.id()))
                    for (String topic : part.reads())
                        tasks.partitions().stream()
                                .filter(partition -> partition < partitions.applyAsInt(topic))
                                .forEach(partition -> read.add(new TopicPartition(topic, partition)));
        return read;
    }

    /**
     * @param assigned the tasks that the member runs, including those it must revoke
     * @param target its target assignment
     */
    public record Member(
            String memberId,
            @Nullable String instanceId,
            @Nullable String rackId,
            int memberEpoch,
            String clientId,
            String clientHost,
            int topologyEpoch,
            String processId,
            @Nullable Endpoint endpoint,
            Map<String, String> clientTags,
            List<TaskOffset> offsets,
            List<TaskOffset> endOffsets,
            Tasks assigned,
            Tasks target) {}
}
