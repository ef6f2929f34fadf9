package akkord.protocol.services.transaction;

import akka.grpc.GrpcClientSettings;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.ForceAbortRequest;
import akkord.protocol.grpc.v1.ForceAbortResponse;
import akkord.protocol.grpc.v1.ListOpenTransactionsRequest;
import akkord.protocol.grpc.v1.ListOpenTransactionsResponse;
import akkord.protocol.grpc.v1.OpenTransaction;
import akkord.protocol.grpc.v1.TransactionsClient;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.partition.LocalPartition;
import akkord.protocol.partition.PartitionCommand;
import akkord.protocol.partition.PartitionCommand.KnownProducer;
import akkord.protocol.services.access.PeerPorts;
import akkord.protocol.services.common.LocalLeaders;
import akkord.protocol.time.SteadyTime;
import akkord.protocol.transaction.TransactionAccess;
import akkord.protocol.transaction.TransactionListing;
import akkord.protocol.transaction.TransactionMarker;
import akkord.protocol.transaction.TransactionNumber;
import akkord.protocol.transaction.TransactionPhase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Lists and aborts the open transactions in partitions, at their leaders. A transaction that its coordinator has
 * forgotten shows only there.
 */
public final class OpenTransactions {

    private static final Duration ANSWER_WITHIN = Duration.ofSeconds(30);

    /** The phases in which the coordinator will end the transaction. */
    private static final Set<TransactionPhase> COORDINATED =
            EnumSet.of(TransactionPhase.ONGOING, TransactionPhase.PREPARE_COMMIT, TransactionPhase.PREPARE_ABORT);

    private final PeerPorts peers;
    private final LocalLeaders leaders;
    private final TransactionAccess coordinators;

    public OpenTransactions(PeerPorts peers, LocalLeaders leaders, TransactionAccess coordinators) {
        this.peers = peers;
        this.leaders = leaders;
        this.coordinators = coordinators;
    }

    CompletionStage<ListOpenTransactionsResponse> list(ListOpenTransactionsRequest in) {
        List<LocalPartition> here = new ArrayList<>();
        Map<NodeImage, ListOpenTransactionsRequest> elsewhere = new LinkedHashMap<>();
        for (TopicPartition partition : partitions(in)) {
            LocalPartition local = leaders.find(partition);
            NodeImage leader = local == null && !in.getOnlyHere() ? leaders.elsewhere(partition) : null;
            if (local != null) here.add(local);
            else if (leader != null)
                elsewhere.put(leader, in.toBuilder().setOnlyHere(true).build());
            else if (!in.getOnlyHere() || in.hasPartition() || leaders.isOpening(partition))
                leaders.partition(partition);
        }
        CompletionStage<List<OpenTransaction>> all = withTransactionalIds(here);
        for (Map.Entry<NodeImage, ListOpenTransactionsRequest> node : elsewhere.entrySet())
            all = all.thenCombine(
                    at(node.getKey(), client -> client.listOpen(node.getValue())),
                    (known, more) -> joined(known, more.getTransactionsList()));
        return all.thenApply(found -> ListOpenTransactionsResponse.newBuilder()
                .addAllTransactions(found.stream()
                        .sorted(Comparator.comparing(OpenTransaction::getPartition)
                                .thenComparing(OpenTransaction::getFirstOffset))
                        .toList())
                .build());
    }

    private List<TopicPartition> partitions(ListOpenTransactionsRequest in) {
        int count = leaders.topic(in.getTopic()).partitions().size();
        return in.hasPartition()
                ? List.of(new TopicPartition(in.getTopic(), in.getPartition()))
                : IntStream.range(0, count)
                        .mapToObj(number -> new TopicPartition(in.getTopic(), number))
                        .toList();
    }

    private static <T> List<T> joined(List<T> some, List<T> more) {
        List<T> all = new ArrayList<>(some);
        all.addAll(more);
        return all;
    }

    /**
     * The open transactions with their transactional ids. One that no coordinator knows is listed only if it is still
     * open in a second check.
     */
    private CompletionStage<List<OpenTransaction>> withTransactionalIds(List<LocalPartition> partitions) {
        return open(partitions).thenCompose(found -> {
            if (found.isEmpty()) return CompletableFuture.completedFuture(found);
            return coordinators.list().thenCompose(known -> {
                Map<Long, String> ids = new HashMap<>();
                for (TransactionListing each : known)
                    if (COORDINATED.contains(each.phase())) ids.put(each.producerId(), each.transactionalId());
                List<OpenTransaction> named = found.stream()
                        .map(each -> each.toBuilder()
                                .setTransactionalId(ids.getOrDefault(each.getProducerId(), ""))
                                .build())
                        .toList();
                if (named.stream().noneMatch(each -> each.getTransactionalId().isEmpty()))
                    return CompletableFuture.completedFuture(named);
                return open(partitions).thenApply(still -> named.stream()
                        .filter(each -> !each.getTransactionalId().isEmpty()
                                || still.stream().anyMatch(other -> isSame(each, other)))
                        .toList());
            });
        });
    }

