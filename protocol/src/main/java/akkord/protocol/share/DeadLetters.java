package akkord.protocol.share;

import akkord.protocol.domain.Refusal;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Writes dead letters into the dead-letter topics of share groups, wherever these are led. Any thread. */
@FunctionalInterface
public interface DeadLetters {

    /**
     * Writes a record for each offset of {@code letters}, in order, or for a prefix of them. Never fails, and does not block.
     *
     * @param numbers by which the topic recognizes repeated letters
     */
    CompletionStage<Copied> copy(ShareKey key, List<DeadLetter> letters, Numbers numbers);

    /** The letters have consecutive numbers from {@code first} on. All earlier letters of the series are finished. */
    record Numbers(long series, long first) {}

    /**
     * @param count how many offsets, from the first on, are in the topic on every in-sync replica
     * @param why why the rest was not written; null if there was no error, and it may be retried at once
     */
    record Copied(long count, @Nullable Refusal why) {}
}
