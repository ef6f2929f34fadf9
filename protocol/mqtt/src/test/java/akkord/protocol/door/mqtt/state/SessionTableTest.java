package akkord.protocol.door.mqtt.state;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.grpc.v1.MqttPresence;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class SessionTableTest {

    private final SessionTable table = new SessionTable();

    @Test
    void theLongestExpiryAlsoAppliesToASessionThatWasStoredWithout() throws Exception {
        SessionTable limited = new SessionTable(60);
        StateKey key = StateKey.presence("old", 1);
        limited.apply(0, key.set(MqttPresence.getDefaultInstance()));
        MqttPresence forever = MqttPresence.newBuilder()
                .setPhase(MqttPresence.Phase.PHASE_OFFLINE)
                .setSessionExpirySeconds(-1)
                .build();
        Owner owner = Objects.requireNonNull(limited.apply(1, key.set(forever)).current());

        assertThat(List.of(owner.hasExpired(59_000), owner.hasExpired(60_000))).containsExactly(false, true);
    }

    @Test
    void aPresenceWithoutItsClaimCountsOnlyIfCompactionMayHaveHiddenTheClaim() throws Exception {
        applyOnline(10, "loaded", 5);
        table.loaded();
        applyOnline(11, "deleted", 6);
        table.loaded();
        applyOnline(20, "missed", 15);

        assertThat(table.get("loaded").current()).isNotNull();
        assertThat(table.get("deleted").current()).isNull();
        assertThat(table.get("missed").current()).isNotNull();
    }

    private void applyOnline(long offset, String clientId, long generation) throws Exception {
        table.reached(offset);
        table.apply(
                offset,
                StateKey.presence(clientId, 1)
                        .set(MqttPresence.newBuilder()
                                .setPhase(MqttPresence.Phase.PHASE_ONLINE)
                                .setGeneration(generation)
                                .build()));
    }
}
