package akkord.persistence.tier;

import akkord.persistence.log.file.DiskRate;
import akkord.persistence.log.producers.ProducerEntry;
import akkord.persistence.log.producers.ProducerSnapshot;
import akkord.persistence.log.producers.ProducerTable;
import akkord.persistence.store.Content;
import akkord.persistence.tier.core.RemoteSegment;
import akkord.protocol.batch.BatchCheck;
import akkord.protocol.batch.BatchFault;
import akkord.protocol.batch.MarkerBatch;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.codec.MaxTimestamps;
import akkord.protocol.partition.AbortedTransaction;
import akkord.protocol.partition.DamagedLogException;
import akkord.protocol.partition.LogReader;
import akkord.protocol.partition.LogReader.StoredFile;
import akkord.protocol.partition.LogSlice;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** The first pass over a local segment before its upload: verifies every batch, and builds the index and the producer state. */
final class SegmentSurvey {

    /** A segment with more transactions is uploaded in several parts, which bounds the size of an index. */
    private static final int TRANSACTIONS_MAX = 50_000;

    /** The JDK reads into the heap through a native buffer of this size, which the thread then keeps. */
    private static final int READ_BYTES_MAX = 256 << 10;

    private final LogReader log;
    private final LogSlice slice;
    private final ProducerTable producers;
    private final long nowMillis;

    private final CRC32C crc = new CRC32C();
    private final List<SegmentIndex.Chunk> chunks = new ArrayList<>();
    private final Set<AbortedTransaction> aborted = new LinkedHashSet<>();
    private final List<Commit> commits = new ArrayList<>();
    private int position;
    private long endOffset;
    private int firstEpoch = -1;
    private int lastEpoch = -1;

    /** @param producers the state before the slice; this class advances it */
    SegmentSurvey(LogReader log, LogSlice slice, ProducerTable producers, long nowMillis) {
        this.log = log;
        this.slice = slice;
        this.producers = producers;
        this.nowMillis = nowMillis;
    }

    void run(int chunkBytes) throws IOException {
        ByteBuffer buffer =
                ByteBuffer.allocate(Math.min(Math.max(chunkBytes, RecordBatch.HEADER_BYTES), slice.length()));
        while (position < slice.length() && aborted.size() + commits.size() < TRANSACTIONS_MAX) {
            fill(buffer);
            int firstBytes = sizeAt(buffer, 0);
            addChunk(firstBytes > buffer.limit() ? fill(ByteBuffer.allocate(firstBytes)) : buffer);
        }
    }

    private ByteBuffer fill(ByteBuffer buffer) throws IOException {
        int length = Math.min(buffer.capacity(), slice.length() - position);
        for (buffer.clear(); buffer.position() < length; ) {
            buffer.limit(Math.min(length, buffer.position() + READ_BYTES_MAX));
            if (slice.channel().read(buffer, slice.position() + position + buffer.position()) < 0)
                throw new EOFException("the segment was truncated during its upload");
        }
        return buffer.flip();
    }

    private int sizeAt(ByteBuffer buffer, int at) throws DamagedLogException {
        BatchFault fault = BatchCheck.headerFault(buffer, at, buffer.limit());
        if (fault == null && RecordBatch.sizeInBytes(buffer, at) > slice.length() - position - at)
            fault = BatchFault.TRUNCATED;
        if (fault != null) throw slice.damaged(position + at, fault.sentence());
        return RecordBatch.sizeInBytes(buffer, at);
    }

    /** Takes the whole batches at the start of the buffer. */
    private void addChunk(ByteBuffer buffer) throws IOException {
        int at = 0;
        long maxTimestamp = -1;
        while (buffer.limit() - at >= RecordBatch.HEADER_BYTES && sizeAt(buffer, at) <= buffer.limit() - at) {
            addBatch(buffer, at);
            maxTimestamp = Math.max(maxTimestamp, MaxTimestamps.of(buffer, at));
            at += RecordBatch.sizeInBytes(buffer, at);
        }
        long baseOffset = RecordBatch.baseOffset(buffer, 0);
        chunks.add(new SegmentIndex.Chunk(
                baseOffset, endOffset, maxTimestamp, position, at, SegmentIndex.crc(buffer.array(), at)));
        aborted.addAll(log.abortedTransactions(baseOffset, endOffset));
        crc.update(buffer.array(), 0, at);
        position += at;
    }

