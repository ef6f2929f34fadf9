package akkord.sharding.failover;

import java.time.Duration;
import java.util.Optional;

/**
 * Judges another node by the connection held to it and by its heartbeat responses. No clock, no I/O.
 * <ul>
 * <li>GONE: the connection was closed and a reconnect is refused, so the process has ended.
 * <li>SILENT: no response within the grace period, so the node is frozen or cut off.
 * <li>FINE: the node responds again.
 * </ul>
 */
final class PeerEvidence {

    enum Verdict {
        FINE,
        GONE,
        SILENT
    }

    private final long graceMillis;
    private final long pauseMillis;
    private final long reconnectMillis;
    private boolean connectedBefore;
    private long connectedMillis;
    private Verdict verdict = Verdict.FINE;
    private long answeredMillis;
    private long tickedMillis;

    /**
     * @param grace how long responses may be missing
     * @param reconnectInterval the closing of a connection younger than this is no evidence
     * @param tickInterval how often {@link #ticked} is called; a longer gap means that this node was paused
     */
    PeerEvidence(Duration grace, Duration tickInterval, Duration reconnectInterval, long nowMillis) {
        this.reconnectMillis = reconnectInterval.toMillis();
        this.graceMillis = grace.toMillis();
        this.pauseMillis = tickInterval.toMillis() + grace.toMillis() / 2;
        this.answeredMillis = nowMillis;
        this.tickedMillis = nowMillis;
    }

    /** Like the other event methods, returns the verdict if it has changed. */
    Optional<Verdict> connected(long nowMillis) {
        connectedBefore = true;
        connectedMillis = nowMillis;
        return Optional.empty();
    }

    /**
     * Whether to reconnect immediately, to see if the connection is refused. False after a short-lived connection, so
     * that a peer that accepts and closes at once causes no busy loop.
     */
    boolean mayHaveGone(long closedMillis) {
        return closedMillis - connectedMillis >= reconnectMillis;
    }

    /** A refusal counts only after an earlier connection, because a starting node refuses until it listens. */
    Optional<Verdict> refused() {
        return connectedBefore && verdict != Verdict.GONE ? changed(Verdict.GONE) : Optional.empty();
    }

    Optional<Verdict> answered(long nowMillis) {
        answeredMillis = nowMillis;
        return verdict == Verdict.FINE ? Optional.empty() : changed(Verdict.FINE);
    }

    Optional<Verdict> ticked(long nowMillis) {
        // after a pause of this node, missing responses say nothing about the peer
        if (nowMillis - tickedMillis > pauseMillis) answeredMillis = nowMillis;
        tickedMillis = nowMillis;
        boolean silent = nowMillis - answeredMillis > graceMillis;
        return silent && verdict == Verdict.FINE ? changed(Verdict.SILENT) : Optional.empty();
    }

    private Optional<Verdict> changed(Verdict now) {
        verdict = now;
        return Optional.of(now);
    }
}
