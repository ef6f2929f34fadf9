package akkord.actors.controller;

import static akkord.actors.controller.CoreHarness.nobody;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.ActorRef;
import akkord.protocol.controller.ControllerCommand.AlterMirroredTopics;
import akkord.protocol.controller.ControllerCommand.CreateMirroredTopics;
import akkord.protocol.controller.ControllerCommand.NewTopic;
import akkord.protocol.controller.ControllerCommand.PutMirror;
import akkord.protocol.controller.ControllerCommand.TopicResults;
import akkord.protocol.controller.MetadataUpdate;
import akkord.protocol.controller.MirrorStep;
import akkord.protocol.controller.UpdateParts;
import akkord.protocol.domain.TopicId;
import akkord.protocol.metadata.MirrorImage;
import akkord.protocol.metadata.MirroredTopic;
import akkord.protocol.metadata.MirroredTopic.Phase;
import akkord.protocol.metadata.MirroredTopic.Stop;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The controller's part of mirrors. */
class MirrorHandlersTest {

    private static final Stop DIVERGED = new Stop(MirroredTopic.Cause.DIVERGED, 7);
    private static final MirrorImage MIRROR = new MirrorImage(
            "old",
            0,
            MirrorImage.State.RUNNING,
            new MirrorImage.Source("kafka:9092", Map.of("sasl.jaas.config", "hunter2")),
            "source",
            ".*",
            ".*",
            0,
            0,
            false,
            true,
            "",
            List.of(1L, Long.MIN_VALUE));

    private final CoreHarness cluster = CoreHarness.withNodes(1);
    private final TopicId orders;

    MirrorHandlersTest() {
        assertThat(cluster.results(new PutMirror(MIRROR, nobody())).get(0).why())
                .isNull();
        NewTopic topic = new NewTopic("orders", 2, 1, List.of(), Map.of(), false);
        orders = cluster.results(new CreateMirroredTopics(
                        "old", List.of(topic), Map.of("orders", TopicId.random()), 5, nobody()))
                .get(0)
                .id();
    }

    private MirroredTopic take(MirrorStep... steps) {
        assertThat(cluster.results(new AlterMirroredTopics("old", List.of(steps), nobody()))
                        .get(0)
                        .why())
                .isNull();
        return cluster.image.topics().get("orders").mirror();
    }

    @Test
    void aStopCountsOnlyInItsLeaderEpochAndDiscardingIsAllowedOnce() {
        assertThat(take(new MirrorStep.StopPartition(orders, 1, 0, DIVERGED)).stopped())
                .isEqualTo(Map.of(1, DIVERGED));
        assertThat(take(new MirrorStep.Discard(orders)).discarding()).containsExactly(1);
        assertThat(take(new MirrorStep.StopPartition(orders, 1, 0, DIVERGED)).stopped())
                .isEmpty();

        assertThat(take(new MirrorStep.Realigned(orders, 1, 1)).discarding()).isEmpty();

        assertThat(cluster.partition("orders", 1).leaderEpoch()).isEqualTo(2);
        assertThat(cluster.partition("orders", 0).leaderEpoch()).isZero();
    }

    @Test
    void thePartitionsOfATopicThatIsTakenOverAreUnconfirmedUntilTheyAgreeWithTheSource() {
        assertThat(take(new MirrorStep.Seal(orders), new MirrorStep.Release(orders))
                        .unconfirmed())
                .isEmpty();
        assertThat(take(new MirrorStep.Adopt(orders, TopicId.random(), 9)).unconfirmed())
                .containsExactlyInAnyOrder(0, 1);

        assertThat(take(new MirrorStep.Realigned(orders, 0, 0), new MirrorStep.Realigned(orders, 1, 1))
                        .unconfirmed())
                .containsExactly(0);
    }

    @Test
    void aPartitionNeedsAnAuditUntilItsLeaderReportsThatItAgreesWithTheSource() {
        assertThat(take(new MirrorStep.RequireAudit(orders, 1, 0)).unaudited()).containsExactly(1);
        assertThat(take(new MirrorStep.Realigned(orders, 1, 0)).unaudited()).isEmpty();

        assertThat(take(new MirrorStep.RequireAudit(orders, 1, 1), new MirrorStep.Realigned(orders, 1, 0))
                        .unaudited())
                .containsExactly(1);
    }

    @Test
    void aTopicIsReleasedOnlyAfterItWasSealed() {
        assertThat(take(new MirrorStep.Release(orders)).phase()).isEqualTo(Phase.MIRRORING);
        assertThat(take(new MirrorStep.Seal(orders)).phase()).isEqualTo(Phase.PROMOTING);
        assertThat(take(new MirrorStep.Release(orders)).phase()).isEqualTo(Phase.PROMOTED);
        assertThat(take(new MirrorStep.Seal(orders)).phase()).isEqualTo(Phase.PROMOTED);
    }

    @Test
    void aChangeOfAnOutdatedRevisionIsRefused() {
        MirrorImage stored = cluster.image.mirrors().get("old");
        cluster.results(new PutMirror(stored.withState(MirrorImage.State.PAUSED), nobody()));

        assertThat(cluster.results(new PutMirror(stored.withCopiedAcls(List.of()), nobody()))
                        .get(0)
                        .why())
                .isNotNull();
        assertThat(cluster.image.mirrors().get("old").state()).isEqualTo(MirrorImage.State.PAUSED);
    }

    @Test
    void anImageThatIsSentInPartsKeepsItsMirrors() {
        UpdateParts parts = new UpdateParts();
        MetadataUpdate joined = null;
        for (MetadataUpdate part : UpdateParts.cut(new MetadataUpdate.Whole(cluster.image), 100))
            joined = parts.join((MetadataUpdate.Part) part);

        assertThat(joined).isEqualTo(new MetadataUpdate.Whole(cluster.image));
    }

    @Test
    void stateEventsAndCommandsSurviveSerializationAndPrintNoCredentials() {
        List<MirrorStep> steps = List.of(
                new MirrorStep.StopPartition(orders, 0, 0, DIVERGED),
                new MirrorStep.Discard(orders),
                new MirrorStep.StopPartition(orders, 1, 0, DIVERGED));
        take(steps.toArray(MirrorStep[]::new));
        ActorTestKit kit = ActorTestKit.create();
        try {
            ActorRef<TopicResults> replyTo = kit.<TopicResults>createTestProbe().ref();
            List<Object> forms = new ArrayList<>(cluster.journal);
            forms.addAll(List.of(
                    cluster.state,
                    new MetadataUpdate.Whole(cluster.image),
                    new PutMirror(MIRROR, replyTo),
                    new AlterMirroredTopics("old", steps, replyTo),
                    new CreateMirroredTopics("old", List.of(), Map.of("orders", orders), 5, replyTo)));
            for (Object form : forms) {
                kit.serializationTestKit().verifySerialization(form, true);
                assertThat(form.toString()).doesNotContain("hunter2");
            }
        } finally {
            kit.shutdownTestKit();
        }
    }
}
