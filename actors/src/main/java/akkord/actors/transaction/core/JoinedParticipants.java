package akkord.actors.transaction.core;

import akkord.protocol.domain.TopicIdPartition;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Who has joined the open transaction. On record there are also those that had joined the one before, for producers mostly write to the
 * same partitions again: they join without another write. One that does not has written nothing, and need not be told of the end.
 */
final class JoinedParticipants {

    /** What is on record in vain should not be much. */
    private static final int EXPECTED_MAX = 200;

    private final Set<TopicIdPartition> partitions = new LinkedHashSet<>();
    private final Set<String> groups = new LinkedHashSet<>();

    /** Whoever is on record may have joined at the former coordinator. */
    void recovered(TransactionState state) {
        join(state.partitions(), state.groups());
    }

    /** A transaction begins, and nobody has joined it yet. @return who is expected to */
    Expected begin() {
        boolean areFew = partitions.size() + groups.size() <= EXPECTED_MAX;
        Expected expected = areFew
                ? new Expected(List.copyOf(partitions), List.copyOf(groups))
                : new Expected(List.of(), List.of());
        partitions.clear();
        groups.clear();
        return expected;
    }

    record Expected(List<TopicIdPartition> partitions, List<String> groups) {}

    boolean hasAll(Collection<TopicIdPartition> somePartitions, Collection<String> someGroups) {
        return partitions.containsAll(somePartitions) && groups.containsAll(someGroups);
    }

    void join(Collection<TopicIdPartition> morePartitions, Collection<String> moreGroups) {
        partitions.addAll(morePartitions);
        groups.addAll(moreGroups);
    }

    List<TopicIdPartition> partitions() {
        return List.copyOf(partitions);
    }

    List<String> groups() {
        return List.copyOf(groups);
    }
}
