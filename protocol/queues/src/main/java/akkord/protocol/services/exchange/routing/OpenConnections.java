package akkord.protocol.services.exchange.routing;

import akka.actor.typed.DispatcherSelector;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.services.exchange.Alarm;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The connections of this node that have a virtual host open. Tells them when the node is short of memory or disk space. Any thread. */
final class OpenConnections {

    private final ExchangeContext context;
    private final ExchangeSettings settings;

    // Guarded by this.
    private final Map<String, Set<HostSession>> byHost = new HashMap<>();
    private boolean isChecking;

    /** Written only by the one check in progress. */
    private volatile @Nullable Alarm alarm;

    OpenConnections(ExchangeContext context, ExchangeSettings settings) {
        this.context = context;
        this.settings = settings;
    }

    synchronized void add(HostSession session) {
        byHost.computeIfAbsent(session.name(), first -> new LinkedHashSet<>()).add(session);
        if (!isChecking) checkLater();
        isChecking = true;
    }

    synchronized void remove(HostSession session) {
        byHost.computeIfPresent(
                session.name(), (host, sessions) -> sessions.remove(session) && sessions.isEmpty() ? null : sessions);
    }

    synchronized List<HostSession> all() {
        return byHost.values().stream().flatMap(Set::stream).toList();
    }

    void closeUnless(Predicate<String> hostExists) {
        List<HostSession> orphans = new ArrayList<>();
        synchronized (this) {
            byHost.entrySet().removeIf(host -> !hostExists.test(host.getKey()) && orphans.addAll(host.getValue()));
        }
        orphans.forEach(
                session -> session.connection().forceClose("the virtual host '" + session.name() + "' was deleted"));
    }

    private void checkLater() {
        context.system()
                .scheduler()
                .scheduleOnce(
                        settings.alarmInterval(),
                        this::check,
                        context.system().dispatchers().lookup(DispatcherSelector.fromConfig("akkord.door-dispatcher")));
    }

    private void check() {
        try {
            alarm = isLowOnDisk() ? Alarm.DISK : isLowOnMemory() ? Alarm.MEMORY : null;
            for (HostSession session : all()) session.setAlarm(alarm);
        } finally {
            synchronized (this) {
                isChecking = !byHost.isEmpty();
                if (isChecking) checkLater();
            }
        }
    }

    /** The alarm ends only when an eighth of the memory is free again, so that it does not flap. */
    private boolean isLowOnMemory() {
        MemoryBudget memory = context.memory();
        long freeBytesMin = alarm == Alarm.MEMORY ? memory.limits().max(Pool.IN_FLIGHT) / 8 : 1;
        return memory.available(Pool.IN_FLIGHT) < freeBytesMin;
    }

    private boolean isLowOnDisk() {
        return context.folders().all().stream()
                .anyMatch(folder -> folder.failure() == null
                        && folder.path().toFile().getUsableSpace() < settings.diskFreeBytesMin());
    }
}
