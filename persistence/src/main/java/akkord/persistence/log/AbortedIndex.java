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
 * The aborted transactions whose markers stand in one segment, by these, in a file beside it that is there only if there are
 * any. The log's owner adds to it before the log shows a marker; any thread reads. All that it says of offsets below the
 * recovery point is forced to the disk before that moves there; the rest is made anew by the next start. So is all of it
 * where it turns out to be damaged.
 */
final class AbortedIndex {

    private static final int ENTRIES_AT_ONCE = 64;

    private final SegmentFile segment;
    private final FileCache files;
    private final Force force;
    private volatile int entries;

    /** Some could not be written, or read. */
    private volatile boolean incomplete;

    private volatile boolean forced = true;
    private boolean deleted;

    /** One without a file. */
    AbortedIndex(SegmentFile segment, FileCache files, Force force) {
        this.segment = segment;
        this.files = files;
        this.force = force;
    }

    Path path() {
        return LogFiles.beside(segment.path(), LogFiles.ABORTED_SUFFIX);
    }

    /** Takes over the file that is there. An empty one has lost what was in it. */
    void open() throws IOException {
        entries = (int) Math.min(Files.size(path()) / AbortedEntry.BYTES, Integer.MAX_VALUE);
        incomplete = entries == 0;
    }

    /** Owner only. An append does not fail for it: whoever needs what could not be written makes all of it anew. */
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
     * Adds to {@code found} those that have records or their marker in {@code from} up to, without, {@code below}. Returns
     * whether later markers may be of others.
     */
    boolean find(long from, long below, List<AbortedTransaction> found) throws IOException {
        boolean isAnew = false;
        while (hasFile()) {
            if (incomplete) {
                if (isAnew) throw new DamagedIndexException(path());
                makeAnew();
                isAnew = true;
            }
            int count = entries;
            List<AbortedTransaction> here = new ArrayList<>();
            try {
                boolean more = read(from, below, count, here);
                found.addAll(here);
                return more;
            } catch (DamagedIndexException | NoSuchFileException damaged) {
                // or it was cut meanwhile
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

    /** The number of the first entry whose marker does not stand before {@code offset}. */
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

    /** Holds off the log's owner meanwhile. */
    private void makeAnew() throws IOException {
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

    /** Forgets the markers at and behind {@code offset}: they are cut, or will be read again. Owner only. */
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
            // or what is cut might come back with a loss of power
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

    /** Of all these segments; returns whether names of files may be new, or gone, and that not on the disk yet. */
    static boolean force(Segment[] segments) throws IOException {
        boolean names = false;
        for (Segment segment : segments) names |= segment.aborted().force();
        return names;
    }

    private boolean force() throws IOException {
        if (incomplete) makeAnew();
        if (forced) return false;
        // before, not behind: what is added meanwhile must be forced again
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
