package akkord.protocol.share;

import static akkord.protocol.share.SubscriptionGroups.readsUncommitted;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.config.BrokerSettings;
import akkord.protocol.config.GroupConfig;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SubscriptionGroupsTest {

    @Test
    void aSubscriptionReadsUncommittedRecordsOnlyIfItHasSetThat() {
        GroupConfig defaults = new GroupConfig(Map.of(), BrokerSettings.DEFAULTS);
        GroupConfig own = new GroupConfig(Map.of("share.isolation.level", "read_uncommitted"), BrokerSettings.DEFAULTS);

        assertThat(readsUncommitted("workers", defaults)).isTrue();
        assertThat(readsUncommitted("subscription:exchange:1f", defaults)).isFalse();
        assertThat(readsUncommitted("subscription:exchange:1f", own)).isTrue();
    }
}
