package akkord.protocol.door.mqtt.cluster;

import akkord.protocol.door.mqtt.packet.Message;
import akkord.protocol.door.mqtt.packet.Reason;
import akkord.protocol.door.mqtt.session.Outcome;
import akkord.protocol.door.mqtt.state.Owner;
import akkord.protocol.door.mqtt.state.Owners;
import akkord.protocol.door.mqtt.state.Reaper;
import akkord.protocol.services.client.CallFailure;
import io.grpc.Status;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the {@link Reaper}'s tasks, one at a time for each client id. */
final class SessionUpkeep {

    private static final Logger LOG = LoggerFactory.getLogger(SessionUpkeep.class);

    /** Bounds the wills and records that wait to be written after a node with many clients has died. */
    private static final int TASKS_MAX = 1000;

    private final Reaper reaper;
    private final StateStore state;
    private final MessageLog log;
    private final Executor serial;
    private final Set<String> busy = new HashSet<>();
    private final Set<String> due = new LinkedHashSet<>();

    /** @param serial runs one task at a time; all methods must be called on it */
    SessionUpkeep(Reaper reaper, StateStore state, MessageLog log, Executor serial) {
        this.reaper = reaper;
        this.state = state;
        this.log = log;
        this.serial = serial;
    }

    boolean isIdle() {
        return busy.isEmpty();
    }

    MqttMetrics.Sessions reviewAll() {
        long sessions = 0;
        long connected = 0;
        long subscriptions = 0;
        long nowMillis = System.currentTimeMillis();
        for (Owners owners : state.sessions().from("")) {
            Owner current = owners.current();
            if (current != null) {
                sessions++;
                if (current.isOnline()) connected++;
                if (current.checkpoint() != null)
                    subscriptions += current.checkpoint().subscriptions();
            }
            if (reaper.review(owners, nowMillis) != null) review(owners.clientId());
        }
        return new MqttMetrics.Sessions(sessions, connected, subscriptions);
    }

    void review(String clientId) {
        if (!state.isLoaded() || busy.contains(clientId)) return;
        Reaper.Task task = reaper.review(state.sessions().get(clientId), System.currentTimeMillis());
        if (task == null) return;
        if (busy.size() >= TASKS_MAX) {
            due.add(clientId);
            return;
        }
        busy.add(clientId);
        run(task)
                .whenCompleteAsync(
                        (done, failure) -> {
                            busy.remove(clientId);
                            // After a failure the next sweep retries.
                            if (failure == null) review(clientId);
                            else
                                LOG.debug(
                                        "cannot update the session of {}: {}",
                                        Reason.quoted(clientId),
                                        CallFailure.of(failure).getMessage());
                            reviewDue();
                        },
                        serial);
    }

    private void reviewDue() {
        while (!due.isEmpty() && busy.size() < TASKS_MAX) {
            String next = due.iterator().next();
            due.remove(next);
            review(next);
        }
    }

    private CompletionStage<Void> run(Reaper.Task task) {
        Message will = task.will();
        if (will == null) return state.update(task.changes());
        CompletableFuture<Outcome> published = new CompletableFuture<>();
        log.publishWill(will, task.generation(), published::complete);
        return published.thenCompose(outcome -> {
            if (outcome instanceof Outcome.Unknown unknown)
                throw Status.UNAVAILABLE.withDescription(unknown.why()).asRuntimeException();
            if (outcome instanceof Outcome.Refused refused)
                LOG.warn(
                        "dropping the will of the MQTT client {}: {}",
                        Reason.quoted(will.publisher()),
                        refused.reason().text());
            return state.update(task.changes());
        });
    }
}
