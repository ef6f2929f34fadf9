package akkord.sharding.backup;

import akkord.protocol.batch.RecordBatch;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/** Reads the file of a partition batch by batch. */
final class BatchFile implements AutoCloseable {

    private static final int BUFFER_BYTES = 256 << 10;

    private final Path path;
    private final DataInputStream in;
    private long left;

    /** @param bytes the file's size according to the manifest */
    BatchFile(Path path, long bytes) throws IOException {
        this.path = path;
        this.left = bytes;
        this.in = new DataInputStream(new BufferedInputStream(Files.newInputStream(path), BUFFER_BYTES));
    }

    boolean hasNext() {
        return left > 0;
    }

    ByteBuffer next() throws IOException {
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

    @Override
    public void close() throws IOException {
        in.close();
    }
}
