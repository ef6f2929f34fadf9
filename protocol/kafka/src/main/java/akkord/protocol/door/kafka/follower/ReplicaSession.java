package akkord.protocol.door.kafka.follower;

import akkord.protocol.door.kafka.handler.Ids;
import akkord.protocol.door.kafka.handler.PartitionKey;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.partition.PendingFetch;
import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchRequestData.ForgottenTopic;
import org.jspecify.annotations.Nullable;

/**
 * A follower node's fetch session for the partitions led here (KIP-227). Unlike a client's session, it is not read in
 * full on each fetch. A partition is read when the follower lists it, which it does whenever its position changes, and
 * again when the log grows. Until then the partition's actor holds a watch that outlives single fetches. Confined to
 * its connection's event loop, except for {@link #grew}.
 */
final class ReplicaSession {

    private static final long COMMITTED_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final int id;
    private final int node;
    private final long nodeEpoch;
    private final EventExecutor loop;
    private final MissedFollowers missed;
    private final Map<PartitionKey, ReplicaTarget> targets = new LinkedHashMap<>();
    private final Queue<ReplicaTarget> grown = new ConcurrentLinkedQueue<>();

    /** The partitions to read, in order. */
    private final Set<ReplicaTarget> due = new LinkedHashSet<>();

    /** The partitions in which the follower has records above the high watermark last sent to it. */
    private final Set<ReplicaTarget> uncommitted = new LinkedHashSet<>();

    private volatile @Nullable PendingFetch waiting;
    private volatile long lastUsedNanos;
    private long highWatermarksSentNanos = System.nanoTime();
    private long idleReportedNanos = System.nanoTime();
    private int nextEpoch = 1;

    /** @param nodeEpoch the follower node's epoch when the session began; the session is valid only for that epoch */
    ReplicaSession(int id, int node, long nodeEpoch, EventExecutor loop) {
        this.id = id;
        this.node = node;
        this.nodeEpoch = nodeEpoch;
        this.loop = loop;
        this.missed = new MissedFollowers(node);
    }

    int id() {
        return id;
    }

    int node() {
        return node;
    }

    long nodeEpoch() {
        return nodeEpoch;
    }

    long lastUsedNanos() {
        return lastUsedNanos;
    }

    /** Whether the session belongs to this event loop. A connection on another loop cannot use it. */
    boolean isOf(EventExecutor other) {
        return loop.equals(other);
    }

    /** Applies the first request. */
    void begin(FetchRequestData request, long nowNanos) {
        lastUsedNanos = nowNanos;
        take(request);
    }

    /** Applies a later request. Returns false and changes nothing if its epoch is not the next one. */
    boolean advance(FetchRequestData request, long nowNanos) {
        if (request.sessionEpoch() != nextEpoch) return false;
        nextEpoch = nextEpoch == Integer.MAX_VALUE ? 1 : nextEpoch + 1;
        lastUsedNanos = nowNanos;
        take(request);
        return true;
    }

    private void take(FetchRequestData request) {
        for (FetchTopic topic : request.topics())
            for (FetchPartition partition : topic.partitions()) want(topic, partition);
        for (ForgottenTopic topic : request.forgottenTopicsData())
            for (int partition : topic.partitions())
                forget(new PartitionKey(topic.topic(), Ids.ours(topic.topicId()), partition));
    }

    private void want(FetchTopic topic, FetchPartition partition) {
        PartitionKey key = PartitionKey.of(topic, partition.partition());
        ReplicaTarget target = targets.get(key);
        if (target == null) {
            target = new ReplicaTarget(key, partition);
            targets.put(key, target);
        } else {
            target.update(partition);
        }
        due.add(target);
    }

    private void forget(PartitionKey key) {
        ReplicaTarget target = targets.remove(key);
        if (target == null) return;
        target.unwatch();
        due.remove(target);
        uncommitted.remove(target);
    }

    /** The partitions to read now. The caller removes each one that it reads with {@link #taken}. */
    List<ReplicaTarget> due() {
        for (ReplicaTarget target = grown.poll(); target != null; target = grown.poll())
            if (targets.get(target.key()) == target) due.add(target);
        return new ArrayList<>(due);
    }

    void taken(ReplicaTarget target) {
        due.remove(target);
    }

    /** Marks the partition as due again. */
    void again(ReplicaTarget target) {
        due.add(target);
    }

    /**
     * Whether to send high watermarks for partitions without new records. They are not worth a response of their own,
     * nor a scan of all partitions for every response. Partitions with records always carry theirs.
     */
    boolean isTimeToSendHighWatermarks(long nowNanos) {
        if (nowNanos - highWatermarksSentNanos < COMMITTED_INTERVAL_NANOS) return false;
        highWatermarksSentNanos = nowNanos;
        return true;
    }

    /**
     * Periodically returns the idle partitions, to be reported to their leaders. A follower at the end of an idle log
     * does not list it in its fetches, and would otherwise seem to lag.
     *
     * @param intervalNanos well below the time after which a follower counts as lagging
     */
    List<ReplicaTarget> idle(long nowNanos, long intervalNanos) {
        if (nowNanos - idleReportedNanos < intervalNanos) return List.of();
        idleReportedNanos = nowNanos;
        markUnwatchedDue();
        return targets.values().stream().filter(ReplicaTarget::isWatched).toList();
    }

    /** The idle partitions whose follower should rejoin the in-sync replicas. They are reported more often. */
    List<ReplicaTarget> missed(MetadataImage image, long nowNanos) {
        return missed.find(targets.values(), image, nowNanos);
    }

    /**
     * Marks unwatched partitions as due. Such a partition was just sent a response that should move its follower; if
     * the follower stays silent this long, it may have dropped that response.
     */
    private void markUnwatchedDue() {
        for (ReplicaTarget target : targets.values()) if (!target.isWatched()) due.add(target);
    }

    Set<ReplicaTarget> uncommitted() {
        return uncommitted;
    }

    /** A watch has fired. Any thread. */
    void grew(ReplicaTarget target) {
        grown.add(target);
        PendingFetch fetch = waiting;
        if (fetch != null) fetch.complete();
    }

    /** Completes {@code fetch} when a watched log grows, or at once if one has grown since {@link #due}. */
    void await(PendingFetch fetch) {
        waiting = fetch;
        if (!grown.isEmpty()) fetch.complete();
    }

    void awaitNoMore(PendingFetch fetch) {
        if (fetch.equals(waiting)) waiting = null;
    }

    /** Closes the session and cancels its watches. Any thread. */
    void closeInItsLoop() {
        if (loop.inEventLoop()) close();
        else if (!loop.isShuttingDown()) loop.execute(this::close);
    }

    private void close() {
        waiting = null;
        targets.values().forEach(ReplicaTarget::unwatch);
        targets.clear();
        due.clear();
        uncommitted.clear();
    }
}
