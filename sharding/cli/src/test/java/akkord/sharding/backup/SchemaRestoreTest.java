package akkord.sharding.backup;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.grpc.v1.BackupContents;
import akkord.protocol.grpc.v1.BackupSchemas;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** Times are minutes after the first backup. */
class SchemaRestoreTest {

    private static final long START_MILLIS =
            Instant.parse("2026-03-01T00:00:00Z").toEpochMilli();

    @Test
    void aRestoreOfANewerBackupSkipsTheIdsThatARestoreOfAnOlderOneHasGiven() {
        int first = nextId(10, 0, 70);

        assertThat(nextId(10, 60, 130)).isGreaterThan(first + 1_000);
    }

    @Test
    void aRestoreSkipsTheIdsOfEveryEarlierRestoreInAChain() {
        int first = nextId(10, 0, 10);
        int second = nextId(first + 50, 20, 30);

        assertThat(second).isGreaterThan(first + 1_000);
        assertThat(nextId(10, 0, 60)).isGreaterThan(second + 1_000);
    }

    @Test
    void importedIdsThatAreAheadOfTheClockAreSkippedWithAGap() {
        assertThat(nextId(2_000_000_000, 0, 1)).isEqualTo(2_000_100_060);
        assertThat(nextId(Integer.MAX_VALUE - 10, 0, 1)).isEqualTo(Integer.MAX_VALUE - 5);
    }

    private static int nextId(int nextIdOfBackup, int takenMinutes, int restoredMinutes) {
        BackupContents backup = BackupContents.newBuilder()
                .setTakenMs(START_MILLIS + takenMinutes * 60_000L)
                .setSchemas(BackupSchemas.newBuilder().setNextId(nextIdOfBackup))
                .build();
        return SchemaRestore.nextId(backup, START_MILLIS + restoredMinutes * 60_000L);
    }
}
