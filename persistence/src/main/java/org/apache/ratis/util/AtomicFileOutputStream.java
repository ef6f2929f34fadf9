package org.apache.ratis.util;

import akkord.persistence.journal.RatisReplacement;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/**
 * Replaces Ratis' class of this name by preceding it on the class path. Writes a file atomically; Ratis uses it for a
 * node's vote and the list of voters.
 *
 * <p>The original in Ratis 3.3.0 renames the file in {@link #close} even after a failed write: on a full disk an empty
 * file replaced the node's vote, and the node could no longer start. It also does not force the folder, so a power loss
 * may bring an earlier vote back. Remove this class once Ratis fixes both; {@code AtomicFileTest} specifies the
 * behaviour.
 */
public final class AtomicFileOutputStream extends OutputStream implements RatisReplacement {

    public static final String TMP_EXTENSION = ".tmp";

    private final Path target;
    private final Path draft;
    private final FileChannel channel;
    private boolean failed;

    public AtomicFileOutputStream(File outFile) throws IOException {
        this(outFile, getTemporaryFile(outFile));
    }

    public AtomicFileOutputStream(File outFile, File tmpFile) throws IOException {
        target = outFile.toPath().toAbsolutePath();
        draft = tmpFile.toPath().toAbsolutePath();
        channel = FileChannel.open(
                draft, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE);
    }

    public static File getTemporaryFile(File outFile) {
        return new File(outFile.getParentFile(), outFile.getName() + TMP_EXTENSION);
    }

    @Override
    public void write(int oneByte) throws IOException {
        write(new byte[] {(byte) oneByte}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        boolean written = false;
        try {
            ByteBuffer left = ByteBuffer.wrap(bytes, offset, length);
            while (left.hasRemaining()) channel.write(left);
            written = true;
        } finally {
            failed |= !written;
        }
    }

    public boolean isClosed() {
        return !channel.isOpen();
    }

    /** Renames the temporary file to the target, unless a write has failed. */
    @Override
    public void close() throws IOException {
        if (isClosed()) return;
        try (channel) {
            if (failed) throw new IOException(target + " stays as it was: not all of it could be written anew");
            channel.force(true);
            Files.move(draft, target, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } finally {
            Files.deleteIfExists(draft);
        }
        // Windows cannot open a folder as a file
        if (File.separatorChar == '\\') return;
        try (FileChannel folder = FileChannel.open(target.resolveSibling("."), StandardOpenOption.READ)) {
            folder.force(true);
        }
    }

    /** Discards the temporary file and leaves the target unchanged. */
    public void abort() {
        failed = true;
        try {
            close();
        } catch (IOException asWanted) {
            assert !Files.exists(draft);
        }
    }
}
