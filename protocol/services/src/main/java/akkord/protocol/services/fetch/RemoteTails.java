package akkord.protocol.services.fetch;

import akka.actor.typed.ActorSystem;
import akkord.protocol.call.CallKind;
import akkord.protocol.call.CallLinks;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.Fetch;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.NextRecordsRequest;
import akkord.protocol.grpc.v1.PartitionFetch;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.partition.EventLoops;
import akkord.protocol.services.access.ShortCalls;
import akkord.protocol.services.common.LeaderWatch;
import akkord.protocol.services.common.LocalLeaders;
import akkord.protocol.services.common.TailPace;
import akkord.protocol.time.Stages;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Follows partitions that other nodes lead by short calls, and answers the other nodes' calls (decision 120). Each call waits at the leader
 * for one partition's next records. Any thread.
 */
public final class RemoteTails {

    /** Leaves most of a connection's calls to writes and other reads. */
    private static final int TAILS_MAX = 1024;

    /** A fetch that replaces a declined call waits this long, so that an idle partition is not asked without a pause. */
    private static final int GRPC_WAIT_MILLIS = 1000;

    private final FetchReads reads;
    private final LocalLeaders led;
    private final LeaderWatch watch;
    private final Function<NodeImage, Fetch> peers;
    private final ShortCalls<NextRecordsRequest, PartitionRecords> calls;
    private final AtomicInteger open = new AtomicInteger();

    RemoteTails(
            ActorSystem<?> system,
            FetchReads reads,
            LocalLeaders led,
            LeaderWatch watch,
            Function<NodeImage, Fetch> peers) {
        this.reads = reads;
        this.led = led;
        this.watch = watch;
        this.peers = peers;
        calls = new ShortCalls<>(system, CallKind.NEXT_RECORDS, NextRecordsRequest.parser(), PartitionRecords.parser());
    }

    /** Starts to answer the other nodes. */
    public void serve() {
        calls.serve(this::nextRecords);
    }

    /** Whether {@link #follow} would take the partition now. */
    public boolean canFollow(TopicPartition partition) {
        return callableLeader(partition) != null;
    }

    /**
     * Follows the request's one partition from an offset. No callback runs inside this call.
     *
     * @return null if short calls cannot reach its leader now, or the node follows too many partitions in this way
     */
    public @Nullable Tail follow(
            TopicId topic,
            FetchRequest request,
            TailPace pace,
            Tail.Gathering gathering,
            Consumer<PartitionRecords> reader,
            Consumer<Throwable> onFailure) {
        NodeImage leader = callableLeader(partition(request));
        if (leader == null) return null;
        RemoteTail tail = new RemoteTail(leader, topic, request, pace, gathering, reader, onFailure);
        reads.files.execute(() -> tail.ask(request.getPartitions(0).getStart().getOffset()));
        return tail;
    }

    private @Nullable NodeImage callableLeader(TopicPartition partition) {
        NodeImage leader = led.elsewhere(partition);
        return leader != null && open.get() < TAILS_MAX && calls.canCall(leader) ? leader : null;
    }

    private static TopicPartition partition(FetchRequest request) {
        PartitionFetch only = request.getPartitions(0);
        return new TopicPartition(only.getTopic(), only.getPartition());
    }

    /** The leader's side. A refusal is part of the response, because a gRPC call would only repeat it. */
    private CompletionStage<PartitionRecords> nextRecords(NextRecordsRequest request) {
        TopicPartition partition = partition(request.getFetch());
        CompletableFuture<PartitionRecords> next = new CompletableFuture<>();
        Consumer<Throwable> refuse = failure -> next.complete(PartitionRecords.newBuilder()
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .setError(RemoteFetch.failure(failure))
                .build());
        try {
            led.partition(partition, TopicId.parse(request.getTopicId()));
            LocalTail tail = new LocalTail(
                    reads,
                    request.getFetch(),
                    Tail.Gathering.NONE,
                    EventLoops.hereOr(reads.files),
                    next::complete,
                    refuse);
            next.whenComplete((records, cancelled) -> tail.close());
            tail.beginHere();
        } catch (RefusedException refused) {
            refuse.accept(refused);
        }
        return next;
    }

