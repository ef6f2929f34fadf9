package akkord.persistence.log;

import akkord.persistence.log.file.LogFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The file {@code copy-epoch}: the last leader epoch in which a compacted log was being copied to this node. It is not forced, because
 * without it the copy only begins again.
 */
public final class CopyEpochFile {

    private static final String FILE = "copy-epoch";

    private CopyEpochFile() {}

    /** Returns -1 if the file is missing or unreadable. */
    public static int read(Path folder) {
        try {
            return Integer.parseInt(Files.readString(folder.resolve(FILE)));
        } catch (IOException | NumberFormatException unknown) {
            return -1;
        }
    }

    public static void write(Path folder, int leaderEpoch) {
        try {
            Files.writeString(folder.resolve(FILE), Integer.toString(leaderEpoch));
        } catch (IOException failed) {
            LogFiles.LOG.warn("the copy in {} will begin again if the node restarts", folder, failed);
        }
    }
}
