package akkord.protocol.services.fetch;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.grpc.v1.PartitionFetch;
import akkord.protocol.memory.NodeMemory;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.partition.EventLoops;
import akkord.protocol.partition.FetchWait;
import akkord.protocol.services.common.LocalLeaders;
import akkord.protocol.services.common.TailPace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Reads rounds of several partitions on the threads kept for files, and waits for records without polling. */
final class FetchReads {

    /**
     * How long to wait for a new leader to learn its high watermark. Usually milliseconds, but it also waits for
     * replicas lost with the old leader.
     */
    private static final long END_KNOWN_WITHIN_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long LOOK_AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final ActorSystem<?> system;
    private final FetchSettings settings;
    final PartitionReader reader;
    final Executor files;
    private final Executor loops;
    private final FetchBytes bytes;
    private final ReadTurns turns;

    FetchReads(ActorSystem<?> system, LocalLeaders leaders, FetchSettings settings, Pool pool) {
        this.system = system;
        this.settings = settings;
        this.reader = new PartitionReader(leaders, settings.batchDecompressedBytesMax());
        this.files = system.dispatchers().lookup(DispatcherSelector.fromConfig("akkord.door-dispatcher"));
        this.loops = EventLoops.ofDoorOr(files);
        this.bytes = new FetchBytes(settings.inFlightBytesMax(), settings.bytesLeast(), NodeMemory.of(system), pool);
        this.turns = new ReadTurns(settings.streamsReadingMax());
    }

    /** Returns the executor on which a reader inside the node gets new records. */
    Executor executor(TailPace pace) {
        return pace == TailPace.PROMPT ? loops : files;
    }

    int bytesMax(FetchRequest request) {
        return settings.bytesMax(request.getMaxBytes());
    }

    /** See {@link ReadTurns#until}. */
    CompletionStage<Void> turnUntil(CompletableFuture<?> over) {
        return turns.until(over);
    }

    /** One call's share of the fetch memory. */
    FetchBytes.Share share() {
        return bytes.share();
    }

    /**
     * Resolves the request's start positions and collects the refused partitions. If it needs an end offset that a new
     * leader does not know yet, waits briefly, since a stale end would be taken for the whole log.
     */
    CompletionStage<StartPositions> start(FetchRequest request) {
        return start(request, System.nanoTime() + END_KNOWN_WITHIN_NANOS);
    }

    private CompletionStage<StartPositions> start(FetchRequest request, long untilNanos) {
        return CompletableFuture.supplyAsync(
                        () -> System.nanoTime() - untilNanos < 0 && reader.awaitsCommittedEnd(request)
                                ? Optional.<CompletableFuture<StartPositions>>empty()
                                : Optional.of(started(request)),
                        files)
                .thenCompose(started -> {
                    if (started.isPresent()) return started.get();
                    CompletableFuture<Void> again = new CompletableFuture<>();
                    after(LOOK_AGAIN_NANOS, () -> again.complete(null));
                    return again.thenCompose(later -> start(request, untilNanos));
                });
    }

    /** @param positions to read on from @param refused partitions that cannot be read, in an answer of their own */
    record StartPositions(List<FetchPosition> positions, List<PartitionRead> refused) {}

    private CompletableFuture<StartPositions> started(FetchRequest request) {
        if (request.getPartitionsCount() == 0)
            throw new RefusedException(ErrorCode.INVALID_REQUEST, "the request names no partitions");
        Isolation isolation = Isolation.of(request);
        RecordForm form = RecordForm.of(request);
        List<CompletableFuture<FetchPosition>> starts = new ArrayList<>();
        for (PartitionFetch fetch : request.getPartitionsList()) {
            try {
                if (request.getExactEnd() || !request.getUntilEnd()) reader.checkKnowsEnd(request, fetch);
                starts.add(reader.start(fetch, request.getUntilEnd(), isolation, form, files));
            } catch (RefusedException refusal) {
                starts.add(CompletableFuture.failedFuture(refusal));
            }
        }
        return CompletableFuture.allOf(starts.toArray(CompletableFuture<?>[]::new))
                .handle((done, failure) -> sorted(request, isolation, starts));
    }

