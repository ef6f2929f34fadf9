package akkord.actors.share.core;

import akkord.actors.share.core.ShareEvent.Held;
import akkord.protocol.share.DeadLetter;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The persistent state of a share-partition.
 *
 * @param startOffset NEVER_READ if the group has not started reading
 * @param stretches from the start offset, without gaps
 * @param letters the due dead letters, oldest first; null in snapshots of older versions
 * @param held the locks, if the last event was a graceful stop; otherwise null, as in snapshots of older versions
 * @param deferred null unless some offsets wait for their time
 * @param origin of the start offset; null if there is none, or an older version set it
 * @param checkedEpoch of the last {@link ShareEvent.EpochChecked} since the start offset was set; null if there is none
 * @param withheld the undelivered offsets of a group with order by key, as a stored {@code OffsetQueue}; null if there are none
 * @param letterNumbers null before {@link ShareEvent.LettersNumbered}
 */
@SuppressWarnings("ArrayRecordComponent")
public record ShareSnapshot(
        long startOffset,
        List<StoredStretch> stretches,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<DeadLetter> letters,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Held held,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Deferred deferred,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable StartOrigin origin,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Integer checkedEpoch,
        @JsonInclude(JsonInclude.Include.NON_NULL) byte @Nullable [] withheld,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable LetterNumbers letterNumbers)
        implements SharePersisted {

    /** @param firsts the first number of each range of due letters */
    public record LetterNumbers(long series, List<Long> firsts, long next) {}

    /** See {@link DeferredOffsets}. */
    @SuppressWarnings("ArrayRecordComponent")
    public record Deferred(byte[] all, byte[] due, List<byte[]> deliveries, List<byte[]> timers) {}

    public ShareSnapshot(
            long startOffset, List<StoredStretch> stretches, List<DeadLetter> letters, @Nullable Held held) {
        this(startOffset, stretches, letters, held, null, null, null, null, null);
    }

    public ShareSnapshot {
        letters = StoredLetters.orNone(letters);
    }
}
