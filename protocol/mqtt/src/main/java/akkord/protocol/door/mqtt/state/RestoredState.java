package akkord.protocol.door.mqtt.state;

import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.grpc.v1.MqttInFlight;
import akkord.protocol.grpc.v1.MqttOffset;
import akkord.protocol.grpc.v1.MqttPresence;
import akkord.protocol.grpc.v1.MqttSession;
import akkord.protocol.grpc.v1.MqttSharePosition;
import akkord.protocol.grpc.v1.MqttStart;
import akkord.protocol.grpc.v1.MqttStoredRoute;
import akkord.protocol.grpc.v1.MqttStoredSubscription;
import akkord.protocol.services.client.EpochOffset;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites one partition of a backup's state topic for a restore. Its records cannot be copied, because they name topic ids, offsets, nodes and
 * producer ids of the former cluster.
 */
public final class RestoredState {

    private final SessionTable sessions;
    private final Map<StateKey, MqttStoredRoute> routes = new LinkedHashMap<>();
    private final Map<StateKey, MqttSharePosition> positions = new LinkedHashMap<>();
    private final Map<StateKey, MqttSharePosition> lastRetained = new HashMap<>();
    private final Map<StateKey, StateChange> rules = new LinkedHashMap<>();

    public RestoredState(int partition) {
        sessions = new SessionTable(partition);
    }

    /** Call for every record of the partition, in order. Skips invalid records, as a node does. */
    public void add(long offset, ByteString recordKey, @Nullable ByteString value) {
        sessions.reached(offset);
        StateKey key = StateKey.parse(recordKey.toStringUtf8()).orElse(null);
        if (key == null) return;
        StateChange change = new StateChange(key, value);
        try {
            switch (key.kind()) {
                case PRESENCE, SESSION, CHANGES -> sessions.apply(offset, change);
                case ROUTE -> put(routes, key, value == null ? null : MqttStoredRoute.parseFrom(value));
                case RETAINED -> {
                    // The copy of the retained messages may be a moment older than this one, so the last position but
                    // one is used.
                    MqttSharePosition last = MqttSharePosition.parseFrom(value == null ? ByteString.EMPTY : value);
                    positions.put(key, Objects.requireNonNullElse(lastRetained.put(key, last), last));
                }
                case SHARE, LAYOUT, FORWARDED, PARTITIONS, RESTORED ->
                    put(positions, key, value == null ? null : MqttSharePosition.parseFrom(value));
                case RULE -> put(rules, key, value == null ? null : change);
                case NODE -> {}
            }
        } catch (InvalidProtocolBufferException | IllegalArgumentException invalid) {
            // The former cluster has ignored this record too.
        }
    }

    /** Call in the common partition for each restored routed topic. Its messages name their predecessors by its former id. */
    public void addTopic(TopicId former, int partitions) {
        MqttSharePosition.Builder ends = MqttSharePosition.newBuilder();
        for (int number = 0; number < partitions; number++)
            ends.addPosition(Offsets.stored(new TopicIdPartition(former, number), EpochOffset.endOf(0)));
        positions.put(StateKey.restored(former), ends.build());
    }

    /**
     * The records of the new partition, from offset 0 on. All sessions are offline.
     *
     * @param translation gives the new place of the first record at or after a former offset
     */
    public List<StateChange> records(UnaryOperator<MqttOffset> translation, long nowMillis) {
        List<StateChange> records = new ArrayList<>(rules.values());
        routes.forEach((key, route) -> records.add(key.set(route.toBuilder()
                .clearStart()
                .addAllStart(translated(route.getStartList(), translation))
                .build())));
        positions.forEach((key, share) -> records.add(key.set(MqttSharePosition.newBuilder()
                .addAllPosition(translated(share.getPositionList(), translation))
                .build())));
        for (Owners owners : sessions.from("")) {
            Owner owner = owners.current();
            if (owner == null) continue;
            StateKey key = StateKey.presence(owners.clientId(), owner.token());
            MqttPresence offline = owner.offline(nowMillis)
                    .setGeneration(records.size())
                    .clearNode()
                    .clearWriters()
                    .clearWillSender()
                    .build();
            // A node accepts a presence only after its claim, whose offset is the generation.
            records.add(key.set(MqttPresence.getDefaultInstance()));
            Checkpoint checkpoint = owner.checkpoint();
            if (checkpoint != null)
                records.add(StateKey.session(owners.clientId(), owner.token())
                        .set(translated(checkpoint.session(), translation)));
            records.add(key.set(offline));
        }
        return records;
    }

    /**
     * Drops the packet ids of the client's QoS 2 messages: it may have released them since, and will use them for new messages. Also
     * drops the offsets of retained messages, which may be restored separately or not at all.
     */
    private static MqttSession translated(MqttSession former, UnaryOperator<MqttOffset> translation) {
        MqttSession.Builder session = former.toBuilder()
                .clearReceived()
                .clearSlots()
                .clearInFlight()
                .clearSubscriptions()
                .clearPosition()
                .addAllPosition(translated(former.getPositionList(), translation));
        for (MqttStoredSubscription each : former.getSubscriptionsList())
            session.addSubscriptions(each.toBuilder()
                    .clearRetainedEnd()
                    .clearStart()
                    .addAllStart(translated(each.getStartList(), translation)));
        session.clearStarts();
        for (MqttStart each : former.getStartsList())
            session.addStarts(MqttStart.newBuilder().addAllOffsets(translated(each.getOffsetsList(), translation)));
        for (MqttInFlight each : former.getInFlightList()) {
            if (!each.hasRecord()) session.addInFlight(each.toBuilder().clearRetainedEnd());
            else if (exists(each.getRecord(), translation))
                session.addInFlight(each.toBuilder().setRecord(translation.apply(each.getRecord())));
            else if (each.getQos() == 2) session.addInFlight(each.toBuilder().clearRecord());
        }
        return session.build();
    }

    private static boolean exists(MqttOffset record, UnaryOperator<MqttOffset> translation) {
        MqttOffset next = record.toBuilder().setOffset(record.getOffset() + 1).build();
        return !translation.apply(record).equals(translation.apply(next));
    }

    private static List<MqttOffset> translated(List<MqttOffset> former, UnaryOperator<MqttOffset> translation) {
        return former.stream().map(translation).toList();
    }

    private static <V> void put(Map<StateKey, V> map, StateKey key, @Nullable V value) {
        if (value == null) map.remove(key);
        else map.put(key, value);
    }
}
