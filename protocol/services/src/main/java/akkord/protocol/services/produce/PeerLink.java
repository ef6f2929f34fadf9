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
import akkord.protocol.services.common.GrpcStatuses;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What this node passes on to another one: a stream of requests, each answered by its number as soon as its partition has
 * answered. A node of the release before, which does not know that call, is spoken to as clients do. Any thread.
 */
final class PeerLink {

    /** So many that do not answer at all leave room for the others. */
    static final int PARTITIONS_MAX = 16;

    private final PeerPorts peers;
    private final NodeImage node;
    private final int waitingMax;
    private final PeersClient client;
    private final BoundedSourceQueue<ForwardedBatches> requests;
    private final Map<Long, ForwardedBatches> waiting = new LinkedHashMap<>();
    private final Map<TopicPartition, Integer> waitingFor = new HashMap<>();
    private long last;
    private boolean ended;
    private @Nullable ForwardStream older;

    private PeerLink(
            PeerPorts peers,
            NodeImage node,
            int waitingMax,
            PeersClient client,
            BoundedSourceQueue<ForwardedBatches> requests) {
        this.peers = peers;
        this.node = node;
        this.waitingMax = waitingMax;
        this.client = client;
        this.requests = requests;
    }

    /** @param waitingMax requests that one partition may have to answer */
    static PeerLink open(PeerPorts peers, NodeImage node, int waitingMax) {
        ActorSystem<?> system = peers.system();
        GrpcClientSettings settings = peers.of(node);
        PeersClient client = PeersClient.create(settings, system);
        var queue = Source.<ForwardedBatches>queue(PARTITIONS_MAX * waitingMax).preMaterialize(system);
        PeerLink link = new PeerLink(peers, node, waitingMax, client, queue.first());
        client.append(queue.second().mapConcat(ForwardedBatches::parts))
                .toMat(Sink.foreach(link::answered), Keep.right())
                .run(system)
                .whenComplete((done, failure) -> link.ended(failure));
        return link;
    }

    /** Still open, and to the process that is there now. */
    synchronized boolean isTo(NodeImage leader) {
        boolean isOpen = older == null ? !ended : older.isTo(leader);
        return isOpen
                && node.incarnation().equals(leader.incarnation())
                && node.host().equals(leader.host())
                && node.grpcPort() == leader.grpcPort();
    }

    /** Its answer completes, or fails when it is not known what has become of it. */
    void send(ForwardedBatches request) {
        ForwardStream stream;
        RuntimeException refusal;
        synchronized (this) {
            stream = older;
            refusal = stream == null ? enqueue(request) : null;
        }
        // not before the lock is free: who hears of it may have locks of its own, and send again at once
        if (stream != null) request.sendBy(stream);
        else if (refusal != null) request.fail(refusal);
    }

    /** Returns why it cannot be sent. */
    private @Nullable RuntimeException enqueue(ForwardedBatches request) {
        int before = waitingFor.getOrDefault(request.partition(), 0);
        if (before >= waitingMax) return tooMany("partition " + request.partition());
        long number = ++last;
        request.number(number);
        if (requests.offer(request).equals(QueueOfferResult.dropped())) return tooMany("node " + node.id());
        // also of a stream that has just failed: whoever ends it looks after what waits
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
            if (isUnknownThere(failure)) {
                // it has written nothing of these
                ForwardStream stream = ForwardStream.open(peers, node, waitingMax);
                left.forEach(request -> request.sendBy(stream));
                older = stream;
                left.clear();
            }
        }
        Throwable why = failure == null ? new IllegalStateException("the stream has ended") : failure;
        left.forEach(request -> request.fail(why));
        client.close();
    }

    private static boolean isUnknownThere(@Nullable Throwable failure) {
        return failure != null
                && GrpcStatuses.cause(failure) instanceof StatusRuntimeException refused
                && refused.getStatus().getCode() == Status.Code.UNIMPLEMENTED;
    }

    /** Whoever still waits hears that it has ended. */
    synchronized void close() {
        client.close();
        if (older != null) older.close();
    }
}
