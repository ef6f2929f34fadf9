package akkord.protocol.door.http.consumer;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.actor.typed.ActorSystem;
import akka.stream.BoundedSourceQueue;
import akka.stream.KillSwitches;
import akka.stream.SharedKillSwitch;
import akka.stream.javadsl.Source;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.http.HttpError;
import akkord.protocol.grpc.v1.Assigned;
import akkord.protocol.grpc.v1.CommitPositions;
import akkord.protocol.grpc.v1.ConsumeRequest;
import akkord.protocol.grpc.v1.ConsumeResponse;
import akkord.protocol.grpc.v1.Consumer;
import akkord.protocol.grpc.v1.JoinConsumers;
import akkord.protocol.grpc.v1.Position;
import akkord.protocol.grpc.v1.Released;
import akkord.protocol.services.client.EpochOffset;
import akkord.protocol.services.client.TopicCalls;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * An instance's membership in its group, from one join to its end. Sets the instance's partitions, and is used only in
 * the instance's turns.
 *
 * <p>If the group rebalances while delivered records are uncommitted, the partitions are kept until the client commits
 * or polls, or the group stops waiting. So a client that keeps polling shares no record with another.
 */
final class GroupMembership {

    /** The request queue's size. Commits are awaited, so at most one is queued, besides the join and a release. */
    private static final int REQUESTS_MAX = 8;

    private final Set<String> topics;
    private final ConsumerPositions positions;
    /**
     * Whether assignments carry the positions. Otherwise the instance looks up the committed offsets and applies its
     * own reset.
     */
    private final boolean setsPositions;

    private final BoundedSourceQueue<ConsumeRequest> requests;
    private final SharedKillSwitch leaving = KillSwitches.shared("member");
    private final CompletableFuture<HttpError> end = new CompletableFuture<>();
    private volatile CompletableFuture<String> commit = completedFuture("");
    private int generation;
    private boolean isRevoked;
    private boolean hasLostPositions;
    private boolean hasLeft;

    GroupMembership(
            ActorSystem<?> system,
            Consumer service,
            ConsumerOptions options,
            Set<String> topics,
            ConsumerPositions positions,
            Turns turns) {
        this.topics = topics;
        this.positions = positions;
        this.setsPositions = options.reset().isAnEnd();
        var source = Source.<ConsumeRequest>queue(REQUESTS_MAX)
                .via(leaving.<ConsumeRequest>flow())
                .preMaterialize(system);
        requests = source.first();
        send(ConsumeRequest.newBuilder()
                .setJoin(JoinConsumers.newBuilder()
                        .setGroup(options.group())
                        .addAllTopics(topics)
                        .setStart(
                                options.reset().kind() == OffsetReset.Kind.EARLIEST
                                        ? TopicCalls.EARLIEST
                                        : TopicCalls.LATEST)
                        .setWithoutStartCommit(!options.commitsItself() || !setsPositions)
                        .setWithoutRecords(true)));
        Source.lazySource(() -> service.consume(source.second()))
                .runForeach(
                        response -> {
                            if (response.hasCommitted())
                                commit.complete(response.getCommitted().getRefusal());
                            else turns.run(() -> onResponse(response));
                        },
                        system)
                .whenComplete((done, failure) -> {
                    end.complete(
                            failure == null
                                    ? new HttpError(503, "the consumer has left its group")
                                    : HttpError.of(failure));
                    commit.completeExceptionally(end.join());
                });
    }

    Set<String> topics() {
        return topics;
    }

    /** Why the membership has ended; empty while it lasts. */
    Optional<HttpError> end() {
        return end.isDone() ? Optional.of(end.join()) : Optional.empty();
    }

    CompletionStage<Void> commit(ConsumerMessages.Commit wanted) {
        Map<TopicPartition, Long> offsets = wanted.offsets();
        if (hasLostPositions)
            throw new HttpError(
                    40903,
                    "the group has rebalanced without waiting for this commit, and the records are given again; ask for records");
        positions.checkAssigned(offsets.keySet());
        if (offsets.isEmpty()) return CompletableFuture.allOf();
        CommitPositions.Builder request = CommitPositions.newBuilder().setGeneration(generation);
        offsets.forEach((partition, offset) -> request.addPositionsBuilder()
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .setOffset(offset)
                .setLeaderEpoch(positions.withEpoch(partition, offset).epoch())
                .setMetadata(wanted.note(partition)));
        CompletableFuture<String> answer = new CompletableFuture<>();
        commit = answer;
        end().ifPresent(answer::completeExceptionally);
        send(ConsumeRequest.newBuilder().setCommit(request));
        return answer.thenAccept(refusal -> {
            if (!refusal.isEmpty()) throw new HttpError(40903, "the offsets are not committed: " + refusal);
            positions.committed(offsets);
            if (positions.isAllCommitted()) releaseIfRevoked();
        });
    }

    /** Called when the client polls again, which implies that it has committed all that it intends to. */
    void polled() {
        releaseIfRevoked();
        hasLostPositions = false;
    }

    CompletionStage<Void> leave() {
        hasLeft = true;
        leaving.shutdown();
        return end.thenRun(() -> {});
    }

    private void onResponse(ConsumeResponse response) {
        if (hasLeft) return;
        if (response.hasAssigned()) assigned(response.getAssigned());
        else if (response.hasRevoked()) {
            isRevoked = true;
            if (positions.isAllCommitted()) releaseIfRevoked();
        }
    }

    private void assigned(Assigned assignment) {
        if (isRevoked) {
            hasLostPositions = true;
            isRevoked = false;
            positions.assign(List.of());
        }
        generation = assignment.getGeneration();
        Map<TopicPartition, EpochOffset> offsets = new LinkedHashMap<>();
        for (Position each : assignment.getPartitionsList())
            offsets.put(new TopicPartition(each.getTopic(), each.getPartition()), EpochOffset.of(each));
        positions.assign(offsets.keySet());
        if (setsPositions) offsets.forEach(positions::beginAtCommitted);
    }

    private void releaseIfRevoked() {
        if (!isRevoked) return;
        isRevoked = false;
        positions.assign(List.of());
        send(ConsumeRequest.newBuilder().setReleased(Released.getDefaultInstance()));
    }

    /** Ignores a rejected offer: the stream is then about to end and will report why. */
    private void send(ConsumeRequest.Builder request) {
        requests.offer(request.build());
    }
}
