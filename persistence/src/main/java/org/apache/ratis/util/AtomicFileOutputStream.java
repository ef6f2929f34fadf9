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
 * Takes the place of Ratis' class of this name, being before it on the class path: a file that is there whole under its name, or
 * not at all. Ratis writes with it how a node has voted, and who votes.
 *
 * <p>That of Ratis 3.3.0 gives the file its name at {@link #close} although writing it has failed: on a full disk an empty file
 * took the place of the node's vote, and the node could not be started any more. Nor does it force the folder, so that a loss of
 * power may bring a former vote back. To be removed with a Ratis that does both; {@code AtomicFileTest} says what is expected.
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

    /** Gives the file its name, if all of it was written. */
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

    /** Leaves what is there under the name. */
    public void abort() {
        failed = true;
        try {
            close();
        } catch (IOException asWanted) {
            assert !Files.exists(draft);
        }
    }
}
