package akkord.sharding.membership;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akkord.protocol.metadata.FeatureLevel;
import akkord.sharding.membership.Admission.View;
import akkord.sharding.membership.Handshake.Answer;
import akkord.sharding.membership.Handshake.Hello;
import akkord.sharding.membership.Handshake.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** Who may join, as the node that is asked decides it. */
class AdmissionTest {

    private static final ActorTestKit KIT = ActorTestKit.create();
    private static final TestProbe<Answer> PROBE = KIT.createTestProbe();
    private static final long NOW = 1_000_000_000L;
    private static final View ALONE = new View("ours", Map.of(), false, Set.of(), List.of(), Set.of(1, 2), "", 2);
    private static final View MEMBER =
            new View("ours", Map.of(1, "a:1", 2, "b:1"), false, Set.of(1, 2), List.of(), Set.of(1, 2), "", 2);

    private final Admission admission =
            new Admission(1, "a:1", 17, Duration.ofMinutes(5), Duration.ofSeconds(10), false, false);

    @AfterAll
    static void end() {
        KIT.shutdownTestKit();
    }

    private static Hello hello(int version, int node, String address, @Nullable String cluster, long clock) {
        return new Hello(version, node, address, cluster, clock, false, false, 5, PROBE.ref());
    }

    private static Hello candidate(int node) {
        return new Hello(1, node, "x:" + node, "ours", NOW, true, false, 5, PROBE.ref());
    }

    private Answer ask(Hello hello, View view) {
        return admission.answer(hello, view, NOW, 0);
    }

    @Test
    void aNewNodeAndOneThatComesBackMayComeIn() {
        assertThat(ask(hello(1, 3, "c:1", null, NOW), MEMBER).kind()).isEqualTo(Kind.COME_IN);
        assertThat(ask(hello(1, 2, "b:1", "ours", NOW), MEMBER).kind()).isEqualTo(Kind.COME_IN);
    }

    @Test
    void anotherVersionOfTheProtocolIsRefused() {
        assertRefused(hello(2, 3, "c:1", null, NOW), "speaks version 1", "node 3 speaks version 2");
    }

    @Test
    void aStrangersDataIsRefused() {
        assertRefused(hello(1, 3, "c:1", "theirs", NOW), "belongs to cluster theirs", "is in cluster ours", "--data");
    }

    @Test
    void aClockThatIsAnHourOffIsRefusedWithItsDifference() {
        long hour = Duration.ofHours(1).toMillis();
        assertRefused(hello(1, 3, "c:1", null, NOW + hour), "3600 s ahead of", "akkord.cluster.clock-skew-max");
        assertRefused(hello(1, 3, "c:1", null, NOW - hour), "3600 s behind");
        assertThat(ask(hello(1, 3, "c:1", null, NOW + 299_000), MEMBER).kind()).isEqualTo(Kind.COME_IN);
    }

    @Test
    void theHolderOfAnIdRefusesAnotherAndTheOthersOnlyTellWhereItIs() {
        assertRefused(hello(1, 1, "c:1", null, NOW), "node id 1 is in use by the node at a:1", "--node-id");
        Answer fromAnother = ask(hello(1, 2, "c:1", "ours", NOW), MEMBER);
        assertThat(fromAnother.kind()).isEqualTo(Kind.ID_IN_USE);
        assertThat(fromAnother.sentence()).isEqualTo("b:1");
    }

    @Test
    void aNodeThatWasRemovedMayOnlyComeBackEmpty() {
        assertRefused(hello(1, 3, "c:1", "ours", NOW), "node 3 was removed from the cluster", "empty data folder");
        assertThat(ask(hello(1, 3, "c:1", null, NOW), MEMBER).kind()).isEqualTo(Kind.COME_IN);
    }

    @Test
    void aNewFolderMustNotTakeThePlaceOfTheOnlyOneThatHadAllRecords() {
        View only =
                new View("ours", Map.of(1, "a:1"), false, Set.of(1, 3), List.of("t-0", "t-4"), Set.of(1, 2, 3), "", 2);
        Answer answer = ask(hello(1, 3, "c:1", null, NOW), only);
        assertThat(answer.kind()).isEqualTo(Kind.REFUSED);
        assertThat(answer.sentence())
                .contains(
                        "only node 3 had all records of 2 partitions, such as t-0", "--data", "cluster remove-node 3");
        assertThat(ask(hello(1, 3, "c:1", "ours", NOW), only).kind()).isEqualTo(Kind.COME_IN);
        View removed =
                new View("ours", Map.of(1, "a:1"), false, Set.of(1), List.of("t-0", "t-4"), Set.of(1, 2, 3), "", 2);
        assertThat(ask(hello(1, 3, "c:1", null, NOW), removed).kind()).isEqualTo(Kind.COME_IN);
    }

