package akkord.protocol.door.mqtt.cluster;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.codec.RecordHeader;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.mqtt.packet.Message;
import akkord.protocol.door.mqtt.packet.MessageRecords;
import akkord.protocol.door.mqtt.state.Routes;
import akkord.protocol.grpc.v1.MqttStoredRoute;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.services.client.EpochOffset;
import akkord.protocol.services.client.LeaderEpochs;
import akkord.protocol.services.client.TopicCalls.Bounds;
import akkord.protocol.services.fanout.core.Dispatcher;
import akkord.protocol.services.fanout.core.FilterSyntax;
import akkord.protocol.services.fanout.core.HeldBytes;
import akkord.protocol.services.fanout.core.Inbox;
import akkord.protocol.services.fanout.core.Match;
import akkord.protocol.services.fanout.core.Ordering;
import akkord.protocol.services.fanout.core.PartitionLanes;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import com.typesafe.config.ConfigFactory;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Three nodes publish values of one MQTT topic to any partition, and read the logs and the routes late. Leaders die, requests fail, nodes
 * are cut off from the metadata, and a route appears. A Kafka client writes values too, with a clock that is unrelated to the nodes'.
 * Some histories have large topics, subscribers that read only the backlog, or memory for one record.
 * Each node's subscriber must get a value after all those that were acknowledged before it was sent.
 * A subscription that begins after a value must also begin after all those.
 */
class ValueOrderSimulationTest {

    private static final int SEEDS = Integer.getInteger("akkord.mqtt.seeds", 200);
    private static final int NODES = 3;
    private static final int PARTITIONS_MAX =
            ConfigFactory.parseResources("reference.conf").getInt("akkord.mqtt.ordered-partitions-max");
    private static final String NAME = "plant/valve";
    private static final List<String> TOPICS = List.of("mqtt", "plant", MqttTopics.STATE);
    private static final Routes NO_ROUTES = new Routes("mqtt", List.of());
    private static final Routes NEW_ROUTES = new Routes(
            "mqtt",
            List.of(MqttStoredRoute.newBuilder()
                    .setFilter("plant/#")
                    .setTopic("plant")
                    .build()));

    enum Fault {
        NONE,
        SKIPS_READ_INDEX,
        JOINS_ROUND_UNDER_WAY,
        IGNORES_SILENT_LEADER,
        TRUSTS_HIGH_WATERMARK_OF_NEW_LEADER,
        PUBLISHES_WITH_OLD_METADATA,
        PUBLISHES_WITH_OLD_ROUTES,
        DELIVERS_WITH_OLD_ROUTES,
        DELIVERS_DIRECT_RECORDS_AT_ONCE,
        DELIVERS_DIRECT_RECORDS_WITH_OLD_ENDS,
        IGNORES_EMPTY_HEADER,
        ORDERS_ONLY_SMALL_TOPICS,
        STARTS_AT_HEADS
    }

    @Test
    void everySubscriberGetsAcknowledgedValuesBeforeLaterOnes() {
        assertThat(LongStream.range(0, SEEDS).filter(seed -> !new History(seed, Fault.NONE).keepsOrder()))
                .as("the seeds that break the order")
                .isEmpty();
    }

    @Test
    void theOrderHoldsWithoutTheEpochsThatARestoreLoses() {
        for (int seed = 0; seed < SEEDS; seed++) {
            History history = new History(seed, Fault.NONE);
            for (Log log : history.logs) history.restored.add(log.id.topic());
            assertThat(history.keepsOrder()).as("seed %d", seed).isTrue();
        }
    }

    @Test
    void aStartIsConsistentIfAnOfflinePartitionReturnsDuringTheSearch() {
        assertThat(new History(2421, Fault.NONE).keepsOrder()).isTrue();
    }

    @ParameterizedTest
    @EnumSource(value = Fault.class, names = "NONE", mode = EnumSource.Mode.EXCLUDE)
    void aPlantedFaultIsFound(Fault fault) {
        assertThat(LongStream.range(0, 5000).anyMatch(seed -> !new History(seed, fault).keepsOrder()))
                .isTrue();
    }

