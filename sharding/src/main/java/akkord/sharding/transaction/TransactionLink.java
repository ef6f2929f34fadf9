package akkord.sharding.transaction;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.RecipientRef;
import akka.cluster.sharding.typed.javadsl.ClusterSharding;
import akkord.protocol.backup.BackupHolds;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.ListParts;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.transaction.DirectoryEntry;
import akkord.protocol.transaction.TransactionAccess;
import akkord.protocol.transaction.TransactionCommand;
import akkord.protocol.transaction.TransactionDirectoryCommand;
import akkord.protocol.transaction.TransactionListing;
import akkord.protocol.transaction.TransactionPhase;
import akkord.protocol.transaction.TransactionReply.Described;
import akkord.protocol.transaction.TransactionReply.Located;
import akkord.sharding.group.EntityAsks;
import akkord.sharding.group.FirstUse;
import akkord.sharding.group.ListedShards;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Sends requests to transaction coordinators through their shards, on any node. Thread-safe. */
public final class TransactionLink implements TransactionAccess {

    /** Limited because ids are part of entity and persistence ids, and many are sent in one message between nodes. */
    private static final int ID_CHARS_MAX = 4_096;

    private static final EntityAsks.Errors ERRORS =
            new EntityAsks.Errors(ErrorCode.NOT_COORDINATOR, "the transactional id's coordinator");

    private final ActorSystem<?> system;
    private final Duration answerWithin;
    private final EntityAsks asks;
    private final TransactionAccess onThisNode = new OnThisNode();

    /**
     * @param answerWithin the default request timeout
     * @param regions starts the shard regions, which every request needs
     */
    public TransactionLink(ActorSystem<?> system, Duration answerWithin, FirstUse regions) {
        this.system = system;
        this.answerWithin = answerWithin;
        this.asks = new EntityAsks(system, regions, ERRORS);
    }

    @Override
    public <R> CompletionStage<R> ask(String transactionalId, Function<ActorRef<R>, TransactionCommand> command) {
        return ask(transactionalId, answerWithin, command);
    }

    @Override
    public <R> CompletionStage<R> ask(
            String transactionalId, Duration atMost, Function<ActorRef<R>, TransactionCommand> command) {
        return send(transactionalId, command, () -> asks.ask(() -> coordinator(transactionalId), atMost, command));
    }

    /** Checks the id, and delays the end of a transaction while a backup holds it. */
    private <R> CompletionStage<R> send(
            String transactionalId,
            Function<ActorRef<R>, TransactionCommand> command,
            Supplier<CompletionStage<R>> request) {
        if (transactionalId.length() > ID_CHARS_MAX)
            return CompletableFuture.failedFuture(new RefusedException(
                    ErrorCode.INVALID_REQUEST,
                    "a transactional id has at most " + ID_CHARS_MAX + " characters, this one has "
                            + transactionalId.length()));
        boolean ends = command.apply(system.ignoreRef()) instanceof TransactionCommand.End;
        return ends ? BackupHolds.of(system).endTransaction(request) : request.get();
    }

    @Override
    public CompletionStage<List<TransactionListing>> list() {
        return list(any -> true);
    }

    @Override
    public CompletionStage<List<TransactionListing>> listHere() {
        return ListedShards.ask(system, asks, TransactionSharding.TRANSACTIONS, answerWithin)
                .thenCompose(shards -> list(id -> shards.include(TransactionSharding.shardOf(id))));
    }

    private CompletionStage<List<TransactionListing>> list(Predicate<String> wanted) {
        List<CompletionStage<List<TransactionListing>>> parts = new ArrayList<>();
        for (int number = 0; number < TransactionSharding.DIRECTORY_COUNT; number++) {
            String id = Integer.toString(number);
            parts.add(ListParts.all(after -> listed(id, after), DirectoryEntry::transactionalId)
                    .thenCompose(listed -> all(listed.stream()
                                    .filter(entry -> wanted.test(entry.transactionalId()))
                                    .map(this::listing)
                                    .toList())
                            .thenApply(TransactionLink::known)));
        }
        return all(parts)
                .thenApply(lists -> lists.stream().flatMap(List::stream).toList());
    }

