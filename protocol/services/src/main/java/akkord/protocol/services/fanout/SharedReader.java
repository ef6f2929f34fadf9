package akkord.protocol.services.fanout;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import akka.actor.typed.ActorSystem;
import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.RecordKind;
import akkord.protocol.memory.AssignmentMemory;
import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.NodeMemory;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.partition.PartitionView;
import akkord.protocol.security.Operation;
import akkord.protocol.security.Resource;
import akkord.protocol.security.Rights;
import akkord.protocol.services.access.DoorSecurity;
import akkord.protocol.services.access.Login;
import akkord.protocol.services.client.CallFailure;
import akkord.protocol.services.client.Client;
import akkord.protocol.services.client.EpochOffset;
import akkord.protocol.services.fanout.core.Dispatcher;
import akkord.protocol.services.fanout.core.FilterSyntax;
import akkord.protocol.services.fanout.core.FollowerCore;
import akkord.protocol.services.fanout.core.HeldBytes;
import akkord.protocol.services.fanout.core.Inbox;
import akkord.protocol.services.fanout.core.Ordering;
import akkord.protocol.services.fanout.core.SharedRecord;
import akkord.protocol.services.fanout.core.SlowSubscribers;
import akkord.protocol.services.fetch.RemoteFetch;
import akkord.protocol.services.queue.StreamStart;
import akkord.protocol.time.Stages;
import com.google.common.collect.Maps;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The node's one reader for subscribers. It reads a topic only while something listens to it. Any thread. */
public final class SharedReader {

    private static final Duration LEADER_WAIT_MAX = Duration.ofSeconds(20);

    private record Key(String topic, FilterSyntax syntax) {}

    private record Followed(String topic, RecordKind kind) {}

    private static final class InUse {
        final FanOut fanOut;
        int subscribers;

        InUse(FanOut fanOut) {
            this.fanOut = fanOut;
        }
    }

    private final ReaderContext context;
    private final DoorSecurity security;
    private final MemoryBudget memory;
    private final HeldBytes held;
    private final MemoryAccount account;
    private final MemoryAccount offsetsAccount;

    /** Guarded by its own monitor, which is taken under a dispatcher's. */
    private final SlowSubscribers<Subscriber> slow;

    /** Each map is guarded by its own monitor. */
    private final Map<Followed, TopicFollower> followers = new HashMap<>();

    private final Map<Key, InUse> byKey = new HashMap<>();

    /** @param node has the node's own rights @param fetch checks no rights, and can return stored batches */
    public SharedReader(
            ActorSystem<?> system, MetadataCache metadata, Client node, RemoteFetch fetch, DoorSecurity security) {
        FanOutSettings settings = FanOutSettings.from(system.settings().config().getConfig("akkord.shared-reader"));
        memory = NodeMemory.of(system);
        this.context = new ReaderContext(system, metadata, node.topics(), fetch, settings);
        this.security = security;
        held = new HeldBytes(
                Math.min(settings.heldBytesMax(), memory.limits().max(Pool.SUBSCRIBERS)), settings.inboxBytesMax());
        account = memory.open(Pool.SUBSCRIBERS);
        offsetsAccount = memory.open(Pool.SUBSCRIBER_OFFSETS);
        slow = new SlowSubscribers<>(memory.limits().max(Pool.SUBSCRIBER_OFFSETS), Subscriber::takeHasRead);
        // Polls release records without the budget's lock, so the count follows them here.
        context.atEachCheck(this::countMemory);
    }

    /**
     * Subscribes a client to the records of a topic whose keys match the filter, from the topic's present end on. A record without a
     * key has the empty name. The client needs READ on the topic, which is checked again for each record, and its consumer quota
     * applies. The topic need not exist yet.
     *
     * @param onReady see {@link Subscriber#poll}; it may be called before the stage completes
     * @return completes when the start is fixed; close the subscriber even if the client has gone meanwhile
     */
    public CompletionStage<Subscriber> subscribe(
            Login login, String topic, FilterSyntax syntax, String filter, Runnable onReady) {
        Key key = new Key(topic, syntax);
        return completedFuture(key).thenCompose(same -> {
            TopicAccess access = new TopicAccess(
                    context.system(), security, login, authorize(login, key), onReady, () -> release(key));
            FanOut fanOut = acquire(key);
            return fanOut.sync().thenApply(synced -> open(fanOut, filter, access, onReady));
        });
    }

