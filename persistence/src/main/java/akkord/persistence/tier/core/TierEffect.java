package akkord.persistence.tier.core;

import akkord.protocol.partition.LogReader.StoredFile;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** An action that {@link TierCore} asks for. At most one waits for the journal, and one for the store. */
public sealed interface TierEffect {

    /** Fence earlier leaders and load the catalog; then {@link TierEvent.Attached} or {@link TierEvent.JournalFailed}. */
    record Attach() implements TierEffect {}

    /** Persist the change; then {@link TierEvent.Changed} or {@link TierEvent.JournalFailed}. */
    record Change(long basedOnVersion, CatalogChange change) implements TierEffect {}

    /** If the log still ends at {@code logEndOffset}, empty it and continue at the catalog's end; then {@link TierEvent.Continued}. */
    record ContinueFromStore(long logEndOffset, Catalog catalog) implements TierEffect {}

    /** Show the catalog to readers, and then delete the local records below {@code localStartOffset}. */
    record Publish(Catalog catalog, long localStartOffset) implements TierEffect {}

    /**
     * Upload a local segment from {@code from} on; then {@link TierEvent.Uploaded} or {@link TierEvent.StoreFailed}.
     *
     * @param previous the catalog's last segment
     */
    record Upload(
            long catalogVersion,
            long from,
            StoredFile segment,
            @Nullable RemoteSegment previous) implements TierEffect {}

    /**
     * Write the manifest and then, if {@code sweeps}, delete the orphans; then {@link TierEvent.Tidied} or {@link
     * TierEvent.StoreFailed}.
     *
     * @param completeUntilMillis the store has every record that was appended before this time
     * @param delayedIds the ids of dropped segments whose delete delay has not passed; the sweep keeps their objects
     */
    record Tidy(Catalog catalog, long completeUntilMillis, boolean sweeps, Set<Long> delayedIds)
            implements TierEffect {}
}
