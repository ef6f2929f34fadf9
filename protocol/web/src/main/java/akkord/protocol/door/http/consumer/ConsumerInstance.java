package akkord.protocol.door.http.consumer;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.http.HttpContext;
import akkord.protocol.door.http.HttpError;
import akkord.protocol.door.http.consumer.ConsumerMessages.Commit;
import akkord.protocol.door.http.consumer.ConsumerMessages.Seek;
import akkord.protocol.door.http.format.SchemaPayloads;
import akkord.protocol.grpc.v1.Consumer;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.grpc.v1.TopicDescription;
import akkord.protocol.grpc.v1.TopicSummary;
import akkord.protocol.memory.AssignmentMemory;
import akkord.protocol.memory.NodeMemory;
import akkord.protocol.services.client.EpochOffset;
import akkord.protocol.services.client.HeldRecords;
import akkord.protocol.services.client.TopicCalls;
import akkord.protocol.services.client.TopicCalls.Bounds;
import akkord.protocol.time.SteadyTime;
import com.google.common.collect.Maps;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One consumer, with a subscription, a manual assignment, or neither. Thread-safe; its private methods run in its
 * {@link Turns}. Each request brings its caller's services, so the current rights apply.
 *
 * <p>Positions are committed automatically only when the client has shown that it has the records: by asking for more,
 * by changing what it reads, or by deleting the instance. Never by a timer.
 */
final class ConsumerInstance {

    private static final Logger LOG = LoggerFactory.getLogger(ConsumerInstance.class);
    private static final CompletionStage<Void> DONE = CompletableFuture.allOf();

    /**
     * A request for records. It ends empty when a later one arrives, since its client has most likely given up on it.
     */
    private record Poll(long number, TopicCalls topics, long deadlineMillis, int bytesMax) {}

    private final HttpContext context;
    private final ConsumerSettings settings;
    private final ConsumerOptions options;
    private final Turns turns;
    private final HeldRecords.Share share;
    /** Counts a manual assignment. A group's member counts its own. */
    private final AssignmentMemory memory;

    private final AtomicLong polls = new AtomicLong();
    private final ConsumerPositions positions = new ConsumerPositions();
    /** The ids of the manually assigned topics, by name. */
    private final Map<String, String> topicIds = new HashMap<>();
    /**
     * The partition counts of those topics that exist. An assigned partition that does not exist is read once it does.
     */
    private final Map<String, Integer> partitionCounts = new HashMap<>();

    private @Nullable Subscription subscription;
    private @Nullable GroupMembership membership;
    private long nextCheckMillis = Long.MIN_VALUE;
    private boolean failsToCommit;
    private boolean isClosed;

    ConsumerInstance(HttpContext context, ConsumerSettings settings, ConsumerOptions options, HeldRecords.Share share) {
        this.share = share;
        this.memory = new AssignmentMemory(NodeMemory.of(context.system()));
        this.context = context;
        this.settings = settings;
        this.options = options;
        this.turns = new Turns(context.system().executionContext());
    }

    ConsumerOptions options() {
        return options;
    }

    CompletionStage<Void> subscribe(TopicCalls topics, Subscription wanted) {
        if (wanted.equals(Subscription.NONE)) return unsubscribe(topics);
        return turn(() -> {
            if (subscription == null && !positions.assigned().isEmpty()) throw bothWays();
            CompletionStage<?> allowed = DONE;
            for (String name : wanted.named())
                allowed = allowed.thenCompose(before -> HttpError.ifFound(() -> topics.describe(name)));
            return allowed.thenCompose(all -> commitAutomatically(topics)).thenCompose(committed -> {
                subscription = wanted;
                return checkTopics(topics);
            });
        });
    }

    CompletionStage<List<String>> subscribed() {
        return turn(() -> {
            List<String> named = subscription == null ? List.of() : subscription.named();
            return completedFuture(named.isEmpty() && membership != null ? List.copyOf(membership.topics()) : named);
        });
    }

    /** Also drops a manual assignment. */
    CompletionStage<Void> unsubscribe(TopicCalls topics) {
        polls.incrementAndGet();
        return turn(() -> commitAutomatically(topics).thenCompose(committed -> {
            subscription = null;
            return leave();
        }));
    }

    CompletionStage<Void> assign(TopicCalls topics, List<TopicPartition> partitions) {
        if (partitions.isEmpty()) return unsubscribe(topics);
        return turn(() -> {
            if (subscription != null) throw bothWays();
            CompletionStage<?> allowed = DONE;
            for (String name :
                    partitions.stream().map(TopicPartition::topic).distinct().toList())
                allowed = allowed.thenCompose(before -> HttpError.ifFound(() -> topics.describe(name)));
            return allowed.thenCompose(all -> commitAutomatically(topics))
                    .thenRun(() -> {
                        memory.require(partitions.size());
                        positions.assign(partitions);
                    })
                    .thenCompose(assigned -> checkTopics(topics))
                    .thenCompose(checked -> findPositions(topics));
        });
    }

