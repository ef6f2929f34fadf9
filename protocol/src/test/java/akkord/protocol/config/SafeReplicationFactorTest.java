package akkord.protocol.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SafeReplicationFactorTest {

    @ParameterizedTest
    @CsvSource({
        "num.partitions = 2, 3",
        "default.replication.factor = 1, 1",
        "\"default.replication.factor\" = 1, 1",
        "default.replication.factor = 5, 5"
    })
    void itIsThreeUnlessTheOperatorHasSetADefault(String line, int replicas) {
        BrokerSettings settings = BrokerSettings.from(ConfigFactory.parseString(line)
                .withFallback(ConfigFactory.defaultReference().getConfig("broker")));

        assertThat(settings.safeReplicationFactor()).isEqualTo(replicas);
    }
}
