package akkord.actors.group.core.streams;

import akkord.protocol.group.streams.TaskId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The input of the task assignor.
 *
 * @param tasks the task count by subtopology
 * @param stateful the subtopologies whose tasks have state, which is slow to move
 * @param workers the members by id
 */
public record Workload(
        SortedMap<String, Integer> tasks, Set<String> stateful, SortedMap<String, Worker> workers, SharingRules rules) {

    /**
     * A member.
     *
     * @param process the process id; its members share the state on its disk
     * @param active its previous active tasks
     * @param copies its previous standby tasks
     * @param state the offset of each task's state on its disk
     */
    public record Worker(
            String process,
            Map<String, String> tags,
            Set<TaskId> active,
            Set<TaskId> copies,
            Map<TaskId, Long> state) {}

    public static Workload of(
            Map<String, Integer> tasks, Set<String> stateful, Map<String, Worker> workers, SharingRules rules) {
        return new Workload(new TreeMap<>(tasks), stateful, new TreeMap<>(workers), rules);
    }

    /** The stateful or the stateless tasks, sorted. */
    List<TaskId> tasks(boolean withState) {
        List<TaskId> all = new ArrayList<>();
        tasks.forEach((subtopology, count) -> {
            if (stateful.contains(subtopology) != withState) return;
            for (int partition = 0; partition < count; partition++) all.add(new TaskId(subtopology, partition));
        });
        return all;
    }
}
