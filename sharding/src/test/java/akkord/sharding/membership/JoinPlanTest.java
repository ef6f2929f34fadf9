package akkord.sharding.membership;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.sharding.membership.Handshake.Answer;
import akkord.sharding.membership.Handshake.Kind;
import akkord.sharding.membership.JoinPlan.Step;
import akkord.sharding.settings.HostPort;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What a starting node does with the answers it gets. */
class JoinPlanTest {

    private static final HostPort A = new HostPort("a", 1);
    private static final HostPort B = new HostPort("b", 1);
    private static final HostPort C = new HostPort("c", 1);
    private static final Formation THREE = new Formation.ByMajority(Set.of(1, 2, 3));

    private static JoinPlan plan(int node, HostPort self, Formation formation, HostPort... others) {
        return new JoinPlan(
                node,
                self,
                List.of(others),
                formation,
                Duration.ofSeconds(1),
                Duration.ofSeconds(3),
                Duration.ofSeconds(5),
                0);
    }

    private static Answer answer(Kind kind, int node, HostPort from) {
        return new Answer(kind, node, from.toString(), "ours", "because", 0, 0, false);
    }

    /** Of one that was in no cluster before. */
    private static Answer alone(int node, HostPort from) {
        return new Answer(Kind.NOT_IN_A_CLUSTER, node, from.toString(), null, "", 0, 0, false);
    }

    @Test
    void aNodeWithoutOthersFormsAtOnce() {
        assertThat(plan(1, A, new Formation.AtOnce()).next(0)).isEqualTo(new Step.Form());
    }

    @Test
    void aNodeThatWasToldOthersNeverForms() {
        JoinPlan plan = plan(2, B, new Formation.Never(), A);
        plan.answered(answer(Kind.NOT_IN_A_CLUSTER, 2, B), 10);
        plan.answered(answer(Kind.FORM_IT, 1, A), 10);
        assertThat(plan.next(100)).isEqualTo(new Step.Ask());
        assertThat(plan.next(60_000)).isEqualTo(new Step.Ask());
        assertThat(plan.wantsToForm(100)).isFalse();
        assertThat(plan.status(100)).contains("are in no cluster", "without --join");
        assertThat(plan.status(60_000)).isEqualTo("none of the nodes a:1 answers");
    }

    @Test
    void whoIsNamedFirstFormsWhenMoreThanHalfOfTheNamedAreThereAndInNoCluster() {
        JoinPlan plan = plan(1, A, new Formation.NamedFirst(), B, C);
        plan.answered(alone(1, A), 10);
        assertThat(plan.next(20)).as("one of three").isEqualTo(new Step.Ask());
        assertThat(plan.next(60_000)).as("however long").isEqualTo(new Step.Ask());
        plan.answered(answer(Kind.COME_IN, 2, B), 60_000);
        assertThat(plan.next(60_010)).isEqualTo(new Step.Join(List.of(B)));
        JoinPlan anew = plan(1, A, new Formation.NamedFirst(), B, C);
        anew.answered(alone(1, A), 10);
        anew.answered(alone(3, C), 20);
        assertThat(anew.next(30)).isEqualTo(new Step.Form());
    }

    @Test
    void whoIsNamedFirstFormsNoSecondClusterBesideNodesThatAreOfOneAlready() {
        JoinPlan wiped = plan(1, A, new Formation.NamedFirst(), B, C);
        wiped.answered(alone(1, A), 10);
        wiped.answered(answer(Kind.NOT_IN_A_CLUSTER, 2, B), 20);
        wiped.answered(answer(Kind.NOT_IN_A_CLUSTER, 3, C), 20);
        assertThat(wiped.next(30)).isEqualTo(new Step.Ask());
        assertThat(wiped.status(30)).contains("belong to cluster ours", "data folder is empty");
        wiped.answered(answer(Kind.COME_IN, 2, B), 40);
        assertThat(wiped.next(50)).isEqualTo(new Step.Join(List.of(B)));
    }