    @Test
    void aNodeThatLeadsAllPartitionsWaitsOnlyIfItIsCutOff() {
        History history = new History(0, Fault.NONE);
        for (Log log : history.logs) log.leader = 0;

        assertThat(history.nodes.get(0).index.await(List.of(NAME))).isCompleted();
        assertThat(history.tasks).isEmpty();

        history.nodes.get(0).cutOffOrReconnect();
        assertThat(history.nodes.get(0).index.await(List.of(NAME))).isNotDone();
    }

    private static final class Log {
        final TopicPartition name;
        final TopicIdPartition id;
        final List<LogRecord> records = new ArrayList<>();
        final Map<Integer, Long> epochEnds = new HashMap<>();
        int leader;
        int epoch;
        long highWatermark;

        Log(String topic, int number) {
            name = new TopicPartition(topic, number);
            id = new TopicIdPartition(new TopicId(1, TOPICS.indexOf(topic)), number);
            leader = number % NODES;
        }

        void append(LogRecord record) {
            records.add(record.at(records.size(), record.timestampMillis()).inEpoch(epoch));
            highWatermark = records.size();
        }

        void changeLeader(int next) {
            epochEnds.put(epoch++, (long) records.size());
            leader = next;
            highWatermark = Math.max(0, records.size() - 1);
        }

        LeaderEpochs epochs() {
            return new LeaderEpochs(epoch, ImmutableSortedMap.copyOf(epochEnds));
        }

        PartitionImage image() {
            List<Integer> none = List.of();
            return new PartitionImage(
                    leader, epoch, 0, List.of(0, 1, 2), List.of(0, 1, 2), none, none, none, none, false, false);
        }
    }

    private static final class History {
        final Random random;
        final Fault fault;
        final int partitions;
        final boolean hasKafkaClient;

        /** Readers cannot find the epochs that headers name in these topics, as after a restore. All clocks then agree. */
        final Set<TopicId> restored = new HashSet<>();

        final List<Log> logs = new ArrayList<>();
        final List<Node> nodes = new ArrayList<>();

        /** Run in any order. */
        final List<Runnable> tasks = new ArrayList<>();

        final List<Integer> acknowledged = new ArrayList<>();

        /** By value: how many values were acknowledged when it was sent. */
        final List<Integer> olderCounts = new ArrayList<>();

        final List<Map<TopicIdPartition, EpochOffset>> starts = new ArrayList<>();

        History(long seed, Fault fault) {
            random = new Random(new Random(seed).nextLong());
            this.fault = fault;
            partitions = random.nextInt(8) == 0 ? 20 : NODES;
            hasKafkaClient = random.nextBoolean();
            for (String topic : TOPICS)
                for (int number = 0; number < partitions; number++) logs.add(new Log(topic, number));
            for (int id = 0; id < NODES; id++) nodes.add(new Node(this, id));
        }

        boolean keepsOrder() {
            int routeStep = random.nextInt(100);
            for (int step = 0; step < 150; step++) {
                Node node = nodes.get(random.nextInt(NODES));
                Log log = logs.get(random.nextInt(2 * partitions));
                int choice = random.nextInt(100);
                if (step == routeStep) {
                    log(ReadIndex.ROUTES).append(new LogRecord(null, null, List.of()));
                    node.readRoutes();
                } else if (choice < 10) node.publish();
                else if (choice < 13) log.changeLeader(random.nextBoolean() ? node.id : PartitionImage.NO_LEADER);
                else if (choice < 15) node.cutOffOrReconnect();
                else if (choice < 45) node.read(log);
                else if (choice < 52 && hasKafkaClient) node.produce(step);
                else if (choice < 55) node.beginProbe();
                else runTask();
            }
            for (Log log : logs) if (log.leader == PartitionImage.NO_LEADER) log.changeLeader(0);
            for (Node node : nodes) node.oldMetadata.clear();
            runTasksUntil(() -> acknowledged.size() == olderCounts.size());
            for (Node node : nodes) {
                node.readRoutes();
                logs.forEach(node::read);
                if (node.inbox == null) node.subscribe();
            }
            runTasksUntil(tasks::isEmpty);
            return nodes.stream()
                            .allMatch(node -> node.received.size() == olderCounts.size()
                                    && isInOrder(node.received)
                                    && node.probe == null)
                    && starts.stream().allMatch(this::isConsistent);
        }

