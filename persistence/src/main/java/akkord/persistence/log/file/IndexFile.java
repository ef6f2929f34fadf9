package akkord.persistence.log.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A growing list of fixed-size entries: the oldest in a file, the newest in a small buffer that is written when
 * it is full or when the log is checkpointed. Written by the log's owner only, read by any thread. Not mapped
 * into memory, so that resident memory does not grow with the backlog; a look-up costs a few small reads that
 * the page cache answers. An index is never trusted and never forced: it can be built again from the log.
 */
public final class IndexFile {

    private static final int TAIL_ENTRIES = 128;

    /** A search reads its last candidates with one system call. */
    private static final int BLOCK_ENTRIES = 512;

    private final FileCache files;
    private final Path segment;
    private final String suffix;
    private final int entryBytes;
    private volatile State state;

    /**
     * @param fileEntries the number of entries in the file; -1 until its size has been read
     * @param tail the buffered entries; null if there are none
     */
    private record State(int fileEntries, @Nullable ByteBuffer tail, int tailEntries) {
        public int entries() {
            return fileEntries + tailEntries;
        }
    }

    private IndexFile(FileCache files, Path segment, String suffix, int entryBytes, int fileEntries) {
        this.files = files;
        this.segment = segment;
        this.suffix = suffix;
        this.entryBytes = entryBytes;
        this.state = new State(fileEntries, null, 0);
    }

    /** An index whose file is looked at when it is first needed. */
    public static IndexFile open(FileCache files, Path segment, String suffix, int entryBytes) {
        return new IndexFile(files, segment, suffix, entryBytes, -1);
    }

    /** Not kept, because a node can have hundreds of thousands of indexes, and most are idle. */
    public Path path() {
        return LogFiles.beside(segment, suffix);
    }

    public int entries() throws IOException {
        return loaded().entries();
    }

    /** Entry {@code number}, as a buffer of one entry from position 0. */
    public ByteBuffer entry(int number) throws IOException {
        State now = loaded();
        ByteBuffer tail = now.tail;
        if (number >= now.fileEntries && tail != null)
            return tail.slice((number - now.fileEntries) * entryBytes, entryBytes);
        return read(number, 1);
    }

    private ByteBuffer read(int first, int count) throws IOException {
        ByteBuffer entries = ByteBuffer.allocate(count * entryBytes);
        try (FileCache.Handle file = files.acquire(path())) {
            long position = (long) first * entryBytes;
            while (entries.hasRemaining()) {
                int read = file.channel().read(entries, position + entries.position());
                if (read < 0) throw new IndexCutException(path());
            }
        }
        return entries.flip();
    }

    /**
     * The last entry that matches {@code isBefore}, by binary search; null if none does. The matching entries must be a
     * prefix.
     */
    @Nullable
    public ByteBuffer last(Predicate<ByteBuffer> isBefore) throws IOException {
        State now = loaded();
        int low = 0;
        int high = now.entries() - 1;
        ByteBuffer found = null;
        ByteBuffer block = null;
        int blockStart = 0;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            boolean isInFile = middle < now.fileEntries;
            if (isInFile && block == null && high - low < BLOCK_ENTRIES) {
                blockStart = low;
                block = read(low, Math.min(high + 1, now.fileEntries) - low);
            }
            ByteBuffer entry = isInFile && block != null
                    ? block.slice((middle - blockStart) * entryBytes, entryBytes)
                    : entry(middle);
            if (isBefore.test(entry)) {
                found = entry;
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return found;
    }

    /**
     * Adds an entry of two numbers; the first takes {@code entryBytes - 4} bytes. Owner only. When the buffer is
     * full and cannot be written, the entry is left out: a sparser index only costs time, while an append whose
     * records are in the log already must not fail for it.
     */
    public void append(long first, int second) throws IOException {
        State now = loaded();
        if (now.tailEntries == TAIL_ENTRIES) {
            try {
                flush();
            } catch (IOException full) {
                LogFiles.LOG.debug("an entry of the index {} is left out", path(), full);
                return;
            }
            now = state;
        }
        ByteBuffer tail = now.tail == null ? ByteBuffer.allocate(TAIL_ENTRIES * entryBytes) : now.tail;
        int at = now.tailEntries * entryBytes;
        if (entryBytes == 12) tail.putLong(at, first);
        else tail.putInt(at, (int) first);
        tail.putInt(at + entryBytes - 4, second);
        state = new State(now.fileEntries, tail, now.tailEntries + 1);
    }

    /** Writes what is buffered and drops the buffer. Owner only. */
    public void flush() throws IOException {
        State now = loaded();
        ByteBuffer tail = now.tail;
        if (tail == null || now.tailEntries == 0) return;
        ByteBuffer bytes = tail.slice(0, now.tailEntries * entryBytes);
        create();
        try (FileCache.Handle file = files.acquire(path())) {
            long position = (long) now.fileEntries * entryBytes;
            while (bytes.hasRemaining()) position += file.channel().write(bytes, position);
        }
        state = new State(now.entries(), null, 0);
    }

    /** Keeps the first {@code entries}. Owner only. */
    public void truncate(int entries) throws IOException {
        flush();
        State now = loaded();
        if (entries >= now.fileEntries) return;
        try (FileCache.Handle file = files.acquire(path())) {
            file.channel().truncate((long) entries * entryBytes);
        }
        state = new State(entries, null, 0);
    }

    public void delete() throws IOException {
        Path path = path();
        files.forget(path);
        Files.deleteIfExists(path);
    }

    private State loaded() throws IOException {
        State now = state;
        if (now.fileEntries >= 0) return now;
        synchronized (this) {
            if (state.fileEntries < 0) state = new State(entriesOnDisk(), null, 0);
            return state;
        }
    }

    private int entriesOnDisk() throws IOException {
        try {
            return (int) Math.min(Files.size(path()) / entryBytes, Integer.MAX_VALUE);
        } catch (NoSuchFileException none) {
            return 0;
        }
    }

    private void create() throws IOException {
        Path path = path();
        if (!Files.exists(path))
            FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE)
                    .close();
    }
}