    CompletionStage<List<TopicPartition>> assigned() {
        return turn(() -> completedFuture(positions.assigned()));
    }

    CompletionStage<Void> seek(TopicCalls topics, Seek wanted) {
        return turn(() -> {
            positions.checkAssigned(wanted.timestampsMillis().keySet());
            return topics.offsetsAt(wanted.timestampsMillis()).thenAccept(found -> {
                positions.seek(wanted.offsets());
                positions.seek(found);
            });
        });
    }

    /** @param partitions empty for all assigned partitions */
    CompletionStage<Void> seek(TopicCalls topics, List<TopicPartition> partitions, Function<Bounds, Long> place) {
        return turn(() -> {
            positions.checkAssigned(partitions);
            return topics.exactBounds(partitions.isEmpty() ? positions.assigned() : partitions)
                    .thenAccept(bounds -> positions.seek(Maps.transformValues(bounds, place::apply)));
        });
    }

    /** @param wanted empty to commit all delivered records */
    CompletionStage<Void> commit(TopicCalls topics, Optional<Commit> wanted) {
        return turn(() -> {
            // Without auto-commit the start offsets are not committed, so unmoved positions count too.
            boolean withUnmoved = membership != null && !options.commitsItself();
            return commitNow(
                    topics,
                    () -> wanted.orElseGet(
                            () -> Commit.of(withUnmoved ? positions.delivered() : positions.uncommitted())));
        });
    }

    /** Answers as soon as there are enough records, or with those that there are when the time is over. */
    CompletionStage<Handout> poll(TopicCalls topics, long timeoutMillis, long bytesMax) {
        long deadlineMillis = SteadyTime.millis()
                + Math.min(timeoutMillis, settings.pollTimeoutMax().toMillis());
        return untilRecords(new Poll(polls.incrementAndGet(), topics, deadlineMillis, (int)
                Math.max(1, Math.min(bytesMax, settings.pollBytesMax()))));
    }

    /** Leaves the group, and commits nothing. */
    CompletionStage<Void> close() {
        polls.incrementAndGet();
        return turns.next(() -> {
            isClosed = true;
            share.close();
            memory.close();
            return leave();
        });
    }

    private <T> CompletionStage<T> turn(Supplier<CompletionStage<T>> step) {
        return turns.next(() -> {
            if (isClosed) throw ConsumerInstances.unknown(options.name());
            return step.get();
        });
    }

    /** Each fetch is a turn of its own, so that commits and rebalances come between them. */
    private CompletionStage<Handout> untilRecords(Poll poll) {
        boolean isLastRound = SteadyTime.millis() >= poll.deadlineMillis();
        return turn(() -> isOvertaken(poll)
                        ? completedFuture(Handout.none())
                        : prepare(poll.topics()).thenCompose(ready -> fetch(poll)))
                .thenComposeAsync(
                        records -> {
                            // With fetch.min.bytes, too few records are returned only by a round that starts after
                            // the deadline.
                            boolean isLate = options.pollBytesMin() > 0
                                    ? isLastRound
                                    : SteadyTime.millis() >= poll.deadlineMillis();
                            boolean isOver = isOvertaken(poll) || isLate;
                            return isOver || !records.isEmpty() ? completedFuture(records) : untilRecords(poll);
                        },
                        context.system().executionContext());
    }

    private boolean isOvertaken(Poll poll) {
        return poll.number() != polls.get();
    }

    private CompletionStage<Void> prepare(TopicCalls topics) {
        if (subscription == null && positions.assigned().isEmpty())
            throw new HttpError(
                    40903, "this consumer reads nothing yet; post its /subscription or its /assignments first");
        positions.takeBackUnsent();
        return commitAutomatically(topics)
                .thenCompose(committed -> checkMembership())
                .thenCompose(checked -> SteadyTime.millis() >= nextCheckMillis ? checkTopics(topics) : DONE)
                .thenCompose(checked -> findPositions(topics))
                .thenRun(() -> {
                    if (options.reset().kind() == OffsetReset.Kind.NONE) requireNoReset(withoutPosition());
                });
    }

    /**
     * Drops an ended membership, so that this request rejoins with its own credentials. Permanent errors are thrown to
     * the client.
     */
    private CompletionStage<Void> checkMembership() {
        if (membership == null) return DONE;
        membership.polled();
        return membership
                .end()
                .map(why -> leave().thenRun(() -> {
                    if (!why.isRecoverable() && why.status() != 401) throw why;
                }))
                .orElse(DONE);
    }