    /**
     * Subscribes a client to a door's own fan-out, from its heads on.
     *
     * @param isVisible checks each record, and throws to end the subscription
     */
    public Subscriber subscribe(
            Login login, FanOut fanOut, String filter, Predicate<SharedRecord> isVisible, Runnable onReady) {
        return open(
                fanOut,
                filter,
                new TopicAccess(context.system(), security, login, isVisible, onReady, () -> {}),
                onReady);
    }

    /** Subscribes a client to the records of an existing topic whose keys match the filter, under its rights and quota. */
    public CompletionStage<Subscriber> stream(
            Login login, String topic, FilterSyntax syntax, String filter, StreamStart start, Runnable onReady) {
        Key key = new Key(topic, syntax);
        return completedFuture(key).thenCompose(same -> {
            Predicate<SharedRecord> isVisible = authorize(login, key);
            return positionAt(topic, start)
                    .thenApply(position -> resume(login, key, filter, position, isVisible, onReady));
        });
    }

    /** As {@link #stream}, from a position. Throws if the client lacks the right, or the node the memory. */
    public Subscriber resume(
            Login login,
            String topic,
            FilterSyntax syntax,
            String filter,
            Map<TopicIdPartition, EpochOffset> position,
            Runnable onReady) {
        Key key = new Key(topic, syntax);
        return resume(login, key, filter, position, authorize(login, key), onReady);
    }

    /** Looks up a start in all partitions, and waits a while for those without a leader. Fails if no further reader fits. */
    private CompletionStage<Map<TopicIdPartition, EpochOffset>> positionAt(String name, StreamStart start) {
        TopicImage topic = context.metadata().image().topics().get(name);
        if (topic == null)
            return failedFuture(
                    new RefusedException(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "there is no topic \"" + name + "\""));
        return AssignmentMemory.during(memory, topic.partitions().size(), () -> lookUp(topic, start));
    }

    private CompletionStage<Map<TopicIdPartition, EpochOffset>> lookUp(TopicImage topic, StreamStart start) {
        List<TopicPartition> all = IntStream.range(0, topic.partitions().size())
                .mapToObj(number -> new TopicPartition(topic.name(), number))
                .toList();
        return Stages.retry(
                        () -> offsetsAt(all, start),
                        (found, failure) ->
                                failure != null && CallFailure.of(failure).isRetriable(),
                        context.settings().retryAfter(),
                        LEADER_WAIT_MAX,
                        context.system().executionContext())
                .thenApply(offsets -> offsets.entrySet().stream()
                        .collect(Collectors.toMap(
                                each -> new TopicIdPartition(
                                        topic.id(), each.getKey().partition()),
                                Map.Entry::getValue)));
    }

    private CompletionStage<Map<TopicPartition, EpochOffset>> offsetsAt(
            List<TopicPartition> partitions, StreamStart start) {
        var bounds = context.topics().exactBounds(partitions);
        if (start.kind() == StreamStart.Kind.TIME)
            return bounds.thenCompose(all -> context.topics()
                    .offsetsAt(Maps.toMap(partitions, each -> start.value()))
                    .thenApply(found -> Maps.toMap(partitions, each -> Objects.requireNonNull(all.get(each))
                            .at(Objects.requireNonNull(found.get(each))))));
        return bounds.thenApply(all -> Maps.transformValues(
                all,
                log -> log.at(Math.max(
                        log.start(),
                        switch (start.kind()) {
                            case OFFSET -> Math.min(start.value(), log.end());
                            case LAST -> log.end() - 1;
                            default -> log.end();
                        }))));
    }

    /** Checks the right now, and returns its check for each record. */
    private Predicate<SharedRecord> authorize(Login login, Key key) {
        login.verify();
        Rights rights = security.authorizer().rights(login.caller(), "Subscribe");
        Resource topic = Resource.topic(key.topic());
        rights.require(Operation.READ, topic);
        return record -> {
            // Only a lost right is written to the audit log.
            if (!rights.allows(Operation.READ, topic)) rights.require(Operation.READ, topic);
            return true;
        };
    }

