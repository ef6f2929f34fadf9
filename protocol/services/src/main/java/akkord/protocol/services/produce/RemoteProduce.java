package akkord.protocol.services.produce;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.grpc.v1.BatchesPart;
import akkord.protocol.grpc.v1.ProduceRequest;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.partition.AppendResult;
import akkord.protocol.partition.AppendResult.NotAppended;
import akkord.protocol.services.access.PeerPorts;
import akkord.protocol.services.common.LeaderWatch;
import akkord.protocol.time.Stages;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Forwards writes to the nodes that lead their partitions, over one link for each node, which keeps the order of
 * requests and is opened on first use.
 */
final class RemoteProduce {

    /** Far below what a node takes in one message, so that a large request goes in parts between which others find room. */
    private static final int PART_BYTES_MAX = 256 << 10;

    private final PeerPorts peers;
    private final LeaderWatch leaders;
    private final int waitingMax;
    private final int partBytesMax;
    private final Duration slack;
    private final Map<Integer, PeerLink> links = new HashMap<>();

    RemoteProduce(PeerPorts peers, LeaderWatch leaders, ProduceSettings settings) {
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
            NodeImage leader,
            BatchesPart head,
            ByteBuffer batches,
            @Nullable Supplier<ProduceRequest> asRecords,
            Duration atMost) {
        ForwardedBatches passed = new ForwardedBatches(head, batches, asRecords, partBytesMax);
        // Later than the client's timeout; this only frees the request's slot.
        long millis = atMost.plus(slack).toMillis();
        CompletableFuture<AppendResult> answer = passed.answer().orTimeout(millis, TimeUnit.MILLISECONDS);
        CompletableFuture<Boolean> replaced = leaders.whenReplaced(leader, List.of(passed.partition()));
        replaced.thenAccept(isReplaced -> {
            if (isReplaced) passed.fail(new IllegalStateException("it no longer leads the partition"));
        });
        answer.whenComplete((result, failure) -> replaced.complete(false));
        link(leader).send(passed);
        return answer.exceptionally(lost -> new NotAppended(refusal(leader, passed, Stages.cause(lost))));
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
