package akkord.protocol.group.streams;

import java.util.Comparator;

/** A task: one subtopology, run for one partition number of all topics that it reads. */
public record TaskId(String subtopology, int partition) implements Comparable<TaskId> {

    private static final Comparator<TaskId> ORDER =
            Comparator.comparing(TaskId::subtopology).thenComparingInt(TaskId::partition);

    @Override
    public int compareTo(TaskId other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return subtopology + "_" + partition;
    }
}
