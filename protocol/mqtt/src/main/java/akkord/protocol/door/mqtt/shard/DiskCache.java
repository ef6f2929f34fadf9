package akkord.protocol.door.mqtt.shard;

import akkord.protocol.door.mqtt.state.SortedTable;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.type.ByteArrayDataType;
import org.h2.mvstore.type.StringDataType;
import org.jspecify.annotations.Nullable;

/**
 * Sorted tables in one folder, with a bounded heap. Changed values stay in the heap until it is full, so small tables never reach the disk.
 * The folder's content is not read again after a restart. If a method throws, close the cache. Any thread.
 */
final class DiskCache implements AutoCloseable {

    /** A larger value gets a file of its own, so that it is not read and written with its neighbours in the B-tree. */
    private static final int INLINE_BYTES_MAX = 16 << 10;

    private static final int PAGE_BYTES = 4 << 10;
    private static final int UNSAVED_PAGES_KIBIBYTES = 1 << 10;
    private static final int ENTRY_BYTES = 100;
    private static final int FILL_PERCENT_MIN = 40;
    private static final long NO_FILE = 0;

    /** A value in the B-tree has its weight, the number of its file, and its bytes unless it has a file. */
    private static final int HEADER_BYTES = Integer.BYTES + Long.BYTES;

    private final Path folder;
    private final long heapBytesMax;
    private final Set<Table<?>> tables = new HashSet<>();
    private final AtomicLong changedBytes = new AtomicLong();
    private volatile @Nullable MVStore store;
    private long lastNumber;

    /** Deletes what an earlier process has left in the folder. */
    DiskCache(Path folder, long heapBytesMax) {
        this.folder = folder;
        this.heapBytesMax = heapBytesMax;
        delete(folder);
    }

    synchronized <V> Table<V> create(SortedTable.Codec<V> codec) {
        Table<V> table = new Table<>(codec, Long.toString(++lastNumber));
        tables.add(table);
        return table;
    }

    boolean usesDisk() {
        return store != null;
    }

    long heapBytes() {
        return changedBytes.get() + (store == null ? 0 : heapBytesMax / 2);
    }

    @Override
    public synchronized void close() {
        tables.clear();
        MVStore own = store;
        if (own != null) own.closeImmediately();
        delete(folder);
    }

    private MVStore store() throws IOException {
        MVStore own = store;
        if (own != null) return own;
        own = new MVStore.Builder()
                .fileName(Files.createDirectories(folder)
                        .resolve("tables")
                        .toAbsolutePath()
                        .toString())
                .cacheSize((int) Math.max(1, (heapBytesMax / 4) >> 20))
                .cacheConcurrency(1)
                .pageSplitSize(PAGE_BYTES)
                .autoCommitDisabled()
                .autoCommitBufferSize(UNSAVED_PAGES_KIBIBYTES)
                .open();
        // No reader runs beside a write, and nothing is recovered, so space can be used again at once.
        own.setRetentionTime(0);
        own.setVersionsToKeep(0);
        store = own;
        return own;
    }