    private CompletionStage<Void> checkTopics(TopicCalls topics) {
        nextCheckMillis = SteadyTime.millis() + settings.checkInterval().toMillis();
        Subscription wanted = subscription;
        if (wanted == null) return rewindReplaced(topics);
        return topics.list().thenCompose(all -> {
            Set<String> names = new TreeSet<>(all.stream()
                    .map(TopicSummary::getName)
                    .filter(wanted.includes())
                    .toList());
            if (membership != null && membership.topics().equals(names)) return DONE;
            return leave().thenRun(() -> {
                if (!names.isEmpty())
                    membership = new GroupMembership(
                            context.system(),
                            topics.services().service(Consumer.class),
                            options,
                            names,
                            positions,
                            turns);
            });
        });
    }

    /** A topic that was deleted and made again is read from its beginning, as members of groups read it. */
    private CompletionStage<Void> rewindReplaced(TopicCalls topics) {
        Set<String> read =
                positions.assigned().stream().map(TopicPartition::topic).collect(Collectors.toSet());
        topicIds.keySet().retainAll(read);
        partitionCounts.keySet().retainAll(read);
        CompletionStage<Void> all = DONE;
        for (String name : read)
            all = all.thenCompose(before -> HttpError.ifFound(() -> topics.describe(name)))
                    .thenAccept(
                            found -> found.ifPresentOrElse(this::rewindIfReplaced, () -> partitionCounts.remove(name)));
        return all;
    }

    private void rewindIfReplaced(TopicDescription topic) {
        partitionCounts.put(topic.getName(), topic.getPartitionsCount());
        String before = topicIds.put(topic.getName(), topic.getId());
        if (before == null || before.equals(topic.getId())) return;
        for (TopicPartition partition : positions.assigned())
            if (partition.topic().equals(topic.getName())) positions.rewind(partition);
    }

    private boolean exists(TopicPartition partition) {
        return subscription != null || partition.partition() < partitionCounts.getOrDefault(partition.topic(), 0);
    }

    private List<TopicPartition> withoutPosition() {
        return positions.withoutPosition().stream().filter(this::exists).toList();
    }

    private Map<TopicPartition, Long> readable() {
        return Maps.filterKeys(positions.known(), this::exists);
    }

    /**
     * Finds the missing positions. A group member that resets to earliest or latest gets them with its assignment
     * instead.
     */
    private CompletionStage<Void> findPositions(TopicCalls topics) {
        if ((subscription != null && options.reset().isAnEnd())
                || withoutPosition().isEmpty()) return DONE;
        CompletionStage<Void> begun = new GroupOffsets(topics.services(), options.group())
                .committed()
                .thenAccept(all -> all.forEach(
                        (partition, offset) -> positions.beginAtCommitted(partition, EpochOffset.of(offset))));
        if (options.reset().kind() == OffsetReset.Kind.NONE) return begun;
        return begun.thenCompose(done -> options.reset().kind() == OffsetReset.Kind.LATEST
                        ? topics.knownBounds(withoutPosition())
                        : topics.bounds(withoutPosition()))
                .thenCompose(logs -> reset(topics, logs));
    }

    private CompletionStage<Void> reset(TopicCalls topics, Map<TopicPartition, Bounds> logs) {
        OffsetReset reset = options.reset();
        return switch (reset.kind()) {
            case EARLIEST, LATEST -> DONE.thenRun(() -> positions.seek(Maps.transformValues(logs, reset::in)));
            case NONE -> DONE.thenRun(() -> requireNoReset(logs.keySet()));
            case BY_DURATION -> {
                long sinceMillis =
                        Math.max(0, System.currentTimeMillis() - reset.back().toMillis());
                yield topics.offsetsAt(Maps.transformValues(logs, log -> sinceMillis))
                        .thenAccept(positions::seek);
            }
        };
    }

    private static void requireNoReset(Collection<TopicPartition> partitions) {
        if (!partitions.isEmpty())
            throw new HttpError(
                    40903,
                    partitions.iterator().next()
                            + " has no committed offset or position within its log, and auto.offset.reset is none; post its /positions");
    }

