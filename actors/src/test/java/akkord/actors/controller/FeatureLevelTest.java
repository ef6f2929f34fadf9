package akkord.actors.controller;

import static akkord.actors.controller.Fixtures.node;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.actors.migration.MetadataMigration;
import akkord.protocol.controller.ControllerCommand.RaiseFeatureLevel;
import akkord.protocol.domain.Refusal;
import akkord.protocol.metadata.Feature;
import akkord.protocol.metadata.FeatureLevel;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.NodeStatus;
import akkord.protocol.metadata.TopicImage;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FeatureLevelTest {

    private static final int RELEASED = FeatureLevel.SERVED_MIN;
    private static final int NEWEST = FeatureLevel.NEWEST;

    private final CoreHarness cluster = new CoreHarness(Map.of());

    private static NodeImage knowing(int level, int id) {
        return node(id).withFeatureLevels(level, level);
    }

    private void givenAJournalAt(int level) {
        cluster.state = cluster.state.withNode(knowing(level, 1), List.of()).withNode(knowing(level, 2), List.of());
        cluster.image = cluster.state.image(1);
    }

    /** Two nodes of the last release, both started anew with this build. */
    private void givenARolledCluster() {
        givenAJournalAt(RELEASED);
        migrate();
        cluster.register(node(1));
        cluster.register(node(2));
    }

    private void givenATopicWithTheTieringSetting() {
        cluster.create(Fixtures.topic("orders"));
        TopicImage orders = cluster.state.existingTopic("orders");
        Map<String, String> config = Map.of("remote.storage.enable", "true", "retention.ms", "5");
        cluster.state = cluster.state.withTopics(
                List.of(new TopicImage("orders", orders.id(), false, config, orders.partitions())));
        cluster.image = cluster.state.image(1);
    }

    private void migrate() {
        MetadataMigration.events(cluster.state).forEach(cluster::happen);
    }

    private Refusal raise(int level) {
        return cluster.decide(new RaiseFeatureLevel(level, CoreHarness.nobody()))
                .why();
    }

    @Test
    void aNewClusterBeginsAtTheNewestLevelWhichHasEveryFeature() {
        cluster.register(node(1));
        assertThat(cluster.image.featureLevel()).isEqualTo(NEWEST);
        assertThat(Feature.values()).allMatch(cluster.image::allows);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void anOlderClusterGoesToTheNewestLevelAndKeepsItsSpacesApart(int level) {
        givenAJournalAt(level);
        migrate();
        assertThat(cluster.image.featureLevel()).isEqualTo(NEWEST);
        assertThat(cluster.image.nodeConfig()).isEqualTo(Map.of(-1, Map.of("space.joined", "false")));
        assertThat(cluster.register(knowing(RELEASED, 2)).getError()).hasMessageContaining("newer version");
        assertThat(MetadataMigration.events(cluster.state)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void aTieringSettingThatHadNoEffectIsRemovedAlsoAfterAnInterruption(int eventsStored) {
        givenAJournalAt(3);
        givenATopicWithTheTieringSetting();
        MetadataMigration.events(cluster.state).subList(0, eventsStored).forEach(cluster::happen);
        migrate();
        assertThat(cluster.image.topics().get("orders").config()).isEqualTo(Map.of("retention.ms", "5"));
        assertThat(cluster.image.featureLevel()).isEqualTo(NEWEST);
    }

    @Test
    void aTieredTopicStaysTiered() {
        givenAJournalAt(4);
        givenATopicWithTheTieringSetting();
        migrate();
        assertThat(cluster.image.topics().get("orders").isTiered()).isTrue();
    }

    @Test
    void theLevelOfTheLastReleaseStaysUntilItIsRaisedAlsoWhenNodesJoin() {
        givenARolledCluster();
        cluster.register(node(3));
        assertThat(cluster.image.nodes().values()).allMatch(node -> node.featureLevel() == RELEASED);
        assertThat(raise(NEWEST)).isNull();
        assertThat(cluster.image.featureLevel()).isEqualTo(NEWEST);
        assertThat(cluster.image.nodeConfig()).as("the space stays joined").isEmpty();
    }

    @Test
    void aNodeThatWentBackHoldsUpTheUpgrade() {
        givenARolledCluster();
        assertThat(cluster.register(knowing(RELEASED, 2)).isSuccess()).isTrue();
        assertThat(raise(NEWEST).message()).contains("not known to node 2");
        assertThat(cluster.image.featureLevel()).isEqualTo(RELEASED);
    }

    @Test
    void aNodeThatIsAwayHoldsUpTheUpgrade() {
        givenARolledCluster();
        cluster.report(2, NodeStatus.DOWN);
        assertThat(raise(NEWEST).message()).contains("start node 2");
    }

    @Test
    void afterTheUpgradeThereIsNoWayBack() {
        givenARolledCluster();
        raise(NEWEST);
        assertThat(raise(RELEASED).message()).contains("cannot be lowered");
        assertThat(cluster.register(knowing(RELEASED, 2)).getError()).hasMessageContaining("newer version");
        assertThat(cluster.image.featureLevel()).isEqualTo(NEWEST);
    }

    @Test
    void neitherThePresentLevelNorAnUnknownOneWritesAnything() {
        givenARolledCluster();
        cluster.journal.clear();
        assertThat(raise(RELEASED)).isNull();
        assertThat(raise(NEWEST + 1).message()).contains("knows feature levels up to");
        assertThat(cluster.journal).isEmpty();
    }
}