    @Test
    void whoHasForgottenHowItVotedMayComeInWhenItVotesNoMore() {
        Hello forgetful = new Hello(1, 3, "c:1", "ours", NOW, false, true, 5, PROBE.ref());
        assertThat(ask(forgetful, voters(1, 2, 3)).kind()).isEqualTo(Kind.VOTE_STANDS);
        assertThat(ask(forgetful, voters(1, 2, 3)).sentence()).isEqualTo("b:1");
        assertThat(ask(forgetful, voters()).kind())
                .as("where the voters are not known, others are asked")
                .isEqualTo(Kind.VOTE_STANDS);
        assertThat(ask(forgetful, voters(1, 2)).kind()).isEqualTo(Kind.COME_IN);
        assertThat(ask(hello(1, 3, "c:1", "ours", NOW), voters(1, 2, 3)).kind()).isEqualTo(Kind.COME_IN);
    }

    private static View voters(Integer... nodes) {
        return new View("ours", Map.of(1, "a:1", 2, "b:1"), false, Set.of(1, 2, 3), List.of(), Set.of(nodes), "b:1", 2);
    }

    @Test
    void whoHasNoJournalItselfPromisesNothing() {
        Admission forgetful = new Admission(1, "a:1", 17, Duration.ofMinutes(5), Duration.ofSeconds(10), true, false);
        assertThat(forgetful.answer(candidate(2), ALONE, NOW, 0).kind()).isEqualTo(Kind.NOT_IN_A_CLUSTER_AND_NEW);
    }

    @Test
    void whoFormsTheClusterByItselfPromisesNothing() {
        Admission sole = new Admission(1, "a:1", 17, Duration.ofMinutes(5), Duration.ofSeconds(10), false, true);
        assertThat(sole.answer(candidate(2), ALONE, NOW, 0).kind()).isEqualTo(Kind.NOT_IN_A_CLUSTER);
    }

    @Test
    void whileAPromiseHoldsNobodyElseIsLetForm() {
        assertThat(ask(candidate(2), ALONE).kind()).isEqualTo(Kind.FORM_IT);
        assertThat(ask(candidate(3), ALONE).kind()).isEqualTo(Kind.NOT_IN_A_CLUSTER);
        assertThat(ask(candidate(2), ALONE).kind()).isEqualTo(Kind.FORM_IT);
        assertThat(admission.answer(candidate(3), ALONE, NOW, 10_001).kind()).isEqualTo(Kind.FORM_IT);
    }

    @Test
    void whoJoinsAClusterPromisesNothingAndSaysSo() {
        View joining = new View("ours", Map.of(), true, Set.of(), List.of(), Set.of(1, 2), "", 2);
        assertThat(ask(candidate(2), joining).kind()).isEqualTo(Kind.NOT_IN_A_CLUSTER);
        assertThat(ask(candidate(2), joining).bound()).isTrue();
    }

    private void assertRefused(Hello hello, String... parts) {
        Answer answer = ask(hello, MEMBER);
        assertThat(answer.kind()).isEqualTo(Kind.REFUSED);
        assertThat(answer.sentence()).contains(parts);
    }

    @Test
    void aClusterThatAwaitsItsMigrationRefusesEveryOlderVersion() {
        for (int levelMax : List.of(0, 3, 4, 5)) {
            Answer answer = ask(knowing(levelMax), atLevel(4));
            assertThat(answer.kind()).isEqualTo(Kind.REFUSED);
            assertThat(answer.sentence()).contains("node 2 runs an older version", "stop all nodes");
        }
        assertThat(ask(knowing(FeatureLevel.NEWEST), atLevel(4)).kind()).isEqualTo(Kind.COME_IN);
    }

    @Test
    void theLastReleaseMayJoinUntilTheLevelIsRaised() {
        assertThat(ask(knowing(5), atLevel(5)).kind()).isEqualTo(Kind.COME_IN);
        assertThat(ask(knowing(4), atLevel(5)).sentence()).contains("feature level 5", "node 2 knows levels up to 4");
        assertThat(ask(knowing(5), atLevel(6)).sentence()).contains("feature level 6", "node 2 knows levels up to 5");
    }

    private static Hello knowing(int levelMax) {
        return new Hello(1, 2, "b:1", "ours", NOW, false, false, 5, levelMax, PROBE.ref());
    }

    private static View atLevel(int level) {
        return new View("ours", Map.of(1, "a:1"), false, Set.of(1, 2), List.of(), Set.of(1, 2), "", level);
    }
}
