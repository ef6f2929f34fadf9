package akkord.persistence.log.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * One file of a write-ahead log: copies of ranges of other files, each with its file's name and its position there. The file is
 * overwritten from its start in each generation, so that a flush need not store a new file size. Entries of earlier generations stay
 * behind the current ones, and a reader stops at them. docs/internals/storage.md has the format. Not thread-safe.
 */
public final class WriteAheadFile {

    /** The most bytes that one entry copies. */
    public static final int RANGE_BYTES_MAX = 256 << 10;

    /** The size of the buffers for {@link #add} and {@link #read}. */
    public static final int BUFFER_BYTES = 2 * RANGE_BYTES_MAX;

    private static final int CRC_BYTES = 4;
    private static final int HEADER_BYTES = 22;

    /** @param bytes valid until the next entry is read */
    public record Entry(long generation, String name, int position, ByteBuffer bytes) {

        private int sizeInBytes() {
            return HEADER_BYTES + name.getBytes(UTF_8).length + bytes.limit();
        }
    }

    @FunctionalInterface
    public interface EntryReader {
        void accept(Entry entry) throws IOException;
    }

    private final Path path;
    private final Force force;
    private @Nullable FileChannel channel;
    private long size;

    /** The file is created at the first write. */
    public WriteAheadFile(Path path, Force force) {
        this.path = path;
        this.force = force;
    }

    /** The bytes written in this generation. */
    public long size() {
        return size;
    }

    /** Copies a range of {@code source} into the buffer as an entry. Writes the buffer first if the entry does not fit. */
    public void add(ByteBuffer buffer, long generation, String name, FileChannel source, int position, int length)
            throws IOException {
        byte[] nameBytes = name.getBytes(UTF_8);
        if (buffer.remaining() < HEADER_BYTES + nameBytes.length + length) write(buffer);
        int start = buffer.position();
        buffer.putInt(0)
                .putLong(generation)
                .putInt(position)
                .putInt(length)
                .putShort((short) nameBytes.length)
                .put(nameBytes);
        if (!readFully(source, buffer.slice(buffer.position(), length), position))
            throw new EOFException(name + " ends before position " + (position + length));
        buffer.position(buffer.position() + length);
        buffer.putInt(start, checksum(buffer, start, buffer.position()));
    }

    /** Writes the buffer, and makes all entries durable. */
    public void flush(ByteBuffer buffer) throws IOException {
        write(buffer);
        force.file(path, open());
    }

    /** Durably invalidates all entries. */
    public void clear() throws IOException {
        size = 0;
        FileChannel file = channel;
        if (file == null || file.size() < HEADER_BYTES) return;
        flush(ByteBuffer.allocate(HEADER_BYTES).position(HEADER_BYTES));
        size = 0;
    }

    public void close() throws IOException {
        if (channel != null) channel.close();
    }

    private void write(ByteBuffer buffer) throws IOException {
        FileChannel file = open();
        for (buffer.flip(); buffer.hasRemaining(); ) size += file.write(buffer, size);
        buffer.clear();
    }

    private FileChannel open() throws IOException {
        if (channel == null) {
            FileChannel.open(path, CREATE, WRITE).close();
            force.folder(LogFiles.parent(path));
            channel = FileChannel.open(path, WRITE);
        }
        return channel;
    }

    /** The first entry of the file; null if there is no file, or it has been cleared. */
    public static @Nullable Entry first(Path path, ByteBuffer buffer) throws IOException {
        if (!Files.exists(path)) return null;
        try (FileChannel file = FileChannel.open(path, READ)) {
            return entryAt(file, 0, buffer);
        }
    }

    /** Reads the entries from the start, up to the first that is torn or of another generation. */
    public static void read(Path path, long generation, ByteBuffer buffer, EntryReader reader) throws IOException {
        try (FileChannel file = FileChannel.open(path, READ)) {
            long at = 0;
            for (Entry entry; (entry = entryAt(file, at, buffer)) != null && entry.generation() == generation; ) {
                at += entry.sizeInBytes();
                reader.accept(entry);
            }
        }
    }

    private static @Nullable Entry entryAt(FileChannel file, long at, ByteBuffer buffer) throws IOException {
        if (!readFully(file, buffer.clear().limit(HEADER_BYTES), at)) return null;
        int crc = buffer.flip().getInt();
        long generation = buffer.getLong();
        int position = buffer.getInt();
        int length = buffer.getInt();
        int nameLength = buffer.getShort();
        if (length < 0 || length > RANGE_BYTES_MAX || nameLength <= 0) return null;
        int end = HEADER_BYTES + nameLength + length;
        if (!readFully(file, buffer.limit(end), at) || crc != checksum(buffer, 0, end)) return null;
        String name = UTF_8.decode(buffer.slice(HEADER_BYTES, nameLength)).toString();
        return new Entry(generation, name, position, buffer.slice(end - length, length));
    }

    /** Fills the buffer, whose index 0 stands for {@code position} of the file. False if the file ends before. */
    private static boolean readFully(FileChannel file, ByteBuffer buffer, long position) throws IOException {
        while (buffer.hasRemaining()) if (file.read(buffer, position + buffer.position()) < 0) return false;
        return true;
    }

    private static int checksum(ByteBuffer buffer, int start, int end) {
        CRC32C crc = new CRC32C();
        crc.update(buffer.slice(start + CRC_BYTES, end - start - CRC_BYTES));
        return (int) crc.getValue();
    }
}
