package akkord.protocol.services.fanout.core;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.services.client.TopicCalls.Bounds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the offsets of a reader of one topic, and decides when it fetches anew, when it looks up offsets, and when a sync is complete.
 * Not thread-safe.
 *
 * @param <S> the shell's handle of a sync
 */
public final class FollowerCore<S> {

    /** No effect may call the core. */
    public interface Effects {
        void opened(TopicIdPartition partition, long offset);

        void read(TopicIdPartition partition, List<LogRecord> records, long nextOffset);

        void deleted(TopicId topic);

        /** Ends the current fetch, whose responses the shell then drops, and starts another unless the map is empty. */
        void fetch(Map<TopicPartition, Long> offsets);

        /** Asks for the ends of {@code unknown}, and for the bounds of the logs that the offsets have left. Calls {@link #located}. */
        void locate(TopicId topic, List<TopicPartition> unknown, Map<TopicPartition, Long> offsets);

        /** Calls {@link #retry} after a pause. */
        void retryLater();
    }

    /** Where the partitions begin that exist at the start. Later ones are read from their beginning. */
    public enum Start {
        BEGINNING,
        /** A sync does not wait for a partition that has lost its leader. */
        END,
        END_WITH_EXACT_SYNC
    }

    private record Barrier<S>(Map<TopicPartition, Long> ends, S sync) {}

    private final Effects effects;
    private final Start start;
    private final Map<TopicPartition, Long> offsets = new HashMap<>();

    /** The partitions that the current fetch reads without a gap. */
    private final Set<TopicPartition> fetching = new HashSet<>();

    private final List<Barrier<S>> barriers = new ArrayList<>();
    private List<TopicPartition> partitions = List.of();
    private @Nullable TopicId topic;
    private boolean isStarted;
    private boolean isLocating;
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

    public void forEachOffset(BiConsumer<TopicIdPartition, Long> action) {
        offsets.forEach((partition, offset) -> action.accept(id(partition), offset));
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
            barriers.forEach(barrier -> barrier.ends.clear());
        }
        Set<TopicPartition> before = Set.copyOf(partitions);
        topic = id;
        partitions = wanted;
        for (TopicPartition partition : wanted) if (!beginsAtEnd && !before.contains(partition)) open(partition, 0);
        restart();
    }

    /** The offset at which the current fetch continues; null once it has refused the partition. */
    public @Nullable Long fetchOffset(TopicPartition partition) {
        return fetching.contains(partition) ? offsets.get(partition) : null;
    }

    public void read(TopicPartition partition, List<LogRecord> records, long nextOffset) {
        offsets.put(partition, nextOffset);
        effects.read(id(partition), records, nextOffset);
    }

    /** The current fetch has ended for these partitions. It reads the others until the restart. */
    public void refused(List<TopicPartition> ended, boolean isOutOfRange) {
        ended.forEach(fetching::remove);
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
        if (!of.equals(topic) || (ends.isEmpty() && outside.isEmpty())) {
            retryLater();
            return;
        }
        ends.forEach((partition, bounds) -> open(partition, bounds.end()));
        outside.forEach((partition, bounds) -> {
            Long offset = offsets.get(partition);
            if (offset != null && offset.equals(asked.get(partition)))
                read(partition, List.of(), offset < bounds.start() ? bounds.start() : bounds.end());
        });
        restart();
    }

    /** Lets a sync wait until these ends are reached. Returns false if they do not suffice, and the shell must ask again. */
    public boolean await(@Nullable TopicId of, List<TopicPartition> asked, Map<TopicPartition, Bounds> bounds, S sync) {
        if (topic != null && !(topic.equals(of) && asked.equals(partitions))) return false;
        Map<TopicPartition, Long> ends = new HashMap<>();
        for (TopicPartition partition : partitions) {
            Bounds known = bounds.get(partition);
            if (known != null) ends.put(partition, known.end());
            else if (start != Start.END || !offsets.containsKey(partition)) return false;
        }
        return barriers.add(new Barrier<>(ends, sync));
    }

    public List<S> takeSynced() {
        List<S> synced = new ArrayList<>(0);
        barriers.removeIf(barrier -> {
            barrier.ends.entrySet().removeIf(end -> offsets.getOrDefault(end.getKey(), -1L) >= end.getValue());
            return barrier.ends.isEmpty() && synced.add(barrier.sync);
        });
        return synced;
    }

    private void restart() {
        if (offsets.size() < partitions.size()) locate();
        fetching.clear();
        fetching.addAll(offsets.keySet());
        effects.fetch(Map.copyOf(offsets));
    }

    private void open(TopicPartition partition, long offset) {
        if (offsets.putIfAbsent(partition, offset) == null) effects.opened(id(partition), offset);
    }

    private void locate() {
        if (isLocating || topic == null) return;
        isLocating = true;
        effects.locate(
                topic,
                partitions.stream()
                        .filter(partition -> !offsets.containsKey(partition))
                        .toList(),
                Map.copyOf(offsets));
    }

    private void retryLater() {
        if (!isRetryDue) effects.retryLater();
        isRetryDue = true;
    }

    private TopicIdPartition id(TopicPartition partition) {
        return new TopicIdPartition(Objects.requireNonNull(topic), partition.partition());
    }
}
