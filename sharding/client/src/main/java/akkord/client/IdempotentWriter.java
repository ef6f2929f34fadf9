package akkord.client;

import akkord.protocol.grpc.v1.BatchesResult;
import akkord.protocol.grpc.v1.Compression;
import akkord.protocol.grpc.v1.Failure;
import akkord.protocol.grpc.v1.ProduceBatchesRequest;
import akkord.protocol.grpc.v1.ProduceBatchesResponse;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ServerRefusedException;
import akkord.sharding.client.Servers;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Writes a round's records as batches with sequence numbers, one write for each partition and all in flight together. The first
 * attempt goes to the leader if there is a link to it. Retries go through the producer's own node, which knows the current leader.
 */
final class IdempotentWriter implements RecordWriter {

    /** Refusals that end by themselves when a partition has a new leader. */
    private static final Set<String> LEADER_CHANGES =
            Set.of("NOT_LEADER_OR_FOLLOWER", "LEADER_NOT_AVAILABLE", "FENCED_LEADER_EPOCH");

    /** Refusals of records that are not stored and need new batches: an outdated layout, and a leader that has lost earlier records. */
    private static final Set<String> REPLANNED = Set.of("INVALID_UPDATE_VERSION", "OUT_OF_ORDER_SEQUENCE_NUMBER");

    /** After this time such refusals count as a failure of the producer's own node, which may be cut off from the others. */
    private static final Duration SETTLED_WITHIN = Duration.ofSeconds(30);

    private static final long RETRY_PAUSE_MILLIS = 50;

    /** A frozen leader closes no connection. The producer's own node learns of its successor in about this time. */
    private static final Duration LEADER_ANSWERS_WITHIN = Duration.ofSeconds(3);

    /** @param link null: the producer's own node @param alone a partition whose refusal by a schema must not refuse the others */
    private record Destination(@Nullable BatchLink link, String topic, OptionalInt alone) {}

    private final Failover cluster;
    private final Compression compression;
    private final WritePlanner planner = new WritePlanner();
    private final LeaderLinks leaders = new LeaderLinks();

    /** The writes that were sent and have no final result. */
    private final Set<PartitionWrite> open = new LinkedHashSet<>();

    private @Nullable BatchLink own;

    IdempotentWriter(Failover cluster, Compression compression) {
        this.cluster = cluster;
        this.compression = compression;
    }

    @Override
    public void write(List<PendingRecord> round) throws InterruptedException {
        cluster.refreshNodes();
        open.clear();
        Deadline settled = Deadline.after(SETTLED_WITHIN);
        for (List<PendingRecord> left = round; !left.isEmpty(); left = unfinished(left)) {
            try {
                Failure unsettled = attempt(left);
                if (unsettled == null) continue;
                if (settled.isOver()) throw new ServerRefusedException(Status.Code.UNAVAILABLE, unsettled.getMessage());
                TimeUnit.MILLISECONDS.sleep(RETRY_PAUSE_MILLIS);
            } catch (ServerRefusedException refused) {
                failed(refused);
                settled = Deadline.after(SETTLED_WITHIN);
            }
        }
        cluster.succeeded();
    }

    private static List<PendingRecord> unfinished(List<PendingRecord> records) {
        return records.stream()
                .filter(pending -> !pending.acknowledgement().isDone())
                .toList();
    }

    private void failed(ServerRefusedException why) throws InterruptedException {
        endOwnStream();
        planner.expireAll();
        cluster.failed(why);
    }

