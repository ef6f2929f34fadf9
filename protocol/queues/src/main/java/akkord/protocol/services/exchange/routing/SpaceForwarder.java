package akkord.protocol.services.exchange.routing;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.codec.RecordHeader;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.exchange.Exchange;
import akkord.protocol.exchange.Instance;
import akkord.protocol.queue.CopyId;
import akkord.protocol.queue.QueueName;
import akkord.protocol.queue.UserIds;
import akkord.protocol.services.client.EpochOffset;
import akkord.protocol.services.exchange.core.Destination;
import akkord.protocol.services.fanout.Subscriber;
import akkord.protocol.services.fanout.core.Match;
import akkord.protocol.services.fanout.core.PartitionLanes;
import akkord.protocol.services.fanout.core.SharedRecord;
import akkord.protocol.services.queue.QueueMessage;
import akkord.protocol.services.space.Space;
import akkord.protocol.services.space.SpaceRecords;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.common.util.concurrent.MoreExecutors;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the records that MQTT's and Kafka's clients write into the space to the bindings of {@code amq.topic}, in their order (decision 85).
 * One feed serves all destinations. A destination that fails gets a feed of its own until it has caught up, so it delays no other and loses
 * nothing. A successor repeats what followed the stored positions, and the destinations recognize those copies. Its state is on one executor.
 */
final class SpaceForwarder {
    private static final Logger LOG = LoggerFactory.getLogger(SpaceForwarder.class);

    /** The name of the feed for all destinations that have none of their own. */
    private static final String COMMON = "all";

    private static final int BATCH_RECORDS_MAX = 1000;
    private static final long BATCH_HEAP_BYTES_MAX = 512 << 10;

    /** Bounds the copies of one batch that are being written. */
    private static final long WRITING_BYTES_MAX = 4 << 20;

    /** The common feed waits this long for a destination. */
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    private static final Duration TICK = Duration.ofSeconds(1);

    private final NodeExchanges broker;
    private final Space space;
    private final Executor serial;
    private final Map<String, Feed> feeds = new HashMap<>();
    private Map<String, Map<TopicIdPartition, EpochOffset>> stored = Map.of();
    private CompletableFuture<?> storing = completedFuture(null);
    private volatile boolean isStopped;

    SpaceForwarder(NodeExchanges broker, Space space) {
        this.broker = broker;
        this.space = space;
        serial = MoreExecutors.newSequentialExecutor(broker.context.executor());
    }

    void start() {
        serial.execute(this::tick);
    }

    /** @param hasBindings if false, the destinations that are behind are forgotten */
    void stop(boolean hasBindings) {
        isStopped = true;
        serial.execute(() -> {
            feeds.values().forEach(Feed::pause);
            if (!hasBindings) feeds.keySet().retainAll(Set.of(COMMON));
            if (!feeds.isEmpty()) storing.whenCompleteAsync((earlier, failure) -> store(), serial);
        });
    }

    private void tick() {
        if (isStopped) return;
        broker.context.after(TICK).thenRunAsync(this::tick, serial);
        List.copyOf(feeds.values()).forEach(Feed::resume);
        if (!storing.isDone()) return;
        storing = (feeds.isEmpty() ? load() : store()).toCompletableFuture().exceptionally(failure -> {
            LOG.debug("cannot read or store the positions of amq.topic, and will retry: {}", failure.toString());
            return null;
        });
    }

    private CompletionStage<Void> load() {
        return space.end()
                .thenAcceptBothAsync(
                        space.positions(),
                        (end, positions) -> {
                            if (isStopped) return;
                            positions.forEach((name, position) -> feeds.put(name, new Feed(name, position)));
                            feeds.remove(Space.START);
                            feeds.put(
                                    COMMON,
                                    new Feed(
                                            COMMON,
                                            positions.isEmpty()
                                                    ? end
                                                    : PartitionLanes.combine(
                                                            positions.getOrDefault(COMMON, Map.of()),
                                                            positions.getOrDefault(Space.START, Map.of()),
                                                            EpochOffset::later)));
                            List.copyOf(feeds.values()).forEach(Feed::resume);
                        },
                        serial);
    }

    /** Compares with the stored positions, because a predecessor that was frozen may have changed them. */
    private CompletionStage<Void> store() {
        Map<String, Map<TopicIdPartition, EpochOffset>> now =
                Map.copyOf(Maps.transformValues(feeds, feed -> feed.done));
        if (now.equals(stored)) return completedFuture(null);
        return space.positions()
                .thenCompose(before -> space.storePositions(
                        Maps.filterEntries(now, each -> !each.getValue().equals(before.get(each.getKey()))),
                        Sets.filter(before.keySet(), name -> !name.equals(Space.START) && !now.containsKey(name))))
                .thenRunAsync(() -> stored = now, serial);
    }

    private static String nameOf(Destination to) {
        Instance instance = to.instance();
        return instance == null ? to.endpoint().toString() : instance.owner() + " " + instance.number();
    }

    private final class Feed {
        private final String name;

