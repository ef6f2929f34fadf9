package akkord.sharding.group;

import akka.actor.Address;
import akka.actor.typed.ActorSystem;
import akka.cluster.Member;
import akka.cluster.sharding.ShardRegion.ClusterShardingStats;
import akka.cluster.sharding.typed.ClusterShardingQuery;
import akka.cluster.sharding.typed.GetClusterShardingStats;
import akka.cluster.sharding.typed.javadsl.ClusterSharding;
import akka.cluster.sharding.typed.javadsl.EntityTypeKey;
import akka.cluster.typed.Cluster;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * The shards whose groups or transactional ids this node lists, so that the lists of all nodes together contain each
 * once. Every node lists its own shards. One node also lists the shards that are unallocated because they have had no
 * request yet.
 *
 * @param elsewhere the shards allocated to other nodes
 */
public record ListedShards(Set<String> here, Set<String> elsewhere, boolean listsHomeless) {

    /**
     * Finds this node's shards of one entity type. Fails like {@link EntityAsks}, or while the allocations are unknown.
     */
    public static CompletionStage<ListedShards> ask(
            ActorSystem<?> system, EntityAsks asks, EntityTypeKey<?> type, Duration answerWithin) {
        return asks.<ClusterShardingQuery, ClusterShardingStats>ask(
                        () -> ClusterSharding.get(system).shardState(),
                        answerWithin,
                        replyTo -> new GetClusterShardingStats(type, answerWithin, replyTo))
                .thenApply(stats -> {
                    if (stats.getRegions().isEmpty())
                        throw new RefusedException(
                                ErrorCode.COORDINATOR_NOT_AVAILABLE,
                                "it is not known now which node coordinates what: ask again");
                    Map<Address, Set<String>> homes = new HashMap<>();
                    stats.getRegions()
                            .forEach((node, region) ->
                                    homes.put(node, region.getStats().keySet()));
                    return ListedShards.of(Cluster.get(system).selfMember().address(), homes);
                });
    }

    /** @param homes the shards of each node that can host any; the same on every node */
    static ListedShards of(Address self, Map<Address, Set<String>> homes) {
        Set<String> elsewhere = new HashSet<>();
        homes.forEach((node, shards) -> {
            if (!node.equals(self)) elsewhere.addAll(shards);
        });
        boolean isFirst = homes.keySet().stream()
                .min(Member.addressOrdering()::compare)
                .filter(self::equals)
                .isPresent();
        return new ListedShards(homes.getOrDefault(self, Set.of()), elsewhere, isFirst);
    }

    public boolean include(String shard) {
        return here.contains(shard) || (listsHomeless && !elsewhere.contains(shard));
    }
}
