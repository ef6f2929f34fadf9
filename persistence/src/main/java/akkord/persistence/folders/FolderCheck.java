package akkord.persistence.folders;

import akkord.protocol.domain.SystemError;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/** Checks whether a log folder is still writable. */
public final class FolderCheck {

    private static final String PROBE = ".probe";
    private static final int PIECE_BYTES = 64 << 10;

    private FolderCheck() {}

    /** Returns why the folder is unusable, or null if it is writable or only full. Blocks if the disk hangs. */
    static @Nullable String trouble(Path folder) {
        if (!Files.isDirectory(folder)) return "it is not there any more";
        Path probe = folder.resolve(PROBE);
        try (FileChannel file = FileChannel.open(probe, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.wrap(new byte[] {1}), 0);
            file.force(true);
        } catch (IOException trouble) {
            return SystemError.DISK_FULL.caused(trouble) || SystemError.PROCESS_LIMIT.caused(trouble)
                    ? null
                    : String.valueOf(trouble.getMessage());
        }
        try {
            Files.deleteIfExists(probe);
        } catch (IOException trouble) {
            return String.valueOf(trouble.getMessage());
        }
        return null;
    }

    /** Whether the folder has room for {@code bytes}. Writes a temporary file of that size and deletes it. */
    public static boolean hasSpaceFor(Path folder, long bytes) {
        Path probe = folder.resolve(PROBE + ".tmp");
        ByteBuffer piece = ByteBuffer.allocate(PIECE_BYTES);
        try (FileChannel file = FileChannel.open(
                probe,
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE)) {
            for (long left = bytes; left > 0; left -= piece.limit()) {
                piece.clear().limit((int) Math.min(left, PIECE_BYTES));
                while (piece.hasRemaining()) file.write(piece);
            }
            return true;
        } catch (IOException full) {
            return false;
        }
    }
}