    private Subscriber resume(
            Login login,
            Key key,
            String filter,
            Map<TopicIdPartition, EpochOffset> position,
            Predicate<SharedRecord> isVisible,
            Runnable onReady) {
        AssignmentMemory offsets = new AssignmentMemory(memory);
        offsets.require(position.size());
        TopicAccess access = new TopicAccess(context.system(), security, login, isVisible, onReady, () -> {
            offsets.close();
            release(key);
        });
        FanOut fanOut = acquire(key);
        return new Subscriber(fanOut, fanOut.call(rules -> rules.resume(position, List.of(filter), onReady)), access);
    }

    private static Subscriber open(FanOut fanOut, String filter, TopicAccess access, Runnable onReady) {
        Inbox inbox = fanOut.call(rules -> {
            Inbox opened = rules.open(onReady);
            rules.addFilter(opened, filter);
            return opened;
        });
        return new Subscriber(fanOut, inbox, access).whenTooSlow(onReady);
    }

    /**
     * For a door whose names span several topics, and which checks rights by name.
     *
     * @param naming gives a record's name from its topic's name and the record; null hides the record from all subscribers
     */
    public FanOut fanOut(
            FilterSyntax syntax, BiFunction<String, LogRecord, @Nullable String> naming, Ordering ordering) {
        return new FanOut(this, context, new Dispatcher(syntax, naming, ordering, held), ordering);
    }

    /** Reads partitions from their beginning, for a door that keeps its state in a compacted topic. Checks no rights. */
    public TopicFollower replay(String topic, IntPredicate partitions, TopicFollower.Listener listener) {
        TopicFollower follower =
                new TopicFollower(context, topic, FollowerCore.Start.BEGINNING, partitions, RecordKind.RECORD_KIND_ALL);
        follower.add(listener);
        return follower;
    }

    /** As {@link #replay}, but leaves out the records that exist already. */
    public TopicFollower tail(String topic, IntPredicate partitions, TopicFollower.Listener listener) {
        TopicFollower follower = new TopicFollower(
                context, topic, FollowerCore.Start.END_WITH_EXACT_SYNC, partitions, RecordKind.RECORD_KIND_ALL);
        follower.add(listener);
        return follower;
    }

    /** Returns the high watermark if this node leads the partition and knows that it covers all committed records; otherwise null. */
    public @Nullable EpochOffset localEnd(TopicPartition partition) {
        PartitionView view = context.fetch().confirmedView(partition);
        return view == null ? null : new EpochOffset(view.highWatermark(), view.leaderEpoch());
    }

    TopicFollower listen(String topic, RecordKind kind, TopicFollower.Listener listener) {
        synchronized (followers) {
            TopicFollower follower = followers.computeIfAbsent(
                    new Followed(topic, kind),
                    first -> new TopicFollower(context, topic, FollowerCore.Start.END, all -> true, kind));
            follower.add(listener);
            return follower;
        }
    }

    void stopListening(String topic, RecordKind kind, TopicFollower.Listener listener) {
        TopicFollower follower;
        synchronized (followers) {
            follower = followers.get(new Followed(topic, kind));
            if (follower == null || follower.remove(listener)) return;
            followers.remove(new Followed(topic, kind));
        }
        follower.close();
    }

    void countOffsets(Subscriber subscriber, int count) {
        synchronized (slow) {
            if (subscriber.isTooSlow()) return;
            for (Subscriber ended : slow.update(subscriber, count))
                ended.endAsTooSlow(context.system().executionContext());
            offsetsAccount.set(slow.bytes());
        }
    }

    void countMemory() {
        account.set(held.get());
    }

    private FanOut acquire(Key key) {
        synchronized (byKey) {
            InUse used = byKey.computeIfAbsent(key, first -> {
                FanOut fanOut = fanOut(key.syntax(), (topic, record) -> record.keyText(), Ordering.NONE);
                fanOut.setTopics(Map.of(key.topic(), Map.of()));
                return new InUse(fanOut);
            });
            used.subscribers++;
            return used.fanOut;
        }
    }

    private void release(Key key) {
        InUse used;
        synchronized (byKey) {
            used = byKey.get(key);
            if (used == null || --used.subscribers > 0) return;
            byKey.remove(key);
        }
        used.fanOut.close();
    }
}
