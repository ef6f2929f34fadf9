package akkord.protocol.door.mqtt.session;

import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.services.client.EpochOffset;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds a consistent cut of the partitions as the start of new subscriptions: no value after it is older than one before it.
 *
 * <p>The node's heads may be past a value, but before an older one in another partition. Ends that are found later include all such older
 * values. So a probe skips from the heads to those ends, in the order of delivery, and its position is the start.
 */
final class StartSearch {

    /** A client should get its SUBACK even if a leader stays unreachable. */
    private static final int WAIT_MILLIS_MAX = 10_000;

    private static final int CHECK_MILLIS_MIN = 10;

    private final SessionParts parts;
    private final Consumer<Map<TopicIdPartition, EpochOffset>> done;

    /** Null once the start is found. */
    private Subscribing.@Nullable Probe probe;

    private @Nullable Map<TopicIdPartition, EpochOffset> ends;
    private int waitedMillis;

    /** @param done gets the start, perhaps inside {@link #begin} */
    StartSearch(SessionParts parts, Consumer<Map<TopicIdPartition, EpochOffset>> done) {
        this.parts = parts;
        this.done = done;
    }

    void begin(List<String> filters) {
        probe = parts.subscribing().probe(filters, this::check);
        parts.subscribing().findEnds(found -> {
            ends = found;
            check();
        });
        checkLater();
    }

    /** A probe does not report that it has passed records that do not match. */
    private void checkLater() {
        if (probe == null) return;
        int delayMillis = CHECK_MILLIS_MIN + waitedMillis / 4;
        parts.link().after(delayMillis, () -> {
            waitedMillis += delayMillis;
            check();
            checkLater();
        });
    }

    private void check() {
        Subscribing.Probe own = probe;
        if (own == null) return;
        own.skipDue();
        if (!isOver(own)) return;
        probe = null;
        done.accept(own.close());
    }

    private boolean isOver(Subscribing.Probe own) {
        if (waitedMillis >= WAIT_MILLIS_MAX) return true;
        return ends != null
                && (own.hasReached(ends) || ends.keySet().stream().anyMatch(parts.subscribing()::isLeaderless));
    }
}
