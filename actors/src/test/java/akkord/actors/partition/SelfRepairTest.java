package akkord.actors.partition;

import static akkord.actors.partition.PartitionFixture.NODE;
import static akkord.actors.partition.PartitionFixture.OTHER_NODE;
import static akkord.actors.partition.PartitionFixture.appended;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.actors.partition.core.TestBatch;
import akkord.protocol.config.Durability;
import akkord.protocol.controller.ControllerCommand.ReplicaNews;
import akkord.protocol.controller.ControllerCommand.ReplicaReport;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.partition.Acks;
import akkord.protocol.partition.PartitionCommand.ReportBadBatch;
import akkord.protocol.partition.PartitionCommand.ReportDamage;
import akkord.protocol.partition.PartitionView.Role;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A replica with a damaged log, and a controller that lets others take its place, or not. */
class SelfRepairTest {

    private static final List<Integer> BOTH = List.of(NODE, OTHER_NODE);

    @TempDir
    Path data;

    private PartitionFixture node;
    private int partitionEpoch;

    @BeforeEach
    void start() {
        node = new PartitionFixture(data, Durability.PAGE_CACHE);
    }

    @AfterEach
    void stop() {
        node.assertEveryBufferReleasedOnce();
        node.close();
    }

    private PartitionImage image(int leader, int leaderEpoch, Integer... inSync) {
        return new PartitionImage(leader, leaderEpoch, ++partitionEpoch, BOTH, List.of(inSync));
    }

    private void leadWithARecord(Integer... inSync) {
        node.assign(image(NODE, 1, inSync), Map.of());
        node.awaitView(view -> view.role() == Role.LEADER);
        appended(node.append(TestBatch.of("a").build(), Acks.LEADER));
    }

    private PartitionImage otherLeads(ReplicaReport report) {
        return image(OTHER_NODE, report.leaderEpoch() + 1, OTHER_NODE);
    }

    private boolean isSetAside() {
        return node.logs.isSetAside(PartitionFixture.PARTITION, node.topicId);
    }

    private long timesReported() {
        return node.reports.stream()
                .filter(report -> report.news() == ReplicaNews.DAMAGED)
                .count();
    }

    @Test
    void aLeaderHandsOverAndBeginsAnewAndWhatItHadGoesOnlyWhenItIsInSyncAgain() {
        leadWithARecord(NODE, OTHER_NODE);
        node.doWithout = this::otherLeads;
        node.partition.tell(new ReportBadBatch(0, "a checksum is wrong"));
        node.awaitView(view -> view.role() == Role.FOLLOWER && view.logEndOffset() == 0);
        assertThat(isSetAside()).isTrue();
        node.assign(image(OTHER_NODE, 2, OTHER_NODE), Map.of());
        node.settle();
        assertThat(isSetAside()).isTrue();
        node.assign(image(OTHER_NODE, 2, OTHER_NODE, NODE), Map.of());
        node.awaitThat(() -> assertThat(isSetAside()).isFalse());
        assertThat(node.events.ofKind("replica-repaired")).hasSize(1);
    }

    @Test
    void oneThatCannotBeUsedAnyMoreIsMendedTheSameWay() {
        leadWithARecord(NODE, OTHER_NODE);
        node.doWithout = this::otherLeads;
        node.partition.tell(new ReportDamage("damaged log file 00.log at position 5"));
        node.awaitView(view -> view.role() == Role.FOLLOWER && view.logEndOffset() == 0);
        assertThat(isSetAside()).isTrue();
    }

    @Test
    void theOnlyOneInSyncServesOnWithAllItHasAndSaysWhatCanBeDone() {
        leadWithARecord(NODE);
        node.doWithout = this::otherLeads;
        node.partition.tell(new ReportBadBatch(0, "a checksum is wrong"));
        appended(node.append(TestBatch.of("b").build(), Acks.LEADER));
        assertThat(timesReported()).isZero();
        assertThat(node.events.ofKind("replica-repair-waits"))
                .singleElement()
                .satisfies(event -> assertThat(event.message()).contains("backup"));

        node.assign(image(NODE, 1, NODE, OTHER_NODE), Map.of());
        node.awaitView(view -> view.role() == Role.FOLLOWER && view.logEndOffset() == 0);
    }

