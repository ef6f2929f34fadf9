package akkord.protocol.door.kafka.replica;

import akka.actor.typed.ActorRef;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.kafka.peer.PeerSecurity;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.net.WatchedLoops;
import akkord.protocol.partition.EventLoops;
import akkord.protocol.partition.FetchPosition;
import akkord.protocol.partition.PartitionCommand;
import akkord.protocol.replica.ReplicaFetchers;
import akkord.protocol.security.listener.ListenerSecurity;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * A node's replica fetchers, all on one event loop, whose thread starts with the first follower. They also keep
 * connections to the possible next leaders, so that producers do not wait for followers to connect after an election.
 */
public final class KafkaReplicaFetchers implements ReplicaFetchers {

    private static final long CLOSE_SECONDS_MAX = 2;

    /** Debounces metadata changes, which come in bursts. The standby connections are needed only when a leader goes. */
    private static final long STANDBY_REFRESH_MILLIS = 1000;

    private final EventLoopGroup group;
    private final EventLoop loop;
    private final FetchEnvironment environment;
    private final Map<TopicPartition, FollowedPartition> followers = new HashMap<>();
    private final Map<Integer, LeaderLink> links = new HashMap<>();
    private volatile boolean follows;
    private boolean standbyRefreshScheduled;

    /** @param metadata tells where the leaders' nodes are, and the epoch of this node */
    public KafkaReplicaFetchers(ReplicaFetchSettings settings, int nodeId, MetadataCache metadata) {
        this(settings, nodeId, metadata, ListenerSecurity.OPEN, MemoryBudget.unlimited());
    }

    /** @param interBroker this node's inter-broker listener; the other nodes' are assumed to have the same security */
    public KafkaReplicaFetchers(
            ReplicaFetchSettings settings,
            int nodeId,
            MetadataCache metadata,
            ListenerSecurity interBroker,
            MemoryBudget memory) {
        this.group = new WatchedLoops(1, "akkord-replica", settings.transport().handlers());
        this.loop = group.next();
        this.environment =
                new FetchEnvironment(settings, loop, nodeId, metadata, new PeerSecurity(interBroker), memory);
    }

    @Override
    public void follow(
            TopicPartition partition, TopicId topicId, FetchPosition from, ActorRef<PartitionCommand> replica) {
        inLoop(() -> followInLoop(partition, topicId, from, replica));
    }

    @Override
    public void unfollow(TopicPartition partition) {
        inLoop(() -> unfollowInLoop(partition));
    }

    /** Schedules a refresh of the standby connections. Any thread. */
    public void imageChanged() {
        if (follows) inLoop(this::scheduleStandbyRefresh);
    }

    /** Resets the connections to an address that a node has left. Any thread. */
    public void disconnect(InetAddress abandoned) {
        inLoop(() -> List.copyOf(links.values()).forEach(link -> link.disconnect(abandoned)));
    }

    private void scheduleStandbyRefresh() {
        if (standbyRefreshScheduled) return;
        standbyRefreshScheduled = true;
        loop.schedule(this::refreshStandbys, STANDBY_REFRESH_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void refreshStandbys() {
        standbyRefreshScheduled = false;
        Set<Integer> next = environment.mayLead(followers.keySet());
        links.entrySet().removeIf(link -> {
            boolean unused = link.getValue().isEmpty() && !next.contains(link.getKey());
            if (unused) link.getValue().end();
            return unused;
        });
        for (int node : next) link(node).standBy();
    }

    private LeaderLink link(int node) {
        return links.computeIfAbsent(node, id -> new LeaderLink(environment, id, this::lostUnused));
    }

    /** Removes a standby link that lost its connection. The next refresh reconnects if it is still needed. */
    private void lostUnused(int node) {
        links.remove(node);
        scheduleStandbyRefresh();
    }

    private void unfollowInLoop(TopicPartition partition) {
        FollowedPartition follower = followers.remove(partition);
        if (follower != null) leave(follower);
    }

    private void inLoop(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException closed) {
            // The node stops: nothing is followed any more.
            if (!loop.isShuttingDown()) throw closed;
        }
    }

    private void followInLoop(
            TopicPartition partition, TopicId topicId, FetchPosition from, ActorRef<PartitionCommand> replica) {
        EventLoops.carriesWork(loop);
        if (environment.isDoneWith(partition)) {
            unfollowInLoop(partition);
            return;
        }
        FollowedPartition known = followers.get(partition);
        if (known != null && isSame(known, topicId, from, replica)) {
            resume(known, from);
            return;
        }
        if (known != null) leave(known);
        FollowedPartition follower = new FollowedPartition(partition, topicId, from, replica);
        followers.put(partition, follower);
        link(from.leader()).follow(follower);
        follows = true;
        scheduleStandbyRefresh();
    }

    private static boolean isSame(
            FollowedPartition known, TopicId topicId, FetchPosition from, ActorRef<PartitionCommand> replica) {
        return known.key().topic().equals(topicId)
                && known.position().leader() == from.leader()
                && known.replica().equals(replica);
    }

    /** Moves the follower to {@code from}, unless the leader already has that position. */
    private void resume(FollowedPartition follower, FetchPosition from) {
        boolean asked = follower.stage() == FollowedPartition.Stage.ASKED
                && follower.position().equals(from);
        boolean sameEpoch = follower.position().leaderEpoch() == from.leaderEpoch();
        if (asked) return;
        follower.moveTo(from);
        if (!sameEpoch) follower.become(FollowedPartition.Stage.TO_ASK);
        LeaderLink link = links.get(from.leader());
        if (link != null) link.moved(follower);
    }

    private void leave(FollowedPartition follower) {
        int leader = follower.position().leader();
        LeaderLink link = links.get(leader);
        if (link == null) return;
        link.unfollow(follower);
        if (!link.isEmpty()) return;
        links.remove(leader);
        link.end();
        scheduleStandbyRefresh();
    }

    /** Closes all connections. Later calls of {@link #follow} have no effect. */
    public CompletionStage<Void> close() {
        CompletableFuture<Void> closed = new CompletableFuture<>();
        inLoop(() -> {
            new ArrayList<>(links.values()).forEach(LeaderLink::end);
            links.clear();
            followers.clear();
        });
        group.shutdownGracefully(0, CLOSE_SECONDS_MAX, TimeUnit.SECONDS).addListener(done -> closed.complete(null));
        return closed;
    }
}
