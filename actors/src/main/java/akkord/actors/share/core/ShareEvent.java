package akkord.actors.share.core;

import akkord.protocol.offsets.Span;
import akkord.protocol.share.DeadLetter;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The persisted events of a share-partition. They hold results, so replay does not depend on the rules that computed
 * them.
 */
public sealed interface ShareEvent extends SharePersisted {

    /**
     * The start offset was initialized or reset. All earlier acknowledgements are discarded.
     *
     * @param origin null in events of older versions
     */
    record Begun(
            long startOffset,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            StartOrigin origin) implements ShareEvent {}

    /** The log has deleted the records before {@code startOffset}. */
    record StartMoved(long startOffset) implements ShareEvent {}

    /** The state is true of the log of this leader epoch below {@code end}. Later offsets count as never delivered. */
    record EpochChecked(int leaderEpoch, long end) implements ShareEvent {}

    /**
     * These offsets have changed state. The start offset advances past finished ones.
     *
     * @param stretches in the order of the changes
     * @param letters the dead letters that the changes caused; null in events of older versions
     */
    record Changed(
            List<StoredStretch> stretches,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<DeadLetter> letters) implements ShareEvent {

        public Changed {
            stretches = List.copyOf(stretches);
            letters = StoredLetters.orNone(letters);
        }

        /** Merges this event and the next into one. */
        public Changed followedBy(Changed next) {
            List<StoredStretch> both = new ArrayList<>(stretches);
            next.stretches.forEach(each -> append(both, each));
            if (next.letters.isEmpty()) return new Changed(both, letters);
            List<DeadLetter> allLetters = new ArrayList<>(letters);
            allLetters.addAll(next.letters);
            return new Changed(both, allLetters);
        }

        /** Appends a range, merged with the last one if it is adjacent and has the same state. */
        static void append(List<StoredStretch> to, StoredStretch next) {
            int end = to.size() - 1;
            if (end >= 0 && to.get(end).isContinuedBy(next))
                to.set(end, to.get(end).upTo(next.last()));
            else to.add(next);
        }
    }

    /**
     * A group with order by key has read the offsets from {@code from} to {@code end}, exclusive. Those in {@code records} are
     * withheld until their turn, and the others have no record for the group.
     */
    record ReadAhead(long from, long end, List<Span> records) implements ShareEvent {}

    /** These offsets wait for their time. Only for a group with settings for delays. */
    record Deferred(List<Deferral> deferrals) implements ShareEvent {}

    /** The deferred offsets up to this time of the wall clock are due. A later {@link Changed} makes them available. */
    record TimersFired(long wallMillis) implements ShareEvent {}

    /** The due dead letters and all later ones get numbers from 0 on, in a series that lasts until the state is deleted. */
    record LettersNumbered(long series) implements ShareEvent {}

    /** The first {@code count} offsets of the due dead letters were copied to their topic. */
    record LettersDone(long count) implements ShareEvent {}

    /** The state was deleted, as if the group had never read the partition. */
    record Forgotten() implements ShareEvent {}

    /**
     * The locks at a graceful stop of the keeper, for its successor. Any later event invalidates them.
     *
     * @param leaderEpoch in which the records were acquired
     */
    record Held(List<HeldStretch> stretches, int leaderEpoch) implements ShareEvent {

        public Held {
            stretches = List.copyOf(stretches);
        }
    }

    /**
     * The keeper is idle. This event triggers a snapshot, so that the journal keeps little of idle share-partitions.
     */
    record Parked(long atMillis) implements ShareEvent {}
}
