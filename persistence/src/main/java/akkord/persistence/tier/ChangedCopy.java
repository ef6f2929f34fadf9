package akkord.persistence.tier;

import akkord.persistence.store.Content;
import akkord.persistence.store.ObjectStore;
import akkord.persistence.tier.SegmentIndex.Chunk;
import akkord.persistence.tier.core.RemoteSegment;
import akkord.protocol.batch.CopiedBatches;
import akkord.protocol.batch.MarkerBatch;
import akkord.protocol.batch.RecordBatch;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.zip.CRC32C;

/**
 * The batches of a remote segment, with some commit markers turned into abort markers, and empty batches in place of lost ones. Each pass downloads and verifies the source
 * again, so that only one chunk is in memory.
 */
final class ChangedCopy implements Content {

    private final ObjectStore store;
    private final TierKey key;
    private final RemoteSegment segment;
    private final List<Chunk> sourceChunks;
    private final Set<Long> markerOffsets;
    private final List<Chunk> chunks = new ArrayList<>();
    private final CRC32C crc = new CRC32C();
    private int length;

    /** Reads the whole segment to compute the new checksums. */
    ChangedCopy(
            ObjectStore store, TierKey key, RemoteSegment segment, List<Chunk> sourceChunks, Set<Long> markerOffsets)
            throws IOException {
        this.store = store;
        this.key = key;
        this.segment = segment;
        this.sourceChunks = sourceChunks;
        this.markerOffsets = markerOffsets;
        for (Chunk chunk : sourceChunks) {
            byte[] bytes = rewritten(chunk).array();
            crc.update(bytes);
            chunks.add(new Chunk(
                    chunk.baseOffset(),
                    chunk.endOffset(),
                    chunk.maxTimestamp(),
                    length,
                    bytes.length,
                    SegmentIndex.crc(bytes, bytes.length)));
            length += bytes.length;
        }
    }

    private ByteBuffer rewritten(Chunk chunk) throws IOException {
        if (chunk.isLost()) return fillers(chunk);
        ByteBuffer batches = SegmentIndex.fetch(store, key, segment, chunk);
        for (int at = 0; at < batches.limit(); at += RecordBatch.sizeInBytes(batches, at))
            if (MarkerBatch.is(batches, at) && markerOffsets.contains(RecordBatch.baseOffset(batches, at)))
                MarkerBatch.setAbort(batches, at);
        return batches;
    }

    private static ByteBuffer fillers(Chunk lost) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (long offset = lost.baseOffset(); offset < lost.endOffset(); offset += CopiedBatches.BATCH_OFFSETS_MAX) {
            ByteBuffer filler = CopiedBatches.filler(
                    offset, (int) Math.min(lost.endOffset() - offset, CopiedBatches.BATCH_OFFSETS_MAX));
            RecordBatch.setPartitionLeaderEpoch(filler, 0, 0);
            out.writeBytes(filler.array());
        }
        return ByteBuffer.wrap(out.toByteArray());
    }

    /** The chunks for the copy's index. */
    List<Chunk> chunks() {
        return chunks;
    }

    @Override
    public long length() {
        return length;
    }

    @Override
    public int crc32c() {
        return (int) crc.getValue();
    }

    @Override
    public InputStream open() {
        Iterator<Chunk> unread = sourceChunks.iterator();
        return new InputStream() {
            private ByteBuffer batches = ByteBuffer.allocate(0);

            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
            }

            @Override
            public int read(byte[] target, int offset, int length) throws IOException {
                if (!batches.hasRemaining()) {
                    if (!unread.hasNext()) return -1;
                    batches = rewritten(unread.next());
                }
                int count = Math.min(length, batches.remaining());
                batches.get(target, offset, count);
                return count;
            }
        };
    }
}
