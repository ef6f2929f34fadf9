package akkord.sharding.failover;

import akkord.protocol.metadata.NodeStatus;
import akkord.sharding.failover.PeerEvidence.Verdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * This node's view of the others: Akka's membership status combined with its own verdict, of which the worse counts. A
 * node is never reported as up: it reports that itself, and other nodes may have lost their link to it.
 */
final class Suspicions {

    /** A node's status, to be reported to the controller. */
    record Report(int nodeId, NodeStatus status) {}

    private record View(NodeStatus akka, Verdict own) {
        static final View FINE = new View(NodeStatus.UP, Verdict.FINE);

        NodeStatus status() {
            return akka == NodeStatus.UP && own != Verdict.FINE ? NodeStatus.UNREACHABLE : akka;
        }
    }

    private final Map<Integer, View> views = new TreeMap<>();
    private long graceEndMillis = Long.MIN_VALUE;

    /** @param status LEAVING or DOWN */
    Optional<Report> membershipChanged(int nodeId, NodeStatus status) {
        return changed(nodeId, new View(status, view(nodeId).own()));
    }

    Optional<Report> evidence(int nodeId, Verdict verdict) {
        return changed(nodeId, new View(view(nodeId).akka(), verdict));
    }

    /** A new process with this node id has joined; drops the suspicions of the previous one. */
    void rejoined(int nodeId) {
        views.remove(nodeId);
    }

    /** Whether Akka reports the node as leaving or down. */
    boolean isLeaving(int nodeId) {
        NodeStatus akka = view(nodeId).akka();
        return akka == NodeStatus.LEAVING || akka == NodeStatus.DOWN;
    }

    /** This node is no longer cut off. Its links return one by one, so the other nodes get a new grace period. */
    void contactRegained(long nowMillis, Duration grace) {
        graceEndMillis = nowMillis + grace.toMillis();
    }

    /**
     * Whether the report rests on a silence that may be this node's own fault. A node that can send but not receive would otherwise
     * report all healthy nodes, and become their partitions' only in-sync replica.
     */
    boolean mustWait(Report report, boolean holdsLease, long nowMillis) {
        boolean isSilence = report.status() == NodeStatus.UNREACHABLE
                && view(report.nodeId()).own() == Verdict.SILENT;
        return isSilence && (!holdsLease || nowMillis < graceEndMillis);
    }

    /** All current suspicions, for a new controller. */
    List<Report> current() {
        List<Report> reports = new ArrayList<>();
        views.forEach((node, view) -> {
            if (view.status() != NodeStatus.UP) reports.add(new Report(node, view.status()));
        });
        return reports;
    }

    private View view(int nodeId) {
        return views.getOrDefault(nodeId, View.FINE);
    }

    private Optional<Report> changed(int nodeId, View now) {
        View before = view(nodeId);
        views.put(nodeId, now);
        // also report the change from silent to gone: the node may have reported itself as up in between
        boolean otherEvidence = now.own() != before.own() && now.own() != Verdict.FINE;
        boolean news = (now.status() != before.status() || otherEvidence) && now.status() != NodeStatus.UP;
        return news ? Optional.of(new Report(nodeId, now.status())) : Optional.empty();
    }
}
