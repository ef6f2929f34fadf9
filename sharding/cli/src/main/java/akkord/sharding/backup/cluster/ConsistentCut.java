package akkord.sharding.backup.cluster;

import akkord.protocol.grpc.v1.BackupContents;
import akkord.protocol.grpc.v1.BackupPartition;
import akkord.protocol.grpc.v1.BackupTopic;
import akkord.protocol.grpc.v1.BackupsMethods;
import akkord.protocol.grpc.v1.DescribeContentsRequest;
import akkord.protocol.grpc.v1.HoldResponse;
import akkord.protocol.grpc.v1.LedLog;
import akkord.protocol.grpc.v1.ListUnfinishedRequest;
import akkord.protocol.grpc.v1.ListUnfinishedResponse;
import akkord.sharding.backup.cluster.Retries.NotNowException;
import akkord.sharding.client.AkkordClient;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Finds the point in time that a backup shows (decision 30). Group offsets are read before log ends, so no group is
 * ahead of the records it read or wrote. No transaction commits meanwhile, so each is in all of its partitions and
 * groups or in none. The holds only make that likely: it is verified afterwards, and the cut is retried if the check
 * fails.
 */
public final class ConsistentCut {

    private static final Duration SETTLE_AT_MOST = Duration.ofSeconds(5);
    private static final long POLL_MILLIS = 10;

    private final NodeClients cluster;
    private final NodeHolds holds;

    public ConsistentCut(NodeClients cluster, NodeHolds holds) {
        this.cluster = cluster;
        this.holds = holds;
    }

    /**
     * Returns the contents with each partition's start and end offset. Compaction stays on hold.
     *
     * @param topics if empty, all topics
     */
    public BackupContents take(Set<String> topics) throws IOException, InterruptedException {
        return Retries.of(() -> {
            try {
                return attempt(topics);
            } catch (RuntimeException failed) {
                holds.releaseAll();
                throw failed;
            }
        });
    }

    private BackupContents attempt(Set<String> topics) throws IOException, InterruptedException {
        List<AkkordClient> nodes = cluster.running();
        // a dry run wakes the coordinators and finds missing topics before any transaction is held up
        awaitEarlierCommits(nodes);
        contents(nodes, topics);

        long deadline = System.nanoTime() + SETTLE_AT_MOST.toNanos();
        Map<AkkordClient, HoldResponse> counted = holdAll(nodes, deadline);
        Map<String, Long> open = awaitCommits(nodes, deadline);
        BackupContents contents = contents(nodes, topics);
        // a request that timed out at its sender may still have reached a coordinator
        boolean stillOpen = unfinished(nodes).getOpenMap().entrySet().containsAll(open.entrySet());
        if (!holds.releaseTransactions().equals(counted) || !stillOpen)
            throw new NotNowException(
                    "transactions ended while the groups were read; akkord.backup.transactions-hold-max may be too short.");
        if (!nodes.containsAll(cluster.running())) throw new NotNowException("nodes come and go.");
        return contents;
    }

    private Map<AkkordClient, HoldResponse> holdAll(List<AkkordClient> nodes, long deadline)
            throws InterruptedException {
        Map<AkkordClient, HoldResponse> counted = new HashMap<>();
        while (true) {
            for (AkkordClient node : nodes) counted.put(node, holds.begin(node));
            if (counted.values().stream().allMatch(ends -> ends.getEndsUnanswered() == 0)) return counted;
            pause(deadline, "a coordinator of transactions does not answer.");
        }
    }

    /**
     * Waits until no transaction is committing.
     *
     * @return the transactions that are open at that point
     */
    private static Map<String, Long> awaitCommits(List<AkkordClient> nodes, long deadline) throws InterruptedException {
        while (true) {
            ListUnfinishedResponse unfinished = unfinished(nodes);
            if (unfinished.getCommittingCount() == 0) return unfinished.getOpenMap();
            pause(deadline, "the commit of " + unfinished.getCommitting(0) + " does not reach all its partitions.");
        }
    }

    /** Finds a commit that is stuck without any hold, which would delay all other transactions in every attempt. */
    private static void awaitEarlierCommits(List<AkkordClient> nodes) throws InterruptedException {
        Set<String> earlier = new HashSet<>(unfinished(nodes).getCommittingList());
        long deadline = System.nanoTime() + SETTLE_AT_MOST.toNanos();
        while (!earlier.isEmpty()) {
            pause(deadline, "the commit of " + earlier.iterator().next() + " does not reach all its partitions.");
            earlier.retainAll(Set.copyOf(unfinished(nodes).getCommittingList()));
        }
    }

    private static void pause(long deadline, String why) throws InterruptedException {
        if (System.nanoTime() - deadline > 0) throw new NotNowException(why);
        TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }

    private static ListUnfinishedResponse unfinished(List<AkkordClient> nodes) throws InterruptedException {
        return nodes.get(0).call(BackupsMethods.LIST_UNFINISHED, ListUnfinishedRequest.getDefaultInstance());
    }

    private static BackupContents contents(List<AkkordClient> nodes, Set<String> topics)
            throws IOException, InterruptedException {
        BackupContents all = nodes.get(0)
                .call(
                        BackupsMethods.DESCRIBE_CONTENTS,
                        DescribeContentsRequest.newBuilder()
                                .setIncludeInternal(true)
                                .build());
        BackupContents.Builder contents = TopicSelection.of(all, topics, "cluster").toBuilder();
        LogEnds ends = new LogEnds(nodes);
        for (BackupTopic.Builder topic : contents.getTopicsBuilderList())
            for (BackupPartition.Builder partition : topic.getPartitionsBuilderList()) {
                LedLog log = ends.of(topic.getId(), partition.getPartition())
                        .orElseThrow(() -> new NotNowException(
                                topic.getName() + "-" + partition.getPartition() + " has no leader that serves."))
                        .log();
                partition
                        .setStartOffset(log.getStartOffset())
                        .setEndOffset(log.getHighWatermark())
                        .setLeaderEpoch(log.getLeaderEpoch())
                        .setLogBytes(log.getBytes());
            }
        return contents.build();
    }
}