    /** @param starts complete, one for each of the request's partitions */
    private static StartPositions sorted(
            FetchRequest request, Isolation isolation, List<CompletableFuture<FetchPosition>> starts) {
        List<FetchPosition> positions = new ArrayList<>();
        List<PartitionRead> refused = new ArrayList<>();
        for (int i = 0; i < starts.size(); i++) {
            try {
                positions.add(starts.get(i).join());
            } catch (CompletionException failed) {
                if (!(failed.getCause() instanceof RefusedException refusal)) throw failed;
                PartitionFetch fetch = request.getPartitions(i);
                TopicPartition partition = new TopicPartition(fetch.getTopic(), fetch.getPartition());
                FetchPosition nowhere = new FetchPosition(
                        partition, TopicId.ZERO, -1, Long.MAX_VALUE, isolation, RecordForm.of(request));
                refused.add(PartitionReader.refused(nowhere, refusal.refusal()));
            }
        }
        if (positions.isEmpty()) {
            var first = refused.get(0).refusal();
            if (first != null) throw new RefusedException(first);
        }
        return new StartPositions(positions, refused);
    }

    /** Reads each position once. The first partition with records returns at least one batch, however large. */
    CompletionStage<FetchRound> read(List<FetchPosition> positions, FetchBytes.Share share, int bytesMax) {
        return read(positions, share, bytesMax, 0);
    }

    /** A large or compressed batch can exceed the reservation. Without room for it, the read waits and begins again. */
    private CompletionStage<FetchRound> read(
            List<FetchPosition> positions, FetchBytes.Share share, int bytesMax, long knownBytes) {
        return share.reserve(bytesMax, knownBytes)
                .thenComposeAsync(
                        granted -> {
                            try {
                                return CompletableFuture.completedFuture(
                                        share.read(() -> round(positions, share, granted)));
                            } catch (FetchBytes.NoRoomException noRoom) {
                                return read(positions, share, bytesMax, noRoom.neededBytes);
                            }
                        },
                        files);
    }

    /** Reserves each batch before it is allocated, and at the end the response with its serialized form. */
    private FetchRound round(List<FetchPosition> positions, FetchBytes.Share share, int bytesMax) {
        List<PartitionRead> reads = new ArrayList<>(positions.size());
        int left = bytesMax;
        int recordsLeft = FetchBytes.recordsMax(bytesMax);
        for (FetchPosition position : positions) {
            long readBytes = (long) bytesMax - left;
            PartitionRead read = reader.read(
                    position,
                    recordsLeft > 0 ? Math.max(0, left) : 0,
                    left == bytesMax,
                    batchBytes -> share.extend(readBytes + batchBytes));
            if (read.records() != null) recordsLeft -= FetchBytes.recordsAndHeaders(read.records());
            left -= read.bytes();
            reads.add(read);
        }
        FetchRound round = new FetchRound(reads);
        FetchResponse response = round.response();
        share.extend(FetchBytes.weight(response) + response.getSerializedSize());
        return round;
    }

    /**
     * Creates the wait for one call.
     *
     * @param atMostNanos the timeout, or {@link FetchWait#FOREVER}
     */
    FetchWait newWait(long atMostNanos) {
        return new FetchWait(Runnable::run, this::after, atMostNanos);
    }

    Runnable after(long nanos, Runnable action) {
        return system.scheduler().scheduleOnce(Duration.ofNanos(nanos), action, system.executionContext())::cancel;
    }

    /** Completes when another read is worthwhile, for example after {@code bytes} more have arrived. */
    CompletionStage<Void> await(FetchWait wait, FetchRound round, long bytes) {
        CompletableFuture<Void> again = new CompletableFuture<>();
        wait.forMore(
                bytes,
                more -> {
                    CompletionStage<?> remoteRead = round.remoteRead();
                    if (remoteRead != null) more.awaitRemote(remoteRead);
                    for (PartitionRead read : round.reads()) {
                        PartitionRead.WaitOn on = read.waitOn();
                        if (on != null) read.next().isolation().await(more, on.partition(), on.seen());
                    }
                },
                () -> again.complete(null));
        return again;
    }
}