    private void addBatch(ByteBuffer buffer, int at) throws DamagedLogException {
        if (RecordBatch.baseOffset(buffer, at) < endOffset)
            throw slice.damaged(position + at, "a batch whose offsets are out of order");
        endOffset = RecordBatch.lastOffset(buffer, at) + 1;
        if (!RecordBatch.isCrcValid(buffer, at))
            throw slice.damaged(position + at, BatchFault.CRC.sentence()).onlyInBatchUpTo(endOffset - 1);
        lastEpoch = RecordBatch.partitionLeaderEpoch(buffer, at);
        if (firstEpoch < 0) firstEpoch = lastEpoch;
        producers.replay(buffer, at, nowMillis);
        Commit commit = Commit.of(buffer, at);
        if (commit != null) commits.add(commit);
    }

    /**
     * Every transaction that is open at the segment's end has ended since. The producer state does not show it as open: a replica
     * would wait for a marker that an unclean election may have lost.
     */
    SegmentTrailer trailer() throws IOException {
        Set<Long> committing = new HashSet<>();
        List<ProducerEntry> entries = new ArrayList<>();
        for (ProducerEntry entry : producers.entries()) {
            if (entry.isInTransaction()) committing.add(entry.producerId());
            entries.add(new ProducerEntry(
                    entry.producerId(),
                    entry.epoch(),
                    entry.batches(),
                    entry.seenMillis(),
                    entry.coordinatorEpoch(),
                    MarkerBatch.NONE,
                    entry.unbroken()));
        }
        for (AbortedTransaction one : aborted) if (one.lastOffset() >= endOffset) committing.remove(one.producerId());
        addLaterCommits(committing);
        return new SegmentTrailer(
                new ProducerSnapshot(entries, List.of(), producers.snapshot().newestMarker()), commits);
    }

    /** Reads the headers after the segment until it has found the next marker of each of these producers. */
    private void addLaterCommits(Set<Long> producerIds) throws IOException {
        ByteBuffer header = ByteBuffer.allocate(MarkerBatch.BYTES_MAX);
        for (long offset = endOffset; !producerIds.isEmpty(); ) {
            try (LogSlice later = log.read(offset, Long.MAX_VALUE, Integer.MAX_VALUE, true)) {
                // Compaction, before the topic was tiered, may have removed a marker.
                if (later.length() == 0) return;
                for (int at = 0;
                        at < later.length() && !producerIds.isEmpty();
                        at += RecordBatch.sizeInBytes(header, 0)) {
                    later.channel().read(header.clear(), later.position() + at);
                    BatchFault fault = BatchCheck.headerFault(header, 0, header.position());
                    if (fault != null) throw later.damaged(at, fault.sentence());
                    Commit commit = Commit.of(header, 0);
                    if (commit != null && producerIds.remove(commit.producerId())) commits.add(commit);
                }
                offset = later.endOffset();
            }
        }
    }

    SegmentIndex index(@Nullable RemoteSegment previous) {
        return new SegmentIndex(previous, chunks, List.copyOf(aborted));
    }

    RemoteSegment segment(long from, StoredFile file, long id, SegmentIndex index) throws DamagedLogException {
        if (endOffset > file.endOffset()) throw slice.damaged(0, "its offsets reach into the next segment");
        long maxTimestamp = chunks.stream()
                .mapToLong(SegmentIndex.Chunk::maxTimestamp)
                .max()
                .orElse(-1);
        return new RemoteSegment(
                from,
                position == slice.length() ? file.endOffset() : endOffset,
                id,
                position,
                index.bytes(),
                maxTimestamp,
                file.latestMillis(),
                firstEpoch,
                lastEpoch);
    }

    /** The surveyed bytes, read from the file again. The store refuses them if they have changed since. */
    Content content(DiskRate rate) {

        return new Content() {
            @Override
            public long length() {
                return position;
            }

            @Override
            public int crc32c() {
                return (int) crc.getValue();
            }

            @Override
            public InputStream openUnlimited() {
                return new BufferedInputStream(new SliceStream(null), READ_BYTES_MAX);
            }

            @Override
            public InputStream open() {
                return new BufferedInputStream(new SliceStream(rate), READ_BYTES_MAX);
            }
        };
    }

    private final class SliceStream extends InputStream {
        private final @Nullable DiskRate rate;
        private int at;

        SliceStream(@Nullable DiskRate rate) {
            this.rate = rate;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            if (at == position) return -1;
            int wanted = Math.min(Math.min(length, READ_BYTES_MAX), position - at);
            if (rate != null) rate.take(wanted);
            int read = slice.channel().read(ByteBuffer.wrap(target, offset, wanted), slice.position() + at);
            if (read < 0) throw new EOFException("the segment was truncated during its upload");
            at += read;
            return read;
        }
    }
}
