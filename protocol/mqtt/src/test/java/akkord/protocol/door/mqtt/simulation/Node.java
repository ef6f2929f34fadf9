package akkord.protocol.door.mqtt.simulation;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.door.mqtt.packet.ClientPacket;
import akkord.protocol.door.mqtt.packet.Message;
import akkord.protocol.door.mqtt.packet.MessageRecords;
import akkord.protocol.door.mqtt.session.Outcome;
import akkord.protocol.door.mqtt.state.HeapTable;
import akkord.protocol.door.mqtt.state.Nodes;
import akkord.protocol.door.mqtt.state.Owners;
import akkord.protocol.door.mqtt.state.Reaper;
import akkord.protocol.door.mqtt.state.RetainedMessage;
import akkord.protocol.door.mqtt.state.RetainedMessages;
import akkord.protocol.door.mqtt.state.RetainedTable;
import akkord.protocol.door.mqtt.state.SessionRecords;
import akkord.protocol.door.mqtt.state.SessionTable;
import akkord.protocol.door.mqtt.state.StateChange;
import akkord.protocol.grpc.v1.MqttNode;
import akkord.protocol.services.client.EpochOffset;
import akkord.protocol.services.client.LeaderEpochs;
import akkord.protocol.services.fanout.core.Dispatcher;
import akkord.protocol.services.fanout.core.FilterSyntax;
import akkord.protocol.services.fanout.core.HeldBytes;
import akkord.protocol.services.fanout.core.Inbox;
import akkord.protocol.services.fanout.core.Match;
import akkord.protocol.services.fanout.core.NameIndex;
import akkord.protocol.services.fanout.core.Ordering;
import akkord.protocol.services.fanout.core.PartitionLanes;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Maps;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** One process of a node, with the real table of sessions, reaper, retained messages and dispatcher. */
final class Node implements Nodes {

    static final long CLAIM_TIMEOUT_MILLIS = 600_000;

    final World world;
    final Cluster cluster;
    final SessionTable table;
    final SessionRecords records;
    final RetainedMessages retained = new RetainedMessages(HeapTable::new);
    private final Map<TopicIdPartition, EpochOffset> heads = new HashMap<>();
    private int token;
    private final RetainedTable retainedTable = new RetainedTable(retained, (message, bytes) -> true);
    private final Map<TopicIdPartition, EpochOffset> applied = new HashMap<>();
    final Map<Long, Connection> connections = new LinkedHashMap<>();
    final Dispatcher dispatcher;

    /** The node's own thread. */
    final World.Channel loop;

    /** Writes on their way to the state topic, and to the other topics. */
    final World.Channel toState;

    final World.Channel toMessages;
    private final World.Channel stateReads;
    private final World.Channel messageReads;
    private final MqttNode self;
    private final Reaper reaper;
    private final Set<String> reviewing = new HashSet<>();
    long stateOffset;
    private int retainedOffset;
    boolean isFrozen;
    boolean isDead;
    boolean hasSlowWrites;
    boolean hasSlowReads;

    /** Whether the other nodes take it for dead. */
    boolean isSuspected;

    Node(World world, Cluster cluster, int id, long epoch) {
        this.world = world;
        this.cluster = cluster;
        self = MqttNode.newBuilder().setId(id).setEpoch(epoch).build();
        loop = world.channel(this::isRunning);
        stateReads = world.channel(this::isRunning);
        messageReads = world.channel(() -> isRunning() && !hasSlowReads);
        toState = world.channel(() -> !isFrozen);
        toMessages = world.channel(() -> !isFrozen && !hasSlowWrites && cluster.logs.leaderless < 0);
        int shard = 1;
        records = new SessionRecords(shard, ClientPacket.FOREVER_SECONDS);
        table = new SessionTable(records, HeapTable::new);
        reaper = new Reaper(shard, this, connections::containsKey, CLAIM_TIMEOUT_MILLIS);
        dispatcher = new Dispatcher(
                FilterSyntax.MQTT,
                (topic, record) -> record.keyText(),
                cluster.hasLosses ? Ordering.NONE : cluster.logs.ordering(),
                new HeldBytes(8000, 2000));
        dispatcher.useIndex(new NameIndex(FilterSyntax.MQTT, 1 << 20));
        for (TopicIdPartition partition : Logs.PARTITIONS) open(partition);
        // The last retained messages of a partition without a leader were not saved.
        for (TopicIdPartition partition : Logs.PARTITIONS)
            if (cluster.logs.isLeaderless(partition))
                applyRetained(
                        partition, world.random.nextInt(log(partition).size() + 1), cluster.logs.epoch(partition) - 1);
        readState();
        readRetained();
        table.loaded();
    }