        private boolean isConsistent(Map<TopicIdPartition, EpochOffset> start) {
            List<Integer> skipped = logs.subList(0, 2 * partitions).stream()
                    .flatMap(log -> log.records.stream()
                            .limit(log.epochs()
                                    .translate(PartitionLanes.offset(start, log.id))
                                    .offset()))
                    .map(record -> Integer.valueOf(record.valueOrEmpty().toStringUtf8()))
                    .toList();
            return skipped.stream()
                    .allMatch(value -> skipped.containsAll(acknowledged.subList(0, olderCounts.get(value))));
        }

        private void runTasksUntil(BooleanSupplier isDone) {
            for (int count = 0; count < 1_000_000 && !isDone.getAsBoolean(); count++) runTask();
        }

        private boolean isInOrder(List<Integer> received) {
            return IntStream.range(0, received.size()).allMatch(index -> received.subList(0, index)
                    .containsAll(acknowledged.subList(0, olderCounts.get(received.get(index)))));
        }

        private void runTask() {
            if (!tasks.isEmpty()) tasks.remove(random.nextInt(tasks.size())).run();
        }

        Log log(TopicPartition partition) {
            return logs.get(partitions * TOPICS.indexOf(partition.topic()) + partition.partition());
        }

        CompletableFuture<Void> later() {
            CompletableFuture<Void> due = new CompletableFuture<>();
            tasks.add(() -> due.complete(null));
            return due;
        }

        void append(Log log, LogRecord record, int value) {
            tasks.add(() -> {
                if (log.leader == PartitionImage.NO_LEADER) append(log, record, value);
                else {
                    log.append(restored.isEmpty() ? record : record.at(0, value));
                    acknowledged.add(value);
                }
            });
        }
    }

    /** Has the real read index, headers and dispatcher. */
    private static final class Node implements ReadIndex.Source, Ordering {
        final History history;
        final int id;
        final KnownOffsets known = new KnownOffsets();
        final ReadIndex index;
        final OlderValues order;
        final ReadTopics topics = new ReadTopics(this::syncRoutes);
        final Dispatcher dispatcher;

        @Nullable
        Inbox inbox;

        @Nullable
        Inbox probe;

        @Nullable
        Map<TopicIdPartition, EpochOffset> probeGoal;

        final Map<Log, Integer> heads = new HashMap<>();
        final List<Integer> received = new ArrayList<>();
        CompletableFuture<Void> lastRound = completedFuture(null);
        long routesEnd;

        /** Empty unless the node is cut off from the metadata. */
        final Map<String, TopicImage> oldMetadata = new HashMap<>();

        Node(History history, int id) {
            this.history = history;
            this.id = id;
            topics.set(Set.of("mqtt"));
            int partitionsMax = history.fault == Fault.ORDERS_ONLY_SMALL_TOPICS ? 16 : PARTITIONS_MAX;
            index = new ReadIndex(this, known, partitionsMax);
            order = new OlderValues(known, partitionsMax, this::topic, this::routes, count -> IntStream.empty());
            int bytesMax = history.random.nextInt(8) == 0 ? 1 : 1 << 20;
            dispatcher =
                    new Dispatcher(FilterSyntax.MQTT, (topic, record) -> NAME, this, new HeldBytes(bytesMax, bytesMax));
            if (history.random.nextInt(4) > 0) subscribe();
        }

        void subscribe() {
            inbox = dispatcher.resume(Map.of(), List.of(NAME), this::poll);
            dispatch();
        }

        /** Looks for the start of a new subscription, as a session does. */
        void beginProbe() {
            if (history.fault == Fault.STARTS_AT_HEADS) history.starts.add(dispatcher.heads());
            if (probe != null) return;
            Inbox own = dispatcher.open(() -> dispatcher.skipDue(Objects.requireNonNull(probe)));
            dispatcher.addFilter(own, NAME);
            probe = own;
            index.acknowledgedEnds(dispatcher::heads, history::later).thenAccept(ends -> {
                probeGoal = ends;
                history.tasks.add(this::dispatch);
            });
        }

