package akkord.protocol.quota;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TokenBucketTest {
    private static final long SECOND = 1_000_000_000;

    @ParameterizedTest
    @ValueSource(ints = {100, 10_000, 1_000_000})
    void theRateHoldsForBatchesOfAnySizeAndIdleTimeIsNotSavedUp(int batch) {
        TokenBucket bucket = TokenBucket.inPortions(0);
        long sent = 0;
        for (long now = 1_000 * SECOND; now < 1_100 * SECOND; ) {
            long wait = bucket.waitNanos(100_000, now);
            now += wait;
            if (wait > 0) continue;
            bucket.take(batch);
            sent += batch;
        }
        assertThat(sent).isBetween(10_000_000L, 10_010_000L + batch);
    }

    @Test
    void aHigherRateOrAGrantPaysTheDebt() {
        TokenBucket bucket = TokenBucket.inPortions(0);
        bucket.take(1_000_000);
        assertThat(bucket.waitNanos(1, SECOND)).isEqualTo(SECOND / 10);
        assertThat(bucket.waitNanos(Long.MAX_VALUE, 2 * SECOND)).isZero();

        TokenBucket other = TokenBucket.inPortions(0);
        other.take(1_000);
        other.grant(1_000, 1_000);
        assertThat(other.waitNanos(1, 0)).isZero();
    }
}
