package akkord.protocol.door.mqtt.state;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.grpc.v1.MqttPresence;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class SessionTableTest {

    private final SessionTable table = new SessionTable(Shards.COMMON);

    @Test
    void theLongestExpiryAlsoAppliesToASessionThatWasStoredWithout() throws Exception {
        SessionTable limited = new SessionTable(new SessionRecords(Shards.COMMON, 60), HeapTable::new);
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
    void aLateWriteDoesNotBringBackASessionThatAnOperatorHasEnded() throws Exception {
        SessionTable shard = new SessionTable(new SessionRecords(1, 60), HeapTable::new);
        StateKey key = StateKey.presence("lamp", 1);
        MqttPresence offline = MqttPresence.newBuilder()
                .setPhase(MqttPresence.Phase.PHASE_OFFLINE)
                .setSessionExpirySeconds(60)
                .build();
        MqttPresence ended =
                offline.toBuilder().setKicked(true).setSessionExpirySeconds(0).build();
        shard.apply(0, key.set(MqttPresence.getDefaultInstance()));
        shard.apply(1, key.set(ended));
        shard.apply(2, key.set(offline));

        assertThat(shard.apply(3, key.set(offline)).current()).isNotNull().matches(owner -> owner.hasExpired(0));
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

    @Test
    void aCopyEqualsTheHoldersSessionWheneverItsSnapshotIsTakenAndArrives() {
        List<StateChange> log = List.of(
                StateKey.presence("lamp", 1).set(MqttPresence.getDefaultInstance()),
                StateKey.presence("lamp", 2).set(MqttPresence.getDefaultInstance()),
                StateKey.presence("lamp", 1).delete());
        List<Owners> snapshots = new ArrayList<>(List.of(table.get("lamp")));
        for (int offset = 0; offset < log.size(); offset++) snapshots.add(table.apply(offset, log.get(offset)));

        for (int taken = 0; taken <= log.size(); taken++)
            for (int arrives = 0; arrives <= log.size(); arrives++) {
                SessionCopy copy = new SessionCopy(new SessionRecords(Shards.COMMON, 0));
                for (int offset = 0; offset < arrives; offset++) copy.apply(offset, log.get(offset));
                assertThat(copy.load(snapshots.get(taken), taken)).isEqualTo(snapshots.get(Math.max(taken, arrives)));
                for (int offset = arrives; offset < log.size(); offset++)
                    assertThat(copy.apply(offset, log.get(offset)))
                            .isEqualTo(offset < taken ? null : snapshots.get(offset + 1));
            }
    }

    @Test
    void aBatchReportsEachRunOfOneClientIdsRecordsOnce() {
        MqttPresence claim = MqttPresence.getDefaultInstance();
        List<StateChange> log = List.of(
                StateKey.presence("lamp", 1).set(claim),
                StateKey.presence("lamp", 2).set(claim),
                StateKey.presence("door", 3).set(claim),
                StateKey.presence("lamp", 1).delete());
        List<LogRecord> batch = new ArrayList<>();
        List<Owners> oneByOne = new ArrayList<>();
        for (StateChange change : log) {
            LogRecord record =
                    new LogRecord(ByteString.copyFromUtf8(change.key().text()), change.value(), List.of());
            batch.add(record);
            oneByOne.add(table.apply(record.offset(), change));
        }
        SessionTable batched = new SessionTable(Shards.COMMON);
        List<Owners> reported = new ArrayList<>();

        batched.apply(batch, owners -> owners, token -> false, reported::add);

        assertThat(reported).isEqualTo(oneByOne.subList(1, 4));
        assertThat(batched.from("")).containsExactlyElementsOf(table.from(""));
        assertThat(batched.totals().build()).isEqualTo(table.totals().build());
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