        private void endProbeAtGoal() {
            if (probe == null
                    || probeGoal == null
                    || !dispatcher
                            .unreached(probe, Maps.filterValues(probeGoal, end -> !end.isEndOfEpoch()))
                            .isEmpty()) return;
            Map<TopicIdPartition, EpochOffset> start = new HashMap<>(dispatcher.position(probe));
            start.putAll(dispatcher.unreached(probe, probeGoal));
            history.starts.add(start);
            dispatcher.close(probe);
            probe = null;
            probeGoal = null;
        }

        /** Writes as a Kafka client, which may copy the headers of a retained message. */
        void produce(long nowMillis) {
            int value = nextValue();
            LogRecord copy = record(value);
            List<RecordHeader> headers = history.random.nextBoolean() ? copy.headers() : List.of();
            history.append(
                    history.log(anyPartition()), new LogRecord(0, nowMillis, copy.key(), copy.value(), headers), value);
        }

        private int nextValue() {
            history.olderCounts.add(history.acknowledged.size());
            return history.olderCounts.size() - 1;
        }

        private TopicPartition anyPartition() {
            return new TopicPartition(routes().topicOf(NAME), history.random.nextInt(history.partitions));
        }

        private static LogRecord record(int value) {
            ByteString payload = ByteString.copyFromUtf8(Integer.toString(value));
            return MessageRecords.record(new Message(NAME, payload, 1, true, Message.Properties.NONE, "device"));
        }

        void publish() {
            int value = nextValue();
            TopicPartition to = anyPartition();
            LogRecord record = record(value);
            if (history.fault != Fault.SKIPS_READ_INDEX
                    && (history.fault != Fault.JOINS_ROUND_UNDER_WAY || lastRound.isDone()))
                lastRound = index.await(List.of(NAME));
            lastRound.thenRun(() -> history.append(
                    history.log(to),
                    order.follow(record, NAME, "device", to, List.of()).at(0, history.random.nextInt(150)),
                    value));
        }

        void read(Log log) {
            if (log.leader == PartitionImage.NO_LEADER || !topics.names().contains(log.name.topic())) return;
            int head = heads.getOrDefault(log, 0);
            int end = log.records.size();
            heads.put(log, end);
            known.leaderFound(log.id, log.epochs());
            known.reached(log.id, end - 1);
            dispatcher.addPartition(log.name.topic(), log.id, EpochOffset.ZERO, head, log.epochs());
            dispatcher.changeLeader(log.id, head, log.epochs());
            dispatcher.append(log.id, log.records.subList(head, end), end);
            dispatch();
        }

        private void dispatch() {
            dispatcher.takeReady().forEach(Runnable::run);
            endProbeAtGoal();
            if (dispatcher.takeLookup())
                findEnds()
                        .thenAccept(ends -> history.tasks.add(() -> {
                            dispatcher.lookedUp(ends);
                            dispatch();
                        }));
            for (Dispatcher.Scan scan : dispatcher.takeScans(Integer.MAX_VALUE))
                history.tasks.add(() -> {
                    List<LogRecord> log = history.log(new TopicPartition(
                                    scan.topic(), scan.partition().partition()))
                            .records;
                    int next = Math.min(log.size(), (int) scan.from() + 2);
                    dispatcher.scanned(scan, log.subList((int) scan.from(), next), next);
                    dispatch();
                });
        }

        private void poll() {
            Inbox own = Objects.requireNonNull(inbox);
            for (Match match = dispatcher.poll(own); match != null; match = dispatcher.poll(own))
                received.add(
                        Integer.valueOf(match.record().record().valueOrEmpty().toStringUtf8()));
        }

        void readRoutes() {
            routesEnd = history.log(ReadIndex.ROUTES).records.size();
            topics.set(routes().topics());
        }

        void cutOffOrReconnect() {
            if (oldMetadata.isEmpty()) TOPICS.forEach(name -> oldMetadata.put(name, topic(name)));
            else oldMetadata.clear();
        }