    @Test
    void whoeverIsInAClusterIsJoined() {
        JoinPlan plan = plan(2, B, THREE, A, C);
        plan.answered(answer(Kind.FORM_IT, 2, B), 10);
        plan.answered(answer(Kind.COME_IN, 3, C), 10);
        assertThat(plan.next(20)).isEqualTo(new Step.Join(List.of(C)));
    }

    @Test
    void aRefusalEndsIt() {
        JoinPlan plan = plan(2, B, THREE, A);
        plan.answered(answer(Kind.REFUSED, 1, A), 10);
        assertThat(plan.next(20)).isEqualTo(new Step.GiveUp("because"));
    }

    @Test
    void aMajorityOfPromisesAmongTheVotersForms() {
        JoinPlan plan = plan(1, A, THREE, B, C);
        plan.answered(answer(Kind.NOT_IN_A_CLUSTER, 1, A), 10);
        assertThat(plan.wantsToForm(20)).as("alone").isFalse();
        plan.answered(answer(Kind.NOT_IN_A_CLUSTER, 2, B), 30);
        assertThat(plan.wantsToForm(40)).isTrue();
        plan.answered(answer(Kind.FORM_IT, 1, A), 50);
        assertThat(plan.next(60)).as("one promise of three").isEqualTo(new Step.Ask());
        plan.answered(answer(Kind.FORM_IT, 9, C), 60);
        assertThat(plan.next(60)).as("a promise of one who has no vote").isEqualTo(new Step.Ask());
        plan.answered(answer(Kind.FORM_IT, 2, B), 70);
        assertThat(plan.next(80)).isEqualTo(new Step.Form());
        assertThat(plan.next(2_000)).as("promises grow old").isEqualTo(new Step.Ask());
    }

    @Test
    void onlyTheLeastOfThoseWhoAreThereAsksToForm() {
        JoinPlan plan = plan(2, B, THREE, A, C);
        plan.answered(answer(Kind.NOT_IN_A_CLUSTER, 2, B), 10);
        plan.answered(answer(Kind.NOT_IN_A_CLUSTER, 3, C), 10);
        assertThat(plan.wantsToForm(20)).isTrue();
        plan.answered(answer(Kind.NOT_IN_A_CLUSTER, 1, A), 10);
        assertThat(plan.wantsToForm(20)).isFalse();
    }

    @Test
    void whereTheLeastDoesNotFormTheClusterEachOfTheOthersHasItsTurn() {
        JoinPlan plan = plan(2, B, THREE, A, C);
        for (long now = 10; now <= 40_000; now += 500) {
            plan.answered(answer(Kind.NOT_IN_A_CLUSTER, 1, A), now);
            plan.answered(answer(Kind.NOT_IN_A_CLUSTER, 2, B), now);
            plan.answered(answer(Kind.NOT_IN_A_CLUSTER, 3, C), now);
            boolean isItsTurn = now >= 10_010 && now < 20_010 || now >= 40_010;
            assertThat(plan.wantsToForm(now)).as("after %s ms", now).isEqualTo(isItsTurn);
        }
    }

    @Test
    void aVoterThatHasMovedIsAskedWhereItIsNow() {
        JoinPlan plan = plan(2, B, THREE, A, C);
        HostPort moved = new HostPort("d", 1);
        plan.wasAskedBy(moved);
        assertThat(plan.asked()).containsExactlyInAnyOrder(A, B, C, moved);
        JoinPlan first = plan(1, A, new Formation.NamedFirst(), B, C);
        first.wasAskedBy(moved);
        assertThat(first.asked())
                .as("more than half of those it was told, and of no others")
                .containsExactlyInAnyOrder(A, B, C);
    }

    @Test
    void theOnlyVoterLooksAroundBeforeItForms() {
        JoinPlan plan = plan(1, A, new Formation.UnlessFound(), B);
        plan.answered(answer(Kind.NOT_IN_A_CLUSTER, 1, A), 10);
        assertThat(plan.next(2_900)).isEqualTo(new Step.Ask());
        assertThat(plan.next(3_000)).isEqualTo(new Step.Form());
        plan.answered(answer(Kind.COME_IN, 2, B), 3_000);
        assertThat(plan.next(3_010)).isEqualTo(new Step.Join(List.of(B)));
    }

