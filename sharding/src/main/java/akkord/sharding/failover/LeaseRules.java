package akkord.sharding.failover;

import akkord.sharding.failover.PeerEvidence.Verdict;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Works out when this node last knew that its partition leaders were current. No clock, no I/O.
 *
 * <p>A voter confirms this node by answering a heartbeat with a metadata version that this node has too. The confirmation dates from
 * when the heartbeat was sent, so a response that waited in a socket during a pause confirms nothing. The controller takes no part:
 * leaders keep their lease while there is none.
 *
 * <ul>
 *   <li>The lease ends when more than half of the voters have stopped confirming. Voters whose process has ended do not count.
 *   <li>After a pause of this node, every voter that is not suspected must confirm it again.
 * </ul>
 */
final class LeaseRules {

    private record Heartbeat(long sentMillis, long imageVersion) {}

    private static final class Voter {
        Verdict verdict = Verdict.FINE;
        long confirmedMillis;

        /** The oldest response with a metadata version that this node does not have yet. */
        @Nullable
        Heartbeat ahead;

        Voter(long confirmedMillis) {
            this.confirmedMillis = confirmedMillis;
        }
    }

    private final int ownVotes;
    private final long leaseMillis;
    private final Map<Integer, Voter> voters = new HashMap<>();
    private long runningMillis;
    private boolean wasPaused;

    /** @param votes whether this node is a voter itself */
    LeaseRules(boolean votes, Duration lease, long nowMillis) {
        this.ownVotes = votes ? 1 : 0;
        this.leaseMillis = lease.toMillis();
        this.runningMillis = nowMillis;
    }

    void added(int nodeId, long nowMillis) {
        voters.put(nodeId, new Voter(nowMillis));
    }

    void removed(int nodeId) {
        voters.remove(nodeId);
    }

    void judged(int nodeId, Verdict verdict) {
        Voter voter = voters.get(nodeId);
        if (voter != null) voter.verdict = verdict;
    }

    /** @param imageVersion of the metadata at the node that has answered */
    void answered(int nodeId, long sentMillis, long imageVersion) {
        Voter voter = voters.get(nodeId);
        if (voter == null) return;
        // Keep the older one: while the metadata changes constantly, this node would never reach the newest.
        if (voter.ahead == null || imageVersion <= voter.ahead.imageVersion())
            voter.ahead = new Heartbeat(sentMillis, imageVersion);
    }

    /**
     * The time from which the lease runs; empty if no other node can take a partition over. Call it after each event, and more
     * often than the lease lasts: a longer gap counts as a pause.
     *
     * @param imageVersion of the metadata at this node
     */
    OptionalLong confirmedAt(long imageVersion, long nowMillis) {
        if (voters.isEmpty()) return OptionalLong.empty();
        wasPaused |= nowMillis - runningMillis > leaseMillis;
        runningMillis = nowMillis;
        voters.values().forEach(voter -> confirm(voter, imageVersion));
        long confirmed = Math.min(nowMillis, byMajority());
        if (!wasPaused) return OptionalLong.of(confirmed);
        long byAll = confirmations(verdict -> verdict == Verdict.FINE).min().orElse(nowMillis);
        wasPaused = nowMillis - byAll > leaseMillis;
        return OptionalLong.of(wasPaused ? Math.min(confirmed, byAll) : confirmed);
    }

    private static void confirm(Voter voter, long imageVersion) {
        Heartbeat heartbeat = voter.ahead;
        if (heartbeat == null || heartbeat.imageVersion() > imageVersion) return;
        voter.confirmedMillis = Math.max(voter.confirmedMillis, heartbeat.sentMillis());
        voter.ahead = null;
    }

    /** The oldest confirmation that is left when the older half of all voters is ignored. */
    private long byMajority() {
        return confirmations(verdict -> verdict != Verdict.GONE)
                .sorted()
                .skip((voters.size() + ownVotes) / 2)
                .findFirst()
                .orElse(Long.MAX_VALUE);
    }

    private LongStream confirmations(Predicate<Verdict> counted) {
        return voters.values().stream()
                .filter(voter -> counted.test(voter.verdict))
                .mapToLong(voter -> voter.confirmedMillis);
    }
}
