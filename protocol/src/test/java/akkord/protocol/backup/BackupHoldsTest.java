package akkord.protocol.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class BackupHoldsTest {

    private static final long HOUR = 3_600_000;

    private final AtomicLong now = new AtomicLong();
    private final BackupHolds holds = new BackupHolds(
            ConfigFactory.parseString("transactions-hold-max = 1 h, compaction-hold-max = 1 s, holds-max = 2"),
            now::get);

    private CompletableFuture<String> end() {
        return holds.endTransaction(() -> CompletableFuture.completedFuture("ended"))
                .toCompletableFuture();
    }

    @Test
    void aTransactionEndsWhenTheLastBackupLetsIt() {
        holds.hold("one", HOUR, 0);
        CompletableFuture<String> ended = end();
        holds.hold("one", HOUR, 0);
        holds.hold("other", HOUR, 0);
        holds.renew("one", 0, 0);
        assertThat(ended).isNotDone();
        assertThat(holds.renew("other", 0, 0).sent()).isZero();
        assertThat(ended).isCompleted();
    }

    @Test
    void aHoldThatHasLapsedShowsInTheCounts() throws Exception {
        holds.endTransaction(CompletableFuture::new);
        assertThat(holds.hold("slow", 1, 0)).isEqualTo(new BackupHolds.Ends(1, 1));
        end().get(1, TimeUnit.MINUTES);
        assertThat(holds.renew("slow", 0, 0)).isEqualTo(new BackupHolds.Ends(2, 1));
    }

    @Test
    void compactionGoesOnAfterTheBoundAndNoRenewalHidesThat() {
        holds.hold("slow", 0, HOUR);
        assertThat(holds.allowCompaction()).isFalse();
        now.addAndGet(1_000);
        assertThat(holds.allowCompaction()).isTrue();
        holds.renew("slow", 0, HOUR);
        assertThat(holds.holdsCompaction("slow")).isFalse();
    }

    @Test
    void onlySoManyBackupsHoldAtATime() {
        holds.hold("one", 0, HOUR);
        holds.hold("two", 0, HOUR);
        assertThatThrownBy(() -> holds.hold("three", 0, HOUR)).hasMessageContaining("holds-max");
    }
}
