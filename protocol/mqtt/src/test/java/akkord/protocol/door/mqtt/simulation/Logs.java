package akkord.protocol.door.mqtt.simulation;

import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.door.mqtt.packet.Message;
import akkord.protocol.door.mqtt.packet.MessageRecords;
import akkord.protocol.door.mqtt.state.RetainedMessage;
import akkord.protocol.door.mqtt.state.StateChange;
import akkord.protocol.door.mqtt.state.StateKey;
import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.grpc.v1.MqttSlot;
import akkord.protocol.grpc.v1.NewRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/** The cluster's committed records, which no fault loses. */
final class Logs {

    static final List<TopicIdPartition> PARTITIONS =
            List.of(new TopicIdPartition(new TopicId(1, 1), 0), new TopicIdPartition(new TopicId(1, 1), 1));

    final NavigableMap<Long, StateChange> state = new TreeMap<>();
    final List<List<FetchedRecord>> messages = List.of(new ArrayList<>(), new ArrayList<>());
    final List<RetainedMessage> retained = new ArrayList<>();
    private final Map<Long, Integer> nextSequences = new HashMap<>();
    private final World world;
    private final Runnable onAppend;
    long stateEnd;
    long producerIds;

    Logs(World world, Runnable onAppend) {
        this.world = world;
        this.onAppend = onAppend;
    }

    static int partitionOf(String clientId) {
        return Math.floorMod(clientId.hashCode(), PARTITIONS.size());
    }

    void write(List<StateChange> changes) {
        for (StateChange change : changes) {
            world.trace("state", stateEnd, change.key(), change.value() == null ? "deleted" : "");
            state.put(stateEnd++, change);
        }
        onAppend.run();
    }

    void retain(Message message, OptionalLong sentAt) {
        retained.add(new RetainedMessage(message, sentAt.orElse(MessageRecords.UNDATED)));
        onAppend.run();
    }

    void append(Message message) {
        List<FetchedRecord> log = messages.get(partitionOf(message.publisher()));
        NewRecord record = MessageRecords.record(message);
        world.trace("append", log.size(), message.payload().toStringUtf8());
        log.add(FetchedRecord.newBuilder()
                .setOffset(log.size())
                .setKey(record.getKey())
                .setValue(record.getValue())
                .addAllHeaders(record.getHeadersList())
                .build());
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
        return messages.get(partitionOf(clientId)).stream()
                .map(record -> record.getValue().toStringUtf8())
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
