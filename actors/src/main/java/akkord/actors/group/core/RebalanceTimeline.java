package akkord.actors.group.core;

import akkord.protocol.domain.TopicPartition;
import akkord.protocol.group.ConsumerBytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Reports a rebalance to the cluster log: its reasons, the moved partitions, its duration and the longest pause. A
 * partition is paused from its revocation, or its owner's last request, until its next owner receives the assignment.
 */
final class RebalanceTimeline {

    private static final int MOVES_TOLD_MAX = 20;
    private static final int REASONS_TOLD_MAX = 5;

    /** The maximum number of paused partitions tracked after a rebalance. They may belong to deleted topics. */
    private static final int PAUSED_MAX = 10_000;

    private final String group;
    private final String name;
    private final Outbox out;
    private final List<String> reasons = new ArrayList<>();
    private final Map<TopicPartition, String> owners = new HashMap<>();
    private final Map<TopicPartition, Long> pausedSince = new HashMap<>();
    private final Map<String, List<TopicPartition>> moves = new LinkedHashMap<>();
    private boolean running;
    private long beganMillis;
    private long longestPauseMillis;
    private int reasonsUntold;

    RebalanceTimeline(String group, Outbox out) {
        this.group = group;
        this.name = LogText.of(group);
        this.out = out;
    }

    /** Starts a rebalance, or adds a reason to the running one. */
    void begin(String reason, long nowMillis) {
        if (running) {
            if (reasons.contains(reason)) return;
            if (reasons.size() < REASONS_TOLD_MAX) reasons.add(reason);
            else reasonsUntold++;
            return;
        }
        running = true;
        beganMillis = nowMillis;
        longestPauseMillis = 0;
        reasonsUntold = 0;
        moves.clear();
        reasons.clear();
        reasons.add(reason);
        out.tell(
                "group-rebalance-started",
                "group " + name + " rebalances: " + reason,
                Map.of("group", group, "reason", reason));
    }

    /** Pauses the member's assigned partitions that its subscription no longer reports as owned. */
    void givesUp(Member member, byte[] subscription, long nowMillis) {
        List<TopicPartition> held = ConsumerBytes.owned(subscription);
        for (TopicPartition partition : ConsumerBytes.assigned(member.assignment()))
            if (!held.contains(partition)) pausedSince.putIfAbsent(partition, nowMillis);
    }

    void gone(Member member) {
        paused(ConsumerBytes.assigned(member.assignment()), member.heardMillis());
    }

    /** Records that these partitions have no reader since {@code sinceMillis}. */
    void paused(Collection<TopicPartition> partitions, long sinceMillis) {
        for (TopicPartition partition : partitions) pausedSince.putIfAbsent(partition, sinceMillis);
    }

    /** Records the leader's assignment. {@link #given} later records each member's receipt of it. */
    void assigned(Roster roster) {
        Map<TopicPartition, String> now = new HashMap<>();
        for (Member member : roster.all())
            for (TopicPartition partition : ConsumerBytes.assigned(member.assignment()))
                now.put(partition, member.name());
        owned(now);
    }

    /** @param now the new owner of each partition */
    void owned(Map<TopicPartition, String> now) {
        now.forEach((partition, owner) -> {
            String former = owners.getOrDefault(partition, "nobody");
            if (!former.equals(owner))
                moves.computeIfAbsent(former + " to " + owner, way -> new ArrayList<>())
                        .add(partition);
        });
        owners.forEach((partition, owner) -> {
            if (!now.containsKey(partition))
                moves.computeIfAbsent(owner + " to nobody", way -> new ArrayList<>())
                        .add(partition);
        });
        owners.clear();
        owners.putAll(now);
    }

    /** Restores the owners after a restart of the coordinator, without reporting moves. */
    void recovered(Roster roster) {
        assigned(roster);
        moves.clear();
    }

    /** See {@link #recovered(Roster)}. */
    void recovered(Map<TopicPartition, String> known) {
        owned(known);
        moves.clear();
    }

    void given(Member member, long nowMillis) {
        given(ConsumerBytes.assigned(member.assignment()), nowMillis);
    }

    /** Ends the pause of partitions whose owner has received its assignment. */
    void given(Collection<TopicPartition> partitions, long nowMillis) {
        for (TopicPartition partition : partitions) {
            Long since = pausedSince.remove(partition);
            if (since != null) longestPauseMillis = Math.max(longestPauseMillis, nowMillis - since);
        }
    }

    void end(int generation, int members, long nowMillis) {
        if (!running) return;
        running = false;
        if (members == 0) owners.clear();
        if (members == 0 || pausedSince.size() > PAUSED_MAX) pausedSince.clear();
        long tookMillis = nowMillis - beganMillis;
        int moved = moves.values().stream().mapToInt(List::size).sum();
        Map<String, String> details = new TreeMap<>();
        details.put("group", group);
        details.put("generation", Integer.toString(generation));
        details.put("members", Integer.toString(members));
        details.put("took-ms", Long.toString(tookMillis));
        details.put("partitions-moved", Integer.toString(moved));
        details.put("longest-pause-ms", Long.toString(longestPauseMillis));
        details.put("reason", reasonsTold());
        if (!moves.isEmpty()) details.put("moves", movesTold());
        out.tell(
                "group-rebalance-finished",
                "group " + name + " is in generation " + generation + " with "
                        + (members == 1 ? "1 member" : members + " members") + " after "
                        + tookMillis + " ms, longest pause " + longestPauseMillis + " ms, " + moved
                        + " partitions moved" + (moves.isEmpty() ? "" : ": " + movesTold()),
                details);
    }

    private String reasonsTold() {
        return String.join("; ", reasons) + (reasonsUntold == 0 ? "" : "; and " + reasonsUntold + " more");
    }

    private String movesTold() {
        StringBuilder told = new StringBuilder();
        int left = MOVES_TOLD_MAX;
        for (Map.Entry<String, List<TopicPartition>> way : moves.entrySet()) {
            List<String> names = way.getValue().stream()
                    .map(TopicPartition::toString)
                    .sorted()
                    .limit(left)
                    .toList();
            if (names.isEmpty()) return told + ", ...";
            left -= names.size();
            if (!told.isEmpty()) told.append(", ");
            told.append(String.join(" ", names));
            if (names.size() < way.getValue().size()) told.append(" ...");
            told.append(" from ").append(way.getKey());
        }
        return told.toString();
    }
}
