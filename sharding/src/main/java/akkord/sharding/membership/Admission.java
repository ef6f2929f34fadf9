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
 * The rules by which a node answers join requests. A promise to let another node form the cluster is exclusive for a
 * while, so that only one of several concurrent candidates gets a majority.
 */
final class Admission {

    /**
     * The state of the answering node.
     *
     * @param clusterId null before it is in a cluster
     * @param members the addresses (host:port) of the reachable members by node id, including this node; empty while it
     *     is in no cluster that admits nodes
     * @param bound whether it is joining or leaving a cluster, and so cannot keep a promise
     * @param registered the node ids registered with the controller; empty if unknown
     * @param onlyThere the partitions whose records only the requesting node had
     * @param voters the journal's voters; empty if unknown
     * @param journalLeader the address (host:port) of the journal's leader; empty if that is this node or unknown
     * @param featureLevel the cluster's feature level, as far as the metadata or the data folder shows it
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
     * @param votesAnew whether this node has no journal yet
     * @param formsAlone whether this node may form the cluster without a majority, and so must make no promises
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

    /**
     * @param clockMillis the wall clock, for the skew check
     * @param nowMillis a monotonic clock
     */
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

    /** A voter that has lost its journal could help elect a second leader, or a leader that lacks committed entries. */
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
        boolean awaitsMigration = view.clusterId() != null && view.featureLevel() < FeatureLevel.SERVED_MIN;
        if (awaitsMigration && hello.featureLevelMax() < FeatureLevel.NEWEST)
            return FeatureLevel.needsFullStop(hello.nodeId(), nodeId);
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

    /**
     * The refusal of a node with an empty data folder. Admitting it would hide that the records are on another disk.
     */
    private static String newFolder(int nodeId, List<String> onlyThere) {
        String who = "node " + nodeId;
        int count = onlyThere.size();
        return "the data folder of " + who + " is new, but only " + who + " had all records of "
                + (count == 1 ? "" : count + " partitions, such as ") + onlyThere.get(0)
                + ": start it with the folder it had (--data); if that is lost, give these records up with `akkord"
                + " cluster remove-node " + nodeId + "`, and start it again";
    }
}
