package akkord.persistence.log;

import akkord.persistence.log.batch.AbortedEntry;
import akkord.persistence.log.batch.HeaderWalk;
import akkord.persistence.log.batch.HeaderWalk.BadHeaderException;
import akkord.persistence.log.file.FileCache;
import akkord.persistence.log.file.Force;
import akkord.persistence.log.file.LogFiles;
import akkord.protocol.partition.AbortedTransaction;
import akkord.protocol.partition.DamagedLogException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The index of the aborted transactions whose markers are in one segment, ordered by marker offset. Its file exists
 * only if there are any. The log's owner adds an entry before the marker becomes visible; any thread reads. Entries
 * below the recovery point are forced to disk before the point advances, and recovery rebuilds the rest. A damaged
 * index is rebuilt completely.
 */
final class AbortedIndex {

    private static final int ENTRIES_AT_ONCE = 64;

    private final SegmentFile segment;
    private final FileCache files;
    private final Force force;
    private volatile int entries;

    /** Set when an entry could not be written or read, so that the index must be rebuilt. */
    private volatile boolean incomplete;

    private volatile boolean forced = true;
    private boolean deleted;

    /** Creates an index that has no file yet. */
    AbortedIndex(SegmentFile segment, FileCache files, Force force) {
        this.segment = segment;
        this.files = files;
        this.force = force;
    }

    Path path() {
        return LogFiles.beside(segment.path(), LogFiles.ABORTED_SUFFIX);
    }

    /** Opens the existing file. An empty file has lost its entries. */
    void open() throws IOException {
        entries = (int) Math.min(Files.size(path()) / AbortedEntry.BYTES, Integer.MAX_VALUE);
        incomplete = entries == 0;
    }

