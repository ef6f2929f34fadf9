package akkord.actors.group.core.consumer;

/** A member's session timeout, which is shortened when its connection closes. Not persisted. */
public final class Session {

    private static final long NOT_CLOSED = -1;

    private long heardMillis;
    private long endsMillis;
    private long closedMillis = NOT_CLOSED;

    /** Restarts the session, and cancels the effect of a closed connection. */
    public void heard(long nowMillis, long forMillis) {
        heardMillis = nowMillis;
        endsMillis = nowMillis + forMillis;
        closedMillis = NOT_CLOSED;
    }

    /** Records when the member left. */
    public void left(long nowMillis) {
        heardMillis = Math.max(heardMillis, nowMillis);
    }

    /** Shortens the session to a grace period because the client has closed its connection. Never extends it. */
    public void connectionClosed(long nowMillis, long graceMillis) {
        if (graceMillis >= endsMillis - nowMillis) return;
        endsMillis = nowMillis + graceMillis;
        closedMillis = nowMillis;
    }

    public long heardMillis() {
        return heardMillis;
    }

    public long endsMillis() {
        return endsMillis;
    }

    public boolean isOver(long nowMillis) {
        return endsMillis <= nowMillis;
    }

    /** Why the session expired, for the log. */
    public String silence(long nowMillis) {
        return closedMillis == NOT_CLOSED
                ? "was not heard of for " + (nowMillis - heardMillis) + " ms"
                : "was not heard of for " + (nowMillis - closedMillis) + " ms after its connection was closed";
    }
}
