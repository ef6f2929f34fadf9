package akkord.sharding.membership;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.Address;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.Reachability;
import akka.cluster.UniqueAddress;
import akka.util.Version;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import scala.jdk.javaapi.CollectionConverters;

/** When Akka's resolver may decide, and whom it removes, as the first of three nodes sees it. */
class ConnectedMajorityTest {

    private static final String ROLE = "controller";
    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final Duration STABLE_AFTER = Duration.ofSeconds(3);

    private final Member one = member(1);
    private final Member two = member(2);
    private final Member three = member(3);
    private long nowNanos = 7;
    private final ConnectedMajority majority =
            new ConnectedMajority("default", ROLE, one.uniqueAddress(), PATIENCE, STABLE_AFTER, () -> nowNanos);

    private static Member member(int number) {
        UniqueAddress address = new UniqueAddress(new Address("akka", "akkord", "host", number), number);
        return new Member(
                address,
                number,
                MemberStatus.up(),
                CollectionConverters.asScala(Set.of(ROLE, "dc-default")).toSet(),
                Version.Zero());
    }

    @BeforeEach
    void threeMembers() {
        for (Member member : List.of(one, two, three)) majority.add(member);
    }

    /** @param pairs observer, subject, observer, subject, ... */
    private void unseen(Member... pairs) {
        Reachability reachability = Reachability.empty();
        for (int i = 0; i < pairs.length; i += 2)
            reachability = reachability.unreachable(pairs[i].uniqueAddress(), pairs[i + 1].uniqueAddress());
        majority.setReachability(reachability);
        for (Member member : List.of(one, two, three)) {
            if (reachability.isReachable(member.uniqueAddress())) majority.addReachable(member);
            else majority.addUnreachable(member);
        }
    }

    private void pass(Duration time) {
        nowNanos += time.toNanos();
    }

    private boolean decides() {
        return !majority.unreachable().isEmpty();
    }

    private Set<UniqueAddress> removed() {
        return CollectionConverters.asJava(majority.nodesToDown(majority.decide()));
    }

    @Test
    void whoNobodySeesIsDecidedUponAsSoonAsTheResolverWants() {
        unseen(one, three, two, three);
        assertThat(decides()).isTrue();
        assertThat(removed()).containsExactly(three.uniqueAddress());
    }

    /** The other two may have removed this node meanwhile, and never heard of its decision. */
    @Test
    void aNodeThatLosesTheOthersInTurnDownsItself() {
        unseen(one, two, one, three);
        majority.addUnreachable(two.copy(MemberStatus.down()));

        assertThat(removed()).containsExactly(one.uniqueAddress());
    }

    @Test
    void aCutLinkMayHeal() {
        unseen(two, three, three, two);
        assertThat(decides()).isFalse();
        pass(PATIENCE.minusMillis(1));
        assertThat(decides()).isFalse();
        pass(Duration.ofMillis(1));
        assertThat(decides()).isTrue();
        assertThat(removed()).containsExactly(three.uniqueAddress());
    }

    /** As after a fault of a link, when another has begun and its news cannot be heard, or is over and not noticed yet. */
    @Test
    void whoIsComplainedOfByOneAndThenByAllIsNotRemovedAtOnce() {
        unseen(two, three, three, two);
        assertThat(decides()).isFalse();
        pass(STABLE_AFTER.plusSeconds(1));
        unseen(two, three, three, two, one, three);
        assertThat(decides()).isFalse();
        pass(STABLE_AFTER.minusMillis(1));
        assertThat(decides()).isFalse();
        pass(Duration.ofMillis(1));
        assertThat(decides()).isTrue();
        assertThat(removed()).containsExactly(three.uniqueAddress());

        unseen();
        assertThat(decides()).isFalse();
        unseen(two, three, three, two, one, three);
        assertThat(decides()).as("all was well in between").isFalse();
    }
}
