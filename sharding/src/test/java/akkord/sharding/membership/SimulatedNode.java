package akkord.sharding.membership;

import akka.actor.testkit.typed.javadsl.TestInbox;
import akka.actor.typed.ActorRef;
import akkord.sharding.membership.Admission.View;
import akkord.sharding.membership.Handshake.Answer;
import akkord.sharding.membership.Handshake.Hello;
import akkord.sharding.membership.JoinPlan.Step;
import akkord.sharding.settings.HostPort;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A node of {@link SimulatedClusters}: the real rules of joining and of letting in, over a simulated membership. */
final class SimulatedNode {

    private static final Duration FRESHNESS = Duration.ofMillis(1_500);
    private static final ActorRef<Answer> NOBODY = TestInbox.<Answer>create().getRef();

    /** Where it is on its way. */
    enum Phase {
        DOWN,
        STARTING,
        ASKING,
        JOINING,
        UP,
        /** It was removed, or has left: it closes what it has, and begins anew. */
        ENDING
    }

    final int id;
    private final SimulatedClusters world;
    private final Set<Integer> voters;
    Formation formation;
    Phase phase = Phase.DOWN;
    long untilMillis;
    /** Another one after each start. */
    long system;

    SimulatedClusters.@Nullable Cluster cluster;
    private @Nullable JoinPlan plan;
    private @Nullable Admission admission;
    private @Nullable JoinedCluster joined;

    SimulatedNode(int id, Set<Integer> voters, SimulatedClusters world) {
        this.id = id;
        this.voters = voters;
        this.formation = new Formation.ByMajority(voters);
        this.world = world;
    }

    HostPort address() {
        return new HostPort("n" + id, 1);
    }

    boolean isAlive() {
        return phase != Phase.DOWN;
    }

    void become(Phase next, long forMillis) {
        phase = next;
        untilMillis = world.now + forMillis;
    }

    /** A new actor system, which knows nothing but what is on the disk. */
    void begin() {
        system = world.nextSystem();
        cluster = null;
        List<HostPort> others = voters.stream()
                .filter(voter -> voter != id)
                .map(voter -> new HostPort("n" + voter, 1))
                .toList();
        plan = new JoinPlan(
                id, address(), others, formation, FRESHNESS, Duration.ofSeconds(3), Duration.ofSeconds(5), world.now);
        admission = new Admission(
                id, address().toString(), system, Duration.ofMinutes(5), Duration.ofSeconds(10), false, false);
        joined = new JoinedCluster(FRESHNESS.multipliedBy(2), world.now);
        phase = Phase.ASKING;
    }

    /** As {@link ClusterJoin} does in each interval: the questions that it sends now. */
    List<HostPort> tick() {
        if (phase == Phase.ASKING) {
            act();
            return phase == Phase.ASKING ? new ArrayList<>(plan.asked()) : List.of();
        }
        if (phase != Phase.JOINING && (phase != Phase.UP || world.serves(cluster))) {
            joined = new JoinedCluster(FRESHNESS.multipliedBy(2), world.now);
            return List.of();
        }
        cluster.members.forEach(member -> {
            if (member.node() != this) joined.hasMember(member.node().address().toString(), member.system());
        });
        boolean lost = phase == Phase.JOINING ? joined.hasEnded(world.now) : joined.seesAnotherCluster(world.now);
        if (lost) world.leaves(this);
        return plan.asked().stream().filter(other -> !other.equals(address())).toList();
    }

    Hello hello() {
        boolean wantsToForm = phase == Phase.ASKING && plan.wantsToForm(world.now);
        return new Hello(1, id, address().toString(), "ours", 0, wantsToForm, false, world.now, NOBODY);
    }

    /** Null while nobody listens. */
    @Nullable
    Answer asked(Hello hello) {
        if (phase == Phase.DOWN || phase == Phase.STARTING) return null;
        Map<Integer, String> members = phase == Phase.UP
                ? cluster.members.stream()
                        .filter(member -> world.reaches(this, member))
                        .collect(Collectors.toMap(
                                member -> member.node().id,
                                member -> member.node().address().toString(),
                                (one, same) -> one))
                : Map.of();
        boolean bound = phase == Phase.JOINING || phase == Phase.ENDING;
        View view = new View("ours", members, bound, voters, List.of(), voters, "", 2);
        return admission.answer(hello, view, 0, world.now);
    }

    void answered(Answer answer) {
        if (phase == Phase.ASKING) {
            plan.answered(answer, world.now);
            act();
        } else if ((phase == Phase.JOINING || phase == Phase.UP) && answer.nodeId() != id) {
            joined.answered(answer, world.now);
        }
    }

    private void act() {
        Step step = plan.next(world.now);
        if (step instanceof Step.Form) world.forms(this);
        if (step instanceof Step.Join join) {
            joined = new JoinedCluster(FRESHNESS.multipliedBy(2), world.now);
            join.members().forEach(member -> joined.hasMember(member.toString(), plan.systemOf(member)));
            world.joins(
                    this, join.members().get(0), plan.systemOf(join.members().get(0)));
        }
        if (step instanceof Step.GiveUp giveUp) throw new AssertionError(giveUp.why());
    }
}
