package akkord.protocol.services.queue.durable;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.grpc.v1.AbortTransactionRequest;
import akkord.protocol.grpc.v1.BeginTransactionRequest;
import akkord.protocol.grpc.v1.CommitTransactionRequest;
import akkord.protocol.grpc.v1.CommitTransactionResponse;
import akkord.protocol.grpc.v1.ProduceRequest;
import akkord.protocol.grpc.v1.ProduceResponse;
import akkord.protocol.grpc.v1.Transaction;
import akkord.protocol.queue.keeper.CommitId;
import akkord.protocol.queue.keeper.KeeperReply;
import akkord.protocol.queue.keeper.KeeperRequest;
import akkord.protocol.queue.keeper.Sync;
import akkord.protocol.services.common.GrpcStatuses;
import akkord.protocol.services.queue.QueueMessage;
import akkord.protocol.services.transaction.TransactionPosition;
import akkord.protocol.time.Stages;
import akkord.protocol.time.SteadyTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Commits messages and settlements together (decision 53). The messages are written in a transaction, and the keepers persist the
 * settlements under its id. The transaction's end then decides both. Any thread.
 */
final class Commits {

    private static final int IDLE_PRODUCERS_MAX = 256;

    /** The answers by which a coordinator says that a transaction cannot end in the requested way. */
    private static final Set<ErrorCode> FINAL =
            EnumSet.of(ErrorCode.PRODUCER_FENCED, ErrorCode.INVALID_TXN_STATE, ErrorCode.INVALID_PRODUCER_ID_MAPPING);

    private final DurableContext context;
    private final QueueCatalog catalog;
    private final KeeperCalls keepers;
    private final QueueWriter writer;

    /**
     * The next transactions of producers that are not in use. A coordinator knows only its last outcome, so a producer comes back here
     * only when every keeper has learned that.
     */
    private final BlockingDeque<Idle> idle = new LinkedBlockingDeque<>(IDLE_PRODUCERS_MAX);

    private record Idle(CommitId next, long sinceMillis) {}

    Commits(DurableContext context, QueueCatalog catalog, KeeperCalls keepers, QueueWriter writer) {
        this.context = context;
        this.catalog = catalog;
        this.keepers = keepers;
        this.writer = writer;
    }

    CompletionStage<Void> commit(CommitWork work) {
        // The messages of a deleted queue need no settlement.
        work.settlements.keySet().removeIf(each -> !each.consumer()
                .queue()
                .existsIn(context.metadata().image()));
        int parts = work.queues.size() + work.topics.size() + work.partitions.size() + work.settlements.size();
        if (parts == 0) return completedFuture(null);
        CompletionStage<Void> single = parts == 1 && !work.requiresRoom() ? inOneWrite(work) : null;
        if (single != null)
            return single.whenComplete(
                    (done, failure) -> work.setMayHaveTakenEffect(failure == null || !isDefinite(failure)));
        CompletableFuture<Void> ended = new CompletableFuture<>();
        return reserveRoom(work, ended)
                .thenCompose(fits -> begin())
                .thenCompose(commit -> new Commit(work, commit).run())
                .whenCompleteAsync((done, failure) -> ended.complete(null), context.executor());
    }

    /** Whether the transaction has committed. It is aborted if it is still open. */
    CompletionStage<Boolean> outcome(CommitId commit) {
        Transaction transaction = position(commit);
        return isAccepted(context.transactions()
                        .abort(AbortTransactionRequest.newBuilder()
                                .setTransaction(transaction)
                                .build()))
                .thenCompose(isAborted -> isAborted ? completedFuture(false) : isAccepted(end(transaction)));
    }

    /** One batch and one request to a keeper are atomic without a transaction. Null if the work is more than that. */
    private @Nullable CompletionStage<Void> inOneWrite(CommitWork work) {
        for (var to : work.queues.entrySet())
            if (batches(to.getValue()).size() == 1) return writer.append(catalog.require(to.getKey()), to.getValue());
        for (var settling : work.settlements.entrySet())
            if (settling.getValue().size() <= Sync.SETTLED_MAX)
                return settling.getKey()
                        .consumer()
                        .settleNow(settling.getValue(), settling.getKey().outcome());
        return null;
    }

