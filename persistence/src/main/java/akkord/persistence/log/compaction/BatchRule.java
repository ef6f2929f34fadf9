package akkord.persistence.log.compaction;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Decides what a rewritten segment keeps of each batch. */
public interface BatchRule {

    /** Announces that the next batches, {@code bytes} in all, become one segment. */
    default void intoOneSegment(long bytes) {}

    /**
     * Decides on one batch.
     *
     * @param at the position of a whole batch with a valid checksum
     * @param aborted whether the batch belongs to an aborted transaction
     */
    Survivors.Left of(ByteBuffer batches, int at, boolean aborted) throws IOException;

    /** Returns the changed batch, which is valid until the next call of {@link #of}. */
    ByteBuffer changed();

    /** Returns the part that is kept of a removed batch that is the last of its segment. */
    ByteBuffer remainder(ByteBuffer batches, int at);
}
