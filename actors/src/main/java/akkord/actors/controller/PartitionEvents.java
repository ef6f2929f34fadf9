package akkord.actors.controller;

import akkord.protocol.event.ClusterEvents;
import akkord.protocol.metadata.PartitionImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Writes changes of leaders and in-sync replicas to the cluster log. Few changes get a line each; otherwise partitions
 * with the same change share a line that lists them.
 */
final class PartitionEvents {

    /** Up to this many changed partitions get lines of their own. */
    static final int ALONE_MAX = 200;

    /** The most partitions listed in one line, because lines are sent between nodes in messages of limited size. */
    private static final int NAMES_MAX = 100;

    private final ClusterEvents events;
    private final LongSupplier nowMillis;

    /** The partitions that this controller has seen lose their leader, and when they lost it. */
    private final Map<String, Long> leaderlessSince = new HashMap<>();

    PartitionEvents(ClusterEvents events, LongSupplier nowMillis) {
        this.events = events;
        this.nowMillis = nowMillis;
    }

    /**
     * The reason for a change.
     *
     * @param clause such as "node 1 is DOWN"
     * @param gone the node that stopped serving without handing over, or -1
     * @param silentMillis how long that node had been unreachable; 0 if unknown
     * @param lacking the node that returned without some of its records, or -1
     */
    record Cause(String clause, int gone, long silentMillis, int lacking) {
        static Cause of(String clause) {
            return new Cause(clause, -1, 0, -1);
        }
    }

    private record Change(String partition, PartitionImage before, PartitionImage after) {
        boolean isElection() {
            return after.leader() != before.leader() && after.hasLeader();
        }

        boolean isLoss() {
            return before.hasLeader() && !after.hasLeader();
        }

        boolean changesInSync() {
            return !new HashSet<>(before.inSyncReplicas()).equals(new HashSet<>(after.inSyncReplicas()));
        }

        boolean isUnclean(Cause cause) {
            // A new replica can join the in-sync replicas, end its move and take over from a running leader in one
            // change.
            boolean hasCaughtUp = before.hasLeader()
                    && before.leader() != cause.gone()
                    && before.addingReplicas().contains(after.leader());
            boolean hadAll = hasCaughtUp
                    || before.inSyncReplicas().contains(after.leader())
                    || before.eligibleLeaderReplicas().contains(after.leader());
            return isElection() && (!hadAll || after.leader() == cause.lacking());
        }
    }

    /** @param before the state the changes were applied to */
    void tell(List<PartitionChanges> changes, ControllerState before, Cause cause) {
        List<Change> all = new ArrayList<>();
        for (PartitionChanges topic : changes) {
            List<PartitionImage> former = before.existingTopic(topic.topic()).partitions();
            topic.partitions()
                    .forEach((number, after) ->
                            all.add(new Change(topic.topic() + "-" + number, former.get(number), after)));
        }
        long now = nowMillis.getAsLong();
        if (all.size() <= ALONE_MAX)
            all.forEach(
                    change -> lines(change, cause, now, true).forEach(line -> tell(line, List.of(change.partition()))));
        else together(all, cause, now);
        all.forEach(change -> remember(change, cause, now));
    }

    private void together(List<Change> all, Cause cause, long now) {
        Map<Line, List<String>> shared = new LinkedHashMap<>();
        for (Change change : all)
            for (Line line : lines(change, cause, now, false))
                shared.computeIfAbsent(line, first -> new ArrayList<>()).add(change.partition());
        shared.forEach((line, partitions) -> {
            for (int from = 0; from < partitions.size(); from += NAMES_MAX)
                tell(line, partitions.subList(from, Math.min(partitions.size(), from + NAMES_MAX)));
        });
    }

    /** The partitions known to have no leader. */
    Set<String> leaderless() {
        return Set.copyOf(leaderlessSince.keySet());
    }

    /** Forgets a deleted topic's partitions, so that a new topic of that name does not inherit their state. */
    void deleted(String topic, int partitions) {
        for (int number = 0; number < partitions; number++) leaderlessSince.remove(topic + "-" + number);
    }

