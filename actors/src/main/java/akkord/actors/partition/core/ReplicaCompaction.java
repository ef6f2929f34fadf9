package akkord.actors.partition.core;

import akkord.protocol.partition.CompactionProgress;
import java.util.HashMap;
import java.util.Map;

/**
 * The compaction progress of this replica and of all replicas. The leader combines the reports of its followers, in sync or
 * not; followers take the result from its responses. Nothing here is stored: each log stores its own progress, and reports it again
 * in every leader epoch.
 *
 * <p>An outdated result is safe. Once all replicas have compacted below an offset, any later copy is made from such a log.
 */
public final class ReplicaCompaction {

    private final int nodeId;
    private final ReplicationRules rules;

    /** On the leader, the latest report of each node that has fetched in this leader epoch. */
    private final Map<Integer, CompactionProgress> reports = new HashMap<>();

    private CompactionProgress own = CompactionProgress.NONE;
    private CompactionProgress all = CompactionProgress.NONE;

    ReplicaCompaction(int nodeId, ReplicationRules rules) {
        this.nodeId = nodeId;
        this.rules = rules;
    }

    public CompactionProgress own() {
        return own;
    }

    public CompactionProgress all() {
        return all;
    }

    /** The log was opened or truncated, so its progress is unknown until it is reported again. */
    void logChanged() {
        own = CompactionProgress.NONE;
        all = CompactionProgress.NONE;
        reports.clear();
    }

    void compacted(CompactionProgress progress, ReplicaState state) {
        own = progress;
        if (state.leads()) combine(state);
    }

    /** A new leader epoch begins without reports: a replica may have been emptied or truncated since its last one. */
    void assigned(ReplicaState before, ReplicaState state) {
        if (before.leaderEpoch() != state.leaderEpoch() || before.role() != state.role()) {
            reports.clear();
            all = CompactionProgress.NONE;
        }
        if (state.leads()) combine(state);
    }

    /** The node may be a new replica that {@code state} does not show yet. It counts, because it is copying already. */
    void followerReported(int node, CompactionProgress progress, ReplicaState state) {
        if (progress.equals(reports.get(node))) return;
        reports.put(node, progress);
        combine(state);
    }

    void leaderReported(CompactionProgress ofAll) {
        all = ofAll;
    }

    private void combine(ReplicaState state) {
        CompactionProgress combined = own;
        for (CompactionProgress report : reports.values()) combined = combined.and(report);
        for (int node : state.image().replicas())
            if (node != nodeId && !reports.containsKey(node)) combined = combined.and(CompactionProgress.NONE);
        all = rules.compactedByAll(combined, state);
    }
}