        @Override
        public boolean isMetadataConfirmed() {
            return oldMetadata.isEmpty() || history.fault == Fault.PUBLISHES_WITH_OLD_METADATA;
        }

        @Override
        public TopicImage topic(String name) {
            TopicImage old = oldMetadata.get(name);
            if (old != null) return old;
            List<Log> own = history.logs.stream()
                    .filter(log -> log.name.topic().equals(name))
                    .toList();
            return new TopicImage(
                    name,
                    own.get(0).id.topic(),
                    false,
                    Map.of(),
                    own.stream().map(Log::image).toList());
        }

        @Override
        public Routes routes() {
            return routesEnd == 0 ? NO_ROUTES : NEW_ROUTES;
        }

        @Override
        public long routesEnd() {
            return history.fault == Fault.PUBLISHES_WITH_OLD_ROUTES ? Long.MAX_VALUE : routesEnd;
        }

        @Override
        public CompletionStage<Void> syncRoutes() {
            return history.later().thenRun(this::readRoutes);
        }

        @Override
        public @Nullable EpochOffset localEnd(TopicPartition partition) {
            Log log = history.log(partition);
            return log.leader == id && log.highWatermark == log.records.size()
                    ? new EpochOffset(log.highWatermark, log.epoch)
                    : null;
        }

        @Override
        public CompletionStage<Map<TopicPartition, Bounds>> askLeaders(Collection<TopicPartition> partitions) {
            Map<TopicPartition, Bounds> ends = new HashMap<>();
            int silent = history.random.nextInt(5 * NODES);
            for (TopicPartition partition : partitions) {
                Log log = history.log(partition);
                LeaderEpochs epochs = history.fault == Fault.TRUSTS_HIGH_WATERMARK_OF_NEW_LEADER
                        ? new LeaderEpochs(log.epoch, ImmutableSortedMap.of())
                        : log.epochs();
                if (log.leader != silent)
                    ends.put(partition, new Bounds(0, log.highWatermark, log.highWatermark, false, epochs));
            }
            return history.later().thenApply(arrived -> ends);
        }

        @Override
        public void afterTask(Runnable action) {
            history.tasks.add(action);
        }

        @Override
        public CompletionStage<Void> retry(Supplier<CompletionStage<Boolean>> attempt) {
            return attempt.get()
                    .thenCompose(
                            isDone -> isDone || (history.fault == Fault.IGNORES_SILENT_LEADER && oldMetadata.isEmpty())
                                    ? completedFuture(null)
                                    : history.later().thenCompose(paused -> retry(attempt)));
        }

        @Override
        public List<Predecessor> predecessors(LogRecord record) {
            RecordHeader header = PublisherOrder.headerOf(record);
            return header == null
                    ? List.of()
                    : PublisherOrder.parse(header.valueOrEmpty().toStringUtf8()).stream()
                            .filter(each -> history.restored.isEmpty() || each.lastEpoch() == EpochOffset.NO_EPOCH)
                            .toList();
        }

        @Override
        public boolean isDirect(LogRecord record) {
            if (history.fault == Fault.IGNORES_EMPTY_HEADER)
                return predecessors(record).isEmpty();
            return history.fault != Fault.DELIVERS_DIRECT_RECORDS_AT_ONCE
                    && (PublisherOrder.lacksHeader(record)
                            || PublisherOrder.namesFormerEpoch(record, history.restored));
        }

        @Override
        public CompletionStage<Ends> findEnds() {
            if (history.fault == Fault.DELIVERS_DIRECT_RECORDS_WITH_OLD_ENDS) return completedFuture(order.ends());
            return index.awaitAll().thenApply(found -> order.ends());
        }

        @Override
        public boolean willBeRead(TopicIdPartition partition) {
            String topic = partition.topic().equals(topic("mqtt").id()) ? "mqtt" : "plant";
            return history.fault == Fault.DELIVERS_WITH_OLD_ROUTES
                    ? topics.names().contains(topic)
                    : topics.mayInclude(topic);
        }
    }
}
