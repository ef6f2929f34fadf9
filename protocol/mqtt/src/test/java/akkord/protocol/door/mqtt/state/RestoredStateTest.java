package akkord.protocol.door.mqtt.state;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.grpc.v1.MqttInFlight;
import akkord.protocol.grpc.v1.MqttNode;
import akkord.protocol.grpc.v1.MqttOffset;
import akkord.protocol.grpc.v1.MqttPresence;
import akkord.protocol.grpc.v1.MqttPresence.Phase;
import akkord.protocol.grpc.v1.MqttSession;
import akkord.protocol.grpc.v1.MqttSharePosition;
import akkord.protocol.grpc.v1.MqttSlot;
import akkord.protocol.grpc.v1.MqttStoredRoute;
import akkord.protocol.grpc.v1.MqttStoredSubscription;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class RestoredStateTest {

    private static final long FORMER_TOPIC = 1;
    private static final long NEW_TOPIC = 2;
    private static final long LOG_START = 100;
    private static final MqttNode NODE =
            MqttNode.newBuilder().setId(1).setEpoch(9).build();

    private final RestoredState state = new RestoredState(Shards.COMMON);

    @Test
    void aSessionWhoseClaimWasCompactedIsOfflineAndHasTranslatedOffsets() throws Exception {
        MqttSession former = MqttSession.newBuilder()
                .addSubscriptions(subscription(at(FORMER_TOPIC, 107)).setRetainedEnd(9))
                .addPosition(at(FORMER_TOPIC, 105))
                .addInFlight(inFlight(1, 1).setRecord(at(FORMER_TOPIC, 98)))
                .addInFlight(inFlight(2, 2).setRecord(at(FORMER_TOPIC, 99)))
                .addInFlight(inFlight(3, 1).setRecord(at(FORMER_TOPIC, 104)))
                .addInFlight(inFlight(4, 1).setRetainedTopic("a/b").setRetainedEnd(9))
                .addReceived(7)
                .addSlots(MqttSlot.newBuilder().setPacketId(8))
                .build();
        MqttPresence.Builder online = MqttPresence.newBuilder()
                .setPhase(Phase.PHASE_ONLINE)
                .setGeneration(40)
                .setNode(NODE);
        add(41, StateKey.session("lamp", 5).set(former));
        add(42, StateKey.presence("lamp", 5).set(online.build()));

        SessionTable table = new SessionTable(Shards.COMMON);
        List<StateChange> records = records();
        for (int offset = 0; offset < records.size(); offset++) {
            table.reached(offset);
            table.apply(offset, records.get(offset));
        }

        Owner owner = Objects.requireNonNull(table.get("lamp").current());
        assertThat(owner.presence())
                .isEqualTo(MqttPresence.newBuilder()
                        .setPhase(Phase.PHASE_OFFLINE)
                        .setSinceMs(1000)
                        .build());
        assertThat(Objects.requireNonNull(owner.checkpoint()).session())
                .isEqualTo(MqttSession.newBuilder()
                        .addSubscriptions(subscription(at(NEW_TOPIC, 7)))
                        .addPosition(at(NEW_TOPIC, 5))
                        .addInFlight(inFlight(2, 2))
                        .addInFlight(inFlight(3, 1).setRecord(at(NEW_TOPIC, 4)))
                        .addInFlight(inFlight(4, 1).setRetainedTopic("a/b"))
                        .build());
    }

    @Test
    void routesAndSharedSubscriptionsAreTranslatedAndNodesAreLeftOut() {
        add(0, route(at(FORMER_TOPIC, 101)));
        add(1, share(at(FORMER_TOPIC, 102)));
        add(2, StateKey.node(1).set(NODE));
        add(3, StateKey.route("gone", "gone").set(MqttStoredRoute.getDefaultInstance()));
        add(4, StateKey.route("gone", "gone").delete());

        assertThat(records()).containsExactly(route(at(NEW_TOPIC, 1)), share(at(NEW_TOPIC, 2)));
    }

    private void add(long offset, StateChange change) {
        state.add(offset, ByteString.copyFromUtf8(change.key().text()), change.value());
    }

    private List<StateChange> records() {
        return state.records(former -> at(NEW_TOPIC, Math.max(0, former.getOffset() - LOG_START)), 1000);
    }

    private static StateChange route(MqttOffset start) {
        return StateKey.route("a/#", "a")
                .set(MqttStoredRoute.newBuilder().addStart(start).build());
    }

    private static StateChange share(MqttOffset position) {
        return StateKey.share("$share/g/a")
                .set(MqttSharePosition.newBuilder().addPosition(position).build());
    }

    private static MqttStoredSubscription.Builder subscription(MqttOffset start) {
        return MqttStoredSubscription.newBuilder().setFilter("a/#").addStart(start);
    }

    private static MqttInFlight.Builder inFlight(int packetId, int qos) {
        return MqttInFlight.newBuilder().setPacketId(packetId).setQos(qos);
    }

    private static MqttOffset at(long topic, long offset) {
        return MqttOffset.newBuilder().setTopicIdLow(topic).setOffset(offset).build();
    }
}
