package akkord.protocol.services.fetch;

import akkord.protocol.domain.RefusedException;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.partition.FetchWait;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Passes the records of a partition that this node leads to a reader inside the node, without a stream. A few new batches are read at once,
 * outside of the memory budget. A backlog and compressed batches are read like any fetch. Any thread.
 */
final class LocalTail implements Tail {

    private static final int NEW_BYTES_MAX = 256 << 10;
    private static final long GATHERED_BYTES = 16 << 10;

    private final FetchReads reads;
    private final FetchRequest request;
    private final int bytesMax;
    private final Tail.Gathering gathering;
    private volatile boolean isGathering;

    private final FetchWait wait;
    private final Consumer<PartitionRecords> reader;
    private final Consumer<Throwable> onFailure;

    /** @param executor reads the new batches */
    LocalTail(
            FetchReads reads,
            FetchRequest request,
            Tail.Gathering gathering,
            Executor executor,
            Consumer<PartitionRecords> reader,
            Consumer<Throwable> onFailure) {
        this.reads = reads;
        this.request = request;
        this.gathering = gathering;
        this.reader = reader;
        this.onFailure = onFailure;
        bytesMax = reads.bytesMax(request);
        wait = new FetchWait(executor, reads::after, FetchWait.FOREVER);
    }

    /** Begins on another thread. */
    void begin() {
        reportFailure(reads.start(request)
                .thenAcceptAsync(started -> readBacklog(started.positions().get(0)), reads.files));
    }

    /** Begins on this thread, at an offset. Throws a {@link RefusedException} if the partition cannot be read from there. */
    void beginHere() {
        reportFailure(reads.reader
                .start(request.getPartitions(0), false, Isolation.of(request), RecordForm.of(request), reads.files)
                .thenAccept(this::readNew));
    }

    @Override
    public void hurry() {
        if (!isGathering) return;
        wait.found();
        wait.wake();
    }

    @Override
    public void close() {
        wait.end();
    }

    private void readNew(FetchPosition position) {
        if (wait.isOver()) return;
        try {
            PartitionRead read = reads.reader.readStored(position, NEW_BYTES_MAX);
            if (read == null) readBacklog(position);
            else pass(read);
        } catch (RuntimeException failure) {
            onFailure.accept(failure);
        }
    }

    private void readBacklog(FetchPosition position) {
        if (wait.isOver()) return;
        FetchBytes.Share share = reads.share();
        CompletableFuture<Void> over = new CompletableFuture<>();
        reportFailure(reads.turnUntil(over)
                .thenCompose(turn -> reads.read(List.of(position), share, bytesMax))
                .thenAcceptAsync(
                        round -> {
                            share.keep(round.response());
                            over.complete(null);
                            pass(round.reads().get(0));
                        },
                        reads.files)
                .whenComplete((passed, failure) -> {
                    share.end();
                    over.complete(null);
                }));
    }

    private void pass(PartitionRead read) {
        if (read.records() != null) {
            wait.found();
            reader.accept(read.records());
        }
        PartitionRead.WaitOn on = read.waitOn();
        if (on == null) return;

        on.partition().traffic().fetched(read.bytes());
        if (wait.isOver()) return;
        FetchPosition next = read.next().answered();
        if (read.isFull()) readBacklog(next);
        else await(next, on, read.records() == null ? 0 : gathering.nanos());
    }

    private void await(FetchPosition next, PartitionRead.WaitOn on, long gatherNanos) {
        boolean gathers = gatherNanos > 0;
        isGathering = gathers;
        wait.forMore(
                gathers ? GATHERED_BYTES : 1,
                more -> {
                    if (gathers) reads.after(gatherNanos, more::complete);
                    if (on.remoteRead() != null) more.awaitRemote(on.remoteRead());
                    next.isolation().await(more, on.partition(), on.seen());
                },
                () -> readNew(next));
        // A call of hurry may have come before the wait.
        if (gathers && gathering.nanos() == 0) hurry();
    }

    private void reportFailure(CompletionStage<Void> step) {
        // Not exceptionallyAsync, which wakes a thread after a success too.
        step.exceptionally(failure -> {
            reads.files.execute(() -> onFailure.accept(failure));
            return null;
        });
    }
}
