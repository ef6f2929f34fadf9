package akkord.sharding.allocation;

import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The rule of placement: the shard of node n belongs to the region on node n, and nowhere else.
 *
 * @param regions where each shard region runs, by the node's number
 * @param everyMemberUp whether all members of the cluster are up and reachable
 */
record ShardHomes<R>(Map<Integer, R> regions, boolean everyMemberUp) {

    /** The region of the shard's node; empty while that node is away. */
    Optional<R> homeOf(String shardId) {
        return Optional.ofNullable(regions.get(Integer.parseInt(shardId)));
    }

    /**
     * The shards allocated to a region other than their node's. Empty unless every member is up and no region of a
     * departed member remains, because a handoff from a dead region blocks until its timeout.
     */
    Set<String> misplaced(Map<R, ? extends Iterable<String>> allocations) {
        if (!everyMemberUp || !regions.values().containsAll(allocations.keySet())) return Set.of();
        Set<String> found = new java.util.HashSet<>();
        allocations.forEach((region, shards) -> {
            for (String shard : shards)
                if (homeOf(shard).filter(home -> !home.equals(region)).isPresent()) found.add(shard);
        });
        return found;
    }
}
