package akkord.actors.share;

import akkord.actors.share.core.ShareLimits;
import akkord.protocol.share.DeadLetters;
import akkord.protocol.share.DelayedRecords;
import akkord.protocol.share.RecordKeys;
import akkord.protocol.share.ShareKey;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * The dependencies shared by a node's keepers.
 *
 * @param limits the current limits of a share-partition
 * @param clock epoch milliseconds, monotonic while the node runs
 * @param letters copies rejected and undeliverable records to the dead-letter topic, after they are persisted as
 *     archived
 * @param delays finds delayed records, for groups that honour them
 * @param keys reads the ordering keys, for groups that have them
 * @param newLetterSeries gives a random number for a series of dead letters
 */
public record ShareContext(
        ShareSettings settings,
        Function<ShareKey, ShareLimits> limits,
        LongSupplier clock,
        DeadLetters letters,
        DelayedRecords delays,
        RecordKeys keys,
        LongSupplier newLetterSeries) {

    /** For keepers whose groups honour no delay headers and have no order by key. */
    public ShareContext(
            ShareSettings settings, Function<ShareKey, ShareLimits> limits, LongSupplier clock, DeadLetters letters) {
        this(
                settings,
                limits,
                clock,
                letters,
                (partition, from, recordsMax) ->
                        CompletableFuture.completedFuture(new DelayedRecords.Scan(from, List.of())),
                (partition, from, source) -> CompletableFuture.completedFuture(new RecordKeys.Scan(from, List.of())),
                () -> ThreadLocalRandom.current().nextLong());
    }
}
