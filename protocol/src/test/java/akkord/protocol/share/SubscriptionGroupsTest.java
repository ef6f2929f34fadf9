package akkord.protocol.share;

import static akkord.protocol.share.SubscriptionGroups.retriesWithoutPause;
import static akkord.protocol.share.SubscriptionGroups.retryMillis;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.config.BrokerSettings;
import akkord.protocol.config.GroupConfig;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SubscriptionGroupsTest {

    @Test
    void onlyAnOrdinaryGroupPausesByDefaultAndNotBeforeItsFirstRetry() {
        GroupConfig defaults = new GroupConfig(Map.of(), BrokerSettings.DEFAULTS);
        GroupConfig own = new GroupConfig(Map.of("akkord.share.retry.ms", "50"), BrokerSettings.DEFAULTS);

        assertThat(retryMillis("workers", defaults)).isEqualTo(1000);
        assertThat(retriesWithoutPause("workers", defaults)).isOne();
        assertThat(retriesWithoutPause("workers", own)).isZero();
        assertThat(retryMillis("subscription:news", defaults)).isZero();
        assertThat(retryMillis("subscription:news", own)).isEqualTo(50);
    }
}