    @Override
    public MqttNode self() {
        return self;
    }

    @Override
    public boolean isAlive(MqttNode other) {
        Node node = cluster.nodes.get(other.getId());
        return other.equals(self) || (node.self.equals(other) && !node.isSuspected);
    }

    @Override
    public boolean looksAfter(int shard) {
        return world.fault != Fault.HAS_NO_DEPUTY
                && cluster.nodes.subList(0, self.getId()).stream().noneMatch(node -> isAlive(node.self));
    }

    boolean isRunning() {
        return !isFrozen && !isDead;
    }

    /** The writes that have left the node may still arrive. */
    void kill() {
        isDead = true;
        isFrozen = false;
        hasSlowWrites = false;
        for (World.Channel writes : List.of(toState, toMessages)) {
            if (world.oneIn(2)) writes.clear();
            else if (cluster.isPunctual) writes.runAll();
        }
        // This draw keeps the histories of the seeds that tests name.
        world.oneIn(2);
        List.of(loop, stateReads, messageReads).forEach(World.Channel::clear);
    }

    void post(Runnable task) {
        if (!isDead)
            loop.add(() -> {
                task.run();
                dispatch();
            });
    }

    void onAppend() {
        if (isDead) return;
        stateReads.add(this::readState);
        messageReads.add(this::readMessages);
    }

    /** A write may fail, before or after it has reached the log. Then the sender's later writes fail too. */
    void write(World.Channel channel, BooleanSupplier isBroken, Runnable append, Consumer<Outcome> done) {
        channel.add(() -> {
            boolean fails = isBroken.getAsBoolean() || (cluster.hasFailingWrites && world.oneIn(60));
            if (!isBroken.getAsBoolean() && (!fails || world.oneIn(2))) append.run();
            done.accept(fails ? new Outcome.Unknown("the write has timed out") : Outcome.WRITTEN);
        });
    }

    /** Checks a sender now. The result tells whether its write passes when it arrives, if need be in a retry with a new token. */
    BooleanSupplier permit(BooleanSupplier mayWrite) {
        int used = token;
        boolean wasAllowed = mayWrite.getAsBoolean();
        return () -> {
            int current = cluster.logs.revocations.getOrDefault(self, 0);
            if (used == current) return wasAllowed;
            if (isDead) return false;
            token = current;
            readState();
            return mayWrite.getAsBoolean();
        };
    }

    /** Has the dispatcher read in two lanes, each of which begins at its end. */
    void split() {
        if (dispatcher.isSplit("mqtt") || world.fault == Fault.STOPS_AT_OPEN_TRANSACTIONS) return;
        dispatcher.split("mqtt");
        lanes().forEach(this::open);
    }

    private List<TopicIdPartition> lanes() {
        return dispatcher.isSplit("mqtt")
                ? Logs.PARTITIONS.stream()
                        .flatMap(each -> Stream.of(each, PartitionLanes.other(each)))
                        .toList()
                : Logs.PARTITIONS;
    }

