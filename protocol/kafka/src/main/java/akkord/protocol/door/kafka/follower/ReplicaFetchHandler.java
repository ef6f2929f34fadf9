package akkord.protocol.door.kafka.follower;

import akkord.protocol.door.kafka.connection.Call;
import akkord.protocol.door.kafka.connection.RequestHandler;
import akkord.protocol.door.kafka.connection.RequestRow;
import akkord.protocol.door.kafka.fetch.FetchContext;
import akkord.protocol.door.kafka.fetch.FetchPlan;
import akkord.protocol.door.kafka.fetch.FetchTerms;
import akkord.protocol.door.kafka.handler.Leaders;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles follower fetches and passes consumer fetches on to their handler. A follower node uses one connection and one
 * session for all its replicas. At most one of its fetches waits; the next one ends that wait.
 */
public final class ReplicaFetchHandler implements RequestHandler<FetchRequestData> {

    private static final int REPLICA_STATE_FROM = 15;

    /** The limit on follower sessions, including stale ones of broken connections. */
    private static final int SESSIONS_MAX = 1000;

    private static final int NO_SESSION = 0;
    private static final int EPOCH_NEW = 0;

    /** How often idle followers are reported to their leaders within replica.lag.time.max.ms. */
    private static final int IDLE_REPORTS_PER_LAG = 4;

    private final FetchContext context;
    private final Leaders leaders;
    private final LeaderThrottle throttle;
    private final RequestHandler<FetchRequestData> consumers;
    private final long idleNanos;
    private final ReplicaSessions sessions = new ReplicaSessions(SESSIONS_MAX);

    public ReplicaFetchHandler(FetchContext context, Leaders leaders, RequestHandler<FetchRequestData> consumers) {
        this.context = context;
        this.leaders = leaders;
        this.throttle = new LeaderThrottle(context);
        this.consumers = consumers;
        this.idleNanos = TimeUnit.MILLISECONDS.toNanos(
                context.settings().number("replica.lag.time.max.ms") / IDLE_REPORTS_PER_LAG);
    }

    /** The request table's row for Fetch. */
    public RequestRow row() {
        return new RequestRow(ApiKeys.FETCH, 4, 18, RequestRow.Where.EVENT_LOOP, this);
    }

    public int openSessions() {
        return sessions.size();
    }

    private static int node(Call call, FetchRequestData request) {
        return call.version() >= REPLICA_STATE_FROM ? request.replicaState().replicaId() : request.replicaId();
    }

    @Override
    public void handle(Call call, FetchRequestData request) {
        if (node(call, request) < 0) {
            consumers.handle(call, request);
            return;
        }
        int epoch = request.sessionEpoch();
        if (epoch == FetchPlan.EPOCH_FINAL || epoch == EPOCH_NEW) begin(call, request);
        else continueSession(call, request);
    }

    /** Answers a session's first fetch without waiting, because the follower needs the session id from the response. */
    private void begin(Call call, FetchRequestData request) {
        if (request.sessionId() != NO_SESSION) sessions.close(request.sessionId());
        int node = node(call, request);
        long nodeEpoch = request.replicaState().replicaEpoch();
        ReplicaSession session = request.sessionEpoch() == EPOCH_NEW
                ? sessions.open(node, nodeEpoch, call.eventLoop(), System.nanoTime())
                : null;
        boolean once = session == null;
        if (session == null) session = new ReplicaSession(NO_SESSION, node, nodeEpoch, call.eventLoop());
        session.begin(request, System.nanoTime());
        FetchTerms terms = FetchTerms.of(request, Integer.MAX_VALUE);
        fetch(call, session, new FetchTerms(0, terms.bytesMin(), terms.bytesMax(), terms.isolation()));
        if (once) session.closeInItsLoop();
    }

    private void continueSession(Call call, FetchRequestData request) {
        ReplicaSession session = sessions.find(request.sessionId(), call.eventLoop());
        if (session == null) {
            refuse(call, Errors.FETCH_SESSION_ID_NOT_FOUND);
            return;
        }
        // End the waiting fetch first, so that its response contains nothing that only this request asks for.
        call.hurryEarlier();
        if (!session.advance(request, System.nanoTime())) {
            refuse(call, Errors.INVALID_FETCH_SESSION_EPOCH);
            return;
        }
        FetchTerms terms = FetchTerms.of(request, Integer.MAX_VALUE);
        ReplicaFetchRound idle = new ReplicaFetchRound(context, leaders, throttle, session, terms);
        idle.reportIdle(session.idle(System.nanoTime(), idleNanos));
        idle.reportIdle(session.missed(context.metadata().image(), System.nanoTime()));
        fetch(call, session, terms);
    }

    private static void refuse(Call call, Errors why) {
        call.answer(new FetchResponseData().setErrorCode(why.code()));
    }

    private void fetch(Call call, ReplicaSession session, FetchTerms terms) {
        new ReplicaFetch(call, session, terms, () -> new ReplicaFetchRound(context, leaders, throttle, session, terms))
                .run();
    }
}
