package akkord.protocol.services.produce;

import akka.actor.typed.ActorSystem;
import akka.grpc.GrpcClientSettings;
import akka.stream.BoundedSourceQueue;
import akka.stream.QueueOfferResult;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.BatchesAppended;
import akkord.protocol.grpc.v1.PeersClient;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.services.access.PeerPorts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Forwards requests to another node over one stream. Responses carry the request's number and arrive as soon as the
 * partition has replied. Thread-safe.
 */
final class PeerLink {

    /** The number of partitions that may stop responding before they fill the link's queue. */
    static final int PARTITIONS_MAX = 16;

    private final NodeImage node;
    private final int waitingMax;
    private final PeersClient client;
    private final BoundedSourceQueue<ForwardedBatches> requests;
    private final Map<Long, ForwardedBatches> waiting = new LinkedHashMap<>();
    private final Map<TopicPartition, Integer> waitingFor = new HashMap<>();
    private long last;
    private boolean ended;

    private PeerLink(
            NodeImage node, int waitingMax, PeersClient client, BoundedSourceQueue<ForwardedBatches> requests) {
        this.node = node;
        this.waitingMax = waitingMax;
        this.client = client;
        this.requests = requests;
    }

    /** @param waitingMax the most pending requests for one partition */
    static PeerLink open(PeerPorts peers, NodeImage node, int waitingMax) {
        ActorSystem<?> system = peers.system();
        GrpcClientSettings settings = peers.of(node);
        PeersClient client = PeersClient.create(settings, system);
        var queue = Source.<ForwardedBatches>queue(PARTITIONS_MAX * waitingMax).preMaterialize(system);
        PeerLink link = new PeerLink(node, waitingMax, client, queue.first());
        client.append(queue.second().mapConcat(ForwardedBatches::parts))
                .toMat(Sink.foreach(link::answered), Keep.right())
                .run(system)
                .whenComplete((done, failure) -> link.ended(failure));
        return link;
    }

    /** Whether the link is open and connected to this incarnation of {@code leader}. */
    synchronized boolean isTo(NodeImage leader) {
        return !ended
                && node.incarnation().equals(leader.incarnation())
                && node.host().equals(leader.host())
                && node.grpcPort() == leader.grpcPort();
    }

    /** Sends the request. Its future completes with the result, or fails if the outcome is unknown. */
    void send(ForwardedBatches request) {
        RuntimeException refusal = enqueue(request);
        // Outside the lock: callbacks may take their own locks and send again at once.
        if (refusal != null) request.fail(refusal);
    }

    /** Returns why the request cannot be sent, or null. */
    private synchronized @Nullable RuntimeException enqueue(ForwardedBatches request) {
        int before = waitingFor.getOrDefault(request.partition(), 0);
        if (before >= waitingMax) return tooMany("partition " + request.partition());
        long number = ++last;
        request.number(number);
        if (requests.offer(request).equals(QueueOfferResult.dropped())) return tooMany("node " + node.id());
        // Register even if the stream has just failed: ended() handles all pending requests.
        waiting.put(number, request);
        waitingFor.put(request.partition(), before + 1);
        request.answer().whenComplete((answer, failure) -> forget(number));
        return ended ? new IllegalStateException("the stream has ended") : null;
    }

    private static RefusedException tooMany(String where) {
        return new RefusedException(
                ErrorCode.LEADER_NOT_AVAILABLE, "too many requests wait for " + where + "; try again");
    }

    private synchronized @Nullable ForwardedBatches forget(long number) {
        ForwardedBatches known = waiting.remove(number);
        if (known != null)
            waitingFor.computeIfPresent(known.partition(), (partition, count) -> count == 1 ? null : count - 1);
        return known;
    }

    private void answered(BatchesAppended answer) {
        ForwardedBatches request = forget(answer.getNumber());
        if (request != null) request.answered(answer);
    }

    private void ended(@Nullable Throwable failure) {
        List<ForwardedBatches> left;
        synchronized (this) {
            ended = true;
            left = new ArrayList<>(waiting.values());
            waiting.clear();
            waitingFor.clear();
        }
        Throwable why = failure == null ? new IllegalStateException("the stream has ended") : failure;
        left.forEach(request -> request.fail(why));
        client.close();
    }

    /** Closes the link, which fails the pending requests. */
    void close() {
        client.close();
    }
}