    private void makeRoom() {
        try {
            while (changedBytes.get() > heapBytesMax / 2) {
                Collections.max(tables, Comparator.comparingLong(table -> table.ownChangedBytes))
                        .flush();
                store().compact(FILL_PERCENT_MIN, UNSAVED_PAGES_KIBIBYTES << 10);
                store().commit();
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static void delete(Path path) {
        try {
            if (Files.exists(path)) MoreFiles.deleteRecursively(path, RecursiveDeleteOption.ALLOW_INSECURE);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    final class Table<V> implements SortedTable<V> {

        private final SortedTable.Codec<V> codec;
        private final String name;
        private final NavigableMap<String, V> changed = new TreeMap<>();
        private @Nullable MVMap<String, byte[]> stored;
        private long ownChangedBytes;

        private Table(SortedTable.Codec<V> codec, String name) {
            this.codec = codec;
            this.name = name;
        }

        @Override
        public @Nullable V get(String key) {
            synchronized (DiskCache.this) {
                V value = changed.get(key);
                byte[] bytes = value != null || stored == null ? null : stored.get(key);
                if (bytes == null) return value;
                Path file = fileOf(bytes);
                try {
                    return codec.decode(
                            key,
                            file == null
                                    ? UnsafeByteOperations.unsafeWrap(bytes, HEADER_BYTES, bytes.length - HEADER_BYTES)
                                    : read(file));
                } catch (IOException failure) {
                    throw new UncheckedIOException(failure);
                }
            }
        }

        @Override
        public long weight(String key) {
            synchronized (DiskCache.this) {
                V value = changed.get(key);
                if (value != null) return codec.weight(value);
                byte[] bytes = stored == null ? null : stored.get(key);
                return bytes == null ? 0 : ByteBuffer.wrap(bytes).getInt();
            }
        }

        @Override
        public void put(String key, V value) {
            synchronized (DiskCache.this) {
                if (!tables.contains(this)) throw new IllegalStateException("the table was dropped");
                count(heap(key, value) - heap(key, changed.put(key, value)));
                makeRoom();
            }
        }

        @Override
        public void remove(String key) {
            synchronized (DiskCache.this) {
                count(-heap(key, changed.remove(key)));
                if (stored != null) deleteFile(stored.remove(key));
            }
        }

        @Override
        public @Nullable String ceilingKey(String key) {
            synchronized (DiskCache.this) {
                String inHeap = changed.ceilingKey(key);
                String onDisk = stored == null ? null : stored.ceilingKey(key);
                return inHeap == null || (onDisk != null && onDisk.compareTo(inHeap) < 0) ? onDisk : inHeap;
            }
        }

        void drop() {
            synchronized (DiskCache.this) {
                if (!tables.remove(this)) return;
                count(-ownChangedBytes);
                if (stored == null) return;
                stored.getStore().removeMap(stored);
                stored.getStore().commit();
                delete(folder.resolve(name));
            }
        }

        private void flush() throws IOException {
            if (stored == null)
                stored = store().openMap(
                                name,
                                new MVMap.Builder<String, byte[]>()
                                        .keyType(StringDataType.INSTANCE)
                                        .valueType(ByteArrayDataType.INSTANCE));
            for (Map.Entry<String, V> each : changed.entrySet())
                deleteFile(stored.put(each.getKey(), write(each.getValue())));
            changed.clear();
            count(-ownChangedBytes);
        }

        private byte[] write(V value) throws IOException {
            ByteString bytes = codec.encode(value);
            boolean isInline = bytes.size() <= INLINE_BYTES_MAX;
            ByteBuffer entry = ByteBuffer.allocate(HEADER_BYTES + (isInline ? bytes.size() : 0))
                    .putInt(Math.toIntExact(codec.weight(value)))
                    .putLong(isInline ? NO_FILE : ++lastNumber);
            Path file = fileOf(entry.array());
            if (file == null) bytes.copyTo(entry);
            else {
                Files.createDirectories(folder.resolve(name));
                try (OutputStream out = Files.newOutputStream(file)) {
                    bytes.newInput().transferTo(out);
                }
            }
            return entry.array();
        }

        /** Reads in small pieces, because the JDK keeps a direct buffer of a read's size for each thread. */
        private ByteString read(Path file) throws IOException {
            try (InputStream in = Files.newInputStream(file)) {
                return ByteString.readFrom(in, INLINE_BYTES_MAX);
            }
        }

        private @Nullable Path fileOf(byte[] entry) {
            long number = ByteBuffer.wrap(entry).getLong(Integer.BYTES);
            return number == NO_FILE ? null : folder.resolve(name).resolve(Long.toString(number));
        }

        private void deleteFile(byte @Nullable [] entry) {
            Path file = entry == null ? null : fileOf(entry);
            if (file != null) delete(file);
        }

        private long heap(String key, @Nullable V value) {
            return value == null ? 0 : ENTRY_BYTES + key.length() + codec.heapBytes(value);
        }

        private void count(long bytes) {
            ownChangedBytes += bytes;
            changedBytes.addAndGet(bytes);
        }
    }
}