    private static boolean isDefinite(Throwable failure) {
        ErrorCode code = GrpcStatuses.refusal(failure).code();
        return code == ErrorCode.INVALID_RECORD
                || code == ErrorCode.MESSAGE_TOO_LARGE
                || code == ErrorCode.POLICY_VIOLATION
                || code == ErrorCode.INVALID_RECORD_STATE;
    }

    /** Reserves in the order of the names, so that no two commits wait for each other. */
    private CompletionStage<Void> reserveRoom(CommitWork work, CompletionStage<?> ended) {
        CompletionStage<Void> reserved = completedFuture(null);
        for (var to : new TreeMap<>(work.queues).entrySet())
            reserved = reserved.thenCompose(earlier -> {
                StoredQueue queue = catalog.require(to.getKey());
                boolean mustFit = work.requiresRoom()
                        ? queue.options().hasLimit()
                        : queue.options().rejectsWhenFull();
                return mustFit ? writer.reserveRoom(queue, to.getValue(), ended) : completedFuture(null);
            });
        return reserved;
    }

    /** A producer that was idle for long is not used again, because its id may have expired. */
    private CompletionStage<CommitId> begin() {
        Idle last = idle.pollLast();
        if (last != null
                && SteadyTime.millis() - last.sinceMillis < Duration.ofHours(1).toMillis())
            return completedFuture(last.next);
        long timeoutMillis = Math.min(
                context.settings().callTimeout().toMillis(),
                context.broker().get().integer("transaction.max.timeout.ms"));
        BeginTransactionRequest request = BeginTransactionRequest.newBuilder()
                .setTransactionalId(CommitId.ID_PREFIX + context.nodeId() + "-" + UUID.randomUUID())
                .setTimeoutMs((int) timeoutMillis)
                .build();
        return keepers.retrying(() -> context.transactions().begin(request))
                .thenApply(begun -> id(begun.getTransaction()));
    }

    private CompletionStage<CommitTransactionResponse> end(Transaction transaction) {
        return context.transactions()
                .commit(CommitTransactionRequest.newBuilder()
                        .setTransaction(transaction)
                        .build());
    }

    private static CompletionStage<Boolean> isAccepted(CompletionStage<?> end) {
        return end.thenApply(ended -> true)
                .exceptionallyCompose(
                        failure -> FINAL.contains(GrpcStatuses.refusal(failure).code())
                                ? completedFuture(false)
                                : failedFuture(failure));
    }

    private Transaction position(CommitId commit) {
        return TransactionPosition.begun(
                        commit.transactionalId(),
                        commit.producerId(),
                        commit.epoch(),
                        context.metadata().image())
                .toMessage();
    }

    private static CommitId id(Transaction transaction) {
        TransactionPosition position = TransactionPosition.of(transaction);
        return new CommitId(position.transactionalId(), position.producerId(), position.epoch());
    }

    private List<List<QueueMessage>> batches(List<QueueMessage> messages) {
        List<List<QueueMessage>> batches = new ArrayList<>();
        int from = 0;
        long bytes = 0;
        for (int index = 0; index < messages.size(); index++) {
            long more = messages.get(index).record().storedBytes();
            if (index > from && bytes + more > context.settings().batchBytes()) {
                batches.add(messages.subList(from, index));
                from = index;
                bytes = 0;
            }
            bytes += more;
        }
        batches.add(messages.subList(from, messages.size()));
        return batches;
    }

    /** One commit in progress. */
    private final class Commit {

        private final CommitWork work;
        private final CommitId id;

        /** The settlements that a keeper has noted. */
        private final Set<CommitWork.Settling> prepared = ConcurrentHashMap.newKeySet();

        Commit(CommitWork work, CommitId id) {
            this.work = work;
            this.id = id;
        }

