package akkord.protocol.services.consume;

import akka.Done;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.group.ConsumerBytes;
import akkord.protocol.group.GroupReply;
import akkord.protocol.grpc.v1.CommitPositions;
import akkord.protocol.grpc.v1.Delivery;
import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.grpc.v1.JoinConsumers;
import akkord.protocol.memory.AssignmentMemory;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.services.client.EpochOffset;
import akkord.protocol.services.consume.MemberMessage.ClientRequest;
import akkord.protocol.services.consume.MemberMessage.Continuation;
import akkord.protocol.services.consume.MemberMessage.Demand;
import akkord.protocol.services.consume.MemberMessage.StreamEnd;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One stream as a member of its group.
 *
 * <pre>
 *   New --join--> Joining --assigned--> Beginning --> Reading --rebalance--> Releasing --released, or too late--> Joining
 * </pre>
 * A stream that joins a share group becomes a {@link ShareMember}.
 */
final class ConsumeMember extends AbstractBehavior<MemberMessage> {

    static final Refusal STOPPED =
            new Refusal(ErrorCode.COORDINATOR_NOT_AVAILABLE, "this node stops: join again at another one");
    private static final String BEAT = "beat";
    private static final String POLL = "poll";

    private enum Phase {
        NEW,
        JOINING,
        /** It has an assignment and is looking up its start offsets. */
        BEGINNING,
        READING,
        RELEASING,
        ENDED
    }

    private final ConsumeContext context;
    private final TimerScheduler<MemberMessage> timers;
    private final PendingAnswers answers = new PendingAnswers();
    private final RequestRounds rounds;
    private final AssignmentMemory memory;
    private Phase phase = Phase.NEW;
    private @Nullable Membership membership;
    private @Nullable KnownPartitions known;
    private @Nullable GroupReading reading;
    private Duration pollIntervalMax = Duration.ZERO;
    private boolean atMostOnce;
    private boolean withRecords;
    private boolean commitsStart;
    private boolean pulling;
    private boolean committing;
    private @Nullable CompletableFuture<Done> taken;

    private ConsumeMember(
            ActorContext<MemberMessage> actor,
            TimerScheduler<MemberMessage> timers,
            ConsumeContext context,
            MemoryBudget budget) {
        super(actor);
        this.timers = timers;
        this.context = context;
        this.rounds = new RequestRounds(actor, timers);
        this.memory = new AssignmentMemory(budget);
    }

    static Behavior<MemberMessage> create(ConsumeContext context, MemoryBudget budget) {
        return Behaviors.setup(
                actor -> Behaviors.withTimers(timers -> new ConsumeMember(actor, timers, context, budget)));
    }

    @Override
    public Receive<MemberMessage> createReceive() {
        return newReceiveBuilder()
                .onMessage(ClientRequest.class, this::onRequest)
                .onMessage(Demand.class, this::onDemand)
                .onMessage(Continuation.class, this::onContinuation)
                .onMessageEquals(StreamEnd.REQUESTS_ENDED, this::onRequestsEnded)
                .onMessageEquals(StreamEnd.OVER, this::onOver)
                .onSignal(PostStop.class, stopped -> onStopped())
                .build();
    }

    private Behavior<MemberMessage> onContinuation(Continuation then) {
        then.run().run();
        return flushed();
    }

    private Behavior<MemberMessage> onDemand(Demand asked) {
        answers.room(asked.answer());
        return flushed();
    }

    private Behavior<MemberMessage> onRequest(ClientRequest message) {
        boolean joins = phase == Phase.NEW && message.request().hasJoin();
        if (joins && message.request().getJoin().getDelivery() == Delivery.DELIVERY_SHARE_GROUP)
            return ShareMember.create(getContext(), timers, context, answers, message);
        taken = message.taken();
        timers.cancel(POLL);
        switch (message.request().getSayCase()) {
            case JOIN -> begin(message.request().getJoin());
            case COMMIT -> commit(message.request().getCommit());
            case RELEASED -> released();
            case ACKNOWLEDGE ->
                end(new Refusal(
                        ErrorCode.INVALID_REQUEST, "only a share group's members acknowledge records: commit them"));
            case SAY_NOT_SET -> end(new Refusal(ErrorCode.INVALID_REQUEST, "the message says nothing"));
        }
        return flushed();
    }

    /** Lets the stream deliver the client's next message. */
    private void taken() {
        CompletableFuture<Done> now = taken;
        taken = null;
        if (now != null) now.complete(Done.getInstance());
    }

    private void begin(JoinConsumers join) {
        if (phase != Phase.NEW) {
            end(new Refusal(ErrorCode.INVALID_REQUEST, "a stream joins once"));
            return;
        }
        Refusal wrong = Membership.problem(join, image());
        if (wrong != null) {
            end(wrong);
            return;
        }
        atMostOnce = join.getDelivery() == Delivery.DELIVERY_AT_MOST_ONCE;
        withRecords = !join.getWithoutRecords();
        pollIntervalMax = Duration.ofMillis(Integer.toUnsignedLong(join.getMaxPollIntervalMs()));
        commitsStart = !join.getWithoutStartCommit();
        if (!commitsStart) known = KnownPartitions.existing(join.getTopicsList(), image());
        Membership mine = new Membership(context, join);
        membership = mine;
        reading = new GroupReading(context.fetch(), join.getStart(), join.getMaxBytes(), join.getUncommitted());
        timers.startTimerWithFixedDelay(BEAT, new Continuation(this::beat), mine.beatEvery());
        taken();
        join();
    }

