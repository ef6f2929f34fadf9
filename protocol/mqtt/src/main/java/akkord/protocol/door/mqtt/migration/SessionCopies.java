package akkord.protocol.door.mqtt.migration;

import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.door.mqtt.state.Checkpoint;
import akkord.protocol.door.mqtt.state.Offsets;
import akkord.protocol.door.mqtt.state.Owner;
import akkord.protocol.door.mqtt.state.Owners;
import akkord.protocol.door.mqtt.state.StateChange;
import akkord.protocol.door.mqtt.state.StateKey;
import akkord.protocol.grpc.v1.MqttInFlight;
import akkord.protocol.grpc.v1.MqttOffset;
import akkord.protocol.grpc.v1.MqttSession;
import akkord.protocol.grpc.v1.MqttStart;
import akkord.protocol.grpc.v1.MqttStoredSubscription;
import akkord.protocol.services.client.EpochOffset;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Rewrites a session of feature level 4 for its shard. */
final class SessionCopies {

    private SessionCopies() {}

    /** The records of the session without its connection; none if no connection has established one. */
    static List<StateChange> offline(Owners owners, Map<TopicIdPartition, EpochOffset> logEnds, long nowMillis) {
        Owner current = owners.current();
        if (current == null) return List.of();
        StateChange presence = StateKey.presence(owners.clientId(), current.token())
                .set(current.offline(nowMillis).clearWillSender().build());
        Checkpoint checkpoint = current.checkpoint();
        if (checkpoint == null) return List.of(presence);
        StateKey key = StateKey.session(owners.clientId(), current.token());
        return List.of(key.set(withEpochs(checkpoint.session(), logEnds)), presence);
    }

    /** Adds the epochs of the logs' present ends to the offsets that lack one, so that a later loss is noticed. */
    private static MqttSession withEpochs(MqttSession stored, Map<TopicIdPartition, EpochOffset> ends) {
        MqttSession.Builder session = stored.toBuilder();
        replaceAll(session, offset -> {
            EpochOffset end = ends.get(Offsets.partition(offset));
            return offset.hasLeaderEpoch() || end == null || offset.getOffset() > end.offset()
                    ? offset
                    : Offsets.stored(
                            Offsets.partition(offset), Offsets.offset(offset).min(end));
        });
        return session.build();
    }

    /** Replaces all offsets of a checkpoint. */
    private static void replaceAll(MqttSession.Builder session, UnaryOperator<MqttOffset> change) {
        for (int at = 0; at < session.getPositionCount(); at++)
            session.setPosition(at, change.apply(session.getPosition(at)));
        for (MqttStart.Builder start : session.getStartsBuilderList())
            for (int at = 0; at < start.getOffsetsCount(); at++)
                start.setOffsets(at, change.apply(start.getOffsets(at)));
        for (MqttStoredSubscription.Builder each : session.getSubscriptionsBuilderList())
            for (int at = 0; at < each.getStartCount(); at++) each.setStart(at, change.apply(each.getStart(at)));
        for (MqttInFlight.Builder each : session.getInFlightBuilderList())
            if (each.hasRecord()) each.setRecord(change.apply(each.getRecord()));
    }
}