        CompletionStage<Void> run() {
            return write().thenCompose(written -> prepare())
                    .thenCompose(all -> {
                        work.setMayHaveTakenEffect(true);
                        return keepers.retrying(() -> end(position(id)));
                    })
                    .handle((ended, failure) -> failure == null ? finish(id(ended.getNext())) : recover(failure))
                    .thenCompose(last -> last);
        }

        /** One batch at a time, so that a commit takes little more memory than its messages. */
        private CompletionStage<Transaction> write() {
            CompletionStage<Transaction> written = completedFuture(position(id));
            for (var to : work.queues.entrySet())
                for (List<QueueMessage> batch : batches(to.getValue()))
                    written = written.thenCompose(at -> writer.write(at, catalog.require(to.getKey()), batch))
                            .thenApply(ProduceResponse::getTransaction);
            for (var to : work.topics.entrySet())
                for (List<QueueMessage> batch : batches(to.getValue()))
                    written = written.thenCompose(at -> writer.write(request(at, to.getKey()), batch))
                            .thenApply(ProduceResponse::getTransaction);
            for (var to : work.partitions.entrySet())
                for (List<QueueMessage> batch : batches(to.getValue()))
                    written = written.thenCompose(at -> writer.write(
                                    request(at, to.getKey().topic())
                                            .setPartition(to.getKey().partition()),
                                    batch))
                            .thenApply(ProduceResponse::getTransaction);
            return written;
        }

        private static ProduceRequest.Builder request(Transaction at, String topic) {
            return ProduceRequest.newBuilder().setTopic(topic).setTransaction(at);
        }

        private CompletionStage<Void> prepare() {
            return all(work.settlements.entrySet().stream().map(each -> each.getKey()
                    .consumer()
                    .settle(each.getValue(), each.getKey().outcome(), id)
                    .thenRun(() -> prepared.add(each.getKey()))));
        }

        /** The commit has succeeded even if a keeper cannot be told now. That keeper asks the coordinator. */
        private CompletionStage<Void> finish(CommitId next) {
            return resolve(true)
                    .thenRun(() -> idle.offerLast(new Idle(next, SteadyTime.millis())))
                    .exceptionally(untold -> null);
        }

        /** A transaction whose commit was never requested cannot commit, whatever its coordinator answers. */
        private CompletionStage<Void> recover(Throwable failure) {
            boolean wasRequested = work.mayHaveTakenEffect();
            return keepers.retrying(() -> outcome(id))
                    .exceptionallyCompose(unknown -> wasRequested ? failedFuture(failure) : completedFuture(false))
                    .thenCompose(isCommitted -> {
                        if (isCommitted) return resolve(true).exceptionally(untold -> null);
                        work.setMayHaveTakenEffect(false);
                        return resolve(false)
                                .thenRun(this::returnToConsumers)
                                .exceptionally(untold -> null)
                                .thenCompose(ended -> CompletableFuture.<Void>failedFuture(failure));
                    })
                    .whenComplete((done, failed) -> {
                        // these consumers cannot know whether they hold the messages
                        if (failed != null)
                            prepared.forEach(each -> each.consumer().cancel(Stages.cause(failure)));
                    });
        }

        private void returnToConsumers() {
            work.settlements.forEach((settling, ids) -> {
                if (prepared.remove(settling)) settling.consumer().holdAgain(ids);
            });
        }

        private CompletionStage<Void> resolve(boolean isCommitted) {
            return all(prepared.stream()
                    .map(each -> each.consumer().queue())
                    .distinct()
                    .map(queue ->
                            keepers.ask(queue, new KeeperRequest.Resolve(id, isCommitted), KeeperReply.Done.class)));
        }

        private static CompletionStage<Void> all(Stream<CompletionStage<?>> stages) {
            return CompletableFuture.allOf(
                    stages.map(CompletionStage::toCompletableFuture).toArray(CompletableFuture[]::new));
        }
    }
}