    private CompletionStage<Handout> fetch(Poll poll) {
        long waitMillis = Math.max(
                0,
                Math.min(
                        poll.deadlineMillis() - SteadyTime.millis(),
                        settings.fetchWaitMax().toMillis()));
        FetchRequest.Builder request = FetchRequest.newBuilder()
                .setMaxBytes(share.readable(poll.bytesMax()))
                .setMaxWaitMs((int) waitMillis);
        readable()
                .forEach((partition, offset) -> request.addPartitions(
                        TopicCalls.from(partition, TopicCalls.at(positions.withEpoch(partition, offset)))));
        if (request.getPartitionsCount() == 0 || !share.mayRead()) return pause();
        return poll.topics()
                .fetch(request)
                .thenCompose(answers -> options.format().hasSchema()
                        ? new SchemaPayloads(poll.topics().services()).decode(answers)
                        : completedFuture(answers))
                .handle((answers, failure) -> failure != null
                        ? take(poll, List.of(), List.of(HttpError.of(failure)))
                        : take(
                                poll,
                                answers,
                                answers.stream()
                                        .filter(PartitionRecords::hasError)
                                        .map(answer -> HttpError.of(answer.getError()))
                                        .toList()))
                .thenCompose(taken -> taken);
    }

    /** Reports a partition's error only if the other partitions have no records. */
    private CompletionStage<Handout> take(Poll poll, List<PartitionRecords> answers, List<HttpError> errors) {
        if (errors.isEmpty() && isTooLittle(poll, answers)) return pause();
        HeldRecords.Taken held = share.take(answers);
        CompletionStage<Map<TopicPartition, Bounds>> outOfRange =
                errors.stream().anyMatch(error -> error.status() == 416)
                        ? poll.topics().outOfRange(readable())
                        : completedFuture(Map.of());
        CompletionStage<Handout> handout = outOfRange
                .thenCompose(logs -> reset(poll.topics(), logs))
                .thenApply(reset ->
                        isOvertaken(poll) ? Handout.none() : positions.take(held.partitions(), poll.bytesMax()));
        giveBackAfter(handout, held.bytes());
        return handout.thenCompose(taken -> {
            if (!taken.isEmpty() || errors.isEmpty()) return completedFuture(taken);
            for (HttpError error : errors) if (!error.isRecoverable()) throw error;
            nextCheckMillis = Long.MIN_VALUE;
            return pause();
        });
    }

    /** Whether to wait for {@code fetch.min.bytes}. Not if the fetch was cut short, since it would not grow. */
    private boolean isTooLittle(Poll poll, List<PartitionRecords> answers) {
        if (options.pollBytesMin() == 0 || SteadyTime.millis() >= poll.deadlineMillis()) return false;
        if (answers.stream().anyMatch(answer -> answer.getNextOffset() < answer.getHighWatermark())) return false;
        long bytes = answers.stream()
                .flatMap(answer -> answer.getRecordsList().stream())
                .mapToLong(record -> record.getKey().size() + record.getValue().size())
                .sum();
        return bytes < Math.min(options.pollBytesMin(), poll.bytesMax());
    }

    private void giveBackAfter(CompletionStage<Handout> handout, long heldBytes) {
        handout.thenCompose(taken -> taken.overWithin(settings.answerTimeout()))
                .whenComplete((over, failure) -> share.giveBack(heldBytes));
    }

    private CompletionStage<Handout> pause() {
        return context.after(settings.retryAfter()).thenApply(later -> Handout.none());
    }

    /** As in Kafka's consumer, a failed auto-commit is only logged; the next one makes up for it. */
    private CompletionStage<Void> commitAutomatically(TopicCalls topics) {
        if (!options.commitsItself() || positions.uncommitted().isEmpty()) return DONE;
        return DONE.thenCompose(now -> commitNow(topics, () -> Commit.of(positions.uncommitted())))
                .handle((committed, failure) -> Optional.ofNullable(failure).map(HttpError::of))
                .thenAccept(error -> {
                    if (error.isPresent() && !failsToCommit)
                        LOG.warn(
                                "consumer {} of group {} over HTTP cannot commit: {}",
                                options.name(),
                                options.group(),
                                error.get().getMessage());
                    failsToCommit = error.isPresent();
                });
    }

    /** A consumer outside the group commits by topic name, so it first checks that the topics were not recreated. */
    private CompletionStage<Void> commitNow(TopicCalls topics, Supplier<Commit> wanted) {
        if (membership != null) return membership.commit(wanted.get());
        return rewindReplaced(topics).thenApply(checked -> wanted.get()).thenCompose(commit -> new GroupOffsets(
                        topics.services(), options.group())
                .commit(commit, positions)
                .thenRun(() -> positions.committed(commit.offsets())));
    }

    private CompletionStage<Void> leave() {
        GroupMembership left = membership;
        membership = null;
        positions.assign(List.of());
        memory.resize(0);
        topicIds.clear();
        partitionCounts.clear();
        return left == null ? DONE : left.leave();
    }

    private static HttpError bothWays() {
        return new HttpError(
                40903, "a consumer has a subscription or assignments, not both; delete its /subscription first");
    }
}
