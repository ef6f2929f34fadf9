package akkord.protocol.group.streams;

import java.util.Collection;
import java.util.List;

/**
 * The tasks of one member, by role. {@link #of} is canonical, so its results can be compared.
 *
 * @param active tasks that process records
 * @param standby tasks that keep a copy of the state
 * @param warmUp tasks that restore the state in order to become active later
 */
public record Tasks(List<TaskIds> active, List<TaskIds> standby, List<TaskIds> warmUp) {

    public static final Tasks NONE = new Tasks(List.of(), List.of(), List.of());

    public Tasks {
        active = List.copyOf(active);
        standby = List.copyOf(standby);
        warmUp = List.copyOf(warmUp);
    }

    public static Tasks of(Collection<TaskId> active, Collection<TaskId> standby, Collection<TaskId> warmUp) {
        return new Tasks(TaskIds.of(active), TaskIds.of(standby), TaskIds.of(warmUp));
    }

    public boolean isEmpty() {
        return active.isEmpty() && standby.isEmpty() && warmUp.isEmpty();
    }
}