    private Membership mine() {
        return Objects.requireNonNull(membership, "the member has not joined");
    }

    private GroupReading reading() {
        return Objects.requireNonNull(reading, "the member has not joined");
    }

    private MetadataImage image() {
        return context.metadata().image();
    }

    private void join() {
        phase = Phase.JOINING;
        rounds.next();
        if (!commitsStart) {
            rounds.whenAnswered(mine().join(), this::onJoined);
            return;
        }
        rounds.whenAnswered(mine().known(image()), (partitions, why) -> {
            known = partitions;
            if (partitions == null) joinAgainLater();
            else rounds.whenAnswered(mine().join(), this::onJoined);
        });
    }

    private void joinAgainLater() {
        phase = Phase.JOINING;
        rounds.after(context.settings().retryAfter(), this::join);
    }

    private void onJoined(GroupReply.@Nullable Joined joined, @Nullable Throwable why) {
        if (joined == null) joinAgainLater();
        else if (joined.why() != null) onRefused(joined.why(), joined.memberId());
        else rounds.whenAnswered(mine().sync(joined, image()), this::onSynced);
    }

    /** @param newId the member id that the coordinator assigned, for MEMBER_ID_REQUIRED */
    private void onRefused(Refusal why, String newId) {
        switch (why.code()) {
            case MEMBER_ID_REQUIRED -> {
                mine().is(newId);
                join();
            }
            case UNKNOWN_MEMBER_ID -> {
                mine().is("");
                joinAgainLater();
            }
            case REBALANCE_IN_PROGRESS, ILLEGAL_GENERATION, NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE ->
                joinAgainLater();
            default -> end(why);
        }
    }

    private void onSynced(GroupReply.@Nullable Synced synced, @Nullable Throwable why) {
        if (synced == null) joinAgainLater();
        else if (synced.why() != null) onRefused(synced.why(), "");
        else {
            phase = Phase.BEGINNING;
            List<TopicPartition> assigned = ConsumerBytes.assigned(synced.assignment());
            Refusal full = memory.resize(assigned.size());
            if (full == null) begin(assigned);
            else end(full);
        }
    }

    /** Fetches the committed offsets, retrying while an open transaction may still change them. */
    private void begin(List<TopicPartition> partitions) {
        rounds.whenAnswered(mine().committed(partitions), (fetched, failed) -> {
            if (fetched == null) joinAgainLater();
            else if (!fetched.settled()) rounds.after(context.settings().retryAfter(), () -> begin(partitions));
            else if (withRecords) onOffsets(partitions, fetched.offsets());
            // A member that fetches by itself may not pass the epochs on to its fetches.
            else
                rounds.whenAnswered(
                        mine().withinEpochs(fetched.offsets()),
                        (checked, never) ->
                                onOffsets(partitions, Objects.requireNonNullElse(checked, fetched.offsets())));
        });
    }

    private void onOffsets(List<TopicPartition> partitions, List<GroupReply.KnownOffset> committed) {
        reading().from(partitions, committed, Objects.requireNonNull(known), image());
        mine().reads(reading().topics());
        beginThen(() -> {
            if (withRecords) answers.assigned(reading().assigned(mine().generation(), mine().memberId()));
            phase = Phase.READING;
            read();
        });
    }

    /** Commits the start offsets before reading, so that a partition's next owner starts at the same place. */
    private void beginThen(Runnable next) {
        rounds.whenAnswered(reading().bounds(), (bounds, failed) -> {
            Map<TopicPartition, EpochOffset> begun =
                    bounds == null ? Map.of() : reading().beginnings(bounds);
            if (!commitsStart) reading().begin(begun);
            if (begun.isEmpty() || !commitsStart) next.run();
            else
                rounds.whenAnswered(mine().begin(begun), (why, unanswered) -> {
                    if (why == null && unanswered == null) {
                        reading().begin(begun);
                        next.run();
                    } else if (phase == Phase.READING) readAnewLater();
                    else if (why == null) joinAgainLater();
                    else onRefused(why, "");
                });
        });
    }

    private void read() {
        pulling = false;
        committing = false;
        if (withRecords) reading().open(getContext().getSystem());
        else {
            answers.assignedIfNew(reading().assigned(mine().generation(), mine().memberId()));
            if (!reading().hasBegun()) readAnewLater();
        }
    }

    private void readAnewLater() {
        rounds.after(context.settings().retryAfter(), () -> {
            if (committing) readAnewLater();
            else {
                reading().stop();
                rounds.next();
                beginThen(this::read);
            }
        });
    }

