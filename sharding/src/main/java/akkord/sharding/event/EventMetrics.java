package akkord.sharding.event;

import akkord.protocol.event.ClusterEvent;
import akkord.protocol.metrics.Durations;
import akkord.protocol.metrics.Family;
import akkord.protocol.metrics.Metric;
import akkord.protocol.metrics.Metric.Kind;
import akkord.protocol.metrics.Reporter;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Counts only this node's own events, so that the sum over all nodes counts each election and rebalance once.
 * Thread-safe.
 */
final class EventMetrics implements Reporter {

    /** The limit of tracked groups. The least recently rebalanced group is evicted. */
    private static final int GROUPS_MAX = 1000;

    private final Map<String, Long> kinds = new HashMap<>();
    private final Map<String, Rebalances> groups = new LinkedHashMap<>();
    private final Durations withoutLeader = new Durations();
    private final Durations rebalances = new Durations();
    private final Durations pauses = new Durations();
    private long elections;
    private long uncleanElections;
    private long shrinks;
    private long expansions;

    private record Rebalances(List<String> labels, long count, long lastPauseMillis) {}

    synchronized void count(ClusterEvent event) {
        kinds.merge(event.kind(), 1L, Long::sum);
        Map<String, String> details = event.details();
        switch (event.kind()) {
            case "leader-elected" -> {
                elections += partitions(details);
                if (details.containsKey("without-leader-ms"))
                    withoutLeader.record(nanos(details, "without-leader-ms"), partitions(details));
            }
            case "leader-elected-uncleanly" -> uncleanElections += partitions(details);
            case "isr-changed" -> {
                if (number(details, "replicas-left") > 0) shrinks += partitions(details);
                if (number(details, "replicas-joined") > 0) expansions += partitions(details);
            }
            case "group-rebalance-finished" -> rebalanced(details);
            default -> {}
        }
    }

    private void rebalanced(Map<String, String> details) {
        rebalances.record(nanos(details, "took-ms"), 1);
        pauses.record(nanos(details, "longest-pause-ms"), 1);
        String group = details.getOrDefault("group", "");
        Rebalances before = groups.remove(group);
        long count = before == null ? 1 : before.count() + 1;
        groups.put(group, new Rebalances(List.of(group), count, number(details, "longest-pause-ms")));
        if (groups.size() > GROUPS_MAX) groups.remove(groups.keySet().iterator().next());
    }

    /** Counts the comma-separated partitions of an event. */
    private static int partitions(Map<String, String> details) {
        return 1
                + (int) details.getOrDefault("partitions", "")
                        .chars()
                        .filter(c -> c == ',')
                        .count();
    }

    private static long number(Map<String, String> details, String key) {
        return Long.parseLong(details.getOrDefault(key, "0"));
    }

    private static long nanos(Map<String, String> details, String millis) {
        return TimeUnit.MILLISECONDS.toNanos(number(details, millis));
    }

    @Override
    public synchronized List<Family> report() {
        List<Rebalances> ofGroups = List.copyOf(groups.values());
        return List.of(
                Metric.of(
                                Kind.COUNTER,
                                "kafka.controller:type=ControllerStats,name=UncleanLeaderElectionsPerSec",
                                "Elections of a leader that may lack acknowledged records.")
                        .is((double) uncleanElections),
                Metric.of(
                                Kind.COUNTER,
                                "kafka.server:type=ReplicaManager,name=IsrShrinksPerSec",
                                "Times that a partition has lost in-sync replicas.")
                        .is((double) shrinks),
                Metric.of(
                                Kind.COUNTER,
                                "kafka.server:type=ReplicaManager,name=IsrExpandsPerSec",
                                "Times that a partition has gained in-sync replicas.")
                        .is((double) expansions),
                Metric.named(Kind.COUNTER, "akkord_partition_elections_total", "Changes of a partition's leader.")
                        .is((double) elections),
                Metric.named(
                                Kind.DURATIONS,
                                "akkord_partition_without_leader_ms",
                                "From the last sign of a lost leader to the election of the next.")
                        .timed(Map.of(List.of(), withoutLeader)),
                Metric.named(Kind.DURATIONS, "akkord_rebalance_time_ms", "From the start of a rebalance to its end.")
                        .timed(Map.of(List.of(), rebalances)),
                Metric.named(
                                Kind.DURATIONS,
                                "akkord_rebalance_pause_ms",
                                "The longest time in a rebalance for which a partition had no reader.")
                        .timed(Map.of(List.of(), pauses)),
                Metric.named(
                                Kind.COUNTER,
                                "akkord_consumergroup_rebalances_total",
                                "Rebalances that have ended.",
                                "consumergroup")
                        .over(ofGroups, Rebalances::labels, Rebalances::count),
                Metric.named(
                                Kind.DECIMAL,
                                "akkord_consumergroup_last_pause_seconds",
                                "The longest pause in the latest rebalance.",
                                "consumergroup")
                        .over(ofGroups, Rebalances::labels, group -> group.lastPauseMillis() / 1e3),
                Metric.named(Kind.COUNTER, "akkord_cluster_events_total", "Lines of this node's cluster log.", "kind")
                        .over(
                                List.copyOf(Map.copyOf(kinds).entrySet()),
                                kind -> List.of(kind.getKey()),
                                Map.Entry::getValue));
    }
}