    private void remember(Change change, Cause cause, long now) {
        if (change.after().hasLeader()) leaderlessSince.remove(change.partition());
        else if (change.isLoss()) leaderlessSince.put(change.partition(), now - silence(change, cause));
    }

    private static long silence(Change change, Cause cause) {
        return change.before().leader() == cause.gone() ? cause.silentMillis() : 0;
    }

    /** Describes how long the partition had no leader. */
    private String pause(Change change, Cause cause, long now) {
        if (change.before().hasLeader()) {
            if (change.before().leader() != cause.gone()) return "without a break";
            return cause.silentMillis() == 0
                    ? "after an unknown time without"
                    : "after " + cause.silentMillis() + " ms without";
        }
        Long since = leaderlessSince.get(change.partition());
        return since == null
                ? "after a time without that began before this controller"
                : "after " + (now - since) + " ms without";
    }

    /** A line without the partition's name, which goes between {@code head} and {@code tail}. */
    private record Line(String kind, String head, String tail, Map<String, String> details) {}

    /** @param withEpoch false for shared lines, where the epoch would make equal changes differ */
    private List<Line> lines(Change change, Cause cause, long now, boolean withEpoch) {
        String why = ": " + cause.clause();
        PartitionImage before = change.before();
        PartitionImage after = change.after();
        Map<String, String> leader = Map.of("leader", Integer.toString(after.leader()));
        List<Line> lines = new ArrayList<>();
        if (change.isUnclean(cause))
            lines.add(new Line(
                    "leader-elected-uncleanly",
                    "",
                    " is led by node " + after.leader()
                            + ", which may lack acknowledged records: nobody who has them is up" + why,
                    leader));
        if (change.isElection())
            lines.add(new Line(
                    "leader-elected",
                    "leader of ",
                    " is node " + after.leader() + ", was " + (before.hasLeader() ? "" + before.leader() : "nobody")
                            + (withEpoch ? ", in epoch " + after.leaderEpoch() : "") + ", " + pause(change, cause, now)
                            + why,
                    withPause(leader, change, cause, now)));
        if (change.isLoss())
            lines.add(new Line(
                    "partition-offline",
                    "",
                    " has no leader: no in-sync replica of " + after.inSyncReplicas() + " is up" + why,
                    Map.of()));
        if (change.changesInSync())
            lines.add(new Line(
                    "isr-changed",
                    "in-sync replicas of ",
                    " are " + after.inSyncReplicas() + ", were " + before.inSyncReplicas() + why,
                    Map.of(
                            "replicas-left",
                            onlyInSyncIn(before, after),
                            "replicas-joined",
                            onlyInSyncIn(after, before))));
        if (!before.replicas().containsAll(after.replicas()) && !after.balancing())
            lines.add(new Line(
                    "reassignment-began", "replicas of ", " are to be " + after.targetReplicas() + why, Map.of()));
        if (before.isBeingReassigned() && !after.isBeingReassigned())
            lines.add(new Line(
                    "reassignment-ended",
                    "the move of ",
                    " has ended with the replicas " + after.replicas(),
                    Map.of()));
        return lines;
    }

    private void tell(Line line, List<String> partitions) {
        int count = partitions.size();
        String names = String.join(", ", partitions);
        Map<String, String> details = new HashMap<>(line.details());
        details.put(count == 1 ? "partition" : "partitions", names);
        String message = count == 1
                ? line.head() + names + line.tail()
                : line.head() + "each of " + count + " partitions" + line.tail() + ": " + names;
        events.tell(line.kind(), message, details);
    }

    /** Adds the time without a leader, if there was any and it is known. */
    private Map<String, String> withPause(Map<String, String> details, Change change, Cause cause, long now) {
        long millis = change.before().hasLeader()
                ? silence(change, cause)
                : now - leaderlessSince.getOrDefault(change.partition(), now);
        Map<String, String> all = new HashMap<>(details);
        if (millis > 0) all.put("without-leader-ms", Long.toString(millis));
        return all;
    }

    private static String onlyInSyncIn(PartitionImage one, PartitionImage other) {
        return Long.toString(one.inSyncReplicas().stream()
                .filter(node -> !other.inSyncReplicas().contains(node))
                .count());
    }
}
