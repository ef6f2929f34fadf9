package akkord.protocol.services.fanout.core;

import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.services.client.LeaderEpochs;
import akkord.protocol.services.fanout.core.Ordering.Predecessor;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Chooses an inbox's next match so that no record overtakes its predecessors in other partitions. A record that waits also holds back
 * the later records of its partition.
 *
 * <p>A predecessor is committed before its successor is written, so some record is always due. If the predecessor stays unreadable, as in
 * a partition without a leader, {@link Ordering#mayOvertake} decides whether the wait ends (decision 113). A predecessor may also be lost,
 * or false. Only its partition's leader can tell that: see {@link #endFound}.
 *
 * <p>A direct record names no predecessors, so it goes as late as it can (decision 117). It waits for each other partition up to an end
 * that was found after its commit, unless that partition's next match is known to be newer: see {@link #committedAfter}.
 */
final class Merger {

    /**
     * The lowest offset of a partition that was awaited for too long.
     *
     * @param end of the log, if its leader has said that it lacks the offset; otherwise {@link Long#MAX_VALUE}
     */
    private record Overdue(long offset, long end) {}

    /** The first match of a dropped backlog, with its {@link #committedAfter}. */
    record Dropped(long offset, long afterMillis) {}

    /** With thousands of partitions, each match may have its own backlog, which is larger than the match. */
    private static final long BACKLOG_BYTES = 136;

    private static final int UNCOUNTED_BACKLOGS = 256;

    private final HeldBytes held;
    private final Ordering ordering;
    private final Function<TopicIdPartition, @Nullable Long> heads;
    private final Function<TopicIdPartition, LeaderEpochs> epochs;

    private final Predicate<TopicIdPartition> isPassed;
    private final Predicate<TopicIdPartition> isOffline;

    /** The inboxes that have backlogs. */
    private final Set<Inbox> merging = new LinkedHashSet<>();

    /** An entry also stands for all later offsets, until the head passes it or the leader changes. */
    private final Map<TopicIdPartition, Overdue> overdue = new HashMap<>();

    /**
     * @param heads gives null for a partition that is not read
     * @param isPassed whether a lane has stood at an open transaction for so long that no record waits for it
     * @param isOffline whether a partition has had no leader for so long
     */
    Merger(
            HeldBytes held,
            Ordering ordering,
            Function<TopicIdPartition, @Nullable Long> heads,
            Function<TopicIdPartition, LeaderEpochs> epochs,
            Predicate<TopicIdPartition> isPassed,
            Predicate<TopicIdPartition> isOffline) {
        this.held = held;
        this.isOffline = isOffline;
        this.isPassed = isPassed;
        this.ordering = ordering;
        this.heads = heads;
        this.epochs = epochs;
    }

    /** Removes the next match that is due. Null if there is none. */
    @Nullable
    Match take(Inbox inbox) {
        Match first = inbox.matches == null ? null : inbox.matches.element();
        if (inbox.backlogs == null
                && (first == null
                        || !inbox.needsMerge
                        || (first.record().predecessors.isEmpty()
                                && !first.record().isDirect()))) return inbox.takeMatch();
        Map<TopicIdPartition, Backlog> backlogs = sort(inbox);
        TopicIdPartition due = duePartition(inbox);
        if (due == null) return null;
        // Reinserting the backlog lets the partitions take turns.
        Backlog backlog = Objects.requireNonNull(backlogs.remove(due));
        Match match = backlog.remove();
        if (!backlog.matches.isEmpty()) backlogs.put(due, backlog);
        else count(backlogs.size() + 1, backlogs.size());
        if (backlogs.isEmpty()) forget(inbox);
        return match;
    }

    /** Whether the node has read all predecessors, so that an inbox at the heads has got them before this record. */
    boolean followsPredecessors(SharedRecord record) {
        for (Predecessor each : record.predecessors) if (!isRead(each.partition(), each.offset())) return false;
        return !record.isDirect();
    }

    /** Call before the backlogs are dropped. A direct record then becomes due even if the partitions' first matches never fit in memory together. */
    void noteDropped(Inbox inbox) {
        sort(inbox).forEach((lane, backlog) -> {
            long millis = committedAfter(inbox, lane);
            if (millis > Long.MIN_VALUE)
                inbox.dropped = SmallMaps.with(
                        inbox.dropped, lane, new Dropped(backlog.first().offset(), millis));
        });
    }

    /** Removes all matches, those of each partition in their order. */
    void takeAll(Inbox inbox, Consumer<Match> action) {
        for (Backlog backlog : backlogs(inbox).values()) backlog.matches.forEach(action);
        forget(inbox);
        for (Match match = inbox.takeMatch(); match != null; match = inbox.takeMatch()) action.accept(match);
    }

    /** Finds the idle inboxes that have a match that is due now. */
    void findDue(Consumer<Inbox> action) {
        for (Inbox inbox : merging) if (inbox.isIdle && duePartition(inbox) != null) action.accept(inbox);
    }

    /** Finds the predecessors that have stayed unread for this many checks, and the backlogs that are blocked. */
    void check(int checksMax) {
        overdue.entrySet()
                .removeIf(each -> isRead(each.getKey(), each.getValue().offset) || !ordering.willBeRead(each.getKey()));
        for (Inbox inbox : merging)
            for (Map.Entry<TopicIdPartition, Backlog> each : backlogs(inbox).entrySet()) {
                Predecessor missing = missing(inbox, each.getValue());
                inbox.setBlocked(each.getKey(), missing != null && staysUnreadable(inbox, missing));
                if (missing == null || isRead(missing.partition(), missing.offset()) || isOverdue(missing)) continue;
                if (++each.getValue().stuckChecks >= checksMax)
                    overdue.put(missing.partition(), new Overdue(missing.offset(), Long.MAX_VALUE));
            }
    }

    /** The overdue predecessors whose leaders have yet to tell whether they exist. */
    List<Predecessor> unconfirmed() {
        return overdue.entrySet().stream()
                .filter(each -> each.getValue().end == Long.MAX_VALUE)
                .map(each -> new Predecessor(each.getKey(), each.getValue().offset))
                .toList();
    }

    /** If the log lacks the predecessor, its successors wait only for the records below the end. */
    void endFound(Predecessor asked, long end) {
        if (end <= asked.offset())
            overdue.replace(
                    asked.partition(), new Overdue(asked.offset(), Long.MAX_VALUE), new Overdue(asked.offset(), end));
    }

    void leaderChanged(TopicIdPartition lane) {
        overdue.remove(lane);
        overdue.remove(PartitionLanes.other(lane));
    }

    private Map<TopicIdPartition, Backlog> sort(Inbox inbox) {
        Map<TopicIdPartition, Backlog> backlogs = inbox.backlogs == null ? new LinkedHashMap<>(4) : inbox.backlogs;
        inbox.backlogs = backlogs;
        merging.add(inbox);
        int before = backlogs.size();
        for (Match match = inbox.takeMatch(); match != null; match = inbox.takeMatch()) {
            Backlog backlog = backlogs.computeIfAbsent(match.record().partition(), first -> new Backlog());
            backlog.matches.add(match);
            backlog.bytes += match.record().weight();
        }
        count(before, backlogs.size());
        return backlogs;
    }

    private void count(int backlogsBefore, int backlogsNow) {
        int added = Math.max(UNCOUNTED_BACKLOGS, backlogsNow) - Math.max(UNCOUNTED_BACKLOGS, backlogsBefore);
        if (added != 0) held.add(BACKLOG_BYTES * added);
    }

    private @Nullable TopicIdPartition duePartition(Inbox inbox) {
        for (Map.Entry<TopicIdPartition, Backlog> each : backlogs(inbox).entrySet())
            if (!each.getValue().first().awaitsEnds() && missing(inbox, each.getValue()) == null) return each.getKey();
        return oldestInCycle(inbox);
    }

    /**
     * Finds records that wait for each other, and returns the partition of the oldest. That record names a lost predecessor, whose offset a
     * newer record has taken.
     */
    private @Nullable TopicIdPartition oldestInCycle(Inbox inbox) {
        if (backlogs(inbox).size() < 2) return null;
        List<Backlog> path = new ArrayList<>();
        Backlog next = backlogs(inbox).values().iterator().next();
        while (next != null && !path.contains(next)) {
            if (next.first().awaitsEnds()) return null;
            path.add(next);
            Predecessor missing = missing(inbox, next);
            // Another thread may have changed the ordering's answer since the caller asked.
            if (missing == null) return next.first().partition();
            next = inbox.backlog(missing.partition());
        }
        if (next == null) return null;
        return Collections.min(
                        path.subList(path.indexOf(next), path.size()),
                        Comparator.comparingLong(each -> each.first().record().timestampMillis()))
                .first()
                .partition();
    }

    /** Returns the lane and offset for which the backlog's first record waits. */
    private @Nullable Predecessor missing(Inbox inbox, Backlog backlog) {
        SharedRecord first = backlog.first();
        Predecessor named = missingPredecessor(inbox, first);
        if (named != null || !first.isDirect()) return named;
        TopicIdPartition own = PartitionLanes.partition(first.partition());
        return firstMissing(
                inbox,
                first,
                first.ends(),
                lane -> !PartitionLanes.partition(lane).equals(own) && committedAfter(inbox, lane) < millis(first));
    }

    private @Nullable Predecessor missingPredecessor(Inbox inbox, SharedRecord record) {
        return record.predecessors.isEmpty() ? null : firstMissing(inbox, record, record.predecessors, lane -> true);
    }

    private @Nullable Predecessor firstMissing(
            Inbox inbox, SharedRecord record, List<Predecessor> awaited, Predicate<TopicIdPartition> mayBeOlder) {
        for (Predecessor each : awaited) {
            if (each.partition().equals(record.partition())) continue;
            Predecessor inOwnLane = locate(each, each.partition());
            if (mustWait(inbox, record, inOwnLane) && mayBeOlder.test(each.partition())) return inOwnLane;
            TopicIdPartition other = PartitionLanes.other(each.partition());
            if (other.equals(record.partition()) || heads.apply(other) == null) continue;
            Predecessor inOtherLane = locate(each, other);
            if (mustWait(inbox, record, inOtherLane) && mayBeOlder.test(other)) return inOtherLane;
        }
        return null;
    }

    /**
     * Returns the timestamp of the direct record that is the lane's next match, or for which that match waits through its predecessors. The
     * lane's matches were committed after that time. {@link Long#MIN_VALUE} if there is no such record.
     */
    private long committedAfter(Inbox inbox, TopicIdPartition start) {
        TopicIdPartition lane = start;
        // A longer path is a cycle.
        for (int steps = 0; steps <= backlogs(inbox).size(); steps++) {
            Backlog backlog = inbox.backlog(lane);
            if (backlog == null) {
                Dropped first = inbox.dropped.get(lane);
                return first != null && Objects.equals(inbox.offset(lane), first.offset)
                        ? first.afterMillis
                        : Long.MIN_VALUE;
            }
            Predecessor missing = missingPredecessor(inbox, backlog.first());
            if (missing == null) return backlog.first().isDirect() ? millis(backlog.first()) : Long.MIN_VALUE;
            lane = missing.partition();
        }
        return Long.MIN_VALUE;
    }

    private static long millis(SharedRecord direct) {
        return Math.max(0, direct.record().timestampMillis());
    }

    /** Lowers the predecessor's offset to the end of its epoch or of its log, if the node knows them. */
    private Predecessor locate(Predecessor named, TopicIdPartition lane) {
        long offset = named.offsetIn(epochs.apply(lane));
        Overdue late = overdue.get(lane);
        return new Predecessor(lane, late != null && offset >= late.offset ? Math.min(offset, late.end - 1) : offset);
    }

    private boolean mustWait(Inbox inbox, SharedRecord record, Predecessor predecessor) {
        TopicIdPartition lane = predecessor.partition();
        Long head = heads.apply(lane);
        long next = nextOffset(inbox, lane, head == null ? 0 : head);
        if (next > predecessor.offset()) return false;
        if (head == null ? !ordering.willBeRead(lane) : next >= head && isPassed.test(lane)) return false;
        return !staysUnreadable(inbox, predecessor) || !ordering.mayOvertake(record, lane);
    }

    private static long nextOffset(Inbox inbox, TopicIdPartition lane, long head) {
        Backlog backlog = inbox.backlog(lane);
        if (backlog != null) return backlog.first().offset();
        Long own = inbox.offset(lane);
        if (own == null) return head;

        // An inbox at the end of an epoch has not read the next leader's records, which may begin at any offset.
        return own == Long.MAX_VALUE ? 0 : own;
    }

    private boolean staysUnreadable(Inbox inbox, Predecessor predecessor) {
        TopicIdPartition lane = predecessor.partition();
        return inbox.blocked.contains(lane)
                || (inbox.backlog(lane) == null && isOffline.test(lane))
                || (isOverdue(predecessor) && !isRead(lane, predecessor.offset()));
    }

    private boolean isOverdue(Predecessor predecessor) {
        Overdue late = overdue.get(predecessor.partition());
        return late != null && predecessor.offset() >= late.offset;
    }

    private boolean isRead(TopicIdPartition partition, long offset) {
        Long head = heads.apply(partition);
        return head != null && head > offset;
    }

    private void forget(Inbox inbox) {
        count(backlogs(inbox).size(), 0);
        inbox.backlogs = null;
        merging.remove(inbox);
    }

    private static Map<TopicIdPartition, Backlog> backlogs(Inbox inbox) {
        return inbox.backlogs == null ? Map.of() : inbox.backlogs;
    }
}
