package akkord.persistence.tier.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class UploadWaitTest {

    @Test
    void theWaitCountsFromTheOldestRecordThatIsNotUploaded() {
        UploadWait wait = new UploadWait();
        wait.observe(0, 0, 0, 50);
        wait.observe(0, 0, 1, 100);
        wait.observe(0, 0, 5, 200);
        assertThat(wait.ofSegmentMillis(0, 200)).isEqualTo(100);

        wait.observe(0, 5, 6, 300);
        assertThat(wait.oldestMillis(400)).isEqualTo(300);
        wait.observe(5, 5, 6, 400);
        assertThat(wait.oldestMillis(400)).isEqualTo(100);
        wait.observe(6, 6, 6, 500);
        assertThat(wait.oldestMillis(600)).isZero();
    }
}
