package akkord.actors.group.core.streams;

import akkord.protocol.group.StreamsHeartbeat;
import akkord.protocol.group.streams.TaskId;
import akkord.protocol.group.streams.TaskIds;
import akkord.protocol.group.streams.Tasks;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The persistent state of a streams group's member.
 *
 * @param epoch of the last target sent to it; {@link StreamsHeartbeat#JOINS} before the first, {@link
 *     StreamsHeartbeat#LEAVES_FOR_NOW} while a static member is away
 * @param assigned the tasks that it must run
 * @param leaving the tasks that it must revoke and may still be running
 * @param activeSince the epochs in which it got its active tasks
 * @param toldIn the first group revision whose response contains this assignment
 */
public record StreamsMember(
        String id,
        @Nullable String instanceId,
        StreamsProfile profile,
        int epoch,
        Tasks assigned,
        Tasks leaving,
        List<TasksSince> activeSince,
        int toldIn) {

    public StreamsMember {
        activeSince = List.copyOf(activeSince);
    }

    /** A new member without tasks. */
    public static StreamsMember fresh(String id, @Nullable String instanceId, StreamsProfile profile) {
        return new StreamsMember(id, instanceId, profile, StreamsHeartbeat.JOINS, Tasks.NONE, Tasks.NONE, List.of(), 0);
    }

    public StreamsMember with(StreamsProfile said) {
        return new StreamsMember(id, instanceId, said, epoch, assigned, leaving, activeSince, toldIn);
    }

    /** A new process of this static member, without tasks. */
    StreamsMember replacedBy(String newId) {
        return fresh(newId, instanceId, profile);
    }

    /** The member after a rejoin. It must report its tasks once it has received the response. */
    StreamsMember toldAgain(int newToldIn) {
        return new StreamsMember(id, instanceId, profile, epoch, assigned, leaving, activeSince, newToldIn);
    }

    /** A static member that has left temporarily and has no tasks. */
    public StreamsMember awayForNow() {
        return new StreamsMember(
                id, instanceId, profile, StreamsHeartbeat.LEAVES_FOR_NOW, Tasks.NONE, Tasks.NONE, List.of(), toldIn);
    }

    /** The member after it has revoked its leaving tasks. */
    StreamsMember settled() {
        return told(epoch, assigned, Tasks.NONE, toldIn);
    }

    StreamsMember told(int newEpoch, Tasks newAssigned, Tasks newLeaving, int newToldIn) {
        return new StreamsMember(
                id,
                instanceId,
                profile,
                newEpoch,
                newAssigned,
                newLeaving,
                since(newEpoch, newAssigned, newLeaving),
                newToldIn);
    }

    private List<TasksSince> since(int newEpoch, Tasks newAssigned, Tasks newLeaving) {
        Map<TaskId, Integer> known = new HashMap<>();
        for (TasksSince each : activeSince) TaskIds.each(each.tasks()).forEach(task -> known.put(task, each.epoch()));
        SortedMap<Integer, List<TaskId>> byEpoch = new TreeMap<>();
        Set<TaskId> active = TaskIds.each(newAssigned.active());
        active.addAll(TaskIds.each(newLeaving.active()));
        for (TaskId task : active)
            byEpoch.computeIfAbsent(known.getOrDefault(task, newEpoch), first -> new ArrayList<>())
                    .add(task);
        return byEpoch.entrySet().stream()
                .map(each -> new TasksSince(each.getKey(), TaskIds.of(each.getValue())))
                .toList();
    }

    /**
     * Whether a commit in this epoch is valid. The epoch may advance while a commit is in flight, so an earlier one is
     * accepted for a task that the member has owned since.
     */
    public boolean commits(int inEpoch, @Nullable TaskId task) {
        if (inEpoch == epoch) return true;
        if (inEpoch <= StreamsHeartbeat.JOINS || inEpoch > epoch || task == null) return false;
        return activeSince.stream()
                .anyMatch(each ->
                        each.epoch() <= inEpoch && TaskIds.each(each.tasks()).contains(task));
    }

    public boolean away() {
        return epoch == StreamsHeartbeat.LEAVES_FOR_NOW;
    }

    /** Active tasks that it may be running. */
    public Set<TaskId> activeHeld() {
        Set<TaskId> held = TaskIds.each(assigned.active());
        held.addAll(TaskIds.each(leaving.active()));
        return held;
    }

    /** The active, standby and warm-up tasks whose state the member may have open. */
    public Set<TaskId> held() {
        Set<TaskId> held = new HashSet<>(activeHeld());
        for (Tasks tasks : List.of(assigned, leaving)) {
            held.addAll(TaskIds.each(tasks.standby()));
            held.addAll(TaskIds.each(tasks.warmUp()));
        }
        return held;
    }
}
