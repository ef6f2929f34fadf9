package akkord.protocol.services.security;

import akkord.protocol.security.authorization.AuditEvent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Audit events that wait to be written. Equal events are counted instead of repeated, except changes, whose order matters. Each kind of
 * event has its own limit, so a flood of failed logins displaces no change. Any thread.
 */
final class AuditBuffer {
    /** @param millis the time of the first of {@code count} equal events */
    record Counted(AuditEvent event, long millis, long count) {}

    private final long bytesPerKindMax;
    private final Map<Object, Counted> waiting = new LinkedHashMap<>();
    private final Map<String, Long> bytesByKind = new HashMap<>();

    AuditBuffer(long bytesPerKindMax) {
        this.bytesPerKindMax = bytesPerKindMax;
    }

    /** Returns false if the event did not fit. An event {@code dropped} then counts it. */
    synchronized boolean add(AuditEvent event, long nowMillis) {
        boolean fits = waiting.containsKey(event) || bytesByKind.getOrDefault(event.event(), 0L) < bytesPerKindMax;
        AuditEvent kept = fits ? event : new AuditEvent("dropped", "", "", "", event.event());
        Object key = kept.event().startsWith("change") ? new Object() : kept;
        Counted before = waiting.get(key);
        if (before == null) bytesByKind.merge(kept.event(), kept.estimatedBytes(), Long::sum);
        waiting.put(
                key,
                before == null
                        ? new Counted(kept, nowMillis, 1)
                        : new Counted(kept, before.millis(), before.count() + 1));
        return fits;
    }

    /** Removes the oldest events, until they have about so many bytes. */
    synchronized List<Counted> take(long bytesMax) {
        List<Counted> taken = new ArrayList<>();
        long bytes = 0;
        for (Iterator<Counted> all = waiting.values().iterator(); all.hasNext() && bytes < bytesMax; all.remove()) {
            Counted next = all.next();
            taken.add(next);
            bytes += next.event().estimatedBytes();
            bytesByKind.merge(next.event().event(), -next.event().estimatedBytes(), Long::sum);
        }
        return taken;
    }
}
