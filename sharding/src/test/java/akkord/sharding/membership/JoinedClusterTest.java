package akkord.sharding.membership;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.sharding.membership.Handshake.Answer;
import akkord.sharding.membership.Handshake.Kind;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Whether the cluster that a node has joined is still there, by what its members and others answer. */
class JoinedClusterTest {

    private static final long FIRST_LIFE = 7;
    private static final long SECOND_LIFE = 8;

    private final JoinedCluster joined = new JoinedCluster(Duration.ofSeconds(3), 0);

    private void answered(Kind kind, String from, long system, boolean bound, long atMillis) {
        joined.answered(new Answer(kind, 1, from, "ours", "", atMillis, system, bound), atMillis);
    }

    @Test
    void itIsThereWhileAMemberSaysSoAndHasEndedWhenNobodyDoesAnyMore() {
        joined.hasMember("a:1", FIRST_LIFE);
        answered(Kind.COME_IN, "a:1", FIRST_LIFE, false, 2_000);
        assertThat(joined.hasEnded(5_000)).isFalse();
        assertThat(joined.hasEnded(5_001)).isTrue();
    }

    @Test
    void itHasEndedAtOnceWhenItsMembersSayThatTheyAreInItNoMore() {
        joined.hasMember("a:1", FIRST_LIFE);
        joined.hasMember("b:1", FIRST_LIFE);
        answered(Kind.NOT_IN_A_CLUSTER, "a:1", FIRST_LIFE, true, 100);
        assertThat(joined.hasEnded(100)).as("b is").isFalse();
        answered(Kind.COME_IN, "b:1", SECOND_LIFE, false, 200);
        assertThat(joined.hasEnded(200)).as("b is in another one").isTrue();
    }

    @Test
    void aNodeOfAnOlderVersionIsKnownByItsAddress() {
        joined.hasMember("a:1", 0);
        answered(Kind.COME_IN, "a:1", 0, false, 4_000);
        assertThat(joined.hasEnded(5_000)).isFalse();
    }

    @Test
    void anotherClusterIsOneWhoseMembersDoNotBecomeMembersOfThisOne() {
        answered(Kind.COME_IN, "a:1", FIRST_LIFE, false, 1_000);
        assertThat(joined.seesAnotherCluster(4_000))
                .as("news may be on their way")
                .isFalse();
        assertThat(joined.seesAnotherCluster(4_001)).isTrue();
        joined.hasMember("a:1", FIRST_LIFE);
        assertThat(joined.seesAnotherCluster(4_001)).isFalse();
        answered(Kind.COME_IN, "b:1", FIRST_LIFE, false, 5_000);
        answered(Kind.NOT_IN_A_CLUSTER, "b:1", FIRST_LIFE, true, 6_000);
        assertThat(joined.seesAnotherCluster(9_000))
                .as("it has ended meanwhile")
                .isFalse();
    }
}