    private CompletionStage<ListParts.Part<DirectoryEntry>> listed(String directory, String after) {
        return asks.<TransactionDirectoryCommand, TransactionDirectoryCommand.Entries>ask(
                        () -> directory(directory),
                        answerWithin,
                        replyTo -> new TransactionDirectoryCommand.ListEntries(after, replyTo))
                .thenApply(part -> new ListParts.Part<>(part.entries(), part.more()));
    }

    /**
     * Asks the coordinator about an id that is in use, because the directory does not track individual transactions.
     */
    private CompletionStage<TransactionListing> listing(DirectoryEntry entry) {
        String id = entry.transactionalId();
        if (!entry.saysInUse())
            return CompletableFuture.completedFuture(new TransactionListing(id, entry.phase(), entry.producerId(), -1));
        return asks.<TransactionCommand, Described>ask(
                        () -> coordinator(id), answerWithin, TransactionCommand.Describe::new)
                .thenApply(now -> new TransactionListing(id, now.phase(), now.producerId(), now.startMillis()));
    }

    private static List<TransactionListing> known(List<TransactionListing> listed) {
        return listed.stream()
                .filter(each -> each.phase() != TransactionPhase.DEAD)
                .toList();
    }

    private static <T> CompletionStage<List<T>> all(List<CompletionStage<T>> stages) {
        List<CompletableFuture<T>> futures =
                stages.stream().map(CompletionStage::toCompletableFuture).toList();
        return CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new))
                .thenApply(done -> futures.stream().map(CompletableFuture::join).toList());
    }

    /** Sends a command to the directory that lists {@code transactionalId}. */
    public void tellDirectory(String transactionalId, TransactionDirectoryCommand command) {
        directory(TransactionSharding.directoryOf(transactionalId)).tell(command);
    }

    /** Makes every directory wake the coordinators that are due, and all that are in use. */
    public void wakeDue(long nowMillis) {
        for (int number = 0; number < TransactionSharding.DIRECTORY_COUNT; number++)
            directory(Integer.toString(number)).tell(new TransactionDirectoryCommand.WakeDue(nowMillis));
    }

    /** Starts every directory, so that it resumes the transactions that were left open. */
    public void startDirectories() {
        for (int number = 0; number < TransactionSharding.DIRECTORY_COUNT; number++)
            directory(Integer.toString(number)).tell(new TransactionDirectoryCommand.Start());
    }

    /** Wakes a coordinator, so that it resumes its open transaction. */
    public void wake(String transactionalId, long nowMillis) {
        coordinator(transactionalId).tell(new TransactionCommand.Wake(nowMillis));
    }

    private RecipientRef<TransactionCommand> coordinator(String transactionalId) {
        return ClusterSharding.get(system)
                .entityRefFor(TransactionSharding.TRANSACTIONS, TransactionSharding.entityOf(transactionalId));
    }

    private RecipientRef<TransactionDirectoryCommand> directory(String id) {
        return ClusterSharding.get(system).entityRefFor(TransactionSharding.DIRECTORIES, id);
    }

    /** See {@link EntityAsks#stop}. */
    public void stop() {
        asks.stop();
    }

    /** See {@link EntityAsks#nodeLost}. */
    public void nodeLost() {
        asks.nodeLost();
    }

    @Override
    public TransactionAccess onThisNode() {
        return onThisNode;
    }

    private final class OnThisNode implements TransactionAccess {
        @Override
        public <R> CompletionStage<R> ask(String transactionalId, Function<ActorRef<R>, TransactionCommand> command) {
            return ask(transactionalId, answerWithin, command);
        }

        @Override
        public <R> CompletionStage<R> ask(
                String transactionalId, Duration atMost, Function<ActorRef<R>, TransactionCommand> command) {
            return send(
                    transactionalId,
                    command,
                    () -> asks.askOnThisNode(
                            () -> coordinator(transactionalId),
                            atMost,
                            command,
                            TransactionCommand.Locate::new,
                            Located.class));
        }

        @Override
        public CompletionStage<List<TransactionListing>> list() {
            return TransactionLink.this.list();
        }

        @Override
        public CompletionStage<List<TransactionListing>> listHere() {
            return TransactionLink.this.listHere();
        }
    }
}
