package akkord.actors.group.core.consumer;

import akkord.protocol.domain.TopicIdPartition;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The members' sessions, revocation deadlines and reported partitions. Not persisted: later heartbeats restore this
 * state.
 */
public final class Liveness {

    private static final long NEVER = Long.MAX_VALUE;
    private static final int REPEATS_MAX = 3;

    private static final class Tracker {
        private final Session session = new Session();
        private final HeartbeatGaps gaps = new HeartbeatGaps();
        private OptionalLong expectedMillis = OptionalLong.empty();
        private long giveUpByMillis = NEVER;
        private @Nullable Set<TopicIdPartition> reads;
        private final Set<TopicIdPartition> taken = new HashSet<>();
        private boolean mayStaySilent;
        private boolean mayJoinAgain;
        private int repeats;
    }

    private final Map<String, Tracker> trackers = new HashMap<>();

    /** Restarts the member's session with this timeout. */
    public void heard(String id, long nowMillis, int sessionTimeoutMillis) {
        Tracker tracker = trackers.computeIfAbsent(id, unknown -> new Tracker());
        tracker.session.heard(nowMillis, sessionTimeoutMillis);
    }

    /** The member has sent a valid heartbeat in its epoch, so it is not expected to rejoin. */
    public void continuesInEpoch(String id) {
        Tracker tracker = trackers.get(id);
        if (tracker != null) tracker.mayJoinAgain = false;
    }

    /** The member was fenced, and must drop all its partitions and rejoin. */
    public void mustJoinAgain(String id) {
        Tracker tracker = trackers.get(id);
        if (tracker != null) tracker.mayJoinAgain = true;
    }

    /**
     * Whether to accept a join request, which implies that the member owns no partitions. If the member has reported
     * partitions, the request may be a late duplicate and is refused once. Only a member that really wants to rejoin
     * retries it.
     */
    public boolean joinsAgain(String id) {
        Tracker tracker = trackers.get(id);
        if (tracker == null || tracker.mayJoinAgain || tracker.reads == null || tracker.reads.isEmpty()) return true;
        tracker.mayJoinAgain = true;
        return false;
    }

    /** Records the heartbeat interval that was sent to the member. */
    public void expectHeartbeat(String id, int withinMillis) {
        Tracker tracker = trackers.get(id);
        if (tracker != null) tracker.expectedMillis = OptionalLong.of(withinMillis);
    }

    /** Records a heartbeat of a classic member, whose interval must be measured. */
    public void beat(String id, int generation, long nowMillis) {
        Tracker tracker = trackers.get(id);
        if (tracker != null) tracker.gaps.beat(generation, nowMillis);
    }

    /** The member's heartbeat interval, as sent to it or as measured; empty if unknown. */
    public OptionalLong heartbeatMillis(String id) {
        Tracker tracker = trackers.get(id);
        if (tracker == null) return OptionalLong.empty();
        return tracker.expectedMillis.isPresent() ? tracker.expectedMillis : tracker.gaps.longestMillis();
    }

    /** See {@link Session#connectionClosed}. */
    public void connectionClosed(String id, long nowMillis, long graceMillis) {
        Tracker tracker = trackers.get(id);
        if (tracker != null) tracker.session.connectionClosed(nowMillis, graceMillis);
    }

    /** Records the partitions that the member reports as owned. */
    public void reads(String id, Set<TopicIdPartition> partitions) {
        Tracker tracker = trackers.get(id);
        if (tracker == null) return;
        tracker.reads = partitions;
        tracker.taken.addAll(partitions);
    }

    /** The partitions that the member last reported as owned; null before its first report. */
    public @Nullable Set<TopicIdPartition> reads(String id) {
        Tracker tracker = trackers.get(id);
        return tracker == null ? null : tracker.reads;
    }

    /** The partitions that the member has reported as owned at any time since they were assigned to it. */
    public Set<TopicIdPartition> taken(String id) {
        Tracker tracker = trackers.get(id);
        return tracker == null ? Set.of() : tracker.taken;
    }

    /**
     * Records that an assignment was sent. The member reports its partitions once it has applied it.
     *
     * @param repeatsItself whether the member sent a full request, because it may have missed a response
     */
    public void told(String id, Set<TopicIdPartition> partitions, boolean repeatsItself) {
        Tracker tracker = trackers.get(id);
        if (tracker != null) tracker.mayStaySilent = repeatsItself && partitions.equals(tracker.reads);
    }

    /** Whether the last assignment may have been no change for the member, so that it sends no report. */
    public boolean mayStaySilent(String id) {
        Tracker tracker = trackers.get(id);
        return tracker != null && tracker.mayStaySilent;
    }

    /**
     * Counts consecutive full requests that confirm a pending revocation, and returns true for every third. A full request does not show
     * that the member has got the last response, and some clients send no other kind.
     */
    public boolean keepsRepeating(String id, boolean isSuchRequest) {
        Tracker tracker = trackers.get(id);
        if (tracker == null) return false;
        tracker.repeats = isSuchRequest ? tracker.repeats % REPEATS_MAX + 1 : 0;
        return tracker.repeats == REPEATS_MAX;
    }

    /** Sets the revocation deadline, unless an earlier one is pending. */
    public void mustGiveUpBy(String id, long atMillis) {
        Tracker tracker = trackers.get(id);
        if (tracker != null) tracker.giveUpByMillis = Math.min(tracker.giveUpByMillis, atMillis);
    }

    /** The member has revoked these partitions, which may later be assigned to it again. */
    public void hasGivenUp(String id, Collection<TopicIdPartition> partitions) {
        Tracker tracker = trackers.get(id);
        if (tracker == null) return;
        tracker.giveUpByMillis = NEVER;
        tracker.taken.removeAll(partitions);
    }

    public void forget(String id) {
        trackers.remove(id);
    }

    public void clear() {
        trackers.clear();
    }

    public long heardMillis(String id) {
        Tracker tracker = trackers.get(id);
        return tracker == null ? 0 : tracker.session.heardMillis();
    }

    /** Why the session expired, for the log. */
    public String silence(String id, long nowMillis) {
        Tracker tracker = trackers.get(id);
        return tracker == null ? "was never heard of" : tracker.session.silence(nowMillis);
    }

    public boolean sessionOver(String id, long nowMillis) {
        Tracker tracker = trackers.get(id);
        return tracker != null && tracker.session.isOver(nowMillis);
    }

    /** Whether a revocation or a rejoin is outstanding. */
    public boolean mustGiveUp(String id) {
        Tracker tracker = trackers.get(id);
        return tracker != null && tracker.giveUpByMillis != NEVER;
    }

    public boolean tooSlow(String id, long nowMillis) {
        Tracker tracker = trackers.get(id);
        return tracker != null && tracker.giveUpByMillis <= nowMillis;
    }

    /** The earliest session or revocation deadline; Long.MAX_VALUE if there is none. */
    public long nextDeadlineMillis() {
        long next = NEVER;
        for (Tracker tracker : trackers.values())
            next = Math.min(next, Math.min(tracker.session.endsMillis(), tracker.giveUpByMillis));
        return next;
    }
}
