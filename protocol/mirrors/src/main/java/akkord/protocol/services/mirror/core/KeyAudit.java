package akkord.protocol.services.mirror.core;

import akkord.protocol.batch.CopiedBatches;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.codec.BatchReader;
import akkord.protocol.codec.BatchTooLargeException;
import akkord.protocol.codec.DamagedBatchException;
import akkord.protocol.codec.DecodingPermit;
import akkord.protocol.partition.AbortedTransaction;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks that every key of a compacted mirror has the source's value, by reading both logs from their start. Compaction removes a
 * committed value only because of a later record of its key. So a value that only one side has is a suspect until the mirror has such a
 * record. A suspect that remains shows a tombstone that expired before it was copied, or a divergence that compaction has hidden.
 *
 * <p>If the suspects exceed their limit, the logs are read several times, each time for a range of the keys' hashes.
 */
final class KeyAudit {

    private static final int READ_BYTES = 4 << 20;

    enum Verdict {
        /** The source's batches from {@link #nextOffset} on are needed. */
        READ_MORE,
        /** The records that would clear the suspects may not be copied yet. */
        COPY_MORE,
        SAME,
        /** See {@link #differenceOffset}. */
        DIFFERS
    }

    /** @param producerId of its transaction; negative if it has none */
    private record KeyedRecord(long offset, long keyHash, boolean hasValue, long producerId, boolean isHere) {}

    private final MirroredLog log;
    private final int suspectsMax;
    private final int decompressedBytesMax;

    private final Map<Long, KeyedRecord> suspects = new HashMap<>();
    /** The suspects that only the source has and whose transaction has not ended yet, by producer id. */
    private final Map<Long, List<KeyedRecord>> undecided = new HashMap<>();

    /** The hashes of this pass, both inclusive. */
    private long firstHash;

    private long lastHash = Long.MAX_VALUE;
    private long nextOffset;
    /** The source had compacted no further than this when the last suspect was found. */
    private long compactedBelow;

    private long differenceOffset = -1;

    KeyAudit(MirroredLog log, int suspectsMax, int decompressedBytesMax) {
        this.log = log;
        this.suspectsMax = suspectsMax;
        this.decompressedBytesMax = decompressedBytesMax;
    }

    long nextOffset() {
        return nextOffset;
    }

    long differenceOffset() {
        return differenceOffset;
    }

    /** @param from the offset that was fetched: {@link #nextOffset}, or the start of a log if that is higher */
    Verdict onRead(long from, SourceRead read) throws IOException {
        long stable = log.lastStableOffset();
        ByteBuffer theirs = read.wholeBatches();
        nextOffset = Math.max(from, log.startOffset());
        if (nextOffset < stable && theirs.hasRemaining()) {
            ByteBuffer ours = log.read(nextOffset, READ_BYTES);
            if (!ours.hasRemaining()) throw new IOException("the log has no batch at offset " + nextOffset);
            long below = Math.min(stable, Math.min(RecordBatch.endOffset(ours), RecordBatch.endOffset(theirs)));
            if (nextOffset < below) compare(ours, read, below);
        }
        if (differenceOffset >= 0) return Verdict.DIFFERS;
        return nextOffset < stable ? Verdict.READ_MORE : atEnd();
    }

    private Verdict atEnd() {
        if (!suspects.isEmpty()) {
            if (nextOffset < compactedBelow) return Verdict.COPY_MORE;
            differenceOffset = suspects.values().stream()
                    .min(Comparator.comparingLong(KeyedRecord::offset))
                    .orElseThrow()
                    .offset();
            return Verdict.DIFFERS;
        }
        if (lastHash == Long.MAX_VALUE) return Verdict.SAME;
        firstHash = lastHash + 1;
        lastHash = Long.MAX_VALUE;
        nextOffset = 0;
        undecided.clear();
        return Verdict.READ_MORE;
    }

