package akkord.persistence.log;

import akkord.persistence.log.file.FileCache;
import akkord.persistence.log.file.Force;
import akkord.persistence.log.file.LogFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** A segment's file of batches, as bytes. Its monitor is the segment's lock, which also guards the segment's indexes. */
final class SegmentFile {

    private final FileCache files;
    private final Path path;
    private final long baseOffset;
    private volatile int size;

    SegmentFile(FileCache files, Path path, int size) {
        this.files = files;
        this.path = path;
        this.baseOffset = LogFiles.baseOffset(path);
        this.size = size;
    }

    Path path() {
        return path;
    }

    long baseOffset() {
        return baseOffset;
    }

    int size() {
        return size;
    }

    FileCache.Handle open() throws IOException {
        return files.acquire(path);
    }

    /** Creates the file, or empties an existing one. */
    void create() throws IOException {
        release();
        FileChannel.open(
                        path, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)
                .close();
    }

    /** One gathered write at the end. After an exception the file is as before. The caller holds the lock. */
    void append(ByteBuffer[] buffers, long bytes) throws IOException {
        try (FileCache.Handle file = open()) {
            FileChannel channel = file.channel();
            try {
                long missing = bytes;
                if (buffers.length > 1) channel.position(size);
                while (missing > 0)
                    missing -= buffers.length > 1
                            ? channel.write(buffers)
                            : channel.write(buffers[0], size + bytes - missing);
            } catch (IOException cause) {
                // Neither a reader nor recovery may find a part of the failed write.
                try {
                    channel.truncate(size);
                } catch (IOException cannotTruncate) {
                    cause.addSuppressed(cannotTruncate);
                }
                throw cause;
            }
        }
        size += (int) bytes;
    }

    /** The caller holds the lock. */
    void truncate(int position) throws IOException {
        try (FileCache.Handle file = open()) {
            file.channel().truncate(position);
        }
        size = position;
    }

    void force(Force force) throws IOException {
        try (FileCache.Handle file = open()) {
            force.file(path, file.channel());
        }
    }

    void delete() throws IOException {
        release();
        Files.deleteIfExists(path);
    }

    /** Closes the file once its readers are done. */
    void release() {
        files.forget(path);
    }
}