    private final class RemoteTail implements Tail {

        private final NodeImage leader;
        private final String topicId;
        private final FetchRequest terms;
        private final Tail.Gathering gathering;
        private final Executor executor;
        private final Consumer<PartitionRecords> reader;
        private final Consumer<Throwable> onFailure;
        private final CompletableFuture<Boolean> replaced;
        private final AtomicBoolean isClosed = new AtomicBoolean();
        private volatile @Nullable CompletableFuture<?> call;
        private volatile @Nullable CompletableFuture<Void> pause;

        RemoteTail(
                NodeImage leader,
                TopicId topic,
                FetchRequest request,
                TailPace pace,
                Tail.Gathering gathering,
                Consumer<PartitionRecords> reader,
                Consumer<Throwable> onFailure) {
            this.leader = leader;
            this.gathering = gathering;
            this.reader = reader;
            this.onFailure = onFailure;
            topicId = topic.toString();
            terms = request.toBuilder().setOnlyHere(true).build();
            executor = reads.executor(pace);
            open.incrementAndGet();
            replaced = watch.whenReplaced(leader, List.of(partition(request)));
            replaced.thenAccept(isReplaced -> {
                if (isReplaced)
                    fail(new RefusedException(
                            ErrorCode.LEADER_NOT_AVAILABLE,
                            "node " + leader.id() + " does not lead it any more; retry"));
            });
        }

        @Override
        public void hurry() {
            CompletableFuture<Void> paused = pause;
            if (paused != null) paused.complete(null);
        }

        @Override
        public void close() {
            end();
        }

        /** False if the tail had ended before. */
        private boolean end() {
            if (isClosed.getAndSet(true)) return false;
            open.decrementAndGet();
            replaced.complete(false);
            CompletableFuture<?> waiting = call;
            if (waiting != null) waiting.cancel(false);
            return true;
        }

        private void fail(Throwable why) {
            if (end()) reads.files.execute(() -> onFailure.accept(why));
        }

        void ask(long offset) {
            if (isClosed.get()) return;
            FetchRequest.Builder fetch = terms.toBuilder();
            fetch.getPartitionsBuilder(0).getStartBuilder().setOffset(offset);
            NextRecordsRequest request = NextRecordsRequest.newBuilder()
                    .setTopicId(topicId)
                    .setFetch(fetch)
                    .build();
            CompletableFuture<Optional<PartitionRecords>> asked = calls.call(leader, request, CallLinks.FOREVER);
            call = asked;
            if (isClosed.get()) asked.cancel(false);
            asked.thenCompose(read -> read.isPresent() ? asked : askThroughGrpc(request.getFetch()))
                    .exceptionally(lost -> {
                        throw new RefusedException(RemoteFetch.why(Stages.cause(lost)));
                    })
                    .thenAcceptAsync(read -> read.ifPresentOrElse(this::pass, () -> ask(offset)), executor)
                    .exceptionally(failure -> {
                        fail(failure);
                        return null;
                    });
        }

        private CompletionStage<Optional<PartitionRecords>> askThroughGrpc(FetchRequest request) {
            if (!calls.canCall(leader))
                throw new RefusedException(
                        ErrorCode.LEADER_NOT_AVAILABLE, "the connection to node " + leader.id() + " has ended; retry");
            return peers.apply(leader)
                    .fetch(request.toBuilder().setMaxWaitMs(GRPC_WAIT_MILLIS).build())
                    .thenApply(response -> response.getPartitionsList().stream().findFirst());
        }

        private void pass(PartitionRecords read) {
            if (isClosed.get()) return;
            reader.accept(read);
            if (read.hasError()) return;
            long next = read.getNextOffset();
            long gatherNanos = gathering.nanos();
            if (gatherNanos == 0 || next < read.getLastStableOffset()) {
                ask(next);
                return;
            }
            CompletableFuture<Void> paused = new CompletableFuture<>();
            pause = paused;
            // A call of hurry may have come before the pause.
            if (gathering.nanos() == 0) paused.complete(null);
            else reads.after(gatherNanos, () -> paused.complete(null));
            paused.thenRun(() -> ask(next));
        }
    }
}
