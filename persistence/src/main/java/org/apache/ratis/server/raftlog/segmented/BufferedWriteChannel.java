package org.apache.ratis.server.raftlog.segmented;

import akkord.persistence.journal.RatisReplacement;
import akkord.persistence.log.file.Force;
import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import org.apache.ratis.util.function.CheckedBiFunction;
import org.apache.ratis.util.function.CheckedConsumer;

/**
 * Replaces Ratis' class of this name by preceding it on the class path. Writes one file of the Raft log through a
 * buffer. Not thread-safe.
 *
 * <p>The original in Ratis 3.3.0 forces the file but not its folder, so a power loss could remove a new file with
 * confirmed entries. Remove this class once Ratis forces the folder; {@code ForcedFilesTest} specifies the behaviour.
 */
final class BufferedWriteChannel implements Closeable, RatisReplacement {

    private final Path path;
    private final FileChannel file;
    private final ByteBuffer buffer;
    private boolean forced = true;
    /**
     * Initially false even for an existing file: the process that created it may have died before forcing the folder.
     */
    private boolean nameForced;

    private BufferedWriteChannel(Path path, FileChannel file, ByteBuffer buffer) {
        this.path = path;
        this.file = file;
        this.buffer = buffer;
    }

    /**
     * @param append whether to append to the file instead of emptying it
     * @param buffer must be empty, and is owned by the channel until it is closed
     */
    static BufferedWriteChannel open(File file, boolean append, ByteBuffer buffer) throws IOException {
        Path path = file.toPath().toAbsolutePath();
        FileChannel channel =
                FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
        if (append) channel.position(channel.size());
        else channel.truncate(0);
        return new BufferedWriteChannel(path, channel, buffer);
    }

    /** @param write puts exactly {@code bytes} into the buffer */
    void writeToBuffer(int bytes, CheckedConsumer<ByteBuffer, IOException> write) throws IOException {
        if (bytes > buffer.capacity())
            throw new IOException(
                    "An entry of " + bytes + " bytes does not fit the log's buffer of " + buffer.capacity() + ".");
        if (bytes > buffer.remaining()) emptyBuffer();
        write.accept(buffer);
    }

    /** Writes directly to the file. The buffer must be empty. */
    void writeToChannel(ByteBuffer bytes) throws IOException {
        forced = false;
        while (bytes.hasRemaining()) file.write(bytes);
    }

    void preallocateIfNecessary(long bytes, CheckedBiFunction<FileChannel, Long, Long, IOException> preallocate)
            throws IOException {
        long unwritten = buffer.position() + bytes;
        if (file.position() + unwritten > file.size()) preallocate.apply(file, unwritten);
    }

    /** Makes all writes durable. */
    void flush() throws IOException {
        emptyBuffer();
        if (!forced) file.force(false);
        forced = true;
        if (!nameForced) Force.DISK.folder(path.resolveSibling("."));
        nameForced = true;
    }

    /** Flushes synchronously. The journal's settings disable Ratis' asynchronous flush. */
    CompletableFuture<Void> asyncFlush(ExecutorService executor) throws IOException {
        flush();
        return CompletableFuture.completedFuture(null);
    }

    /** After a partial write to a full disk, only the unwritten bytes stay in the buffer, so none is written twice. */
    private void emptyBuffer() throws IOException {
        if (buffer.position() == 0) return;
        buffer.flip();
        try {
            writeToChannel(buffer);
        } finally {
            buffer.compact();
        }
    }

    /** Truncates the preallocated space after the last entry, and closes the file. */
    @Override
    public void close() throws IOException {
        if (!file.isOpen()) return;
        try (file) {
            file.truncate(file.position());
        }
    }

    @Override
    public String toString() {
        return path.toString();
    }
}
