package akkord.actors.group.core.consumer;

import akkord.protocol.domain.TopicIdPartition;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;

/** Assigns partitions to members, deterministically. */
public interface Assignor {

    List<Assignor> ALL = List.of(new UniformAssignor(), new RangeAssignor());

    /** The name by which members request this assignor. */
    String name();

    /** @return the partitions of every member, by member id; each subscribed partition occurs exactly once */
    Map<String, SortedSet<TopicIdPartition>> assign(AssignmentTask task);
}
