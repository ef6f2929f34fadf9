package akkord.protocol.services.transaction;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.RequestNumber;
import akkord.protocol.group.GroupCommand;
import akkord.protocol.group.GroupName;
import akkord.protocol.group.GroupPhase;
import akkord.protocol.group.GroupReply;
import akkord.protocol.group.GroupRequest;
import akkord.protocol.group.GroupRequest.OffsetToCommit;
import akkord.protocol.grpc.v1.AbortTransactionRequest;
import akkord.protocol.grpc.v1.AbortTransactionResponse;
import akkord.protocol.grpc.v1.BeginTransactionRequest;
import akkord.protocol.grpc.v1.BeginTransactionResponse;
import akkord.protocol.grpc.v1.CommitTransactionOffsetsRequest;
import akkord.protocol.grpc.v1.CommitTransactionOffsetsResponse;
import akkord.protocol.grpc.v1.CommitTransactionRequest;
import akkord.protocol.grpc.v1.CommitTransactionResponse;
import akkord.protocol.grpc.v1.DescribeTransactionRequest;
import akkord.protocol.grpc.v1.DescribeTransactionResponse;
import akkord.protocol.grpc.v1.ForceAbortRequest;
import akkord.protocol.grpc.v1.ForceAbortResponse;
import akkord.protocol.grpc.v1.ListOpenTransactionsRequest;
import akkord.protocol.grpc.v1.ListOpenTransactionsResponse;
import akkord.protocol.grpc.v1.ListTransactionsRequest;
import akkord.protocol.grpc.v1.ListTransactionsResponse;
import akkord.protocol.grpc.v1.Transaction;
import akkord.protocol.grpc.v1.TransactionSummary;
import akkord.protocol.grpc.v1.Transactions;
import akkord.protocol.time.Stages;
import akkord.protocol.transaction.TransactionCommand;
import akkord.protocol.transaction.TransactionListing;
import akkord.protocol.transaction.TransactionPhase;
import akkord.protocol.transaction.TransactionReply;
import akkord.protocol.transaction.TransactionRequest;
import akkord.protocol.transaction.TransactionalProducer;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The calls about transactions: any node takes them and asks the coordinator of the transactional id. */
public final class TransactionsService implements Transactions {

    private static final int FROM_OUTSIDE = -1;

    private final TransactionsContext context;
    private final CoordinatorCalls coordinators;
    private final OpenTransactions open;

    public TransactionsService(TransactionsContext context, OpenTransactions open) {
        this.context = context;
        this.coordinators = new CoordinatorCalls(context.coordinators(), context.settings());
        this.open = open;
    }

    @Override
    public CompletionStage<BeginTransactionResponse> begin(BeginTransactionRequest in) {
        String id = checked(in.getTransactionalId());
        long timeoutMillis = in.getTimeoutMs() == 0
                ? context.settings().timeoutDefault().toMillis()
                : Integer.toUnsignedLong(in.getTimeoutMs());
        return fence(
                        id,
                        (int) Math.min(Integer.MAX_VALUE, timeoutMillis),
                        RequestNumber.of(in.getSender(), in.getSequence()),
                        null)
                .thenApply(given -> BeginTransactionResponse.newBuilder()
                        .setTransaction(TransactionPosition.begun(
                                        id,
                                        given.producerId(),
                                        given.epoch(),
                                        context.metadata().image())
                                .toMessage())
                        .build());
    }

    private static String notOpen(String id, TransactionPhase phase) {
        return "the last transaction of \"" + id + "\" is not open, but " + phase.text();
    }

    private static String checked(String transactionalId) {
        if (!transactionalId.isEmpty()) return transactionalId;
        throw new RefusedException(
                ErrorCode.INVALID_REQUEST, "a transaction needs a transactional id, which names its writer");
    }

    /** Fences the id's current producer and aborts its open transaction. */
    private CompletionStage<TransactionReply.ProducerGiven> fence(
            String id,
            int timeoutMillis,
            @Nullable RequestNumber number,
            TransactionRequest.InitProducer.@Nullable Begun onlyAborting) {
        TransactionRequest.InitProducer anew = new TransactionRequest.InitProducer(
                timeoutMillis, TransactionRequest.InitProducer.UNKNOWN, (short) -1, number, onlyAborting);
        return coordinators.ask(
                id, TransactionReply.ProducerGiven::why, replyTo -> new TransactionCommand.InitProducer(anew, replyTo));
    }

