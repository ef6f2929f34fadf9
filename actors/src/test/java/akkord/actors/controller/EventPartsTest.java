package akkord.actors.controller;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.actors.controller.ControllerEvent.ConfigsChanged;
import akkord.actors.controller.ControllerEvent.NodeRegistered;
import akkord.actors.controller.ControllerEvent.NodeStatusChanged;
import akkord.actors.controller.ControllerEvent.PartitionsChanged;
import akkord.actors.controller.ControllerEvent.TopicsCreated;
import akkord.protocol.controller.MetadataUpdate;
import akkord.protocol.controller.UpdateParts;
import akkord.protocol.domain.TopicId;
import akkord.protocol.metadata.NodeStatus;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.metadata.TopicImage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Five hundred topics of one partition and one of five thousand, all of which change at once. */
class EventPartsTest {

    private static final long BYTES_MAX = 20_000;

    private final CoreHarness cluster = CoreHarness.withNodes(1, 2);
    private final List<PartitionChanges> changes = new ArrayList<>();

    @BeforeEach
    void manyPartitions() {
        PartitionImage before = new PartitionImage(1, 0, 0, List.of(1, 2), List.of(1, 2));
        PartitionImage after = new PartitionImage(2, 1, 1, List.of(1, 2), List.of(2));
        List<TopicImage> topics = new ArrayList<>();
        for (int number = 0; number <= 500; number++) {
            int count = number == 500 ? 5_000 : 1;
            String name = "topic-" + number;
            topics.add(
                    new TopicImage(name, new TopicId(1, number), false, Map.of(), Collections.nCopies(count, before)));
            Map<Integer, PartitionImage> all = new TreeMap<>();
            for (int partition = 0; partition < count; partition++) all.put(partition, after);
            changes.add(new PartitionChanges(name, all));
        }
        List<ControllerEvent> created = EventParts.cut(new TopicsCreated(topics), BYTES_MAX);
        assertThat(created).hasSizeGreaterThan(5);
        created.forEach(event -> cluster.state = event.applyTo(cluster.state));
        assertThat(cluster.state.topics()).hasSize(501);
    }

    @Test
    void theLossOfANodeComesToTheSameInParts() {
        same(new NodeStatusChanged(1, NodeStatus.DOWN, changes, 5));
    }

    @Test
    void soDoesItsReturn() {
        same(new NodeRegistered(Fixtures.node(1, "second", null), changes));
    }

    @Test
    void soDoesAnElectionOfAll() {
        same(new PartitionsChanged(changes, "asked"));
    }

    @Test
    void soDoesAChangeOfTheDefaults() {
        same(new ConfigsChanged(Map.of(), Map.of(-1, Map.of("min.insync.replicas", "1")), changes, Map.of()));
    }

    @Test
    void aNodeGetsEachPartitionOnceWhenAPartHasSeveralRunsOfOneTopic() {
        long twoRuns = EventParts.bytes(new PartitionsChanged(List.of(changes.get(500)), "asked")) * 9 / 10;
        ControllerEvent first = EventParts.cut(new PartitionsChanged(List.of(changes.get(500)), "asked"), twoRuns)
                .get(0);
        ControllerState after = first.applyTo(cluster.state);

        UpdateParts received = new UpdateParts();
        MetadataUpdate update = null;
        for (MetadataUpdate part : UpdateParts.cut(Deltas.of(first, after, 1).orElseThrow(), 1))
            update = received.join((MetadataUpdate.Part) part);

        assertThat(((MetadataUpdate.Delta) update).topics())
                .extracting(topic -> topic.partitions().size())
                .containsExactly(5_000);
    }

    private void same(ControllerEvent event) {
        List<ControllerEvent> parts = EventParts.cut(event, BYTES_MAX);
        assertThat(parts).hasSizeGreaterThan(3);
        assertThat(parts.get(parts.size() - 1)).as("the cause comes last").hasSameClassAs(event);
        ControllerState whole = event.applyTo(cluster.state);
        ControllerState state = cluster.state;
        for (ControllerEvent part : parts) state = part.applyTo(state);
        assertThat(state.topics()).isEqualTo(whole.topics());
        assertThat(state.nodes()).isEqualTo(whole.nodes());
        assertThat(state.nodeConfig()).isEqualTo(whole.nodeConfig());
    }
}