    /** Owner only. A failed write does not fail the append: the index is rebuilt when it is next needed. */
    void add(@Nullable AbortedEntry entry) {
        if (entry == null || incomplete) return;
        Path path = path();
        int count = entries;
        try {
            if (count == 0)
                FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE)
                        .close();
            try (FileCache.Handle file = files.acquire(path)) {
                write(file.channel(), List.of(entry), count);
            }
            forced = false;
            entries = count + 1;
        } catch (IOException trouble) {
            LogFiles.LOG.warn("{} lacks an aborted transaction for now", path, trouble);
            incomplete = true;
        }
    }

    private static void write(FileChannel file, List<AbortedEntry> added, int behind) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(added.size() * AbortedEntry.BYTES);
        for (AbortedEntry entry : added) entry.putTo(bytes);
        long position = (long) behind * AbortedEntry.BYTES;
        bytes.flip();
        while (bytes.hasRemaining()) position += file.write(bytes, position);
    }

    /**
     * Adds to {@code found} the aborted transactions that overlap the offsets {@code [from, below)}. Returns whether
     * later segments may hold more.
     */
    boolean find(long from, long below, List<AbortedTransaction> found) throws IOException {
        boolean isRebuilt = false;
        while (hasFile()) {
            if (incomplete) {
                if (isRebuilt) throw new DamagedIndexException(path());
                rebuild();
                isRebuilt = true;
            }
            int count = entries;
            List<AbortedTransaction> here = new ArrayList<>();
            try {
                boolean more = read(from, below, count, here);
                found.addAll(here);
                return more;
            } catch (DamagedIndexException | NoSuchFileException damaged) {
                // If the count has changed, the index was truncated meanwhile and is not damaged.
                if (count == entries) incomplete = true;
            }
        }
        return true;
    }

    private boolean read(long from, long below, int count, List<AbortedTransaction> found) throws IOException {
        if (count == 0) return true;
        try (FileCache.Handle file = files.acquire(path())) {
            int next = firstAtOrBehind(file.channel(), from, count);
            while (next < count) {
                ByteBuffer some = read(file.channel(), next, Math.min(ENTRIES_AT_ONCE, count - next));
                for (int at = 0; at < some.limit(); at += AbortedEntry.BYTES) {
                    AbortedEntry entry = entry(some, at);
                    if (entry.firstOffset() < below) found.add(entry.transaction());
                    if (entry.openFrom() >= below) return false;
                    next++;
                }
            }
        }
        return true;
    }

    /** The index of the first entry whose marker is at or after {@code offset}. */
    private int firstAtOrBehind(FileChannel file, long offset, int count) throws IOException {
        int low = 0;
        int high = count;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (entry(read(file, middle, 1), 0).markerOffset() < offset) low = middle + 1;
            else high = middle;
        }
        return low;
    }

    private AbortedEntry entry(ByteBuffer bytes, int at) throws DamagedIndexException {
        AbortedEntry entry = AbortedEntry.at(bytes, at);
        if (entry == null) throw new DamagedIndexException(path());
        return entry;
    }

    private ByteBuffer read(FileChannel file, int first, int count) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(count * AbortedEntry.BYTES);
        long position = (long) first * AbortedEntry.BYTES;
        while (bytes.hasRemaining())
            if (file.read(bytes, position + bytes.position()) < 0) throw new DamagedIndexException(path());
        return bytes.flip();
    }

    /** Rebuilds the index from the segment. Blocks the log's owner meanwhile. */
    private void rebuild() throws IOException {
        synchronized (segment) {
            if (!incomplete) return;
            Path path = path();
            if (deleted) throw new NoSuchFileException(path.toString());
            LogFiles.LOG.warn("building {} again: it is damaged or was not written", path);
            Path fresh = path.resolveSibling(path.getFileName() + ".tmp");
            int count;
            try (FileChannel file = FileChannel.open(
                    fresh, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
                count = writeAll(file);
                force.file(fresh, file);
            }
            Files.move(fresh, path, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            files.forget(path);
            if (count == 0) Files.delete(path);
            forced = false;
            entries = count;
            incomplete = false;
        }
    }

    private int writeAll(FileChannel to) throws IOException {
        int count = 0;
        List<AbortedEntry> some = new ArrayList<>();
        try (FileCache.Handle file = segment.open()) {
            HeaderWalk walk = new HeaderWalk(file.channel(), 0, segment.size());
            while (walk.read()) {
                AbortedEntry entry = walk.aborted();
                if (entry != null) some.add(entry);
                if (some.size() == ENTRIES_AT_ONCE) {
                    write(to, some, count);
                    count += some.size();
                    some.clear();
                }
                walk.advance();
            }
        } catch (BadHeaderException damage) {
            throw new DamagedLogException(segment.path(), damage.position, damage.what);
        }
        write(to, some, count);
        return count + some.size();
    }

    /** Removes the entries with markers at or after {@code offset}, for a truncation or recovery. Owner only. */
    void cutTo(long offset) throws IOException {
        boolean all = offset <= segment.baseOffset();
        synchronized (segment) {
            if (incomplete && !all) return;
            try {
                if (all) {
                    boolean hadFile = hasFile();
                    entries = 0;
                    incomplete = false;
                    if (hadFile) removeFile();
                    if (hadFile) forced = false;
                } else if (entries > 0) {
                    cutFile(offset);
                }
            } catch (DamagedIndexException | NoSuchFileException damaged) {
                incomplete = true;
            }
        }
    }

    private void cutFile(long offset) throws IOException {
        try (FileCache.Handle file = files.acquire(path())) {
            int kept = firstAtOrBehind(file.channel(), offset, entries);
            if (kept == entries) return;
            // Must be forced again, or the truncated entries could reappear after a power loss.
            forced = false;
            entries = kept;
            file.channel().truncate((long) kept * AbortedEntry.BYTES);
        }
        if (entries == 0) removeFile();
    }

    void removeFile() throws IOException {
        Path path = path();
        files.forget(path);
        Files.deleteIfExists(path);
    }

    /**
     * Forces the indexes of these segments. Returns whether files may have been created or deleted, so that the folder
     * must be forced too.
     */
    static boolean force(Segment[] segments) throws IOException {
        boolean names = false;
        for (Segment segment : segments) names |= segment.aborted().force();
        return names;
    }

    private boolean force() throws IOException {
        if (incomplete) rebuild();
        if (forced) return false;
        // Set before forcing, so that an entry added meanwhile is forced next time.
        forced = true;
        if (entries == 0) return true;
        Path path = path();
        try (FileCache.Handle file = files.acquire(path)) {
            force.file(path, file.channel());
            return true;
        } catch (IOException failed) {
            // the kernel may have dropped what it could not write
            incomplete = true;
            throw failed;
        }
    }

    private boolean hasFile() {
        return entries > 0 || incomplete;
    }

    void delete() throws IOException {
        synchronized (segment) {
            deleted = true;
            if (hasFile()) removeFile();
        }
    }

    void releaseFile() {
        if (hasFile()) files.forget(path());
    }

    private static final class DamagedIndexException extends IOException {

        private static final long serialVersionUID = 1L;

        DamagedIndexException(Path path) {
            super(path + " is damaged");
        }
    }
}
