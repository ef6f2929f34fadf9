package akkord.protocol.door.kafka.share;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A node's share sessions, limited in number. None is evicted, because a member that holds records must be able to
 * acknowledge them. A session ends on request or when its connection closes.
 */
final class ShareSessions {

    private final int sessionsMax;
    private final Map<ShareMember, ShareSession> sessions = new HashMap<>();

    ShareSessions(int sessionsMax) {
        this.sessionsMax = sessionsMax;
    }

    synchronized @Nullable ShareSession find(ShareMember member) {
        return sessions.get(member);
    }

    /**
     * Opens a session, replacing the member's former one; the member keeps its records. Returns false if the limit is
     * reached, in which case the former session is closed anyway.
     */
    synchronized boolean open(ShareSession session) {
        ShareSession former = sessions.remove(session.member());
        if (former != null) session.follow(former);
        if (sessions.size() >= sessionsMax) return false;
        sessions.put(session.member(), session);
        return true;
    }

    /** Returns false if the session was already closed or replaced. */
    synchronized boolean close(ShareSession session) {
        session.close();
        return sessions.remove(session.member(), session);
    }

    /** The sessions that were opened on {@code connection}. */
    synchronized List<ShareSession> of(Object connection) {
        return sessions.values().stream()
                .filter(session -> session.isOf(connection))
                .toList();
    }

    synchronized int size() {
        return sessions.size();
    }
}
