package akkord.protocol.door.http.consumer;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.http.HeldRecords;
import akkord.protocol.door.http.HttpContext;
import akkord.protocol.door.http.HttpError;
import akkord.protocol.door.http.topic.TopicCalls;
import akkord.protocol.door.http.topic.TopicCalls.Bounds;
import akkord.protocol.grpc.v1.Consumer;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.grpc.v1.TopicDescription;
import akkord.protocol.grpc.v1.TopicSummary;
import akkord.protocol.time.SteadyTime;
import com.google.common.collect.Maps;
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
 * One consumer: it has a subscription, or partitions that its client chose, or neither. Any thread; its private methods run in its
 * turns. Every request brings the services of its caller, so it has the rights of that moment.
 *
 * <p>Positions are committed automatically only when the client has shown that it has the records: by asking for more, by changing what it
 * reads, or by deleting the instance. Never by a timer.
 */
final class ConsumerInstance {

    private static final Logger LOG = LoggerFactory.getLogger(ConsumerInstance.class);
    private static final CompletionStage<Void> DONE = CompletableFuture.allOf();

    /** A request for records. It ends without any when a later one has come, since its client has most likely given up on it. */
    private record Poll(long number, TopicCalls topics, long deadlineMillis, int bytesMax) {}

    private final HttpContext context;
    private final ConsumerSettings settings;
    private final ConsumerOptions options;
    private final Turns turns;
    private final HeldRecords.Share share;
    private final AtomicLong polls = new AtomicLong();
    private final ConsumerPositions positions = new ConsumerPositions();
    /** Of the topics of chosen partitions, by name. */
    private final Map<String, String> topicIds = new HashMap<>();

    private @Nullable Subscription subscription;
    private @Nullable GroupMembership membership;
    private long nextCheckMillis = Long.MIN_VALUE;
    private boolean failsToCommit;
    private boolean isClosed;

    ConsumerInstance(HttpContext context, ConsumerSettings settings, ConsumerOptions options, HeldRecords.Share share) {
        this.share = share;
        this.context = context;
        this.settings = settings;
        this.options = options;
        this.turns = new Turns(context.system().executionContext());
    }

    ConsumerOptions options() {
        return options;
    }

