package akkord.actors.controller;

import static akkord.actors.controller.Fixtures.set;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.config.RoutingSettings;
import akkord.protocol.controller.ControllerCommand.ConfigOp;
import akkord.protocol.controller.ControllerCommand.NewTopic;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.metadata.TopicImage;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RoutingChecksTest {

    private final CoreHarness cluster = CoreHarness.withNodes(1);

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            colour          | ''          | expected key, round-robin, header:NAME
            header:         | ''          | expected key, round-robin, header:NAME
            json:region     | ''          | such as json:/customer/id
            json:/a~2       | ''          | such as json:/customer/id
            key             | eu          | expected VALUE:PARTITION
            key             | eu:0,       | expected VALUE:PARTITION
            key             | eu:-1       | expected VALUE:PARTITION
            key             | eu:2-1      | the lower partition first
            key             | eu:0,e%75:1 | each value only once
            key             | *:0,*:1     | each value only once
            key             | 50%:0       | write %25
            key             | eu:0,*:1-3  | names partition 3, but the topic has 3
            round-robin     | eu:0        | expected no entries
            """)
    void aMalformedRuleIsRefusedAtCreationAndAtAChange(String by, String values, String sentence) {
        Map<String, String> config = Map.of(RoutingSettings.BY, by, RoutingSettings.VALUES, values);
        assertInvalid(create(config), sentence);
        assertThat(create(Map.of())).isNull();
        assertInvalid(alter(set(RoutingSettings.BY, by), set(RoutingSettings.VALUES, values)), sentence);
    }

    @Test
    void anOverlongListIsRefused() {
        assertInvalid(create(Map.of(RoutingSettings.VALUES, "x".repeat(9000) + ":0")), "at most 8192");
    }

    @Test
    void roundRobinAndCompactionExcludeEachOther() {
        create(Map.of(RoutingSettings.BY, "round-robin"));
        assertInvalid(alter(set("cleanup.policy", "compact,delete")), "all records of a key in one partition");
    }

    @Test
    void theImageKeepsTheSettingsOfTheLastFourChanges() {
        create(Map.of());
        long created = cluster.image.version();
        for (int i = 1; i <= 6; i++) alter(set(RoutingSettings.BY, "header:h" + i));
        alter(set("retention.ms", "1000"));

        TopicImage topic = cluster.image.topics().get("orders");
        assertThat(topic.routingAt(created)).isNull();
        assertThat(topic.routingAt(created + 1)).isNull();
        for (int i = 2; i <= 6; i++)
            assertThat(topic.routingAt(created + i).by()).isEqualTo("header:h" + i);
        assertThat(topic.routingChanges()).hasSize(5);
    }

    private Refusal create(Map<String, String> config) {
        return cluster.create(new NewTopic("orders", 3, 1, List.of(), config, false))
                .get(0)
                .why();
    }

    private Refusal alter(ConfigOp... ops) {
        return cluster.alter("orders", ops).get(0).why();
    }

    private static void assertInvalid(Refusal refusal, String sentence) {
        assertThat(refusal.code()).isEqualTo(ErrorCode.INVALID_CONFIG);
        assertThat(refusal.message()).contains(sentence);
    }
}
