package akkord.persistence.tier;

import akkord.persistence.store.ObjectStore;
import akkord.persistence.store.StoreException;
import akkord.persistence.tier.SegmentIndex.Chunk;
import akkord.protocol.batch.BatchCheck;
import akkord.protocol.batch.MarkerBatch;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.codec.MaxTimestamps;
import akkord.protocol.partition.AbortedTransaction;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Finds the intact batches of a segment's object by their own checksums, where its index is lost or does not match. Use it once. */
final class SegmentSalvage {

    private static final int READ_BYTES = 1 << 20;

    /** A damaged length must not exhaust the heap. */
    private static final long BATCH_BYTES_MAX = Runtime.getRuntime().maxMemory() / 8;

    private final ObjectStore store;
    private final String object;
    private final List<Chunk> chunks = new ArrayList<>();
    final List<Commit> commits = new ArrayList<>();
    final List<AbortedTransaction> aborted = new ArrayList<>();

    /** By producer id, the first offset of each transaction whose marker was not found. */
    final Map<Long, Long> open = new HashMap<>();

    private long next;
    private boolean followsIntactBatch;

    SegmentSalvage(ObjectStore store, String object) {
        this.store = store;
        this.object = object;
    }

    /**
     * Chunks that cover the offsets {@code [from, below)}, with {@link Chunk#lost} ones where no batch is intact.
     *
     * @param below {@link Long#MAX_VALUE} if the end is unknown
     */
    List<Chunk> run(int fromPosition, int belowPosition, long from, long below) throws IOException {
        next = from;
        for (int position = fromPosition; position < belowPosition; ) {
            ByteBuffer bytes = read(position, Math.min(READ_BYTES, belowPosition - position));
            if (BatchCheck.headerFault(bytes, 0, bytes.limit()) != null) break;
            int size = RecordBatch.sizeInBytes(bytes, 0);
            if (size > belowPosition - position || size > BATCH_BYTES_MAX) break;
            if (size > bytes.limit()) bytes = read(position, size);
            if (size > bytes.limit()) break;
            position += take(bytes, position, below);
        }
        if (next < below && below != Long.MAX_VALUE) chunks.add(Chunk.lost(next, below));
        return chunks;
    }

    private ByteBuffer read(int position, int length) throws IOException {
        try {
            return ByteBuffer.wrap(store.get(object, position, length));
        } catch (StoreException failed) {
            if (failed.kind() != StoreException.Kind.BAD_OBJECT) throw failed;
            return ByteBuffer.allocate(0);
        }
    }

    /** Takes the intact batches at the start as one chunk, or else skips the first batch. Returns their size. */
    private int take(ByteBuffer bytes, int position, long below) {
        if (!isIntact(bytes, 0, below)) {
            followsIntactBatch = false;
            return RecordBatch.sizeInBytes(bytes, 0);
        }
        long base = RecordBatch.baseOffset(bytes, 0);
        if (base > next) chunks.add(Chunk.lost(next, base));
        long maxTimestamp = -1;
        int at = 0;
        for (; isIntact(bytes, at, below); at += RecordBatch.sizeInBytes(bytes, at)) {
            maxTimestamp = Math.max(maxTimestamp, MaxTimestamps.of(bytes, at));
            next = RecordBatch.lastOffset(bytes, at) + 1;
            followsIntactBatch = true;
            if (RecordBatch.isTransactional(bytes, at)) noteTransaction(bytes, at);
        }
        chunks.add(new Chunk(base, next, maxTimestamp, position, at, SegmentIndex.crc(bytes.array(), at)));
        return at;
    }

    /** A batch's checksum does not cover its offset, so that must continue the batch before. */
    private boolean isIntact(ByteBuffer bytes, int at, long below) {
        if (BatchCheck.fault(bytes, at, bytes.limit()) != null) return false;
        long base = RecordBatch.baseOffset(bytes, at);
        long last = RecordBatch.lastOffset(bytes, at);
        // A segment may begin inside its first batch.
        boolean isInPlace = followsIntactBatch ? base == next : base >= next || (chunks.isEmpty() && last >= next);
        return isInPlace && base >= 0 && last < below && base - next <= Integer.MAX_VALUE;
    }

    private void noteTransaction(ByteBuffer bytes, int at) {
        long producerId = RecordBatch.producerId(bytes, at);
        if (!RecordBatch.isControl(bytes, at)) open.putIfAbsent(producerId, RecordBatch.baseOffset(bytes, at));
        if (!MarkerBatch.is(bytes, at) || MarkerBatch.firstOffset(bytes, at) == MarkerBatch.NONE) return;
        open.remove(producerId);
        Commit commit = Commit.of(bytes, at);
        if (commit != null) commits.add(commit);
        else
            aborted.add(new AbortedTransaction(
                    producerId, MarkerBatch.firstOffset(bytes, at), RecordBatch.baseOffset(bytes, at)));
    }
}
