package akkord.persistence.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class FolderStoreTest {

    @Test
    void aFolderThatVanishesDuringAWriteIsNotCreatedAgain(@TempDir Path parent) throws IOException {
        Path root = Files.createDirectory(parent.resolve("store"));
        Content deletingTheRoot = new Content() {
            @Override
            public long length() {
                return 0;
            }

            @Override
            public int crc32c() {
                return 0;
            }

            @Override
            public InputStream open() {
                assertThat(root.toFile().delete()).isTrue();
                return InputStream.nullInputStream();
            }
        };

        assertThatThrownBy(() -> new FolderStore(root, "").put("cluster/topic/object", deletingTheRoot))
                .isInstanceOf(StoreException.class);
        assertThat(root).doesNotExist();
    }

    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void newFoldersAndThoseOfEarlierReleasesArePrivateButTheSharedPrefixIsLeftAlone(@TempDir Path root)
            throws IOException {
        for (String folder : List.of("shared", "shared/old"))
            Files.setPosixFilePermissions(
                    Files.createDirectory(root.resolve(folder)), PosixFilePermissions.fromString("rwxr-xr-x"));
        FolderStore store = new FolderStore(root, "shared/");

        store.put("old/claims/1", Content.of(new byte[1]));
        store.put("new/claims/1", Content.of(new byte[1]));

        assertThat(rights(root.resolve("shared/old"))).isEqualTo("rwx------");
        assertThat(rights(root.resolve("shared/new"))).isEqualTo("rwx------");
        assertThat(rights(root.resolve("shared"))).isEqualTo("rwxr-xr-x");
    }

    private static String rights(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }

    @Test
    void aBareMountPointTakesNoObjectAndListsNone(@TempDir Path machine) throws IOException {
        Path mountPoint = Files.createDirectory(machine.resolve("store"));
        FolderStore store = new FolderStore(mountPoint, "");
        store.put("cluster/claims/1", Content.of(new byte[0]));
        store.expect("cluster/claims/");

        Path unmounted = Files.move(mountPoint, machine.resolve("unmounted"));
        Files.createDirectory(mountPoint);

        assertThatThrownBy(() -> store.put("cluster/topic/segment", Content.of(new byte[1])))
                .hasMessageContaining("is its file system mounted?");
        assertThatThrownBy(() -> store.folders("")).hasMessageContaining("is its file system mounted?");
        Files.delete(mountPoint);
        Files.move(unmounted, mountPoint);
        store.put("cluster/topic/segment", Content.of(new byte[1]));
    }
}