        /** The feed's destinations have all their messages below this position. */
        private Map<TopicIdPartition, EpochOffset> done;

        /** Null between a failure and the next tick. */
        private @Nullable Subscriber subscriber;

        private int messagesMax;
        private boolean isWriting;

        Feed(String name, Map<TopicIdPartition, EpochOffset> position) {
            this.name = name;
            done = position;
            messagesMax = name.equals(COMMON) ? BATCH_RECORDS_MAX : 1;
        }

        void resume() {
            if (subscriber == null && !isStopped) subscriber = space.resume(done, () -> serial.execute(this::advance));
            advance();
        }

        void pause() {
            if (subscriber != null) subscriber.close();
            subscriber = null;
        }

        private void advance() {
            Subscriber source = subscriber;
            if (source == null || isWriting || isStopped || !broker.topology.hasLease()) return;
            done = source.position();
            if (hasCaughtUp()) {
                pause();
                feeds.remove(name);
                return;
            }
            Map<Destination, List<QueueMessage>> batch = new LinkedHashMap<>();
            boolean isFull = fill(source, batch);
            // A node that was paused meanwhile may have routed with old bindings.
            if (!broker.topology.hasLease()) pause();
            else if (isFull || !batch.isEmpty()) {
                isWriting = true;
                write(batch.entrySet().iterator());
            }
        }

        private boolean hasCaughtUp() {
            Subscriber common = Objects.requireNonNull(feeds.get(COMMON)).subscriber;
            return !name.equals(COMMON) && common != null && PartitionLanes.hasReached(done, common.position());
        }

        /** Returns false if the log has no more records now. */
        private boolean fill(Subscriber source, Map<Destination, List<QueueMessage>> batch) {
            long bytes = 0;
            for (int messages = 0; messages < messagesMax && bytes < BATCH_HEAP_BYTES_MAX; ) {
                Match match = source.poll();
                if (match == null) return false;
                bytes += match.record().record().heapBytes();
                if (space.isForBindings(match.record()) && route(message(match.record()), batch)) messages++;
            }
            return true;
        }

        private boolean route(QueueMessage message, Map<Destination, List<QueueMessage>> batch) {
            boolean isWanted = false;
            for (Destination to : broker.routing
                    .destinations(QueueName.DEFAULT_HOST, Exchange.AMQ_TOPIC, message, List.of())
                    .bound()) {
                if (feeds.size() > 1 && !name.equals(feeds.containsKey(nameOf(to)) ? nameOf(to) : COMMON)) continue;
                batch.computeIfAbsent(to, first -> new ArrayList<>()).add(message);
                isWanted = true;
            }
            return isWanted;
        }

        private QueueMessage message(SharedRecord shared) {
            LogRecord record = SpaceRecords.asMessage(shared.name(), shared.record());
            List<RecordHeader> headers = new ArrayList<>(record.headers());
            UserIds.markUnchecked(headers);
            // A log that has lost records gives their offsets to others, in a later leader epoch.
            CopyId id = new CopyId(
                    CopyId.sourceIn(
                            PartitionLanes.partition(shared.partition()),
                            "space." + shared.record().leaderEpoch()),
                    shared.offset(),
                    PartitionLanes.lowest(
                            done, shared.partition(), shared.record().leaderEpoch()));
            return MessageRouting.withExchange(
                    new QueueMessage(record.key(), record.valueOrEmpty(), headers, id), Exchange.AMQ_TOPIC);
        }

        private void write(Iterator<Map.Entry<Destination, List<QueueMessage>>> rest) {
            List<CompletableFuture<?>> writes = new ArrayList<>();
            for (long bytes = 0; rest.hasNext() && bytes < WRITING_BYTES_MAX; ) {
                Map.Entry<Destination, List<QueueMessage>> next = rest.next();
                for (QueueMessage message : next.getValue())
                    bytes += message.record().writingBytes();
                CompletableFuture<Void> written = completedFuture(next.getKey())
                        .thenCompose(to -> broker.routing.forwardInOrder(to, next.getValue()));
                if (name.equals(COMMON)) written.orTimeout(PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
                writes.add(written.exceptionallyAsync(
                        failure -> {
                            failed(next.getKey(), failure);
                            return null;
                        },
                        serial));
            }
            CompletableFuture.allOf(writes.toArray(CompletableFuture[]::new))
                    .thenRunAsync(
                            () -> {
                                if (rest.hasNext()) write(rest);
                                else {
                                    isWriting = false;
                                    messagesMax = subscriber == null ? 1 : Math.min(BATCH_RECORDS_MAX, 2 * messagesMax);
                                    advance();
                                }
                            },
                            serial);
        }

        private void failed(Destination to, Throwable failure) {
            LOG.debug("{} gets the messages of amq.topic later: {}", to.endpoint(), failure.toString());
            broker.routing.reportIfRefused(failure, to.endpoint().toString(), "a message of amq.topic");
            if (name.equals(COMMON)) feeds.computeIfAbsent(nameOf(to), own -> new Feed(own, done));
            else pause();
        }
    }
}