    private void onPulled(@Nullable Optional<FetchResponse> pulled) {
        pulling = false;
        if (pulled == null || pulled.isEmpty()) {
            reading().stop();
            readAnewLater();
        } else if (reading().isMadeAnew(image())) revoke();
        else onRead(reading().take(pulled.get()));
    }

    private void onRead(GroupReading.TakenRecords answer) {
        // Until the retry, keep reading the other partitions: their leaders may respond later than a dead node
        // fails.
        if (!answer.isWhole()) readAnewLater();
        if (answer.records().getPartitionsCount() == 0) return;
        if (atMostOnce) commitFirst(answer.records());
        else answers.records(answer.records());
    }

    /**
     * At most once: delivers records only after their commit. If that fails, the partition's new owner delivers them.
     */
    private void commitFirst(FetchResponse records) {
        pulling = true;
        committing = true;
        rounds.whenAnswered(mine().commit(mine().generation(), GroupReading.behind(records)), (committed, why) -> {
            pulling = false;
            committing = false;
            if (Membership.refusal(committed).isEmpty()) answers.records(records);
            else revoke();
        });
    }

    private void commit(CommitPositions commit) {
        GroupReading present = reading;
        String wrong = present == null || commit.getGeneration() <= 0
                ? "a commit names the generation of its assignment"
                : present.problem(commit);
        if (!wrong.isEmpty()) {
            committed(wrong);
            return;
        }
        // Commit in any phase: the coordinator checks the generation.
        getContext()
                .pipeToSelf(
                        mine().commit(commit.getGeneration(), reading().offsets(commit), GroupReading.notes(commit)),
                        (kept, why) -> new Continuation(() -> committed(Membership.refusal(kept))));
    }

    private void committed(String refusal) {
        answers.committed(refusal);
        taken();
    }

    private void beat() {
        boolean isMember = phase == Phase.BEGINNING || phase == Phase.READING || phase == Phase.RELEASING;
        if (!isMember) return;
        rounds.whenAnswered(mine().beat(), (seen, failed) -> {
            if (phase == Phase.RELEASING) return;
            Refusal why = seen == null ? null : seen.why();
            if (why == null) {
                boolean isOutdated = mine().mustAssignAnew(image()) || reading().isMadeAnew(image());
                if (phase == Phase.READING && isOutdated) revoke();
                return;
            }
            switch (why.code()) {
                case FENCED_INSTANCE_ID -> end(why);
                case UNKNOWN_MEMBER_ID -> {
                    mine().is("");
                    loseAll();
                }
                case REBALANCE_IN_PROGRESS, ILLEGAL_GENERATION -> loseAll();
                default -> getContext().getLog().debug("the heartbeat of a gRPC member failed: {}", why.message());
            }
        });
    }

    /** Rejoins, after a revocation if the client has already been sent its assignment. */
    private void loseAll() {
        if (phase == Phase.BEGINNING) join();
        else revoke();
    }

    /** Revokes the assignment and gives the client time to commit. */
    private void revoke() {
        boolean hadNothing = reading().isEmpty();
        reading().stop();
        answers.revoked();
        phase = Phase.RELEASING;
        rounds.next();
        if (hadNothing || atMostOnce) join();
        else rounds.after(context.settings().releaseTimeout(), this::join);
    }

    private void released() {
        taken();
        if (phase == Phase.RELEASING) join();
    }

    private void end(@Nullable Refusal why) {
        taken();
        if (phase == Phase.ENDED) return;
        phase = Phase.ENDED;
        memory.close();
        rounds.next();
        GroupReading open = reading;
        if (open != null) open.stop();
        Membership left = membership;
        var gone = left == null ? null : left.leave();
        // A member that fetches for itself takes the end of the stream to mean that it has left the group.
        if (gone == null || withRecords || why != null) answers.end(why);
        else rounds.whenAnswered(gone, (answer, failed) -> answers.end(null));
    }

    private Behavior<MemberMessage> onRequestsEnded() {
        end(null);
        return flushed();
    }

    private Behavior<MemberMessage> onOver() {
        end(null);
        return Behaviors.stopped();
    }

    /** The actor stops before the stream has ended, because of a shutdown or a failure. */
    private Behavior<MemberMessage> onStopped() {
        end(STOPPED);
        answers.give();
        return this;
    }

    /** Starts the wait for the client's next request, unless its last one is still being handled. A rebalance does not extend it. */
    private void awaitRequest() {
        if (pollIntervalMax.isZero() || phase != Phase.READING || taken != null || timers.isTimerActive(POLL)) return;
        Refusal stuck = new Refusal(
                ErrorCode.REQUEST_TIMED_OUT,
                "the member has sent no request for " + pollIntervalMax.toMillis()
                        + " ms (max_poll_interval_ms): join again");
        timers.startSingleTimer(POLL, new Continuation(() -> end(stuck)), pollIntervalMax);
    }

    private Behavior<MemberMessage> flushed() {
        awaitRequest();
        boolean hasRoom = answers.give();
        if (hasRoom && phase == Phase.READING && !pulling && reading().isOpen()) {
            pulling = true;
            rounds.whenAnswered(reading().pull(), (pulled, why) -> onPulled(pulled));
        }
        return this;
    }
}
