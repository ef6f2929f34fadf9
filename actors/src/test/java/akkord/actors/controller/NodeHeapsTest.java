package akkord.actors.controller;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.config.BrokerSettings;
import akkord.protocol.controller.ControllerCommand;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.TopicId;
import akkord.protocol.memory.core.StateKind;
import akkord.protocol.memory.core.StateLimits;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeHeapsTest {

    private ControllerState state = new ControllerState(
            1,
            "cluster",
            Map.of(1, Fixtures.node(1), 2, Fixtures.node(2)),
            Map.of(),
            Map.of(),
            0,
            Map.of(),
            List.of(),
            ControllerState.EMPTY.security(),
            Map.of());

    @ParameterizedTest
    @CsvSource({"316, 17", "1536, 140"})
    void theDocumentedPartitionsFitTheirHeap(long heapMebibytes, int thousands) {
        NodeHeaps heaps =
                (node, kind) -> StateLimits.ofHeap(heapMebibytes << 20).of(kind, other -> 0, 0);
        int topics = 0;
        while (createThousand(heaps, 1) == null) topics++;
        assertThat(topics).isBetween(thousands, thousands + 5);
    }

    @Test
    void aSmallNodeLimitsOnlyItsOwnReplicas() {
        NodeHeaps heaps = (node, kind) -> node == 1 ? 1 << 20 : 100 << 20;
        assertThat(createThousand(heaps, 1)).isEqualTo(StateKind.TOPICS.refusal());
        assertThat(createThousand(heaps, 2)).isNull();
    }

    private Refusal createThousand(NodeHeaps heaps, int node) {
        ControllerRules rules = new ControllerRules(
                1,
                BrokerSettings.DEFAULTS,
                new ControllerLimits(1, 1_000, 200_000, 1, 1),
                TopicId::random,
                () -> 1,
                heaps);
        var topic = Fixtures.assigned("many" + state.version(), Collections.nCopies(1_000, List.of(node)));
        var decision = new CreateTopicsHandler(rules)
                .decide(state, new ControllerCommand.CreateTopics(List.of(topic), false, null));
        if (decision.event() != null) state = decision.event().applyTo(state);
        return decision.reply().results().get(0).why();
    }
}
