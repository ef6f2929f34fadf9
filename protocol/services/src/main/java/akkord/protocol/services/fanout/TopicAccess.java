package akkord.protocol.services.fanout;

import akka.actor.typed.ActorSystem;
import akkord.protocol.quota.QuotaLedger;
import akkord.protocol.security.Operation;
import akkord.protocol.security.QuotaKind;
import akkord.protocol.security.Resource;
import akkord.protocol.security.Rights;
import akkord.protocol.services.access.DoorSecurity;
import akkord.protocol.services.access.Login;
import akkord.protocol.services.fanout.core.SharedRecord;
import io.grpc.Status;
import java.time.Duration;

/** Applies one client's rights and quota to a subscription to one topic. */
final class TopicAccess {

    private final ActorSystem<?> system;
    private final QuotaLedger quotas;
    private final Login login;
    private final Rights rights;
    private final Resource topic;
    private final Runnable onReady;
    private final Runnable onClosed;
    private volatile boolean isThrottled;
    private boolean isClosed;

    TopicAccess(
            ActorSystem<?> system,
            DoorSecurity security,
            Login login,
            String topic,
            Runnable onReady,
            Runnable onClosed) {
        this.system = system;
        this.quotas = security.quotas();
        this.login = login;
        this.rights = security.authorizer().rights(login.caller(), "Subscribe");
        this.topic = Resource.topic(topic);
        this.onReady = onReady;
        this.onClosed = onClosed;
    }

    /** Throws unless the client may read the topic. Writes to the audit log. */
    void authorize() {
        if (!login.holds().getAsBoolean())
            throw Status.UNAUTHENTICATED
                    .withDescription("the credentials of this client have expired or were changed: log in again")
                    .asRuntimeException();
        rights.require(Operation.READ, topic);
    }

    boolean isThrottled() {
        return isThrottled;
    }

    /** Checks the current rights, and counts the record against the quota. */
    void admit(SharedRecord record) {
        if (!login.holds().getAsBoolean() || !rights.allows(Operation.READ, topic)) authorize();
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

    void close() {
        if (!isClosed) onClosed.run();
        isClosed = true;
    }

    private void resume() {
        isThrottled = false;
        onReady.run();
    }
}