    @Override
    public CompletionStage<CommitTransactionOffsetsResponse> commitOffsets(CommitTransactionOffsetsRequest in) {
        TransactionPosition position = TransactionPosition.of(in.getTransaction());
        String group = GroupName.checked(in.getGroup());
        List<OffsetToCommit> offsets =
                in.getPositionsList().stream().map(context.offsets()).toList();
        if (offsets.isEmpty()) throw new RefusedException(ErrorCode.INVALID_REQUEST, "the request has no positions");
        return context.epochs()
                .withEpochs(offsets)
                .thenCompose(withEpochs -> commitOffsets(in, position, group, withEpochs));
    }

    private CompletionStage<CommitTransactionOffsetsResponse> commitOffsets(
            CommitTransactionOffsetsRequest in,
            TransactionPosition position,
            String group,
            List<OffsetToCommit> offsets) {
        boolean isMember = !in.getMemberId().isEmpty();
        GroupRequest.CommitOffsets commit = new GroupRequest.CommitOffsets(
                in.getMemberId(),
                null,
                isMember ? in.getGeneration() : FROM_OUTSIDE,
                offsets,
                GroupRequest.Dialect.MEMBERS,
                position.offsetCommitNumber());
        TransactionalProducer producer = new TransactionalProducer(position.transactionalId(), true);
        return coordinators
                .withRetries(
                        () -> context.groups()
                                .<GroupReply.OffsetsCommitted>ask(
                                        group,
                                        // The group asks the transaction coordinator, which may wait for the
                                        // previous transaction to end.
                                        context.settings().busyMax(),
                                        replyTo -> new GroupCommand.CommitInTransaction(
                                                commit, producer, position.producerId(), position.epoch(), replyTo)),
                        TransactionsService::firstRefusal)
                .exceptionallyCompose(failure -> explained(failure, group, isMember))
                .thenApply(done -> CommitTransactionOffsetsResponse.newBuilder()
                        .setTransaction(position.afterOffsetCommit().toMessage())
                        .build());
    }

