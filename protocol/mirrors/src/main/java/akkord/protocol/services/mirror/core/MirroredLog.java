package akkord.protocol.services.mirror.core;

import akkord.protocol.partition.AbortedTransaction;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** The log of a mirrored partition on its leader, as it is now. */
public interface MirroredLog {

    long startOffset();

    long endOffset();

    long highWatermark();

    long lastStableOffset();

    /** Whole batches from the one that holds {@code offset}, or else the next one, on; at least one unless the log ends there. */
    ByteBuffer read(long offset, int bytesMax) throws IOException;

    /** Those that overlap the offsets {@code [from, below)}. */
    default List<AbortedTransaction> abortedTransactions(long from, long below) throws IOException {
        return List.of();
    }
}
