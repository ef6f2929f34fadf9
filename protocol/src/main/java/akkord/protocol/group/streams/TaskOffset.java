package akkord.protocol.group.streams;

/** @param offset the sum of the offsets in the task's changelogs */
public record TaskOffset(String subtopology, int partition, long offset) {

    public TaskId task() {
        return new TaskId(subtopology, partition);
    }
}
