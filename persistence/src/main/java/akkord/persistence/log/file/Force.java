package akkord.persistence.log.file;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Makes file contents and directory entries durable (fsync). All forcing goes through it, so that tests can count,
 * order, fail and undo it. Thread-safe.
 */
public interface Force {

    /** Forces the file's contents to disk, but not its directory entry. */
    void file(Path path, FileChannel channel) throws IOException;

    /** Forces the folder's directory entries to disk. */
    void folder(Path folder) throws IOException;

    /** The real one. */
    Force DISK = new Force() {
        @Override
        public void file(Path path, FileChannel channel) throws IOException {
            channel.force(false);
        }

        @Override
        public void folder(Path folder) throws IOException {
            // Windows cannot open a folder as a file
            if (File.separatorChar == '\\') return;
            try (FileChannel channel = FileChannel.open(folder, StandardOpenOption.READ)) {
                channel.force(true);
            }
        }
    };
}