    private void open(TopicIdPartition lane) {
        heads.remove(lane);
        if (cluster.logs.isLeaderless(lane)) {
            dispatcher.awaitLeader(PartitionLanes.partition(lane), cluster.logs.epoch(lane));
            return;
        }
        int end = end(lane, dispatcher.isSplit("mqtt"));
        heads.put(lane, new EpochOffset(end, cluster.logs.epoch(lane)));
        dispatcher.addPartition("mqtt", lane, EpochOffset.ZERO, end, cluster.logs.epochs(lane));
    }

    /** Returns the offset at which the node continues with the lane's present leader. */
    private int followLeader(TopicIdPartition lane) {
        if (!heads.containsKey(lane)) open(lane);
        EpochOffset head = Objects.requireNonNull(heads.get(lane));
        if (head.epoch() == cluster.logs.epoch(lane)) return (int) head.offset();
        LeaderEpochs epochs = world.fault == Fault.IGNORES_EPOCH_ENDS
                ? new LeaderEpochs(cluster.logs.epoch(lane), ImmutableSortedMap.of(0, (long)
                        log(lane).size()))
                : cluster.logs.epochs(lane);
        int kept = (int) epochs.translate(head).offset();
        dispatcher.changeLeader(lane, kept, epochs);
        return kept;
    }

    private int end(TopicIdPartition lane, boolean isLane) {
        return isLane && !PartitionLanes.isTransactional(lane)
                ? log(lane).size()
                : cluster.logs.stableOffset(PartitionLanes.partition(lane).partition());
    }

    private List<LogRecord> records(TopicIdPartition lane, boolean isLane, int from, int to) {
        return log(lane).subList(from, to).stream()
                .filter(record -> !isLane || record.headers().isEmpty() == PartitionLanes.isTransactional(lane))
                .toList();
    }

    void sweep() {
        if (dispatcher.isSplit("mqtt"))
            post(() -> {
                for (int check = 0; check < 4; check++) dispatcher.checkWaits(Integer.MAX_VALUE);
            });
        post(() -> table.due(reaper, world.nowMillis, Integer.MAX_VALUE).forEach(this::review));
    }

    /** Notices a partition without a leader, and lets the time of several waits for a predecessor pass. */
    void outlastWaits() {
        post(() -> {
            for (TopicIdPartition partition : Logs.PARTITIONS)
                if (cluster.logs.isLeaderless(partition))
                    dispatcher.awaitLeader(partition, cluster.logs.epoch(partition));
            for (int check = 0; check < 12; check++) dispatcher.checkWaits(4);
        });
    }

    void review(String clientId) {
        Reaper.Task task = reviewing.contains(clientId) ? null : reaper.review(table.get(clientId), world.nowMillis);
        if (task == null) return;
        reviewing.add(clientId);
        cluster.logs.revoke(task.writers());
        Message will = task.will();
        if (will == null) update(clientId, task.changes());
        else
            write(
                    toMessages,
                    () -> false,
                    () -> cluster.logs.append(will),
                    outcome -> post(() -> {
                        if (outcome instanceof Outcome.Written) update(clientId, task.changes());
                        else retry(clientId);
                    }));
    }

    void readState() {
        for (Map.Entry<Long, StateChange> record :
                List.copyOf(cluster.logs.state.tailMap(stateOffset).entrySet()))
            apply(record.getKey(), record.getValue());
        stateOffset = cluster.logs.stateEnd;
    }

    void readRetained() {
        while (retainedOffset < cluster.logs.retained.size()) {
            RetainedMessage next = cluster.logs.retained.get(retainedOffset++);
            retained.set(next);
        }
        for (TopicIdPartition partition : Logs.PARTITIONS)
            if (!cluster.logs.isLeaderless(partition))
                applyRetained(partition, log(partition).size(), cluster.logs.epoch(partition));
    }

