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
 */
public record ShareSnapshot(
        long startOffset,
        List<StoredStretch> stretches,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<DeadLetter> letters,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Held held)
        implements SharePersisted {

    public ShareSnapshot {
        letters = StoredLetters.orNone(letters);
    }
}
