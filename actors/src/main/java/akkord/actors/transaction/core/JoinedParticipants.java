package akkord.actors.transaction.core;

import akkord.protocol.domain.TopicIdPartition;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The partitions and groups that have joined the open transaction. The participants of the previous transaction are
 * persisted in advance, because producers mostly write to the same partitions again, which then join without another
 * write. One that does not join has no data and needs no marker.
 */
final class JoinedParticipants {

    /** Limits the participants that are persisted in advance and may never join. */
    private static final int EXPECTED_MAX = 200;

    private final Set<TopicIdPartition> partitions = new LinkedHashSet<>();
    private final Set<String> groups = new LinkedHashSet<>();

    /** Any persisted participant may have joined at the previous coordinator. */
    void recovered(TransactionState state) {
        join(state.partitions(), state.groups());
    }

    /**
     * Starts a transaction without participants.
     *
     * @return the participants to persist in advance
     */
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