    private void compare(ByteBuffer ours, SourceRead read, long below) throws IOException {
        ByteBuffer theirs = read.wholeBatches();
        LogComparison comparison =
                new LogComparison(true, decompressedBytesMax).compare(ours, theirs, nextOffset, below);
        differenceOffset = comparison.differenceOffset();
        List<AbortedTransaction> aborted = log.abortedTransactions(nextOffset, below);
        Map<Long, KeyedRecord> here = records(ours, below, aborted, true);
        Map<Long, KeyedRecord> there = records(theirs, below, aborted, false);
        TreeMap<Long, KeyedRecord> all = new TreeMap<>(there);
        all.putAll(here);
        for (int at = theirs.position(); at < theirs.limit(); at += RecordBatch.sizeInBytes(theirs, at)) {
            long offset = RecordBatch.baseOffset(theirs, at);
            if (offset < nextOffset || offset >= below || !CopiedBatches.isMarker(theirs, at)) continue;
            takeAll(all.headMap(offset), there, read);
            List<KeyedRecord> ended = undecided.remove(OpenTransactions.producer(theirs, at));
            if (ended != null && !CopiedBatches.commits(theirs, at))
                ended.forEach(one -> suspects.remove(one.keyHash(), one));
        }
        takeAll(all, there, read);
        nextOffset = below;
    }

    /** Empties {@code records}. */
    private void takeAll(Map<Long, KeyedRecord> records, Map<Long, KeyedRecord> there, SourceRead read) {
        for (KeyedRecord one : records.values()) {
            if (one.keyHash() < firstHash || one.keyHash() > lastHash) continue;
            KeyedRecord earlier = suspects.get(one.keyHash());
            // This cluster may have removed both a value and its tombstone, while the source still has them.
            if (one.isHere() || (earlier != null && !earlier.isHere() && !one.hasValue()))
                suspects.remove(one.keyHash());
            if (one.hasValue() && !(one.isHere() && there.containsKey(one.offset()))) suspect(one, read);
        }
        records.clear();
    }

    private void suspect(KeyedRecord one, SourceRead read) {
        if (suspects.putIfAbsent(one.keyHash(), one) != null) return;
        compactedBelow = read.lastStableOffset() < 0 ? read.highWatermark() : read.lastStableOffset();
        if (!one.isHere() && one.producerId() >= 0)
            undecided.computeIfAbsent(one.producerId(), id -> new ArrayList<>()).add(one);
        while (suspects.size() > suspectsMax) {
            lastHash = firstHash + (lastHash - firstHash) / 2;
            suspects.keySet().removeIf(hash -> hash > lastHash);
        }
    }

    /** The records with keys from {@link #nextOffset} up to {@code below}, by offset, without those that are aborted here. */
    private Map<Long, KeyedRecord> records(
            ByteBuffer batches, long below, List<AbortedTransaction> aborted, boolean isHere) throws IOException {
        Map<Long, KeyedRecord> records = new HashMap<>();
        for (int at = batches.position(); at < batches.limit(); at += RecordBatch.sizeInBytes(batches, at)) {
            long base = RecordBatch.baseOffset(batches, at);
            if (base >= below) break;
            long producerId = RecordBatch.isTransactional(batches, at) ? OpenTransactions.producer(batches, at) : -1;
            if (RecordBatch.isControl(batches, at) || isAborted(aborted, producerId, base)) continue;
            ByteBuffer batch = batches.slice(at, RecordBatch.sizeInBytes(batches, at));
            for (KeyedRecord one : keyedRecords(batch, producerId, isHere))
                if (one.offset() >= nextOffset && one.offset() < below) records.put(one.offset(), one);
        }
        return records;
    }

    /** A batch that cannot be read is passed over, as it is by compaction. */
    private List<KeyedRecord> keyedRecords(ByteBuffer batch, long producerId, boolean isHere) throws IOException {
        List<KeyedRecord> records = new ArrayList<>();
        try (DecodingPermit permit = DecodingPermit.open()) {
            BatchReader reader = new BatchReader(batch, decompressedBytesMax, BatchReader.Filter.NONE, permit);
            while (reader.next()) {
                ByteString key = reader.key();
                if (key != null)
                    records.add(
                            new KeyedRecord(reader.offset(), hash(key), reader.value() != null, producerId, isHere));
            }
        } catch (BatchTooLargeException | DamagedBatchException unreadable) {
            records.clear();
        }
        return records;
    }

    private static boolean isAborted(List<AbortedTransaction> aborted, long producerId, long offset) {
        for (AbortedTransaction one : aborted)
            if (CopiedBatches.producerId(one.producerId()) == producerId
                    && one.firstOffset() <= offset
                    && offset < one.lastOffset()) return true;
        return false;
    }

    private static long hash(ByteString key) {
        return Hashing.murmur3_128().hashBytes(key.asReadOnlyByteBuffer()).asLong() & Long.MAX_VALUE;
    }
}
