package akkord.protocol.door.mqtt.state;

import akkord.protocol.door.mqtt.packet.TopicFilters;
import akkord.protocol.grpc.v1.MqttSession;
import akkord.protocol.grpc.v1.MqttStoredSubscription;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.List;

/**
 * A stored session. It stays encoded, because every node holds the sessions of the whole cluster.
 *
 * @param shared its shared subscriptions
 */
public record Checkpoint(long sequence, ByteString bytes, List<MqttStoredSubscription> shared) {

    static Checkpoint parse(ByteString bytes) throws InvalidProtocolBufferException {
        MqttSession session = MqttSession.parseFrom(bytes);
        List<MqttStoredSubscription> shared = session.getSubscriptionsList().stream()
                .filter(subscription -> TopicFilters.isShared(subscription.getFilter()))
                .toList();
        return new Checkpoint(session.getSequence(), bytes, shared.isEmpty() ? List.of() : shared);
    }

    public MqttSession session() {
        try {
            return MqttSession.parseFrom(bytes);
        } catch (InvalidProtocolBufferException impossible) {
            throw new IllegalStateException("the checkpoint was parsed before", impossible);
        }
    }
}
