package akkord.protocol.services.produce;

import akkord.protocol.batch.RecordBatch;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.grpc.v1.BatchesAppended;
import akkord.protocol.grpc.v1.BatchesPart;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.partition.AppendResult;
import akkord.protocol.partition.AppendResult.NotAppended;
import akkord.protocol.services.access.PeerPorts;
import akkord.protocol.services.access.ShortCalls;
import akkord.protocol.services.common.LeaderWatch;
import akkord.protocol.time.Stages;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Forwards writes to the nodes that lead their partitions, over one link for each node, which keeps the order of
 * requests and is opened on first use.
 */
final class RemoteProduce {

    /** Far below what a node takes in one message, so that a large request goes in parts between which others find room. */
    private static final int PART_BYTES_MAX = 256 << 10;

    private final PeerPorts peers;
    private final ShortCalls<BatchesPart, BatchesAppended> calls;
    private final LeaderWatch leaders;
    private final int waitingMax;
    private final int partBytesMax;
    private final Duration slack;
    private final Map<Integer, PeerLink> links = new HashMap<>();

    /** How batches travel to their leader. */
    enum Way {
        /** Keeps the order of all requests. */
        STREAM,
        /** A short call if the batches are small and have sequence numbers, since these two ways can overtake each other. */
        FASTEST
    }

    RemoteProduce(
            PeerPorts peers,
            ShortCalls<BatchesPart, BatchesAppended> calls,
            LeaderWatch leaders,
            ProduceSettings settings) {
        this.calls = calls;
        this.leaders = leaders;
        this.peers = peers;
        this.waitingMax = settings.waitingMax();
        this.slack = settings.answerSlack();
        this.partBytesMax = Math.min(PART_BYTES_MAX, Math.max(1, settings.messageBytesMax() / 2));
    }

    /**
     * Forwards one partition's batches; see {@link ForwardedBatches} for the parameters. Never fails. Ends with LEADER_NOT_AVAILABLE
     * when {@code leader} is replaced before it answers.
     */
    CompletableFuture<AppendResult> produce(
            NodeImage leader, BatchesPart head, ByteBuffer batches, Duration atMost, Way way) {
        ForwardedBatches passed = new ForwardedBatches(head, batches, partBytesMax);
        // Later than the client's timeout; this only frees the request's slot.
        Duration timeout = atMost.plus(slack);
        CompletableFuture<AppendResult> answer = passed.answer();
        CompletableFuture<Boolean> replaced = leaders.whenReplaced(leader, List.of(passed.partition()));
        replaced.thenAccept(isReplaced -> {
            if (isReplaced) passed.fail(new IllegalStateException("it no longer leads the partition"));
        });
        answer.whenComplete((result, failure) -> replaced.complete(false));
        boolean isShort = way == Way.FASTEST
                && batches.remaining() <= partBytesMax
                && RecordBatch.producerId(batches, batches.position()) >= 0;
        if (isShort) sendShort(leader, passed, timeout);
        else stream(leader, passed, timeout);
        return answer.exceptionally(lost -> new NotAppended(refusal(leader, passed, Stages.cause(lost))));
    }

    /** A call that is lost is not repeated here: the producer must learn that it may still arrive. */
    private void sendShort(NodeImage leader, ForwardedBatches passed, Duration timeout) {
        for (BatchesPart whole : passed.parts())
            calls.call(leader, whole, timeout)
                    .thenAccept(response ->
                            response.ifPresentOrElse(passed::answered, () -> stream(leader, passed, timeout)))
                    .exceptionally(lost -> {
                        passed.fail(lost);
                        return null;
                    });
    }

    private void stream(NodeImage leader, ForwardedBatches passed, Duration timeout) {
        if (passed.answer().orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS).isDone()) return;
        link(leader).send(passed);
    }

    private static Refusal refusal(NodeImage leader, ForwardedBatches passed, Throwable lost) {
        if (lost instanceof RefusedException refused) return refused.refusal();
        return new Refusal(
                ErrorCode.LEADER_NOT_AVAILABLE,
                "node " + leader.id() + ", which leads partition "
                        + passed.partition().partition() + " of \""
                        + passed.partition().topic()
                        + "\", did not answer; the records may or may not be written: " + lost.getMessage());
    }

    private synchronized PeerLink link(NodeImage leader) {
        PeerLink link = links.get(leader.id());
        if (link == null || !link.isTo(leader)) {
            if (link != null) link.close();
            link = PeerLink.open(peers, leader, waitingMax);
            links.put(leader.id(), link);
        }
        return link;
    }
}
