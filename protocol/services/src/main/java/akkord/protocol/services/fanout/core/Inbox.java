package akkord.protocol.services.fanout.core;

import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.services.client.EpochOffset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One subscriber's state in a {@link Dispatcher}. Collections exist only while they have elements, because a node may have tens of
 * thousands of idle subscribers.
 */
public final class Inbox {

    /** @param filters a list of one, which is shared by all matches of only this filter */
    record Registration(Inbox inbox, List<String> filters) {
        String filter() {
            return filters.get(0);
        }
    }

    /** Offsets are reported in such steps, so subscribers of topics with fewer partitions never are. */
    private static final int OFFSETS_STEP = 128;

    final Runnable onReady;
    Map<String, Registration> registrations = Map.of();

    @Nullable
    ArrayDeque<Match> matches;

    /** The weight of {@link #matches}. */
    long bytes;

    /** Matches that are older than {@link #matches}, which the {@link Merger} has sorted by partition. */
    @Nullable
    Map<TopicIdPartition, Backlog> backlogs;

    /** The next offset in each partition in which the subscriber is not at the head. */
    @Nullable
    Map<TopicIdPartition, Long> offsets;

    /** The leader epochs of the offsets that the node could not check yet. The inbox gets no records of these partitions. */
    Map<TopicIdPartition, Integer> uncheckedEpochs = Map.of();

    /** The partitions whose next match waits for a partition that stays unreadable. Their further records are left in the log. */
    Set<TopicIdPartition> blocked = Set.of();

    /** Stands in for the backlogs that were dropped for lack of memory. */
    Map<TopicIdPartition, Merger.Dropped> dropped = Map.of();

    /** Lowers the limit for each partition's matches after backlogs were dropped, so that those of all partitions fit together. */
    int bytesMax = Integer.MAX_VALUE;

    /** The last poll found nothing, so the next match calls {@link #onReady}. */
    boolean isIdle = true;

    /** The inbox is idle, and was empty and at the heads when it became so. */
    volatile boolean isDrained;

    /** One of the {@link #matches} may have come before its predecessors. */
    boolean needsMerge;

    /** Is told the number of {@link #offsets}. */
    @Nullable
    IntConsumer onOffsets;

    private int reportedOffsets;

    Inbox(Runnable onReady) {
        this.onReady = onReady;
    }

    /** Whether a poll would find nothing. Needs no lock: {@link #onReady} follows when it changes. */
    public boolean isDrained() {
        return isDrained;
    }

    boolean isEmpty() {
        return matches == null && backlogs == null;
    }

    void setBlocked(TopicIdPartition partition, boolean isBlocked) {
        if (blocked.contains(partition) == isBlocked) return;
        Set<TopicIdPartition> changed = new HashSet<>(blocked);
        if (isBlocked) changed.add(partition);
        else changed.remove(partition);
        blocked = Set.copyOf(changed);
    }

    void addMatch(Match match) {
        if (matches == null) matches = new ArrayDeque<>(4);
        matches.add(match);
        bytes += match.record().weight();
    }

    void addToLastMatch(String filter) {
        Match last = Objects.requireNonNull(matches).removeLast();
        // A single filter's list is shared; a longer one belongs to this match.
        List<String> all = last.filters().size() == 1 ? new ArrayList<>(last.filters()) : last.filters();
        all.add(filter);
        matches.add(new Match(last.record(), all));
    }

    @Nullable
    Match takeMatch() {
        if (matches == null) return null;
        Match match = matches.remove();
        bytes -= match.record().weight();
        if (matches.isEmpty()) matches = null;
        needsMerge &= matches != null;
        return match;
    }

    @Nullable
    Backlog backlog(TopicIdPartition partition) {
        return backlogs == null ? null : backlogs.get(partition);
    }

    @Nullable
    Long offset(TopicIdPartition partition) {
        return offsets == null ? null : offsets.get(partition);
    }

    void setOffset(TopicIdPartition partition, long offset) {
        if (offsets == null) offsets = new HashMap<>(4);
        offsets.put(partition, offset);
        reportOffsets();
    }

    void setUnchecked(TopicIdPartition partition, EpochOffset position) {
        setOffset(partition, position.offset());
        uncheckedEpochs = SmallMaps.with(uncheckedEpochs, partition, position.epoch());
    }

    void checked(TopicIdPartition partition) {
        uncheckedEpochs = SmallMaps.without(uncheckedEpochs, partition);
    }

    void clearOffset(TopicIdPartition partition) {
        checked(partition);
        if (offsets == null) return;
        offsets.remove(partition);
        if (offsets.isEmpty()) offsets = null;
        reportOffsets();
    }

    void reportOffsets() {
        int count = offsets == null ? 0 : offsets.size() / OFFSETS_STEP * OFFSETS_STEP;
        if (count == reportedOffsets || onOffsets == null) return;
        reportedOffsets = count;
        onOffsets.accept(count);
    }
}