    private static @Nullable Refusal firstRefusal(GroupReply.OffsetsCommitted committed) {
        return committed.refusals().stream()
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /** Explains UNKNOWN_MEMBER_ID, which the coordinator also returns for a group that does not exist. */
    private <R> CompletionStage<R> explained(Throwable failure, String group, boolean isMember) {
        Throwable cause = Stages.cause(failure);
        boolean isUnknown =
                cause instanceof RefusedException refused && refused.refusal().code() == ErrorCode.UNKNOWN_MEMBER_ID;
        if (!isUnknown) return CompletableFuture.failedFuture(cause);
        if (!isMember)
            return refused(
                    ErrorCode.NON_EMPTY_GROUP,
                    "the group " + group + " has members: say which of them commits, by member_id and generation");
        return context.groups()
                .<GroupReply.Described>ask(group, GroupCommand.Describe::new)
                .thenCompose(described -> described.phase() == GroupPhase.DEAD
                        ? refused(ErrorCode.GROUP_ID_NOT_FOUND, "there is no group " + group)
                        : CompletableFuture.failedFuture(cause));
    }

    private static <R> CompletionStage<R> refused(ErrorCode code, String why) {
        return CompletableFuture.failedFuture(new RefusedException(code, why));
    }

    @Override
    public CompletionStage<CommitTransactionResponse> commit(CommitTransactionRequest in) {
        return end(in.getTransaction(), true)
                .thenApply(next ->
                        CommitTransactionResponse.newBuilder().setNext(next).build());
    }

    @Override
    public CompletionStage<AbortTransactionResponse> abort(AbortTransactionRequest in) {
        return end(in.getTransaction(), false)
                .thenApply(next ->
                        AbortTransactionResponse.newBuilder().setNext(next).build());
    }

    /** @return the producer's next transaction */
    private CompletionStage<Transaction> end(Transaction transaction, boolean commits) {
        TransactionPosition position = TransactionPosition.of(transaction);
        String id = position.transactionalId();
        TransactionRequest.End end = new TransactionRequest.End(position.producerId(), position.epoch(), commits, true);
        return coordinators
                .<TransactionReply.Ended>ask(
                        id, TransactionReply.Ended::why, replyTo -> new TransactionCommand.End(end, replyTo))
                .thenCompose(ended -> coordinators.readable(id).thenApply(done -> TransactionPosition.begun(
                                id,
                                ended.producerId(),
                                ended.epoch(),
                                context.metadata().image())
                        .toMessage()));
    }

    @Override
    public CompletionStage<ListTransactionsResponse> list(ListTransactionsRequest in) {
        return context.coordinators().list().thenApply(all -> {
            ListTransactionsResponse.Builder response = ListTransactionsResponse.newBuilder();
            all.stream()
                    .sorted(Comparator.comparing(TransactionListing::transactionalId))
                    .forEach(each -> response.addTransactions(
                            summary(each.transactionalId(), each.phase(), each.producerId(), each.startMillis())));
            return response.build();
        });
    }

    private static TransactionSummary.Builder summary(
            String id, TransactionPhase phase, long producerId, long startMillis) {
        TransactionSummary.Builder summary = TransactionSummary.newBuilder()
                .setTransactionalId(id)
                .setState(phase.text())
                .setProducerId(producerId);
        return startMillis < 0 ? summary : summary.setStartedMs(startMillis);
    }

    @Override
    public CompletionStage<DescribeTransactionResponse> describe(DescribeTransactionRequest in) {
        String id = checked(in.getTransactionalId());
        return described(id).thenApply(described -> {
            DescribeTransactionResponse.Builder response = DescribeTransactionResponse.newBuilder()
                    .setTransaction(summary(id, described.phase(), described.producerId(), described.startMillis()))
                    .setEpoch(described.epoch())
                    .setTimeoutMs(described.timeoutMillis())
                    .addAllGroups(described.groups().stream().sorted().toList());
            context.named(described.partitions()).forEach(partition -> response.addPartitionsBuilder()
                    .setTopic(partition.topic())
                    .setPartition(partition.partition()));
            return response.build();
        });
    }

    /** Fails if the transactional id does not exist. */
    private CompletionStage<TransactionReply.Described> described(String id) {
        return context.coordinators()
                .<TransactionReply.Described>ask(id, TransactionCommand.Describe::new)
                .thenApply(described -> {
                    if (described.phase() != TransactionPhase.DEAD) return described;
                    throw new RefusedException(
                            ErrorCode.TRANSACTIONAL_ID_NOT_FOUND, "there is no transactional id \"" + id + "\"");
                });
    }

    @Override
    public CompletionStage<ListOpenTransactionsResponse> listOpen(ListOpenTransactionsRequest in) {
        return open.list(in);
    }

    private CompletionStage<TransactionReply.ProducerGiven> abortOpen(
            String id, TransactionReply.Described last, ForceAbortRequest in) {
        if (last.phase() != TransactionPhase.ONGOING)
            return refused(ErrorCode.INVALID_TXN_STATE, notOpen(id, last.phase()));
        if (in.hasIfStartedMs() && in.getIfStartedMs() != last.startMillis())
            return refused(
                    ErrorCode.INVALID_TXN_STATE,
                    "the transaction of \"" + id + "\" that began at that time has ended, and a later one is open");
        return fence(
                id,
                last.timeoutMillis(),
                null,
                new TransactionRequest.InitProducer.Begun(last.producerId(), last.epoch(), last.startMillis()));
    }

    @Override
    public CompletionStage<ForceAbortResponse> forceAbort(ForceAbortRequest in) {
        return switch (in.getWhatCase()) {
            case TRANSACTIONAL_ID -> {
                String id = checked(in.getTransactionalId());
                yield described(id)
                        .thenCompose(described -> abortOpen(id, described, in))
                        .thenApply(done -> ForceAbortResponse.getDefaultInstance());
            }
            case HANGING -> open.abort(in);
            case WHAT_NOT_SET ->
                refused(ErrorCode.INVALID_REQUEST, "say which transaction: by its transactional id, or where it hangs");
        };
    }
}
