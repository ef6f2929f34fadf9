package akkord.protocol.door.mqtt.simulation;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.door.mqtt.packet.Message;
import akkord.protocol.door.mqtt.packet.MessageRecords;
import akkord.protocol.door.mqtt.state.Origin;
import akkord.protocol.door.mqtt.state.RetainedMessage;
import akkord.protocol.door.mqtt.state.StateChange;
import akkord.protocol.door.mqtt.state.StateKey;
import akkord.protocol.grpc.v1.MqttNode;
import akkord.protocol.grpc.v1.MqttSlot;
import akkord.protocol.services.client.LeaderEpochs;
import akkord.protocol.services.fanout.core.Ordering;
import akkord.protocol.services.fanout.core.Ordering.Predecessor;
import akkord.protocol.services.fanout.core.PartitionLanes;
import akkord.protocol.services.fanout.core.SharedRecord;
import com.google.common.collect.ImmutableSortedMap;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/** The cluster's committed records, of which only {@link #elect} loses any. */
final class Logs {

    static final List<TopicIdPartition> PARTITIONS =
            List.of(new TopicIdPartition(new TopicId(1, 1), 0), new TopicIdPartition(new TopicId(1, 1), 1));

    final NavigableMap<Long, StateChange> state = new TreeMap<>();
    final List<List<LogRecord>> messages = List.of(new ArrayList<>(), new ArrayList<>());
    final List<RetainedMessage> retained = new ArrayList<>();
    private final Map<Long, Integer> nextSequences = new HashMap<>();
    private final Map<String, Map<Integer, Long>> lastOffsets = new HashMap<>();
    private final Map<Origin, List<Predecessor>> predecessors = new HashMap<>();
    private final World world;

    /** The messages of all partitions, in the order in which they were committed. */
    final List<Message> all = new ArrayList<>();

    /** Such a history has neither transactions nor long outages, so that more of it goes to the sessions. */
    final boolean isPlain;

    private final Runnable onAppend;
    /** How often each node's fencing tokens were revoked. */
    final Map<MqttNode, Integer> revocations = new HashMap<>();

    /** By partition: the offset at which its open transaction begins. */
    private final Map<Integer, Integer> openTransactions = new HashMap<>();

    /** The payloads of the records in lost tails. */
    final Set<String> lost = new HashSet<>();

    private final int[] epochs = new int[PARTITIONS.size()];

    /** The partition that has no leader, or -1. */
    int leaderless = -1;

    long stateEnd;
    long producerIds;

    Logs(World world, Runnable onAppend) {
        this.world = world;
        this.onAppend = onAppend;
        isPlain = world.oneIn(3);
    }

    static int partitionOf(String clientId) {
        return Math.floorMod(clientId.hashCode(), PARTITIONS.size());
    }

    void loseLeader(int partition) {
        world.trace("partition", partition, "has no leader");
        leaderless = partition;
        epochs[partition]++;
    }

    /** Gives the partition without a leader one that lacks its last records. */
    void elect(int lacking) {
        List<LogRecord> log = messages.get(leaderless);
        for (int count = 0; count < lacking && !log.isEmpty(); count++)
            lost.add(log.remove(log.size() - 1).valueOrEmpty().toStringUtf8());
        openTransactions.computeIfPresent(leaderless, (same, first) -> first < log.size() ? first : null);
        world.trace("partition", leaderless, "begins epoch", ++epochs[leaderless], "at", log.size());
        leaderless = -1;
        onAppend.run();
    }

    boolean isLeaderless(TopicIdPartition lane) {
        return PartitionLanes.partition(lane).partition() == leaderless;
    }

    int epoch(TopicIdPartition lane) {
        return epochs[PartitionLanes.partition(lane).partition()];
    }

    LeaderEpochs epochs(TopicIdPartition lane) {
        Map<Integer, Long> ends = new HashMap<>(Map.of(0, 0L));
        for (LogRecord record : messages.get(PartitionLanes.partition(lane).partition()))
            ends.put(record.leaderEpoch(), record.offset() + 1);
        return new LeaderEpochs(epoch(lane), ImmutableSortedMap.copyOf(ends));
    }

    void write(List<StateChange> changes) {
        for (StateChange change : changes) {
            world.trace("state", stateEnd, change.key(), change.value() == null ? "deleted" : "");
            state.put(stateEnd++, change);
        }
        onAppend.run();
    }

