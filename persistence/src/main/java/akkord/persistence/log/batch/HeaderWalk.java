package akkord.persistence.log.batch;

import akkord.persistence.log.producers.ProducerTable;
import akkord.protocol.batch.MarkerBatch;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.codec.MaxTimestamps;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import org.jspecify.annotations.Nullable;

/**
 * Goes from batch to batch through a segment file, reading only headers and markers, several at a time where batches are
 * small. Single-threaded; one buffer a thread.
 */
public final class HeaderWalk {

    private static final int CHUNK_BYTES = 4096;
    private static final ThreadLocal<ByteBuffer> CHUNKS =
            ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(CHUNK_BYTES));

    private final FileChannel channel;
    private final long endPosition;
    private final ByteBuffer chunk = CHUNKS.get();
    private long chunkPosition = -1;
    private int chunkBytes;
    private long position;
    private int at;

    /** @param endPosition the exclusive end of the walk */
    public HeaderWalk(FileChannel channel, long fromPosition, long endPosition) {
        this.channel = channel;
        this.position = fromPosition;
        this.endPosition = endPosition;
    }

    /** The position of the current batch. */
    public long position() {
        return position;
    }

    /** Reads the header at the present position; false at the end. A header that does not fit is a fault. */
    public boolean read() throws IOException, BadHeaderException {
        if (position == endPosition) return false;
        if (endPosition - position < RecordBatch.HEADER_BYTES) throw bad("the file ends inside a batch header");
        load(RecordBatch.HEADER_BYTES);
        if (RecordBatch.magic(chunk, at) != RecordBatch.MAGIC) throw bad("no record batch begins here");
        int size = size();
        if (size < RecordBatch.HEADER_BYTES) throw bad("a record batch of impossible length " + size);
        if (size > endPosition - position) throw bad("a record batch reaches beyond the end of the file");
        if (RecordBatch.lastOffsetDelta(chunk, at) < 0) throw bad("a record batch with a negative offset range");
        return true;
    }

    /** Moves to the next batch. */
    public void advance() {
        position += size();
    }

    public int size() {
        return RecordBatch.sizeInBytes(chunk, at);
    }

    public long baseOffset() {
        return RecordBatch.baseOffset(chunk, at);
    }

    public long lastOffset() {
        return RecordBatch.lastOffset(chunk, at);
    }

    public int leaderEpoch() {
        return RecordBatch.partitionLeaderEpoch(chunk, at);
    }

    public long maxTimestamp() throws IOException {
        if (!MaxTimestamps.needsRecords(chunk, at)) return RecordBatch.maxTimestamp(chunk, at);
        ByteBuffer batch = ByteBuffer.allocate(size());
        while (batch.hasRemaining())
            if (channel.read(batch, position + batch.position()) < 0) throw bad("the file is shorter than it was");
        return MaxTimestamps.of(batch, 0);
    }

    public int crc() {
        return RecordBatch.crc(chunk, at);
    }

    /** Replays the current batch into {@code table}. */
    public void replay(ProducerTable table, long nowMillis) throws IOException, BadHeaderException {
        if (isControl()) load(MarkerBatch.BYTES_MAX);
        table.replay(chunk, at, nowMillis);
    }

    private boolean isControl() {
        return RecordBatch.isControl(chunk, at);
    }

    /** The index entry for the current batch if it is an abort marker; otherwise null. */
    @Nullable
    public AbortedEntry aborted() throws IOException, BadHeaderException {
        if (!isControl()) return null;
        load(MarkerBatch.BYTES_MAX);
        return AbortedEntry.of(chunk, at);
    }

    private BadHeaderException bad(String what) {
        return new BadHeaderException(position, what);
    }

    /** Brings the first {@code bytes} at the present position into the buffer, or as many as there are. */
    private void load(int bytes) throws IOException {
        long within = position - chunkPosition;
        long wanted = Math.min(bytes, endPosition - position);
        if (chunkPosition >= 0 && within >= 0 && within + wanted <= chunkBytes) {
            at = (int) within;
            return;
        }
        chunk.clear().limit((int) Math.min(CHUNK_BYTES, endPosition - position));
        while (chunk.hasRemaining()) {
            int read = channel.read(chunk, position + chunk.position());
            if (read < 0) break;
        }
        chunkPosition = position;
        chunkBytes = chunk.position();
        at = 0;
        if (chunkBytes < RecordBatch.HEADER_BYTES) throw bad("the file is shorter than it was");
    }

    /** An invalid batch header. */
    public static final class BadHeaderException extends IOException {

        private static final long serialVersionUID = 1L;

        public final long position;
        public final String what;

        public BadHeaderException(long position, String what) {
            super(what + " (at position " + position + ")");
            this.position = position;
            this.what = what;
        }
    }
}
