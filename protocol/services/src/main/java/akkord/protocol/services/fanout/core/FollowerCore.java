package akkord.protocol.services.fanout.core;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.services.client.EpochOffset;
import akkord.protocol.services.client.LeaderEpochs;
import akkord.protocol.services.client.TopicCalls.Bounds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the offsets of a reader of one topic, and decides when it fetches anew, when it looks up offsets, and when a sync is complete.
 * Each offset belongs to one leader epoch. Records of another leader are read only after the offset is checked against its log.
 * Not thread-safe.
 *
 * @param <S> the shell's handle of a sync
 */
public final class FollowerCore<S> {

    /** Gets the records of a topic, and the changes of its partitions. */
    public interface Listener {
        /** Precedes the partition's records, which begin at {@code offset}. */
        default void opened(TopicIdPartition partition, long offset, LeaderEpochs epochs) {}

        /** The records' keys and values are views of the fetch's buffer: copy those that are kept. */
        void read(TopicIdPartition partition, List<LogRecord> records, long nextOffset);

        /** Precedes a new leader's records, which begin at {@code offset}. */
        default void leaderChanged(TopicIdPartition partition, long offset, LeaderEpochs epochs) {}

        /** Follows {@link #leaderChanged} if the log has lost records that were read. */
        default void truncated(TopicIdPartition partition, long offset) {}

        /** The partition has no leader in this epoch. It may not have been opened. */
        default void leaderless(TopicIdPartition partition, int epoch) {}

        default void deleted(TopicId topic) {}
    }

    /** No effect may call the core. */
    public interface Effects extends Listener {

        /** Ends the current fetch, whose responses the shell then drops, and starts another unless the map is empty. */
        void fetch(Map<TopicPartition, Long> offsets);

        /** Asks for the ends and epochs of {@code unknown}, and for the bounds of the logs that the offsets have left. Calls {@link #located}. */
        void locate(TopicId topic, List<TopicPartition> unknown, Map<TopicPartition, Long> offsets);

        /** Calls {@link #retry} after a pause. */
        void retryLater();
    }

    /** Where the partitions begin that exist at the start. Later ones are read from their beginning. */
    public enum Start {
        BEGINNING,
        /** A sync does not wait for a partition that has no leader. */
        END,
        END_WITH_EXACT_SYNC
    }

    private record Barrier<S>(Map<TopicPartition, EpochOffset> ends, S sync) {}

    private final Effects effects;
    private final Start start;
    private final Map<TopicPartition, Long> offsets = new HashMap<>();
    private final Map<TopicPartition, LeaderEpochs> epochs = new HashMap<>();

    /** The partitions whose epochs the next look-up asks for. */
    private final Set<TopicPartition> outdated = new HashSet<>();

    /** The last epoch in which each partition had no leader, until a later leader has answered. */
    private final Map<TopicPartition, Integer> leaderless = new HashMap<>();

    /** The partitions that the current fetch reads without a gap. */
    private final Set<TopicPartition> fetching = new HashSet<>();

    private final List<Barrier<S>> barriers = new ArrayList<>();
    private List<TopicPartition> partitions = List.of();
    private @Nullable TopicId topic;
    private boolean isStarted;
    private boolean isLocating;
    private boolean isRangeCheckDue;
    private boolean isRetryDue;

    public FollowerCore(Start start, Effects effects) {
        this.start = start;
        this.effects = effects;
    }

    public @Nullable TopicId topic() {
        return topic;
    }

    public List<TopicPartition> partitions() {
        return partitions;
    }

    /** Repeats the effects that a new listener has missed, except for records. */
    public void describeTo(Listener listener) {
        offsets.forEach((partition, offset) -> listener.opened(id(partition), offset, epochs(partition)));
        leaderless.forEach((partition, epoch) -> listener.leaderless(id(partition), epoch));
    }

    /** Follows the topic's present state. @param id null while there is no such topic */
    public void follow(@Nullable TopicId id, List<TopicPartition> wanted) {
        boolean beginsAtEnd = start != Start.BEGINNING && !isStarted;
        isStarted = true;
        if (Objects.equals(id, topic) && wanted.equals(partitions)) return;
        if (topic != null && !topic.equals(id)) {
            effects.deleted(topic);
            partitions = List.of();
            offsets.clear();
            epochs.clear();
            outdated.clear();
            leaderless.clear();
            barriers.forEach(barrier -> barrier.ends.clear());
        }
        Set<TopicPartition> before = Set.copyOf(partitions);
        topic = id;
        partitions = wanted;
        for (TopicPartition partition : wanted)
            if (!beginsAtEnd && !before.contains(partition)) open(partition, 0, LeaderEpochs.FIRST);
        restart();
    }

    /** The offset at which a response of the current fetch continues. Null if the response must be dropped. */
    public @Nullable Long fetchOffset(TopicPartition partition, int leaderEpoch) {
        if (!fetching.contains(partition)) return null;
        if (leaderEpoch == epochs(partition).current()) return offsets.get(partition);
        refused(List.of(partition), false);
        hasLeader(partition, leaderEpoch);
        return null;
    }

    /** Looks up the epochs of a new leader. Call it at intervals too, since a leader without new records sends no response. */
    public void hasLeader(TopicPartition partition, int epoch) {
        if (!isNew(partition, epoch)) return;
        outdated.add(partition);
        locate();
    }

    /** Lets the syncs of a follower that began at the end complete without this partition. */
    public void hasNoLeader(TopicPartition partition, int epoch) {
        if (start != Start.END || (offsets.containsKey(partition) && !isNew(partition, epoch))) return;
        if (!Objects.equals(leaderless.put(partition, epoch), epoch)) effects.leaderless(id(partition), epoch);
        for (Barrier<S> barrier : barriers)
            barrier.ends.computeIfPresent(partition, (same, end) -> end.epoch() > epoch ? end : null);
    }