    @Test
    void nothingIsRemovedWhenTheControllerKnowsOfNobodyElse() {
        leadWithARecord(NODE, OTHER_NODE);
        node.doWithout = report -> image(NODE, 1, NODE);
        node.partition.tell(new ReportBadBatch(0, "a checksum is wrong"));
        node.awaitThat(
                () -> assertThat(node.events.ofKind("replica-repair-waits")).hasSize(1));
        assertThat(node.view().logEndOffset()).isEqualTo(1);
        appended(node.append(TestBatch.of("b").build(), Acks.LEADER));
        assertThat(isSetAside()).isFalse();
    }

    @Test
    void aCopyThatIsDamagedAgainAtOnceHasToWait() {
        leadWithARecord(NODE, OTHER_NODE);
        node.doWithout = this::otherLeads;
        node.partition.tell(new ReportBadBatch(0, "a checksum is wrong"));
        node.awaitView(view -> view.role() == Role.FOLLOWER && view.logEndOffset() == 0);
        node.partition.tell(new ReportBadBatch(0, "again"));
        node.settle();
        assertThat(timesReported()).isEqualTo(1);
    }

    /** Nobody else may have what it had, where the topic allows such elections. */
    @Test
    void whatWasSetAsideIsKeptWhenTheReplicaIsElectedBeforeItIsWhole() {
        leadWithARecord(NODE, OTHER_NODE);
        node.doWithout = this::otherLeads;
        node.partition.tell(new ReportBadBatch(0, "a checksum is wrong"));
        node.awaitView(view -> view.role() == Role.FOLLOWER && view.logEndOffset() == 0);
        node.assign(image(NODE, 3, NODE), Map.of());
        node.awaitView(view -> view.role() == Role.LEADER);
        node.assign(image(OTHER_NODE, 4, OTHER_NODE, NODE), Map.of());
        node.awaitView(view -> view.role() == Role.FOLLOWER);
        assertThat(isSetAside()).isFalse();
        assertThat(data.resolve("log").toFile().list()).anyMatch(name -> name.endsWith("-stray"));
        assertThat(node.events.ofKind("replica-repair-overtaken")).hasSize(1);
    }

    @Test
    void whatCannotBeSetAsideIsStillKnownToBeDamagedWhenItIsOpenAgain() {
        leadWithARecord(NODE, OTHER_NODE);
        node.doWithout = this::otherLeads;
        node.logs.onSetAside = new IOException("No space left on device");
        node.partition.tell(new ReportBadBatch(0, "a checksum is wrong"));
        node.awaitView(view -> view.role() == Role.OFFLINE);
        node.partition.unsafeUpcast().tell(OwnMessage.Sweep.SEGMENTS);
        node.awaitView(view -> view.role() == Role.FOLLOWER);
        node.partition.tell(new ReportBadBatch(0, "a checksum is wrong"));
        node.settle();
        assertThat(node.view().logEndOffset()).isEqualTo(1);
        assertThat(node.events.ofKind("replica-damaged")).hasSize(1);
    }

    @Test
    void whatIsToldLateOfTheFormerLogSaysNothingOfTheNewOne() {
        leadWithARecord(NODE, OTHER_NODE);
        node.doWithout = this::otherLeads;
        node.partition.tell(new ReportBadBatch(0, "a checksum is wrong"));
        node.awaitView(view -> view.role() == Role.FOLLOWER && view.logEndOffset() == 0);
        node.partition.tell(new ReportBadBatch(0, "the same"));
        node.partition.tell(new ReportDamage("damaged log file 00.log at position 5"));
        node.settle();
        assertThat(node.view().role()).isEqualTo(Role.FOLLOWER);
        assertThat(node.events.ofKind("replica-damaged")).hasSize(1);
    }
}
