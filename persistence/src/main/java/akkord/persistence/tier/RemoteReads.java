package akkord.persistence.tier;

import akkord.persistence.log.BatchTimes;
import akkord.persistence.log.CachedChunk;
import akkord.persistence.log.file.DiskRate;
import akkord.persistence.log.file.FileCache;
import akkord.persistence.log.file.LogFiles;
import akkord.persistence.store.ObjectStore;
import akkord.persistence.tier.core.RemoteSegment;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.partition.DamagedLogException;
import akkord.protocol.partition.LogSlice;
import akkord.protocol.partition.RemoteReadException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A node's access to remote segments: their indexes in memory, and chunks of their batches in a folder. Both caches are bounded.
 * No method waits for the store. Thread-safe.
 */
public final class RemoteReads implements AutoCloseable {

    private static final int OPEN_FILES_MAX = 256;
    private static final int CHUNK_WEIGHT_MIN = 64 << 10;
    private static final int INDEX_WEIGHT_MIN = 512;

    /** An index takes about twice its stored size in the heap. */
    private static final int INDEX_HEAP_FACTOR = 2;

    /** Is told of every download, on its thread. */
    public interface Listener {
        void fetched(TierKey key, long bytes);

        void failed(TierKey key, Exception why);
    }

    private record Place(TierKey key, long baseOffset, long id, int position) {
        Place(TierKey key, RemoteSegment segment, int position) {
            this(key, segment.baseOffset(), segment.id(), position);
        }
    }

    private final ObjectStore store;
    private final Path folder;
    private final BatchTimes times;
    private final DiskRate rate;
    private final Listener listener;
    private final ReadAhead readAhead;
    private final FileCache files = new FileCache(OPEN_FILES_MAX);
    private final AtomicLong numbers = new AtomicLong();
    private final Loads<Place, SegmentIndex> indexes;
    private final Loads<Place, CachedChunk> chunks;
    private boolean isEmptied;

    /** Empties {@code folder} at the first download: the cache does not outlive the process, so it needs no flush and no recovery. */
    public RemoteReads(
            ObjectStore store,
            Path folder,
            TierSettings settings,
            BatchTimes times,
            Executor threads,
            DiskRate rate,
            Listener listener) {
        this.store = store;
        this.folder = folder;
        this.times = times;
        this.rate = rate;
        this.listener = listener;
        this.readAhead = new ReadAhead(settings);
        this.indexes = new Loads<>(
                INDEX_WEIGHT_MIN,
                settings.indexCacheBytes(),
                index -> (long) INDEX_HEAP_FACTOR * index.bytes(),
                index -> {},
                threads,
                settings.readsWaitingMax());
        this.chunks = new Loads<>(
                Math.min(CHUNK_WEIGHT_MIN, settings.chunkBytes()),
                settings.cacheBytes(),
                CachedChunk::bytes,
                CachedChunk::delete,
                threads,
                settings.readsWaitingMax());
    }

    private synchronized Path preparedFolder() throws IOException {
        Files.createDirectories(folder);
        if (!isEmptied) LogFiles.deleteFiles(folder);
        isEmptied = true;
        return folder;
    }

    ReadAhead readAhead() {
        return readAhead;
    }

    SegmentIndex index(TierKey key, RemoteSegment segment) throws IOException {
        return indexes.get(new Place(key, segment, 0), indexLoader(key, segment));
    }

    /** Returns the index if it is loaded. */
    @Nullable
    SegmentIndex prefetchIndex(TierKey key, RemoteSegment segment) {
        return indexes.prefetch(new Place(key, segment, 0), indexLoader(key, segment));
    }

    void prefetch(TierKey key, RemoteSegment segment, SegmentIndex.Chunk chunk) {
        chunks.prefetch(new Place(key, segment, chunk.position()), chunkLoader(key, segment, chunk));
    }

    /** Reads the records of one chunk from {@code startOffset} on. A cached copy that turns out to be damaged is dropped. */
    <T> T read(TierKey key, RemoteSegment segment, SegmentIndex.Chunk chunk, long startOffset, CachedChunk.Read<T> read)
            throws IOException {
        Place place = new Place(key, segment, chunk.position());
        while (true) {
            CachedChunk cached = chunks.get(place, chunkLoader(key, segment, chunk));
            try {
                T result = cached.read(startOffset, read);
                if (result != null) return result;
            } catch (IOException unreadable) {
                chunks.drop(place, cached);
                listener.failed(key, unreadable);
                throw new RemoteReadException(unreadableCopy(key, segment, String.valueOf(unreadable.getMessage())));
            }
        }
    }

    /** As {@link LogReader#read}, within one chunk. */
    LogSlice slice(
            TierKey key,
            RemoteSegment segment,
            SegmentIndex.Chunk chunk,
            long offset,
            long below,
            int maxBytes,
            boolean atLeastOneBatch)
            throws IOException {
        Place place = new Place(key, segment, chunk.position());
        LogSlice slice = read(
                key,
                segment,
                chunk,
                0,
                log -> log.read(Math.max(offset, chunk.baseOffset()), below, maxBytes, atLeastOneBatch));
        return new CachedSlice(slice, slice.isCutShort() || chunk.endOffset() < below, (at, what) -> {
            CachedChunk cached = chunks.prefetch(place, chunkLoader(key, segment, chunk));
            if (cached != null) chunks.drop(place, cached);
            return DamagedLogException.inCache(folder, at, unreadableCopy(key, segment, what));
        });
    }

    private String unreadableCopy(TierKey key, RemoteSegment segment, String why) {
        return "the cached copy of " + store.nameOf(key.batches(segment)) + " is unreadable and will be fetched again: "
                + why;
    }

    private Loads.Loader<SegmentIndex> indexLoader(TierKey key, RemoteSegment segment) {
        return () -> download(key, segment.indexBytes(), () -> SegmentIndex.fetch(store, key, segment));
    }

    private Loads.Loader<CachedChunk> chunkLoader(TierKey key, RemoteSegment segment, SegmentIndex.Chunk chunk) {
        return () -> download(key, chunk.bytes(), () -> {
            ByteBuffer batches = SegmentIndex.fetch(store, key, segment, chunk);
            // A restored segment keeps its bytes, but not the leader epochs of its former cluster.
            for (int at = 0; at < batches.limit(); at += RecordBatch.sizeInBytes(batches, at))
                if (RecordBatch.partitionLeaderEpoch(batches, at) > segment.lastEpoch())
                    RecordBatch.setPartitionLeaderEpoch(batches, at, segment.lastEpoch());
            return CachedChunk.write(files, preparedFolder(), numbers.incrementAndGet(), batches, times);
        });
    }

    private <V> V download(TierKey key, int bytes, Loads.Loader<V> loader) throws IOException {
        try {
            rate.take(bytes);
            V value = loader.load();
            listener.fetched(key, bytes);
            return value;
        } catch (IOException | RuntimeException failed) {
            listener.failed(key, failed);
            throw failed;
        }
    }

    public long cachedBytes() {
        return chunks.weight();
    }

    /** The downloads that are running or waiting for a thread. */
    public int pending() {
        return indexes.loading() + chunks.loading();
    }

    @Override
    public void close() {
        rate.close();
        files.close();
    }
}
