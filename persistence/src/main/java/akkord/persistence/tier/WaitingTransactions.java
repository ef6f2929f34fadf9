package akkord.persistence.tier;

import akkord.persistence.tier.UploadProgress.Waiting;
import akkord.protocol.batch.BatchCheck;
import akkord.protocol.batch.BatchFault;
import akkord.protocol.batch.MarkerBatch;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.partition.LogReader;
import akkord.protocol.partition.LogSlice;
import akkord.protocol.transaction.TransactionNumber;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds the transactions with records that wait for their upload, from the headers of the local log. Not thread-safe. */
public final class WaitingTransactions {

    /** A partition that has grown by more is not searched. It is busy, so its next upload comes soon. */
    private static final long GROWTH_BYTES_MAX = 4 << 20;

    private static final int PRODUCERS_MAX = 1_000;
    private static final Waiting OPEN = new Waiting(TransactionNumber.NONE, TransactionNumber.NONE, true);

    private final Map<Long, Waiting> found = new HashMap<>();
    private long uploadedBelow = -1;
    private long searchedBelow;

    /** By producer id, those in the offsets {@code [from, below)}; null if there is too much to search. */
    public @Nullable Map<Long, Waiting> in(LogReader log, long from, long below) throws IOException {
        if (from != uploadedBelow) {
            found.clear();
            uploadedBelow = from;
            searchedBelow = from;
        }
        if (log.sizeBytes(searchedBelow, below) > GROWTH_BYTES_MAX) return null;
        ByteBuffer header = ByteBuffer.allocate(MarkerBatch.BYTES_MAX);
        while (searchedBelow < below && found.size() <= PRODUCERS_MAX)
            try (LogSlice slice = log.read(searchedBelow, below, Integer.MAX_VALUE, true)) {
                if (slice.length() == 0) break;
                for (int at = 0; at < slice.length(); at += RecordBatch.sizeInBytes(header, 0)) {
                    slice.channel().read(header.clear(), slice.position() + at);
                    BatchFault fault = BatchCheck.headerFault(header, 0, header.position());
                    if (fault != null) throw slice.damaged(at, fault.sentence());
                    if (RecordBatch.isTransactional(header, 0)) add(header);
                }
                searchedBelow = slice.endOffset();
            }
        return found.size() > PRODUCERS_MAX ? null : Map.copyOf(found);
    }

    private void add(ByteBuffer header) {
        long producerId = RecordBatch.producerId(header, 0);
        Waiting known = found.get(producerId);
        if (!RecordBatch.isControl(header, 0))
            found.put(producerId, known == null ? OPEN : new Waiting(known.first(), known.last(), true));
        else if (known != null && known.isOpen() && MarkerBatch.is(header, 0)) {
            int number = MarkerBatch.number(header, 0);
            found.put(
                    producerId,
                    new Waiting(known.first() == TransactionNumber.NONE ? number : known.first(), number, false));
        }
    }
}