    CompletionStage<Void> subscribe(TopicCalls topics, Subscription wanted) {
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

    /** Also gives up chosen partitions. */
    CompletionStage<Void> unsubscribe(TopicCalls topics) {
        polls.incrementAndGet();
        return turn(() -> commitAutomatically(topics).thenCompose(committed -> {
            subscription = null;
            return leave();
        }));
    }

    CompletionStage<Void> assign(TopicCalls topics, List<TopicPartition> partitions) {
        return turn(() -> {
            if (subscription != null) throw bothWays();
            Map<String, Integer> highest = partitions.stream()
                    .collect(Collectors.toMap(TopicPartition::topic, TopicPartition::partition, Math::max));
            CompletionStage<?> exist = DONE;
            for (Map.Entry<String, Integer> topic : highest.entrySet())
                exist = exist.thenCompose(
                        before -> topics.describe(new TopicPartition(topic.getKey(), topic.getValue())));
            return exist.thenCompose(all -> commitAutomatically(topics))
                    .thenRun(() -> positions.assign(partitions))
                    .thenCompose(assigned -> checkTopics(topics))
                    .thenCompose(checked -> findPositions(topics));
        });
    }

    CompletionStage<List<TopicPartition>> assigned() {
        return turn(() -> completedFuture(positions.assigned()));
    }

    CompletionStage<Void> seek(Map<TopicPartition, Long> offsets) {
        return turn(() -> DONE.thenRun(() -> positions.seek(offsets)));
    }

    /** @param partitions none: all that it has */
    CompletionStage<Void> seek(TopicCalls topics, List<TopicPartition> partitions, Function<Bounds, Long> place) {
        return turn(() -> {
            positions.checkAssigned(partitions);
            return topics.allBounds(partitions.isEmpty() ? positions.assigned() : partitions)
                    .thenAccept(bounds -> positions.seek(Maps.transformValues(bounds, place::apply)));
        });
    }

    /** @param offsets the next to read; empty: behind all that was given */
    CompletionStage<Void> commit(TopicCalls topics, Optional<Map<TopicPartition, Long>> offsets) {
        return turn(() -> commitNow(topics, () -> offsets.orElseGet(positions::uncommitted)));
    }

    /** Answers as soon as there are records, or with none when the time is over. */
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
        return turn(() -> isOvertaken(poll)
                        ? completedFuture(Handout.none())
                        : prepare(poll.topics()).thenCompose(ready -> fetch(poll)))
                .thenComposeAsync(
                        records -> {
                            boolean isOver = isOvertaken(poll) || SteadyTime.millis() >= poll.deadlineMillis();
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
                .thenCompose(checked -> findPositions(topics));
    }

    /** One that has ended is begun anew, with this request's credentials. The client hears of reasons that will not pass. */
    private CompletionStage<Void> checkMembership() {
        if (membership == null) return DONE;
        membership.polled();
        return membership
                .end()
                .map(why -> leave().thenRun(() -> {
                    if (!TopicCalls.isRecoverable(why) && why.status() != 401) throw why;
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
        CompletionStage<Void> all = DONE;
        for (String name : read)
            all = all.thenCompose(before -> HttpError.ifFound(() -> topics.describe(name)))
                    .thenAccept(found -> found.ifPresent(this::rewindIfReplaced));
        return all;
    }

    private void rewindIfReplaced(TopicDescription topic) {
        String before = topicIds.put(topic.getName(), topic.getId());
        if (before == null || before.equals(topic.getId())) return;
        for (TopicPartition partition : positions.assigned())
            if (partition.topic().equals(topic.getName())) positions.rewind(partition);
    }

    /** Of chosen partitions; a member is told its positions by the group. */
    private CompletionStage<Void> findPositions(TopicCalls topics) {
        if (subscription != null || positions.withoutPosition().isEmpty()) return DONE;
        return new GroupOffsets(topics.services(), options.group())
                .committed()
                .thenAccept(all ->
                        all.forEach((partition, offset) -> positions.beginAtCommitted(partition, offset.getOffset())))
                .thenCompose(begun -> topics.bounds(positions.withoutPosition()))
                .thenAccept(this::reset);
    }

    private void reset(Map<TopicPartition, Bounds> logs) {
        positions.seek(Maps.transformValues(logs, options::resetIn));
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
        positions
                .known()
                .forEach((partition, offset) ->
                        request.addPartitions(TopicCalls.from(partition, TopicCalls.at(offset))));
        if (request.getPartitionsCount() == 0 || !share.mayRead()) return pause();
        return poll.topics()
                .fetch(request)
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

    /** A partition that cannot be read is told of only when the others have nothing. */
    private CompletionStage<Handout> take(Poll poll, List<PartitionRecords> answers, List<HttpError> errors) {
        HeldRecords.Taken held = share.take(answers);
        CompletionStage<Map<TopicPartition, Bounds>> outOfRange =
                errors.stream().anyMatch(error -> error.status() == 416)
                        ? poll.topics().outOfRange(positions.known())
                        : completedFuture(Map.of());
        CompletionStage<Handout> handout = outOfRange.thenApply(logs -> {
            reset(logs);
            return isOvertaken(poll) ? Handout.none() : positions.take(held.partitions(), poll.bytesMax());
        });
        giveBackAfter(handout, held.bytes());
        return handout.thenCompose(taken -> {
            if (!taken.isEmpty() || errors.isEmpty()) return completedFuture(taken);
            for (HttpError error : errors) if (!TopicCalls.isRecoverable(error)) throw error;
            nextCheckMillis = Long.MIN_VALUE;
            return pause();
        });
    }

    private void giveBackAfter(CompletionStage<Handout> handout, long heldBytes) {
        handout.thenCompose(taken -> taken.overWithin(settings.answerTimeout()))
                .whenComplete((over, failure) -> share.giveBack(heldBytes));
    }

    private CompletionStage<Handout> pause() {
        return context.after(settings.retryAfter()).thenApply(later -> Handout.none());
    }

    /** As in Kafka's consumer its failure is logged, and the next one makes up for it. */
    private CompletionStage<Void> commitAutomatically(TopicCalls topics) {
        if (!options.commitsItself() || positions.uncommitted().isEmpty()) return DONE;
        return DONE.thenCompose(now -> commitNow(topics, positions::uncommitted))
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

    /** Who is no member commits by the names of topics, so it looks first whether they are still those that it has read. */
    private CompletionStage<Void> commitNow(TopicCalls topics, Supplier<Map<TopicPartition, Long>> wanted) {
        if (membership != null) return membership.commit(wanted.get());
        return rewindReplaced(topics).thenApply(checked -> wanted.get()).thenCompose(offsets -> new GroupOffsets(
                        topics.services(), options.group())
                .commit(offsets)
                .thenRun(() -> positions.committed(offsets)));
    }

    private CompletionStage<Void> leave() {
        GroupMembership left = membership;
        membership = null;
        positions.assign(List.of());
        topicIds.clear();
        return left == null ? DONE : left.leave();
    }

    private static HttpError bothWays() {
        return new HttpError(
                40903, "a consumer has a subscription or assignments, not both; delete its /subscription first");
    }
}
