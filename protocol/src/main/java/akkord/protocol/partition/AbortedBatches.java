package akkord.protocol.partition;

import akkord.protocol.batch.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the batches of aborted transactions in a range of a log. Loads those transactions at the first
 * transactional batch.
 */
public final class AbortedBatches {

    private static final long FIRST_ASKED = -1;

    private final LogReader log;
    private final long from;
    private final long below;
    private @Nullable Map<Long, List<AbortedTransaction>> byProducer;

    /** For batches that begin below {@code below} and are checked in log order. */
    public AbortedBatches(LogReader log, long below) {
        this(log, FIRST_ASKED, below);
    }

    /** For batches that overlap the offsets from {@code from} to {@code below} (exclusive), checked in any order. */
    public AbortedBatches(LogReader log, long from, long below) {
        this.log = log;
        this.from = from;
        this.below = below;
    }

    /** @param at where the batch begins */
    public boolean has(ByteBuffer batches, int at) throws IOException {
        if (!RecordBatch.isTransactional(batches, at)) return false;
        long offset = RecordBatch.baseOffset(batches, at);
        if (byProducer == null)
            byProducer = log.abortedTransactions(from == FIRST_ASKED ? offset : from, below).stream()
                    .collect(Collectors.groupingBy(AbortedTransaction::producerId));
        return byProducer.getOrDefault(RecordBatch.producerId(batches, at), List.of()).stream()
                .anyMatch(each -> each.firstOffset() <= offset && offset < each.lastOffset());
    }
}
