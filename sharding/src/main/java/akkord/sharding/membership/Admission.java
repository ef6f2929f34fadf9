package akkord.sharding.membership;

import akkord.protocol.metadata.FeatureLevel;
import akkord.sharding.membership.Handshake.Answer;
import akkord.sharding.membership.Handshake.Hello;
import akkord.sharding.membership.Handshake.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Who may join: the rules of the node that is asked. Each promise to let another node form the cluster holds for
 * a while, so that of all who ask at once only one finds a majority.
 */
final class Admission {

    /**
     * What the node that is asked knows.
     *
     * @param clusterId null before it is in one
     * @param members addresses (host:port) by node id of those it can reach, itself included; none while it is in
     *     no cluster that takes others in
     * @param bound it joins a cluster or leaves one: whatever it promised, it could not keep to it
     * @param registered node ids the controller knows; none while that is not known
     * @param onlyThere partitions whose records nobody but the node that asks had
     * @param voters of the journal; none when that is not known here
     * @param journalLeader address (host:port) of the node that leads the journal; empty when that is this one, or not known
     * @param featureLevel of the cluster; the first while that is not known
     */
    record View(
            @Nullable String clusterId,
            Map<Integer, String> members,
            boolean bound,
            Set<Integer> registered,
            List<String> onlyThere,
            Set<Integer> voters,
            String journalLeader,
            int featureLevel) {}

    private final int nodeId;
    private final String address;
    private final long system;
    private final Duration clockSkewMax;
    private final Duration promise;
    private final boolean votesAnew;
    private final boolean formsAlone;
    private int promisedTo = -1;
    private long promisedUntilMillis = Long.MIN_VALUE;

    /**
     * @param system see {@link Answer#system}
     * @param votesAnew this node has no journal yet
     * @param formsAlone it needs nobody's leave to form the cluster, and might while another one relied on its promise
     */
    Admission(
            int nodeId,
            String address,
            long system,
            Duration clockSkewMax,
            Duration promise,
            boolean votesAnew,
            boolean formsAlone) {
        this.nodeId = nodeId;
        this.address = address;
        this.system = system;
        this.clockSkewMax = clockSkewMax;
        this.promise = promise;
        this.votesAnew = votesAnew;
        this.formsAlone = formsAlone;
    }

    /** @param clockMillis what others' clocks are compared with @param nowMillis of a clock that only grows */
    Answer answer(Hello hello, View view, long clockMillis, long nowMillis) {
        String refusal = refusal(hello, view, clockMillis);
        if (refusal != null) return answer(hello, Kind.REFUSED, view, refusal);
        String holder = view.members().get(hello.nodeId());
        if (holder != null && !holder.equals(hello.address())) return answer(hello, Kind.ID_IN_USE, view, holder);
        if (!view.members().isEmpty())
            return mayVoteTwice(hello, view)
                    ? answer(hello, Kind.VOTE_STANDS, view, view.journalLeader())
                    : answer(hello, Kind.COME_IN, view, "");
        if (votesAnew) return answer(hello, Kind.NOT_IN_A_CLUSTER_AND_NEW, view, "");
        boolean promised = hello.wantsToForm() && !view.bound() && !formsAlone && promises(hello.nodeId(), nowMillis);
        return answer(hello, promised ? Kind.FORM_IT : Kind.NOT_IN_A_CLUSTER, view, "");
    }

    /** Whoever has forgotten how it voted could help a second leader to a majority, or one that lacks what was committed. */
    private static boolean mayVoteTwice(Hello hello, View view) {
        if (!hello.votesAnew() || view.clusterId() == null) return false;
        Set<Integer> voters = view.voters();
        return voters.isEmpty() || voters.contains(hello.nodeId());
    }

    private Answer answer(Hello hello, Kind kind, View view, String sentence) {
        return new Answer(kind, nodeId, address, view.clusterId(), sentence, hello.askedMillis(), system, view.bound());
    }

    private boolean promises(int candidate, long nowMillis) {
        if (candidate != promisedTo && nowMillis < promisedUntilMillis) return false;
        promisedTo = candidate;
        promisedUntilMillis = nowMillis + promise.toMillis();
        return true;
    }

    private @Nullable String refusal(Hello hello, View view, long clockMillis) {
        String who = "node " + hello.nodeId();
        if (hello.protocolVersion() != Handshake.PROTOCOL_VERSION)
            return "the node at " + address + " speaks version " + Handshake.PROTOCOL_VERSION
                    + " of the protocol between nodes, and " + who + " speaks version " + hello.protocolVersion()
                    + ": start a version of Akkord that fits the cluster";
        if (hello.clusterId() != null
                && view.clusterId() != null
                && !hello.clusterId().equals(view.clusterId()))
            return "the data folder of " + who + " belongs to cluster " + hello.clusterId() + ", but the node at "
                    + address + " is in cluster " + view.clusterId()
                    + ": start with another --data, or join the right nodes";
        if (hello.featureLevelMax() < view.featureLevel())
            return FeatureLevel.tooOld(hello.nodeId(), hello.featureLevelMax(), view.featureLevel());
        if (hello.nodeId() == nodeId && !hello.address().equals(address))
            return "node id " + nodeId + " is in use by the node at " + address
                    + ": give this node another --node-id, or stop that one";
        long skewMillis = hello.clockMillis() - clockMillis;
        if (Math.abs(skewMillis) > clockSkewMax.toMillis())
            return "the clock of " + who + " is " + Math.abs(skewMillis) / 1000 + " s "
                    + (skewMillis > 0 ? "ahead of" : "behind") + " that of the node at " + address
                    + ", more than akkord.cluster.clock-skew-max (" + clockSkewMax.toSeconds() + " s): set it right";
        boolean wasRemoved = hello.clusterId() != null
                && hello.clusterId().equals(view.clusterId())
                && !view.registered().isEmpty()
                && !view.registered().contains(hello.nodeId());
        if (wasRemoved)
            return who
                    + " was removed from the cluster: start it with an empty data folder (--data) to take it in anew";
        boolean isNew = hello.clusterId() == null && view.registered().contains(hello.nodeId());
        return isNew && !view.onlyThere().isEmpty() ? newFolder(hello.nodeId(), view.onlyThere()) : null;
    }

    /** Were it let in, nobody could tell any more that the records are on another disk. */
    private static String newFolder(int nodeId, List<String> onlyThere) {
        String who = "node " + nodeId;
        int count = onlyThere.size();
        return "the data folder of " + who + " is new, but only " + who + " had all records of "
                + (count == 1 ? "" : count + " partitions, such as ") + onlyThere.get(0)
                + ": start it with the folder it had (--data); if that is lost, give these records up with `akkord"
                + " cluster remove-node " + nodeId + "`, and start it again";
    }
}
