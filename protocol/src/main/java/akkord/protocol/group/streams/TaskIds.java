package akkord.protocol.group.streams;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Some tasks of a subtopology: the form in which they are sent and stored. {@link #of} is canonical, so its results can
 * be compared.
 */
public record TaskIds(String subtopology, List<Integer> partitions) {

    public TaskIds {
        partitions = List.copyOf(partitions);
    }

    /** Groups the tasks by subtopology, sorted. */
    public static List<TaskIds> of(Collection<TaskId> all) {
        Map<String, List<Integer>> bySubtopology = new LinkedHashMap<>();
        for (TaskId each : new TreeSet<>(all))
            bySubtopology
                    .computeIfAbsent(each.subtopology(), subtopology -> new ArrayList<>())
                    .add(each.partition());
        return bySubtopology.entrySet().stream()
                .map(each -> new TaskIds(each.getKey(), each.getValue()))
                .toList();
    }

    /** Flattens the ids into a new, mutable set of tasks. */
    public static SortedSet<TaskId> each(Collection<TaskIds> some) {
        SortedSet<TaskId> all = new TreeSet<>();
        for (TaskIds ids : some)
            for (int partition : ids.partitions()) all.add(new TaskId(ids.subtopology(), partition));
        return all;
    }
}
