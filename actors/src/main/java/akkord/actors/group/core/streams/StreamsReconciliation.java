package akkord.actors.group.core.streams;

import akkord.protocol.group.streams.TaskId;
import akkord.protocol.group.streams.TaskIds;
import akkord.protocol.group.streams.Tasks;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;

/**
 * Moves a member one step towards its target: it gets the target tasks that no other member may be running, and revokes
 * the rest. Until it reports exactly its assignment, revoked tasks count as its own and it gets no new assignment.
 * Kafka's client finishes applying one assignment before it reads the next, so it may briefly take up tasks that it has
 * lost, but never more than its last assignment.
 */
public final class StreamsReconciliation {

    private final StreamsGroup group;

    public StreamsReconciliation(StreamsGroup group) {
        this.group = group;
    }

    /**
     * The member after one step; unchanged if there is nothing to do.
     *
     * @param runsAssignment whether it has reported exactly its assigned tasks
     */
    public StreamsMember next(StreamsMember member, boolean runsAssignment) {
        if (!runsAssignment) return member;
        StreamsMember settled = member.leaving().isEmpty() ? member : member.settled();
        Tasks wanted = group.target().of(member.id());
        Tasks had = member.assigned();
        Tasks gets = new Tasks(
                free(settled, wanted.active(), true),
                free(settled, wanted.standby(), false),
                free(settled, wanted.warmUp(), false));
        int epoch = group.target().epoch();
        if (gets.equals(had))
            return epoch == settled.epoch() ? settled : settled.told(epoch, had, Tasks.NONE, member.toldIn());
        Tasks leaves = new Tasks(
                without(had.active(), gets.active()),
                without(had.standby(), gets.standby()),
                without(had.warmUp(), gets.warmUp()));
        return settled.told(epoch, gets, leaves, group.revision() + 1);
    }

    private List<TaskIds> free(StreamsMember member, Collection<TaskIds> wanted, boolean active) {
        SortedSet<TaskId> all = TaskIds.each(wanted);
        all.removeIf(task -> !group.freeFor(member, task, active));
        return TaskIds.of(all);
    }

    private static List<TaskIds> without(Collection<TaskIds> had, Collection<TaskIds> gets) {
        SortedSet<TaskId> lost = TaskIds.each(had);
        lost.removeAll(TaskIds.each(gets));
        return TaskIds.of(lost);
    }
}
