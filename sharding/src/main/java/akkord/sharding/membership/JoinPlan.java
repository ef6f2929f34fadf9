package akkord.sharding.membership;

import akkord.sharding.membership.Handshake.Answer;
import akkord.sharding.membership.Handshake.Kind;
import akkord.sharding.settings.HostPort;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides from the other nodes' answers whether a starting node joins, forms a cluster, or keeps polling. No clock and
 * no I/O: each answer is passed with its time and expires after a while.
 */
final class JoinPlan {

    /** The next action. */
    sealed interface Step {

        record Ask() implements Step {}

        record Join(List<HostPort> members) implements Step {}

        record Form() implements Step {}

        record GiveUp(String why) implements Step {}
    }

    private record Given(Answer answer, long atMillis) {}

    private final int nodeId;
    private final HostPort self;
    private final Formation formation;
    private final Duration freshness;
    private final Duration lookAround;
    private final Duration promise;
    private final long turnMillis;
    private final Set<HostPort> asked = new LinkedHashSet<>();
    private final Map<String, Given> answers = new TreeMap<>();
    private final long begunMillis;
    /** The voters that respond and are in no cluster, and when that set last changed. */
    private List<Integer> present = List.of();

    private long presentSinceMillis;

    /**
     * @param freshness how long an answer stays valid
     * @param promise how long after the request a promise may be relied on
     * @param lookAround how long {@link Formation.UnlessFound} polls before it forms a cluster
     */
    JoinPlan(
            int nodeId,
            HostPort self,
            Collection<HostPort> others,
            Formation formation,
            Duration freshness,
            Duration lookAround,
            Duration promise,
            long nowMillis) {
        this.nodeId = nodeId;
        this.self = self;
        this.formation = formation;
        this.freshness = freshness;
        this.lookAround = lookAround;
        this.promise = promise;
        // a promise is given for twice as long as it may be relied on
        this.turnMillis = promise.multipliedBy(2).toMillis();
        this.begunMillis = nowMillis;
        asked.addAll(others);
        // this node's own answer counts like any other
        asked.add(self);
    }

    /** The nodes to poll, including this one. */
    Set<HostPort> asked() {
        return Set.copyOf(asked);
    }

    /**
     * Polls a node that has sent a join request. Its address may have changed, and only a polled node can promise or be
     * joined.
     */
    void wasAskedBy(HostPort address) {
        if (formation instanceof Formation.ByMajority) asked.add(address);
    }

    void answered(Answer answer, long nowMillis) {
        answers.put(answer.address(), new Given(answer, nowMillis));
        // also poll the node named in the answer: the holder of this node's id, or the journal's leader
        boolean another = answer.kind() == Kind.ID_IN_USE || answer.kind() == Kind.VOTE_STANDS;
        if (another && !answer.sentence().isEmpty()) asked.add(HostPort.parse(answer.sentence()));
    }

    /**
     * Whether the answer is a promise that still holds. Its age counts from the request, so one that waited in the
     * mailbox of a frozen node has expired.
     */
    private boolean isPromise(Answer answer, long nowMillis) {
        boolean stands = answer.askedMillis() == 0 || nowMillis - answer.askedMillis() <= promise.toMillis();
        return answer.kind() == Kind.FORM_IT && stands;
    }

    /** The {@link Answer#system} of that node's last answer; 0 if there is none. */
    long systemOf(HostPort address) {
        Given given = answers.get(address.toString());
        return given == null ? 0 : given.answer().system();
    }

    /**
     * Whether to request permission to form the cluster. The responding voters take turns, lowest id first, so that
     * they do not compete. Turns are needed because a node may see too few others, or not yet know that it is a voter.
     * A turn lasts as long as the promises to the previous candidate.
     */
    boolean wantsToForm(long nowMillis) {
        if (!(formation instanceof Formation.ByMajority majority)) return false;
        List<Integer> now =
                present(nowMillis, answer -> answer.kind() == Kind.NOT_IN_A_CLUSTER || answer.kind() == Kind.FORM_IT)
                        .stream()
                        .filter(majority.voters()::contains)
                        .sorted()
                        .toList();
        if (!now.equals(present)) presentSinceMillis = nowMillis;
        present = now;
        if (now.size() * 2 <= majority.voters().size()) return false;
        long turn = (nowMillis - presentSinceMillis) / turnMillis;
        return now.get((int) (turn % now.size())) == nodeId;
    }