    /**
     * Repeats the open writes, or else makes and sends writes for {@code left}.
     *
     * @return a refusal that should pass by itself, or null
     */
    private @Nullable Failure attempt(List<PendingRecord> left) throws InterruptedException {
        BatchLink ownLink = ownLink();
        boolean isFirst = open.isEmpty();
        if (isFirst) open.addAll(planner.plan(ownLink.node(), left));
        Map<Destination, List<PartitionWrite>> requests = new LinkedHashMap<>();
        for (PartitionWrite write : open) {
            BatchLink direct =
                    isFirst ? leaders.to(write.leader(), ownLink.node(), write.topic(), write.layout()) : null;
            OptionalInt alone = write.layout().getRequiresSchemas()
                    ? OptionalInt.of(write.batches().getPartition())
                    : OptionalInt.empty();
            requests.computeIfAbsent(new Destination(direct, write.topic(), alone), first -> new ArrayList<>())
                    .add(write);
        }
        requests.forEach(
                (to, writes) -> Objects.requireNonNullElse(to.link(), ownLink).send(request(writes, isFirst)));
        List<Failure> refusals = new ArrayList<>();
        awaitLeaders(requests, refusals);
        for (Map.Entry<Destination, List<PartitionWrite>> request : requests.entrySet())
            if (request.getKey().link() == null)
                settle(request.getValue(), ownLink.awaitAnswer(Failover.ANSWER_WITHIN), false, refusals);
        for (Failure refusal : refusals)
            if (!LEADER_CHANGES.contains(refusal.getReason()) && !REPLANNED.contains(refusal.getReason()))
                throw ServerRefusedException.of(refusal);
        return refusals.isEmpty() ? null : refusals.get(0);
    }

    /** The writes of a link that fails stay open. */
    private void awaitLeaders(Map<Destination, List<PartitionWrite>> requests, List<Failure> refusals)
            throws InterruptedException {
        Set<BatchLink> broken = new HashSet<>();
        for (Map.Entry<Destination, List<PartitionWrite>> request : requests.entrySet()) {
            BatchLink link = request.getKey().link();
            if (link == null || broken.contains(link)) continue;
            try {
                settle(request.getValue(), link.awaitAnswer(LEADER_ANSWERS_WITHIN), true, refusals);
            } catch (ServerRefusedException refused) {
                broken.add(link);
                leaders.failed(link, refused);
                planner.expireAll();
            }
        }
    }

    /** Only a first attempt may be refused for its layout: after that the records may be in the log, and must not be routed again. */
    private ProduceBatchesRequest request(List<PartitionWrite> writes, boolean isFirst) {
        ProduceBatchesRequest.Builder request = ProduceBatchesRequest.newBuilder()
                .setTopic(writes.get(0).topic())
                .setCompression(compression);
        if (isFirst) request.setLayoutVersion(writes.get(0).layout().getVersion());
        for (PartitionWrite write : writes) request.addPartitions(write.batches());
        return request.build();
    }

    /** Finishes the writes that have a final result, and adds the refusals of the others to {@code refusals}. */
    private void settle(
            List<PartitionWrite> writes, ProduceBatchesResponse response, boolean isDirect, List<Failure> refusals) {
        for (int i = 0; i < writes.size(); i++) {
            PartitionWrite write = writes.get(i);
            BatchesResult result = response.hasError()
                    ? BatchesResult.newBuilder().setError(response.getError()).build()
                    : response.getResults(i);
            boolean hasLeaderMoved = result.getForwarded()
                    && (isDirect
                            || write.leader() < 0
                            || write.leader() == write.layout().getNode());
            if (result.hasError() || hasLeaderMoved) planner.expire(write.topic());
            if (!result.hasError()) {
                open.remove(write);
                write.written(result);
                continue;
            }
            ServerRefusedException refusal = ServerRefusedException.of(result.getError());
            if (!Servers.isAway(refusal)) open.remove(write);
            if (Servers.isAway(refusal) || REPLANNED.contains(result.getError().getReason()))
                refusals.add(result.getError());
            else write.fail(refusal);
        }
    }

    private BatchLink ownLink() throws InterruptedException {
        AkkordClient node = cluster.node();
        if (own == null || !own.node().equals(node)) {
            endOwnStream();
            own = new BatchLink(node);
        }
        return own;
    }

    private void endOwnStream() {
        if (own != null) own.close();
        own = null;
    }

    @Override
    public void close() {
        endOwnStream();
        leaders.close();
    }
}
