package akkord.persistence.store;

import akkord.persistence.log.file.Force;
import akkord.persistence.log.file.LogFiles;
import akkord.protocol.config.PrivateFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Objects as files below a folder that all nodes share. The folder must exist, so that a file system that is not mounted is
 * noticed. An object is written under a temporary name, forced and renamed. A listing shows temporary files, so that those that a
 * crash has left can be deleted. The folders of the objects are private to the node's user.
 */
public final class FolderStore implements ObjectStore {

    /** Appended to the key of an object that is being written. */
    public static final String PARTIAL = ".partial";

    private static final int BUFFER_BYTES = 256 << 10;

    private final Path root;
    private final String prefix;
    private volatile @Nullable Path expected;

    public FolderStore(Path root, String prefix) {
        this.root = root.toAbsolutePath().normalize();
        this.prefix = prefix;
    }

    private interface Access<T> {
        T run(Path path) throws IOException;
    }

    private <T> T access(String what, String key, Access<T> access) throws StoreException {
        if (!Files.isDirectory(root))
            throw new StoreException(
                    StoreException.Kind.MISCONFIGURED,
                    "the folder " + root + " (akkord.store.folder) does not exist",
                    null);
        checkMounted();
        try {
            T result = access.run(root.resolve(prefix + key));
            checkMounted();
            return result;
        } catch (StoreException named) {
            throw named;
        } catch (IOException | UncheckedIOException failed) {
            StoreException.Kind kind = failed instanceof AccessDeniedException
                    ? StoreException.Kind.MISCONFIGURED
                    : StoreException.Kind.UNAVAILABLE;
            throw new StoreException(kind, "cannot " + what + " " + nameOf(key) + ": " + failed, failed);
        }
    }

    @Override
    public void expect(String folder) {
        expected = root.resolve(prefix + folder);
    }

    private void checkMounted() throws StoreException {
        Path folder = expected;
        if (folder != null && !Files.isDirectory(folder))
            throw new StoreException(
                    StoreException.Kind.UNAVAILABLE,
                    "the folder " + root + " (akkord.store.folder) has lost " + folder
                            + ": is its file system mounted?",
                    null);
    }

    @Override
    public void put(String key, Content content) throws IOException {
        access("write", key, path -> {
            try (InputStream in = content.open()) {
                return write(path, in, content.crc32c());
            }
        });
    }

    private Path write(Path path, InputStream in, @Nullable Integer expectedCrc) throws IOException {
        Path partial = path.resolveSibling(path.getFileName() + PARTIAL);
        createBelowRoot(LogFiles.parent(path));
        restrictTopFolder(path);
        try (FileChannel file = FileChannel.open(
                partial, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
            CRC32C crc = new CRC32C();
            OutputStream out = Channels.newOutputStream(file);
            byte[] buffer = new byte[BUFFER_BYTES];
            for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
                crc.update(buffer, 0, read);
                out.write(buffer, 0, read);
            }
            if (expectedCrc != null && (int) crc.getValue() != expectedCrc)
                throw new IOException("the bytes do not match their checksum");
            Force.DISK.file(partial, file);
        } catch (IOException failed) {
            Files.deleteIfExists(partial);
            throw failed;
        }
        Files.move(partial, path, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        for (Path folder = path.getParent(); folder != null && folder.startsWith(root); folder = folder.getParent())
            Force.DISK.folder(folder);
        return path;
    }

    /** Makes the first folder of an object's key private, if it was created with wider rights. The root and the prefix may be shared. */
    private void restrictTopFolder(Path object) throws IOException {
        Path base = root.resolve(prefix.substring(0, prefix.lastIndexOf('/') + 1));
        Path key = base.relativize(object);
        if (key.getNameCount() > 1) PrivateFiles.restrict(base.resolve(key.getName(0)));
    }

    /** Never creates the root: if it has vanished during this write, later uploads would go into a new local folder. */
    private void createBelowRoot(Path folder) throws IOException {
        if (folder.equals(root) || Files.isDirectory(folder)) return;
        createBelowRoot(LogFiles.parent(folder));
        try {
            PrivateFiles.createFolder(folder);
        } catch (FileAlreadyExistsException byAnotherWriter) {
            if (!Files.isDirectory(folder)) throw byAnotherWriter;
        }
    }

    private FileChannel open(String key) throws IOException {
        try {
            return FileChannel.open(root.resolve(prefix + key));
        } catch (NoSuchFileException missing) {
            throw StoreException.missing(nameOf(key));
        }
    }

    @Override
    public byte[] get(String key, long position, int length) throws IOException {
        return access("read", key, path -> {
            try (FileChannel file = open(key)) {
                byte[] bytes = new byte[(int) Math.max(0, Math.min(length, file.size() - position))];
                for (int at = 0; at < bytes.length; ) {
                    int read = file.read(
                            ByteBuffer.wrap(bytes, at, Math.min(BUFFER_BYTES, bytes.length - at)), position + at);
                    if (read < 0) return Arrays.copyOf(bytes, at);
                    at += read;
                }
                return bytes;
            }
        });
    }

    @Override
    public void copy(String fromKey, String toKey) throws IOException {
        access("write", toKey, path -> {
            try (FileChannel file = open(fromKey)) {
                return write(path, Channels.newInputStream(file), null);
            }
        });
    }

    /** Also removes the folders that become empty, as a bucket has none. */
    @Override
    public void delete(String key) throws IOException {
        access("delete", key, path -> {
            try {
                for (Path empty = path; !empty.equals(root); empty = LogFiles.parent(empty))
                    Files.deleteIfExists(empty);
                return true;
            } catch (DirectoryNotEmptyException inUse) {
                return false;
            }
        });
    }

    @Override
    public void list(String folder, Visitor visitor) throws IOException {
        for (Path child : children(folder)) {
            String key = folder + child.getFileName();
            if (Files.isDirectory(child)) list(key + "/", visitor);
            else visitor.visit(key);
        }
    }

    @Override
    public List<String> folders(String folder) throws IOException {
        return children(folder).stream()
                .filter(Files::isDirectory)
                .map(child -> child.getFileName().toString())
                .toList();
    }

    private List<Path> children(String folder) throws IOException {
        return access("list", folder, path -> {
            try (Stream<Path> children = Files.list(path)) {
                return children.sorted().toList();
            } catch (NoSuchFileException none) {
                return List.of();
            }
        });
    }

    @Override
    public String nameOf(String key) {
        return root.resolve(prefix + key).toString();
    }
}