    private static boolean isSame(OpenTransaction one, OpenTransaction other) {
        return one.getProducerId() == other.getProducerId()
                && one.getPartition() == other.getPartition()
                && one.getFirstOffset() == other.getFirstOffset();
    }

    private static CompletionStage<List<OpenTransaction>> open(List<LocalPartition> partitions) {
        CompletionStage<List<OpenTransaction>> all = CompletableFuture.completedFuture(List.of());
        for (LocalPartition partition : partitions) all = all.thenCombine(open(partition), OpenTransactions::joined);
        return all;
    }

    private static CompletionStage<List<OpenTransaction>> open(LocalPartition partition) {
        CompletableFuture<PartitionCommand.ProducersResult> answer = new CompletableFuture<>();
        partition.actor().tell(new PartitionCommand.DescribeProducers(answer::complete));
        return answer.orTimeout(ANSWER_WITHIN.toMillis(), java.util.concurrent.TimeUnit.MILLISECONDS)
                .thenApply(result -> {
                    if (result.why() != null) throw new RefusedException(result.why());
                    TopicPartition name = partition.view().partition();
                    return result.producers().stream()
                            .filter(producer -> producer.transactionFirstOffset() >= 0)
                            .map(producer -> open(name, producer))
                            .toList();
                });
    }

    private static OpenTransaction open(TopicPartition partition, KnownProducer producer) {
        return OpenTransaction.newBuilder()
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .setProducerId(producer.producerId())
                .setEpoch(producer.epoch())
                .setFirstOffset(producer.transactionFirstOffset())
                .setLastTimestampMs(producer.lastTimestampMillis())
                .build();
    }

    CompletionStage<ForceAbortResponse> abort(ForceAbortRequest in) {
        TopicPartition partition =
                new TopicPartition(in.getHanging().getTopic(), in.getHanging().getPartition());
        long producerId = in.getHanging().getProducerId();
        NodeImage leader = in.getOnlyHere() ? null : leaders.elsewhere(partition);
        if (leader != null)
            return at(
                    leader,
                    client -> client.forceAbort(in.toBuilder().setOnlyHere(true).build()));
        LocalPartition local = leaders.partition(partition);
        return withTransactionalIds(List.of(local)).thenCompose(open -> {
            OpenTransaction hanging = open.stream()
                    .filter(each -> each.getProducerId() == producerId)
                    .findFirst()
                    .orElseThrow(() -> new RefusedException(
                            ErrorCode.TRANSACTIONAL_ID_NOT_FOUND,
                            "producer " + producerId + " has no open transaction in partition " + partition));
            if (!hanging.getTransactionalId().isEmpty())
                throw new RefusedException(
                        ErrorCode.INVALID_TXN_STATE,
                        "the transaction does not hang: it is of \"" + hanging.getTransactionalId()
                                + "\", and can be aborted by that");
            return end(
                    local,
                    new TransactionMarker(producerId, (short) hanging.getEpoch(), TransactionNumber.NONE, false));
        });
    }

    private static CompletionStage<ForceAbortResponse> end(LocalPartition partition, TransactionMarker marker) {
        CompletableFuture<PartitionCommand.TransactionEnded> answer = new CompletableFuture<>();
        long deadlineMillis = SteadyTime.millis() + ANSWER_WITHIN.toMillis();
        partition.actor().tell(new PartitionCommand.EndTransaction(marker, deadlineMillis, answer::complete));
        return answer.thenApply(ended -> {
            Refusal why = ended.why();
            if (why != null) throw new RefusedException(why);
            return ForceAbortResponse.getDefaultInstance();
        });
    }

    /** Calls another node. Its errors reach the client unchanged. */
    private <R> CompletionStage<R> at(NodeImage node, Function<TransactionsClient, CompletionStage<R>> question) {
        GrpcClientSettings settings = peers.of(node).withDeadline(ANSWER_WITHIN);
        TransactionsClient client = TransactionsClient.create(settings, peers.system());
        return question.apply(client).whenComplete((answer, failure) -> client.close());
    }
}
