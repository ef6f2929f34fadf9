package akkord.protocol.config;

import static java.nio.file.attribute.PosixFilePermission.OTHERS_EXECUTE;
import static java.nio.file.attribute.PosixFilePermission.OTHERS_READ;
import static java.nio.file.attribute.PosixFilePermission.OTHERS_WRITE;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collections;
import java.util.Set;

/** Files and folders that only their owner may use. On Windows they inherit the rights of their parent folder instead. */
public final class PrivateFiles {
    private static final Set<PosixFilePermission> FOLDER = PosixFilePermissions.fromString("rwx------");
    private static final Set<PosixFilePermission> FILE = PosixFilePermissions.fromString("rw-------");
    private static final int STICKY_BIT = 01000;

    private PrivateFiles() {}

    /** Creates a private folder, and missing parents with the usual rights. An existing folder stays as it is. */
    public static Path createFolders(Path folder) throws IOException {
        Path parent = folder.toAbsolutePath().getParent();
        if (parent != null && !Files.isDirectory(parent)) Files.createDirectories(parent);
        return Files.isDirectory(folder) ? folder : Files.createDirectories(folder, attributes(folder, FOLDER));
    }

    /** Creates a private folder in an existing parent, like {@link Files#createDirectory}. */
    public static Path createFolder(Path folder) throws IOException {
        return Files.createDirectory(folder, attributes(folder, FOLDER));
    }

    /** Creates an empty private file, like {@link Files#createFile}. */
    public static Path createFile(Path file) throws IOException {
        return Files.createFile(file, attributes(file, FILE));
    }

    /**
     * Makes an existing folder private. A folder of another owner cannot be changed, and is accepted if only its group may use it: that is
     * how volumes are given to a container's user.
     *
     * @throws AccessDeniedException if all users share the folder, as they do /tmp, or if it stays open to all users
     */
    public static void restrict(Path folder) throws IOException {
        if (!isUnix(folder)) return;
        Set<PosixFilePermission> present = Files.getPosixFilePermissions(folder);
        if (FOLDER.containsAll(present)) return;
        if (((int) Files.getAttribute(folder, "unix:mode") & STICKY_BIT) != 0)
            throw new AccessDeniedException(
                    folder.toString(), null, "all users share this folder: name a new folder inside it");
        try {
            Files.setPosixFilePermissions(folder, FOLDER);
        } catch (FileSystemException notTheOwner) {
            if (Collections.disjoint(present, Set.of(OTHERS_READ, OTHERS_WRITE, OTHERS_EXECUTE))) return;
            throw new AccessDeniedException(
                    folder.toString(),
                    null,
                    "this folder is open to all users, and cannot be made private: give it to the node's user with"
                            + " chown, or close it with chmod o-rwx");
        }
    }

    private static FileAttribute<?>[] attributes(Path path, Set<PosixFilePermission> permissions) {
        return isUnix(path)
                ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(permissions)}
                : new FileAttribute<?>[0];
    }

    private static boolean isUnix(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("unix");
    }
}
