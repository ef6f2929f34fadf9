package akkord.sharding.backup;

import akkord.protocol.batch.RecordBatch;
import akkord.sharding.backup.cluster.BackupException;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;

/** Reads the files of a partition batch by batch. */
public final class BatchFile implements AutoCloseable {

    private static final int BUFFER_BYTES = 256 << 10;

    /** @param bytes the file's size according to the manifest; not 0 */
    public record Part(Path path, long bytes, int crc32c) {}

    /** Opens one of the files. */
    public interface Opener {
        InputStream open(Part part) throws IOException;
    }

    private final Opener opener;

    private final Iterator<Part> parts;
    private Path path = Path.of("");
    private DataInputStream in = new DataInputStream(InputStream.nullInputStream());
    private long left;

    BatchFile(List<Part> parts) {
        this(parts, part -> Files.newInputStream(part.path()));
    }

    public BatchFile(List<Part> parts, Opener opener) {
        this.opener = opener;
        this.parts = parts.iterator();
    }

    public boolean hasNext() {
        return left > 0 || parts.hasNext();
    }

    public ByteBuffer next() throws IOException {
        if (left == 0) open(parts.next());
        byte[] prefix = new byte[RecordBatch.LENGTH_PREFIX_BYTES];
        in.readFully(prefix);
        int size = RecordBatch.sizeInBytes(ByteBuffer.wrap(prefix), 0);
        if (size < RecordBatch.HEADER_BYTES || size > left)
            throw new BackupException(path + " has changed since it was checked.");
        byte[] batch = Arrays.copyOf(prefix, size);
        in.readFully(batch, prefix.length, size - prefix.length);
        left -= size;
        return ByteBuffer.wrap(batch);
    }

    private void open(Part part) throws IOException {
        in.close();
        path = part.path();
        left = part.bytes();
        in = new DataInputStream(new BufferedInputStream(opener.open(part), BUFFER_BYTES));
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
