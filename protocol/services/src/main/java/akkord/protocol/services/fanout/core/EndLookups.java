package akkord.protocol.services.fanout.core;

import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.services.client.EpochOffset;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Gives each direct record a call of {@link Ordering#findEnds} that begins after the record's commit. One call runs at a time. */
final class EndLookups {

    static final class Lookup {
        /** The node's heads when the lookup began. */
        private Map<TopicIdPartition, EpochOffset> heads = Map.of();

        Ordering.@Nullable Ends result;

        private boolean covers(TopicIdPartition lane, long offset) {
            return offset < heads.getOrDefault(lane, EpochOffset.ZERO).offset();
        }
    }

    private @Nullable Lookup last;
    private @Nullable Lookup running;
    private @Nullable Lookup next;

    Lookup covering(TopicIdPartition lane, long offset) {
        if (last != null && last.covers(lane, offset)) return last;
        if (running != null && running.covers(lane, offset)) return running;
        if (next == null) next = new Lookup();
        return next;
    }

    boolean isDue() {
        return next != null && running == null;
    }

    void begin(Map<TopicIdPartition, EpochOffset> heads) {
        running = Objects.requireNonNull(next);
        running.heads = heads;
        next = null;
    }

    void complete(Ordering.Ends result) {
        last = Objects.requireNonNull(running);
        last.result = result;
        running = null;
    }

    /** A log has lost its tail, so new records may have offsets below the earlier heads. */
    void forgetHeads() {
        last = null;
        if (running != null) running.heads = Map.of();
    }
}
