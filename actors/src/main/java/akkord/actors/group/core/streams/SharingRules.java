package akkord.actors.group.core.streams;

import java.util.List;

/**
 * The group's settings for task assignment.
 *
 * @param standbys the number of standby replicas of each stateful task
 * @param spreadBy the client tags in which the members with a task's replicas should differ
 */
public record SharingRules(int standbys, List<String> spreadBy) {

    public static final SharingRules PLAIN = new SharingRules(0, List.of());

    public SharingRules {
        spreadBy = List.copyOf(spreadBy);
    }
}
