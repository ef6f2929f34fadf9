package akkord.sharding.membership;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.sharding.membership.VoterPlan.Change;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Who should vote in the journal. */
class VoterPlanTest {

    @Test
    void nodesThatAreUpBecomeVotersOneAtATime() {
        assertThat(VoterPlan.next(Set.of(1), Set.of(1, 2, 3), Set.of(1, 2, 3), Set.of(1), Set.of()))
                .contains(new Change(2, true));
        assertThat(VoterPlan.next(Set.of(1, 2), Set.of(1, 2, 3), Set.of(1, 2, 3), Set.of(1), Set.of()))
                .contains(new Change(3, true));
        assertThat(VoterPlan.next(Set.of(1, 2, 3), Set.of(1, 2, 3), Set.of(1, 2, 3), Set.of(1, 2, 3), Set.of()))
                .isEmpty();
    }

    @Test
    void aNodeThatIsAwayKeepsItsVote() {
        assertThat(VoterPlan.next(Set.of(1, 2, 3), Set.of(1), Set.of(1), Set.of(1, 2, 3), Set.of()))
                .isEmpty();
    }

    @Test
    void ofTwoVotersTheOneThatStopsInOrderGivesItsVoteUp() {
        assertThat(VoterPlan.givenUp(Set.of(1, 2), Set.of(2))).contains(new Change(2, false));
        assertThat(VoterPlan.givenUp(Set.of(1, 2), Set.of(1, 2)))
                .as("one stays in any case")
                .contains(new Change(1, false));
        assertThat(VoterPlan.givenUp(Set.of(2), Set.of(2))).isEmpty();
        assertThat(VoterPlan.givenUp(Set.of(1, 2), Set.of(3))).isEmpty();
        assertThat(VoterPlan.givenUp(Set.of(1, 2, 3), Set.of(2))).isEmpty();
    }

    @Test
    void aNodeThatWasRemovedLosesItsVoteOnceItIsGone() {
        assertThat(VoterPlan.next(Set.of(1, 2, 3), Set.of(1, 2), Set.of(1, 2, 3), Set.of(1, 2), Set.of()))
                .isEmpty();
        assertThat(VoterPlan.next(Set.of(1, 2, 3), Set.of(1, 2), Set.of(1, 2), Set.of(1, 2), Set.of()))
                .contains(new Change(3, false));
    }

    @Test
    void nobodyLosesItsVoteWhileTheNodesAreNotKnown() {
        assertThat(VoterPlan.next(Set.of(1, 2, 3), Set.of(1), Set.of(1), Set.of(), Set.of()))
                .isEmpty();
    }

    @Test
    void whoHasForgottenHowItVotedLosesItsVoteBeforeItIsTakenInAgain() {
        Set<Integer> all = Set.of(1, 2, 3);
        assertThat(VoterPlan.next(all, Set.of(1, 2), Set.of(1, 2), all, Set.of(3)))
                .contains(new Change(3, false));
        assertThat(VoterPlan.next(all, Set.of(1, 2), all, all, Set.of(3)))
                .as("its former process is still a member")
                .isEmpty();
        assertThat(VoterPlan.next(Set.of(1, 2), all, all, all, Set.of())).contains(new Change(3, true));
    }

    @Test
    void aRackWithHalfOfTheVotersIsNamedIfThereAreThreeRacks() {
        Map<Integer, String> racks = Map.of(1, "a", 2, "a", 3, "b", 4, "c", 5, "b");
        assertThat(VoterPlan.indispensableRack(Set.of(1, 2, 3, 4), racks)).contains("a");
        assertThat(VoterPlan.indispensableRack(Set.of(1, 3, 4), racks)).isEmpty();
        assertThat(VoterPlan.indispensableRack(Set.of(1, 2, 3, 4, 5), racks)).isEmpty();
        assertThat(VoterPlan.indispensableRack(Set.of(1, 2, 3), Map.of(1, "a", 2, "a", 3, "b")))
                .isEmpty();
    }
}
