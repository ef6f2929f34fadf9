package akkord.protocol.door.mqtt.session;

import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.services.client.EpochOffset;
import com.google.common.collect.Maps;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds a consistent cut of the partitions as the start of new subscriptions: no value after it is older than one before it.
 *
 * <p>The node's heads may be past a value, but before an older one in another partition. Ends that are found later include all such older
 * values. So a probe skips from the heads to those ends, in the order of delivery, and its position is the start.
 * A partition without a leader cannot be read, so it starts at the end of its epoch.
 */
final class StartSearch {

    /** Ends may become unreachable, as when their partition loses its leader or is deleted. They are looked up again after this time. */
    private static final int ENDS_VALID_MILLIS = 5000;

    private static final int CHECK_MILLIS_MIN = 10;

    private final SessionParts parts;
    private final Consumer<Map<TopicIdPartition, EpochOffset>> done;

    /** Null once the start is found. */
    private Subscribing.@Nullable Probe probe;

    private @Nullable Map<TopicIdPartition, EpochOffset> ends;

    /** @param done gets the start, perhaps inside {@link #begin} */
    StartSearch(SessionParts parts, Consumer<Map<TopicIdPartition, EpochOffset>> done) {
        this.parts = parts;
        this.done = done;
    }

    void begin(List<String> filters) {
        probe = parts.subscribing().probe(filters, this::check);
        findEnds();
    }

    private void findEnds() {
        parts.subscribing().findEnds(found -> {
            ends = found;
            check();
            checkLater(0);
        });
    }

    /** A probe does not report that it has passed records that do not match. */
    private void checkLater(int waitedMillis) {
        if (probe == null) return;
        int delayMillis = CHECK_MILLIS_MIN + waitedMillis / 4;
        if (waitedMillis >= ENDS_VALID_MILLIS) findEnds();
        else
            parts.link().after(delayMillis, () -> {
                check();
                checkLater(waitedMillis + delayMillis);
            });
    }

    private void check() {
        Subscribing.Probe own = probe;
        Map<TopicIdPartition, EpochOffset> goal = ends;
        if (own == null) return;
        own.skipDue();
        if (goal == null || !own.hasReached(Maps.filterValues(goal, end -> !end.isEndOfEpoch()))) return;
        probe = null;
        // A partition may have got a leader meanwhile, so the probe may be before or after the end of the epoch.
        Map<TopicIdPartition, EpochOffset> start = new HashMap<>();
        goal.forEach((lane, end) -> {
            if (end.isEndOfEpoch() && !own.hasReached(Map.of(lane, end))) start.put(lane, end);
        });
        own.close().forEach(start::putIfAbsent);
        done.accept(start);
    }
}
