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
 * Takes the place of Ratis' class of this name, being before it on the class path: one file of the log, written through a buffer.
 * One thread.
 *
 * <p>That of Ratis 3.3.0 forces the file and not its name: a loss of power took a new file with all that was confirmed in it. To
 * be removed with a Ratis that forces the folder; {@code ForcedFilesTest} says what is expected.
 */
final class BufferedWriteChannel implements Closeable, RatisReplacement {

    private final Path path;
    private final FileChannel file;
    private final ByteBuffer buffer;
    private boolean forced = true;
    /** Not even where the file was there: whoever made it may have ended before. */
    private boolean nameForced;

    private BufferedWriteChannel(Path path, FileChannel file, ByteBuffer buffer) {
        this.path = path;
        this.file = file;
        this.buffer = buffer;
    }

    /**
     * @param append to what is there, which is emptied otherwise
     * @param buffer empty, and used by nobody else until this is closed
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

    /** Past the buffer, which must be empty. */
    void writeToChannel(ByteBuffer bytes) throws IOException {
        forced = false;
        while (bytes.hasRemaining()) file.write(bytes);
    }

    void preallocateIfNecessary(long bytes, CheckedBiFunction<FileChannel, Long, Long, IOException> preallocate)
            throws IOException {
        long unwritten = buffer.position() + bytes;
        if (file.position() + unwritten > file.size()) preallocate.apply(file, unwritten);
    }

    /** When this returns, all that was written is there after a loss of power. */
    void flush() throws IOException {
        emptyBuffer();
        if (!forced) file.force(false);
        forced = true;
        if (!nameForced) Force.DISK.folder(path.resolveSibling("."));
        nameForced = true;
    }

    /** Ratis would go on meanwhile; the journal does not let it (see its settings). */
    CompletableFuture<Void> asyncFlush(ExecutorService executor) throws IOException {
        flush();
        return CompletableFuture.completedFuture(null);
    }

    /** What a full disk did not take stays in the buffer, so that it is never written twice. */
    private void emptyBuffer() throws IOException {
        if (buffer.position() == 0) return;
        buffer.flip();
        try {
            writeToChannel(buffer);
        } finally {
            buffer.compact();
        }
    }

    /** Without what was reserved behind the last entry. */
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
