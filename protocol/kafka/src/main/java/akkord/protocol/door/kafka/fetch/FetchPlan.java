package akkord.protocol.door.kafka.fetch;

import akkord.protocol.door.kafka.handler.PartitionKey;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The result of looking up a fetch request's session.
 *
 * @param error the session error; unless NONE, there are no targets
 * @param session null for a full fetch without a session
 * @param incremental whether only changed partitions are returned
 */
public record FetchPlan(Errors error, @Nullable FetchSession session, boolean incremental, List<FetchTarget> targets) {

    private static final int BY_ID_FROM = 13;
    private static final int NO_SESSION = 0;
    private static final int EPOCH_NEW = 0;
    /** Closes the session. */
    public static final int EPOCH_FINAL = -1;

    int sessionId() {
        return session == null ? NO_SESSION : session.id();
    }

    static FetchPlan of(
            FetchRequestData request, short version, String principal, FetchSessions sessions, long nowNanos) {
        boolean byId = version >= BY_ID_FROM;
        int epoch = request.sessionEpoch();
        if (epoch != EPOCH_NEW && epoch != EPOCH_FINAL) return next(request, byId, principal, sessions, nowNanos);
        if (request.sessionId() != NO_SESSION)
            own(request, principal, sessions).ifPresent(old -> sessions.close(old.id()));
        List<FetchTarget> targets = targets(request);
        FetchSession session = epoch == EPOCH_NEW && !targets.isEmpty()
                ? sessions.open(principal, byId, targets, nowNanos).orElse(null)
                : null;
        return new FetchPlan(Errors.NONE, session, false, targets);
    }

    private static FetchPlan next(
            FetchRequestData request, boolean byId, String principal, FetchSessions sessions, long nowNanos) {
        FetchSession session = own(request, principal, sessions).orElse(null);
        if (session == null) return refused(Errors.FETCH_SESSION_ID_NOT_FOUND);
        if (session.isById() != byId) return refused(Errors.FETCH_SESSION_TOPIC_ID_ERROR);
        if (!session.advance(request.sessionEpoch(), request, nowNanos))
            return refused(Errors.INVALID_FETCH_SESSION_EPOCH);
        List<FetchTarget> targets = session.targets();
        if (!targets.isEmpty()) return new FetchPlan(Errors.NONE, session, true, targets);
        // No partitions are left: close the session, which the response signals by session id 0.
        sessions.close(session.id());
        return new FetchPlan(Errors.NONE, null, false, targets);
    }

    /** Finds only the principal's own session; another's would reveal the topics it reads. */
    private static Optional<FetchSession> own(FetchRequestData request, String principal, FetchSessions sessions) {
        return sessions.find(request.sessionId()).filter(session -> session.isOf(principal));
    }

    private static FetchPlan refused(Errors error) {
        return new FetchPlan(error, null, false, List.of());
    }

    /** A partition that is named twice is read once, as it was named last. */
    private static List<FetchTarget> targets(FetchRequestData request) {
        Map<PartitionKey, FetchTarget> targets = new LinkedHashMap<>();
        for (FetchTopic topic : request.topics())
            for (FetchPartition partition : topic.partitions()) {
                PartitionKey key = PartitionKey.of(topic, partition.partition());
                targets.put(key, new FetchTarget(key, partition));
            }
        return List.copyOf(targets.values());
    }
}