    /** A record's timestamp is its partition here. */
    Ordering ordering() {
        return new Ordering() {
            @Override
            public List<Predecessor> predecessors(LogRecord record) {
                return predecessors.getOrDefault(
                        new Origin(PARTITIONS.get((int) record.timestampMillis()), record.offset()), List.of());
            }

            @Override
            public boolean willBeRead(TopicIdPartition partition) {
                return true;
            }

            @Override
            public boolean mayOvertake(SharedRecord record, TopicIdPartition unreadable) {
                return world.fault == Fault.OVERTAKES_OFFLINE_PARTITION;
            }
        };
    }

    /** Adds a retained message without a record in the log, as the migration leaves it. */
    void retain(Message message) {
        retained.add(new RetainedMessage(message, null));
        onAppend.run();
    }

    void revoke(Collection<MqttNode> writers) {
        if (world.fault != Fault.IGNORES_TOKENS) writers.forEach(writer -> revocations.merge(writer, 1, Integer::sum));
    }

    /** Writes as a Kafka producer, whose records are the only ones without headers here. */
    void appendInTransaction(int partition, String payload) {
        if (partition == leaderless) elect(0);
        List<LogRecord> log = messages.get(partition);
        world.trace("append", log.size(), payload);
        openTransactions.putIfAbsent(partition, log.size());
        log.add(new LogRecord(
                        log.size(),
                        partition,
                        ByteString.copyFromUtf8("live/kafka"),
                        ByteString.copyFromUtf8(payload),
                        List.of())
                .inEpoch(epochs[partition]));
        onAppend.run();
    }

    void commit() {
        world.trace("commit");
        openTransactions.clear();
        onAppend.run();
    }

    int stableOffset(int partition) {
        return openTransactions.getOrDefault(partition, messages.get(partition).size());
    }

    void append(Message message) {
        boolean isByTopic = message.retain() && world.fault != Fault.PARTITIONS_RETAINED_BY_CLIENT;
        int partition = partitionOf(isByTopic ? message.topic() : message.publisher());
        List<LogRecord> log = messages.get(partition);

        // A node orders the records of one connection across partitions. Here those of one client are ordered.
        Map<Integer, Long> earlier = lastOffsets.computeIfAbsent(message.publisher(), first -> new HashMap<>());
        List<Predecessor> after = earlier.entrySet().stream()
                .map(each -> new Predecessor(PARTITIONS.get(each.getKey()), each.getValue()))
                .toList();
        earlier.put(partition, (long) log.size());
        append(message, partition, after);
    }

    /** Writes to any partition, as after a change of route, through a node that has not read the partition without a leader. */
    void appendAfterOtherPartition(Message message, int partition) {
        int other = 1 - partition;
        Predecessor last = other == leaderless
                ? Predecessor.endOfEpoch(PARTITIONS.get(other), epochs[other] - 1)
                : new Predecessor(PARTITIONS.get(other), messages.get(other).size() - 1);
        boolean isOmitted = other == leaderless && world.fault == Fault.FOLLOWS_ONLY_KNOWN_OFFSETS;
        append(message, partition, isOmitted ? List.of() : List.of(last));
    }

    private void append(Message message, int partition, List<Predecessor> after) {
        List<LogRecord> log = messages.get(partition);
        LogRecord record = MessageRecords.record(message);
        predecessors.put(new Origin(PARTITIONS.get(partition), log.size()), after);
        all.add(message);
        world.trace("append", log.size(), message.payload().toStringUtf8());
        log.add(record.at(log.size(), partition).inEpoch(epochs[partition]));
        onAppend.run();
    }

    void appendOnce(Message message, MqttSlot slot) {
        int next = nextSequences.getOrDefault(slot.getProducerId(), 0);
        world.check(slot.getSequence() <= next, "a slot leaves a gap in its producer's sequence:", slot);
        if (slot.getSequence() < next && world.fault != Fault.IGNORES_SLOTS) return;
        nextSequences.put(slot.getProducerId(), Math.max(next, slot.getSequence() + 1));
        append(message);
    }

    /** The payloads of a client's records, in their order. */
    List<String> payloadsOf(String clientId) {
        return all.stream()
                .filter(message -> message.publisher().equals(clientId))
                .map(message -> message.payload().toStringUtf8())
                .toList();
    }

    /** Keeps the last record of each key below the offset, unless it is a tombstone. */
    void compactState(long below) {
        Set<StateKey> seen = new HashSet<>();
        state.headMap(below, false)
                .descendingMap()
                .values()
                .removeIf(change -> !seen.add(change.key()) || change.value() == null);
    }
}