    public void read(TopicPartition partition, List<LogRecord> records, long nextOffset) {
        offsets.put(partition, nextOffset);
        effects.read(id(partition), records, nextOffset);
    }

    /** The current fetch has ended for these partitions. It reads the others until the restart. */
    public void refused(List<TopicPartition> ended, boolean isOutOfRange) {
        ended.forEach(fetching::remove);
        isRangeCheckDue |= isOutOfRange;
        if (isOutOfRange) locate();
        else retryLater();
    }

    public void retry() {
        isRetryDue = false;
        restart();
    }

    /** @param asked the offsets at the time of the question */
    public void located(
            TopicId of,
            Map<TopicPartition, Bounds> ends,
            Map<TopicPartition, Bounds> outside,
            Map<TopicPartition, Long> asked) {
        isLocating = false;
        if (!of.equals(topic)) {
            retryLater();
            return;
        }
        boolean hasMoved = false;
        for (Map.Entry<TopicPartition, Bounds> each : ends.entrySet())
            hasMoved |= useLeader(each.getKey(), each.getValue());
        for (Map.Entry<TopicPartition, Bounds> each : outside.entrySet())
            hasMoved |= moveIntoRange(each.getKey(), each.getValue(), Objects.requireNonNull(asked.get(each.getKey())));
        if (hasMoved) restart();
        else if (fetching.size() < partitions.size()) retryLater();
        if (!outdated.isEmpty()) locate();
    }

    /** Opens the partition, or moves its offset into the log of a new leader. False if the leader is known. */
    private boolean useLeader(TopicPartition partition, Bounds log) {
        Long offset = offsets.get(partition);
        LeaderEpochs next = log.epochs();
        leaderless.computeIfPresent(partition, (same, epoch) -> next.isBefore(epoch) ? epoch : null);
        if (offset == null) {
            open(partition, log.end(), next);
            return true;
        }
        if (!isNew(partition, next.current())) return false;
        long kept = Math.min(offset, next.endOf(epochs(partition).current()));
        epochs.put(partition, next);
        offsets.put(partition, kept);
        effects.leaderChanged(id(partition), kept, next);
        if (kept < offset) effects.truncated(id(partition), kept);
        return true;
    }

    /** Only an offset without an epoch can be beyond the end of its own leader's log. */
    private boolean moveIntoRange(TopicPartition partition, Bounds log, long asked) {
        if (isNew(partition, log.epochs().current())) outdated.add(partition);
        if (!log.at(asked).equals(position(partition))) return false;
        read(partition, List.of(), asked < log.start() ? log.start() : log.end());
        return true;
    }

    /** Lets a sync wait until these ends are reached. Returns false if they do not suffice, and the shell must ask again. */
    public boolean await(@Nullable TopicId of, List<TopicPartition> asked, Map<TopicPartition, Bounds> bounds, S sync) {
        if (topic != null && !(topic.equals(of) && asked.equals(partitions))) return false;
        Map<TopicPartition, EpochOffset> ends = new HashMap<>();
        for (TopicPartition partition : partitions) {
            Bounds known = bounds.get(partition);
            if (known != null) ends.put(partition, known.at(known.end()));
            else if (start != Start.END || !(offsets.containsKey(partition) || leaderless.containsKey(partition)))
                return false;
        }
        ends.forEach((partition, end) -> hasLeader(partition, end.epoch()));
        return barriers.add(new Barrier<>(ends, sync));
    }

    public List<S> takeSynced() {
        List<S> synced = new ArrayList<>(0);
        barriers.removeIf(barrier -> {
            barrier.ends.entrySet().removeIf(end -> hasReached(end.getKey(), end.getValue()));
            return barrier.ends.isEmpty() && synced.add(barrier.sync);
        });
        return synced;
    }

    /** Ends the current fetch, and begins another at the present offsets. */
    public void restart() {
        if (offsets.size() < partitions.size()) locate();
        fetching.clear();
        fetching.addAll(offsets.keySet());
        effects.fetch(Map.copyOf(offsets));
    }

    private void open(TopicPartition partition, long offset, LeaderEpochs leader) {
        offsets.put(partition, offset);
        epochs.put(partition, leader);
        effects.opened(id(partition), offset, leader);
    }

    private boolean isNew(TopicPartition partition, int epoch) {
        LeaderEpochs known = epochs.get(partition);
        return known != null && epoch > known.current();
    }

    private boolean hasReached(TopicPartition partition, EpochOffset end) {
        EpochOffset own = position(partition);
        return own != null
                && own.includes(end.epoch())
                && own.hasReached(epochs(partition).translate(end));
    }

    /** Null until the partition is opened. */
    public @Nullable EpochOffset position(TopicPartition partition) {
        Long offset = offsets.get(partition);
        return offset == null ? null : new EpochOffset(offset, epochs(partition).current());
    }

    private LeaderEpochs epochs(TopicPartition partition) {
        return Objects.requireNonNull(epochs.get(partition));
    }

    private void locate() {
        if (isLocating || topic == null) return;
        isLocating = true;
        effects.locate(
                topic,
                partitions.stream()
                        .filter(partition -> !offsets.containsKey(partition) || outdated.contains(partition))
                        .toList(),
                isRangeCheckDue ? Map.copyOf(offsets) : Map.of());
        outdated.clear();
        isRangeCheckDue = false;
    }

    private void retryLater() {
        if (!isRetryDue) effects.retryLater();
        isRetryDue = true;
    }

    private TopicIdPartition id(TopicPartition partition) {
        return new TopicIdPartition(Objects.requireNonNull(topic), partition.partition());
    }
}
