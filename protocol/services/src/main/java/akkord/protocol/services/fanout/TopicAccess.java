package akkord.protocol.services.fanout;

import akka.actor.typed.ActorSystem;
import akkord.protocol.quota.QuotaLedger;
import akkord.protocol.security.QuotaKind;
import akkord.protocol.services.access.DoorSecurity;
import akkord.protocol.services.access.Login;
import akkord.protocol.services.fanout.core.SharedRecord;
import java.time.Duration;
import java.util.function.Predicate;

/** Applies one client's rights and quota to a subscription. */
final class TopicAccess {

    private final ActorSystem<?> system;
    private final QuotaLedger quotas;
    private final Login login;
    private final Predicate<SharedRecord> isVisible;
    private final Runnable onReady;
    private final Runnable onClosed;
    private volatile boolean isThrottled;
    private boolean isClosed;

    /** @param isVisible throws if the client has lost its right to the whole subscription */
    TopicAccess(
            ActorSystem<?> system,
            DoorSecurity security,
            Login login,
            Predicate<SharedRecord> isVisible,
            Runnable onReady,
            Runnable onClosed) {
        this.system = system;
        this.quotas = security.quotas();
        this.login = login;
        this.isVisible = isVisible;
        this.onReady = onReady;
        this.onClosed = onClosed;
    }

    boolean isThrottled() {
        return isThrottled;
    }

    /** Checks the current rights, and counts a visible record against the quota. */
    boolean admit(SharedRecord record) {
        login.verify();
        boolean isAdmitted = isVisible.test(record);
        if (isAdmitted) count(record);
        return isAdmitted;
    }

    private void count(SharedRecord record) {
        if (!quotas.concerns(login.caller())) return;
        long pauseNanos = quotas.use(
                login.caller(),
                login.clientId(),
                QuotaKind.CONSUMER_BYTE_RATE,
                record.record().storedBytes());
        if (pauseNanos == 0) return;
        isThrottled = true;
        system.scheduler().scheduleOnce(Duration.ofNanos(pauseNanos), this::resume, system.executionContext());
    }

    /** Has the door poll again in a later task. */
    void pollAgain() {
        onReady.run();
    }

    void close() {
        if (!isClosed) onClosed.run();
        isClosed = true;
    }

    private void resume() {
        isThrottled = false;
        onReady.run();
    }
}