    @Test
    void theOnlyVoterWaitsNoLongerThanForTheLastAnswer() {
        JoinPlan plan = plan(1, A, new Formation.UnlessFound(), B);
        plan.answered(answer(Kind.NOT_IN_A_CLUSTER, 1, A), 10);
        plan.answered(answer(Kind.NOT_IN_A_CLUSTER, 2, B), 10);
        assertThat(plan.next(20)).isEqualTo(new Step.Form());
    }

    @Test
    void anIdThatIsHeldIsAskedForAtItsHolder() {
        JoinPlan plan = plan(2, B, new Formation.Never(), A);
        plan.answered(answer(Kind.COME_IN, 1, A), 10);
        plan.answered(new Answer(Kind.ID_IN_USE, 3, "c:1", "ours", "d:7", 0, 0, false), 10);
        assertThat(plan.next(20)).isEqualTo(new Step.Ask());
        assertThat(plan.asked()).contains(new HostPort("d", 7));
        assertThat(plan.status(20)).contains("node id 2 is still held", "d:7");
    }

    @Test
    void whoseFormerVoteStandsAsksTheNodeThatTakesItBackAndWaits() {
        JoinPlan plan = plan(3, C, new Formation.Never(), B);
        plan.answered(new Answer(Kind.VOTE_STANDS, 2, B.toString(), "ours", A.toString(), 0, 0, false), 10);
        assertThat(plan.next(20)).isEqualTo(new Step.Ask());
        assertThat(plan.asked()).contains(A);
        plan.answered(new Answer(Kind.VOTE_STANDS, 1, A.toString(), "ours", "", 0, 0, false), 30);
        assertThat(plan.next(40)).isEqualTo(new Step.Ask());
        assertThat(plan.status(40)).contains("node 3 voted in the journal and has lost its own", "majority");
        plan.answered(answer(Kind.COME_IN, 1, A), 50);
        assertThat(plan.next(60)).isEqualTo(new Step.Join(List.of(A)));
    }

    @Test
    void theVotersFormTheClusterAnewWithoutTheOneThatLostItsJournal() {
        JoinPlan plan = plan(2, B, THREE, A, C);
        plan.answered(answer(Kind.NOT_IN_A_CLUSTER_AND_NEW, 1, A), 10);
        plan.answered(answer(Kind.NOT_IN_A_CLUSTER, 2, B), 10);
        assertThat(plan.wantsToForm(20)).as("one of three").isFalse();
        plan.answered(answer(Kind.NOT_IN_A_CLUSTER, 3, C), 20);
        assertThat(plan.wantsToForm(30)).as("the least of those with a journal").isTrue();
    }

    @Test
    void whoIsJoiningAClusterDoesNotCountAmongThoseWhoMayFormOne() {
        JoinPlan plan = plan(2, B, THREE, A, C);
        plan.answered(answer(Kind.NOT_IN_A_CLUSTER, 2, B), 10);
        plan.answered(answer(Kind.NOT_IN_A_CLUSTER, 3, C), 10);
        plan.answered(new Answer(Kind.NOT_IN_A_CLUSTER, 1, A.toString(), "ours", "", 0, 0, true), 10);
        assertThat(plan.wantsToForm(20)).as("the least of the others asks").isTrue();
        JoinPlan first = plan(1, A, new Formation.NamedFirst(), B, C);
        first.answered(alone(1, A), 10);
        first.answered(new Answer(Kind.NOT_IN_A_CLUSTER, 2, B.toString(), null, "", 0, 0, true), 10);
        assertThat(first.next(20)).as("there is a cluster somewhere").isEqualTo(new Step.Ask());
    }

    @Test
    void aPromiseIsAsOldAsTheQuestionAlsoWhenItWasReadLate() {
        JoinPlan plan = plan(1, A, THREE, B, C);
        plan.answered(new Answer(Kind.FORM_IT, 1, A.toString(), "ours", "", 9_000, 0, false), 30_000);
        plan.answered(new Answer(Kind.FORM_IT, 2, B.toString(), "ours", "", 9_000, 0, false), 30_000);
        assertThat(plan.next(30_000)).isEqualTo(new Step.Ask());
    }
}