    Step next(long nowMillis) {
        if (formation instanceof Formation.AtOnce) return new Step.Form();
        List<Answer> fresh = fresh(nowMillis);
        for (Answer answer : fresh) if (answer.kind() == Kind.REFUSED) return new Step.GiveUp(answer.sentence());
        List<HostPort> members = fresh.stream()
                .filter(answer -> answer.kind() == Kind.COME_IN)
                .map(answer -> HostPort.parse(answer.address()))
                .filter(address -> !address.equals(self))
                .toList();
        boolean idInUse = fresh.stream().anyMatch(answer -> answer.kind() == Kind.ID_IN_USE);
        if (!members.isEmpty() && !idInUse) return new Step.Join(members);
        return mayForm(nowMillis) ? new Step.Form() : new Step.Ask();
    }

    private boolean mayForm(long nowMillis) {
        if (formation instanceof Formation.UnlessFound)
            return nowMillis - begunMillis >= lookAround.toMillis() || everyoneIsAlone(nowMillis);
        if (formation instanceof Formation.NamedFirst)
            return alone(nowMillis) * 2 > asked.size() && formerCluster(nowMillis) == null;
        if (!(formation instanceof Formation.ByMajority majority)) return false;
        Set<Integer> promised = present(nowMillis, answer -> isPromise(answer, nowMillis));
        promised.retainAll(majority.voters());
        return promised.size() * 2 > majority.voters().size();
    }

    /** The id of a cluster that a responding node belonged to, or null. That cluster re-forms by itself. */
    private @Nullable String formerCluster(long nowMillis) {
        for (Answer answer : fresh(nowMillis)) if (answer.clusterId() != null) return answer.clusterId();
        return null;
    }

    private boolean everyoneIsAlone(long nowMillis) {
        return alone(nowMillis) == asked.size();
    }

    private long alone(long nowMillis) {
        return fresh(nowMillis).stream()
                .filter(answer -> !answer.bound())
                .filter(answer ->
                        answer.kind() == Kind.NOT_IN_A_CLUSTER || answer.kind() == Kind.NOT_IN_A_CLUSTER_AND_NEW)
                .count();
    }

    private List<Answer> fresh(long nowMillis) {
        return answers.values().stream()
                .filter(given -> nowMillis - given.atMillis() <= freshness.toMillis())
                .map(Given::answer)
                .toList();
    }

    private Set<Integer> present(long nowMillis, Predicate<Answer> wanted) {
        Set<Integer> nodes = new LinkedHashSet<>();
        fresh(nowMillis).stream()
                .filter(answer -> !answer.bound() && wanted.test(answer))
                .forEach(answer -> nodes.add(answer.nodeId()));
        return nodes;
    }

    /** Describes the join status, for log and error messages. */
    String status(long nowMillis) {
        List<Answer> others = fresh(nowMillis).stream()
                .filter(answer -> answer.nodeId() != nodeId || !answer.address().equals(self.toString()))
                .toList();
        List<HostPort> nodes =
                asked.stream().filter(address -> !address.equals(self)).toList();
        if (nodes.isEmpty()) return "there is no node to join: name nodes of the cluster with --join";
        if (others.isEmpty()) return "none of the nodes " + list(nodes) + " answers";
        for (Answer answer : others)
            if (answer.kind() == Kind.ID_IN_USE)
                return "node id " + nodeId + " is still held in the cluster by the node at " + answer.sentence()
                        + ", which does not answer";
        if (others.stream().anyMatch(answer -> answer.kind() == Kind.VOTE_STANDS))
            return "node " + nodeId
                    + " voted in the journal and has lost its own: a majority of the voters, without it, must be"
                    + " up to take its former vote back";
        return "the nodes that answer ("
                + String.join(", ", others.stream().map(Answer::address).toList())
                + ") are in no cluster"
                + (formation instanceof Formation.ByMajority majority
                        ? ", and are no majority of the nodes "
                                + majority.voters().stream().sorted().toList() + " that may form it anew"
                        : formation instanceof Formation.NamedFirst
                                ? whyNamedFirstWaits(nowMillis)
                                : "; start the first node of the cluster without --join, or name it first to all, itself included");
    }

    private String whyNamedFirstWaits(long nowMillis) {
        String former = formerCluster(nowMillis);
        return former == null
                ? ", and are not more than half of those that were named"
                : ", but belong to cluster " + former
                        + ", which has to come up without this node: its data folder is empty";
    }

    private static String list(Collection<HostPort> addresses) {
        return String.join(", ", addresses.stream().map(HostPort::toString).toList());
    }
}
