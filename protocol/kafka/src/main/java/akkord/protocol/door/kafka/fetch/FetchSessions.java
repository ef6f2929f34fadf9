package akkord.protocol.door.kafka.fetch;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * A node's fetch sessions, limited in number. When full, evicts the least recently used session if it has been idle for
 * two minutes; otherwise the client gets no session and sends full fetches.
 */
final class FetchSessions {

    private static final long UNUSED_NANOS = TimeUnit.MINUTES.toNanos(2);

    private final int sessionsMax;
    private final Map<Integer, FetchSession> sessions = new HashMap<>();

    FetchSessions(int sessionsMax) {
        this.sessionsMax = sessionsMax;
    }

    synchronized Optional<FetchSession> find(int id) {
        return Optional.ofNullable(sessions.get(id));
    }

    synchronized Optional<FetchSession> open(String principal, boolean byId, List<FetchTarget> targets, long nowNanos) {
        if (sessions.size() >= sessionsMax && !makeRoom(nowNanos)) return Optional.empty();
        FetchSession session = new FetchSession(freeId(), principal, byId, targets, nowNanos);
        sessions.put(session.id(), session);
        return Optional.of(session);
    }

    synchronized void close(int id) {
        sessions.remove(id);
    }

    synchronized int size() {
        return sessions.size();
    }

    private boolean makeRoom(long nowNanos) {
        Optional<FetchSession> unused = sessions.values().stream()
                .filter(session -> nowNanos - session.lastUsedNanos() > UNUSED_NANOS)
                .min(Comparator.comparingLong(FetchSession::lastUsedNanos));
        unused.ifPresent(session -> sessions.remove(session.id()));
        return unused.isPresent();
    }

    /** Random, so that an id from before a restart does not match another client's session. */
    private int freeId() {
        while (true) {
            int id = ThreadLocalRandom.current().nextInt(1, Integer.MAX_VALUE);
            if (!sessions.containsKey(id)) return id;
        }
    }
}
