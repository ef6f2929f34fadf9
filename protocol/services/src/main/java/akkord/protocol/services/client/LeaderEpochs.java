package akkord.protocol.services.client;

import com.google.common.collect.ImmutableSortedMap;
import java.util.Objects;

/**
 * A leader's epoch, and the offsets at which the earlier epochs end in its log.
 *
 * @param ends by epoch; an epoch without an entry ends where the one before it does
 */
public record LeaderEpochs(int current, ImmutableSortedMap<Integer, Long> ends) {

    public static final LeaderEpochs FIRST = new LeaderEpochs(0, ImmutableSortedMap.of());

    /** Whether that epoch is a later one, whose offsets this leader cannot check. */
    public boolean isBefore(int epoch) {
        return current < epoch;
    }

    /** The offset from which the log has no records of this or earlier epochs; {@link Long#MAX_VALUE} if the epoch has not ended. */
    public long endOf(int epoch) {
        if (epoch == EpochOffset.NO_EPOCH || epoch >= current || ends.isEmpty()) return Long.MAX_VALUE;
        return Objects.requireNonNull(ends.floorEntry(Math.max(epoch, ends.firstKey())))
                .getValue();
    }

    /** Returns the position in this leader's log, which is lower if the log has lost records. One of a later epoch stays as it is. */
    public EpochOffset translate(EpochOffset position) {
        if (position.epoch() == current || isBefore(position.epoch())) return position;
        return new EpochOffset(Math.min(position.offset(), endOf(position.epoch())), current);
    }
}