    /** Applies a topic's retained records in the dispatcher's order, as a shard does. */
    RetainedMessages followRetained(String topic) {
        RetainedMessages messages = new RetainedMessages(HeapTable::new);
        RetainedTable shard = new RetainedTable(messages, (message, bytes) -> true);
        AtomicReference<Inbox> inbox = new AtomicReference<>();
        Runnable apply = () -> {
            Inbox own = Objects.requireNonNull(inbox.get());
            for (Match match = dispatcher.poll(own); match != null; match = dispatcher.poll(own))
                shard.readLogged(match.record().partition(), match.record().record(), world.nowMillis);
        };
        post(() -> inbox.set(dispatcher.resume(Map.of(), List.of(topic), () -> post(apply))));
        return messages;
    }

    private void applyRetained(TopicIdPartition partition, int end, int epoch) {
        EpochOffset before = PartitionLanes.offset(applied, partition);
        for (LogRecord record : log(partition).subList(0, end))
            if (!before.hasPassed(record.offset(), record.leaderEpoch()) && MessageRecords.isRetained(record))
                retainedTable.readLogged(partition, record, world.nowMillis);
        applied.put(partition, new EpochOffset(end, epoch));
    }

    /** The heads of another node below which this one may lack retained messages. */
    Map<TopicIdPartition, EpochOffset> unreached(Map<TopicIdPartition, EpochOffset> wanted) {
        if (world.fault == Fault.HIDES_UNREACHED_HEADS) return Map.of();
        return Maps.filterKeys(
                wanted, lane -> cluster.logs.isLeaderless(lane) && !PartitionLanes.hasReached(applied, wanted, lane));
    }

    void readMessages() {
        if (Logs.PARTITIONS.stream()
                .anyMatch(partition -> end(partition, false) < log(partition).size())) split();
        readMessages(lanes());
    }

    void readMessages(List<TopicIdPartition> lanes) {
        boolean isLane = dispatcher.isSplit("mqtt");
        for (TopicIdPartition lane : lanes) {
            if (cluster.logs.isLeaderless(lane)) continue;
            int from = followLeader(lane);
            int end = Math.max(from, end(lane, isLane));
            heads.put(lane, new EpochOffset(end, cluster.logs.epoch(lane)));
            dispatcher.append(lane, records(lane, isLane, from, end), end);
        }
        dispatch();
    }

    List<LogRecord> log(TopicIdPartition partition) {
        return cluster.logs.messages.get(PartitionLanes.partition(partition).partition());
    }

    private void dispatch() {
        dispatcher.takeReady().forEach(Runnable::run);
        for (Dispatcher.Scan scan : dispatcher.takeScans(2))
            post(() -> {
                if (scan.epoch() != cluster.logs.epoch(scan.partition())
                        || scan.from() > end(scan.partition(), scan.isLane())) {
                    world.after(100, () -> post(() -> dispatcher.scanFailed(scan)));
                    return;
                }
                int next =
                        Math.min(end(scan.partition(), scan.isLane()), (int) scan.from() + 1 + world.random.nextInt(8));
                dispatcher.scanned(scan, records(scan.partition(), scan.isLane(), (int) scan.from(), next), next);
            });
    }

    private void update(String clientId, List<StateChange> changes) {
        write(
                toState,
                () -> false,
                () -> cluster.logs.write(changes),
                outcome -> post(() -> {
                    readState();
                    reviewing.remove(clientId);
                    if (outcome instanceof Outcome.Written) review(clientId);
                    else retry(clientId);
                }));
    }

    private void retry(String clientId) {
        reviewing.remove(clientId);
        world.after(1000, () -> post(() -> review(clientId)));
    }

    private void apply(long offset, StateChange change) {
        table.reached(offset);
        Owners owners = table.apply(offset, change);
        for (Connection connection : connections.values()) connection.onRecord(offset, change);
        post(() -> review(owners.clientId()));
    }

    /** Any node that is not dead may be the one that answers a query. */
    Node holder() {
        Node other = world.anyOf(cluster.nodes);
        return other.isDead ? this : other;
    }
}
