package akkord.actors.transaction.core;

import akkord.actors.transaction.core.TransactionEffect.SendMarkers;
import akkord.actors.transaction.core.TransactionEffect.Tell;
import akkord.actors.transaction.core.TransactionEvent.Completed;
import akkord.actors.transaction.core.TransactionLimits.MarkerPace;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.time.Backoff;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Sends a transaction's end marker to all participants, and retries until all have acknowledged it. */
final class MarkerDelivery {

    private static final long NEVER = Long.MAX_VALUE;

    private final String transactionalId;
    private final TransactionOutbox out;
    private final JoinedParticipants participants;
    private final MarkerPace pace;
    private final Set<TopicIdPartition> partitions = new LinkedHashSet<>();
    private final Set<String> groups = new LinkedHashSet<>();
    private long againAtMillis = NEVER;
    private long pauseMillis;
    private long beganAtMillis;
    private boolean hangReported;

    MarkerDelivery(String transactionalId, TransactionOutbox out, JoinedParticipants participants, MarkerPace pace) {
        this.transactionalId = transactionalId;
        this.out = out;
        this.participants = participants;
        this.pace = pace;
    }

    /** Starts the delivery. It completes at once if none of the persisted participants has actually joined. */
    void begin(long now) {
        if (!out.state().isEnding()) return;
        partitions.addAll(participants.partitions());
        groups.addAll(participants.groups());
        pauseMillis = pace.retryMinMillis();
        beganAtMillis = now;
        hangReported = false;
        if (partitions.isEmpty() && groups.isEmpty()) complete(now);
        else send(now);
    }

    /** Sends the marker to the participants that have not acknowledged it. */
    void send(long now) {
        if (!out.state().isEnding()) return;
        againAtMillis = now + pace.answerMillis();
        out.add(new SendMarkers(out.state().marker(), List.copyOf(partitions), List.copyOf(groups)));
    }

    /** @param why the error of another participant; null if there is none */
    void answered(
            int transaction,
            Collection<TopicIdPartition> knowingPartitions,
            Collection<String> knowingGroups,
            @Nullable Refusal why,
            long now) {
        if (!out.state().isEnding() || transaction != out.state().number()) return;
        knowingPartitions.forEach(partitions::remove);
        knowingGroups.forEach(groups::remove);
        if (partitions.isEmpty() && groups.isEmpty()) complete(now);
        else if (why != null) sendSoon(why, now);
    }

    private void complete(long now) {
        againAtMillis = NEVER;
        out.emitWithNext(new Completed(now));
        if (hangReported) report("transaction-ended", "has ended after all", Map.of());
    }

    private void sendSoon(Refusal why, long now) {
        if (now + pauseMillis < againAtMillis) {
            againAtMillis = now + pauseMillis;
            pauseMillis = new Backoff(pace.retryMinMillis(), pace.retryMaxMillis()).after(pauseMillis);
        }
        if (hangReported || now - beganAtMillis < pace.hangsMillis()) return;
        hangReported = true;
        report("transaction-hangs", "cannot be ended everywhere: " + why.message(), Map.of("why", why.toString()));
    }

    private void report(String kind, String what, Map<String, String> details) {
        Map<String, String> all = new HashMap<>(details);
        all.put("transactionalId", transactionalId);
        out.add(new Tell(kind, "a transaction of transactional id " + transactionalId + " " + what, all));
    }

    void timePassed(long now) {
        if (now >= againAtMillis) send(now);
    }

    long nextDeadlineMillis() {
        return againAtMillis;
    }
}
