package akkord.sharding.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class DataFoldersTest {

    @TempDir
    Path temp;

    private Path own;
    private Path disk;

    @BeforeEach
    void paths() {
        own = temp.resolve("own");
        disk = temp.resolve("disk");
    }

    private DataFolders open(Path... further) {
        return DataFolders.open(own, List.of(further), 1);
    }

    private static void assertRefused(org.assertj.core.api.ThrowableAssert.ThrowingCallable start, String why) {
        assertThatThrownBy(start).isInstanceOf(DataFolderException.class).hasMessageContaining(why);
    }

    @Test
    void aNewFolderIsMadeAndKnownAgainWhereverItsDiskIsMounted() throws IOException {
        String id;
        try (DataFolders folders = open(disk)) {
            folders.joined("alpha");
            id = folders.further().get(0).id();
            assertThat(folders.further().get(0).trouble()).isNull();
        }
        Path elsewhere = Files.move(disk, temp.resolve("elsewhere"));
        try (DataFolders folders = open(elsewhere)) {
            assertThat(folders.further().get(0).id()).isEqualTo(id);
        }
    }

    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void newFoldersAndThoseOfEarlierReleasesArePrivate() throws IOException {
        for (int starts = 0; starts < 2; starts++) {
            try (DataFolders folders = open(disk)) {
                folders.joined("alpha");
            }
            for (Path folder : List.of(own, disk)) {
                assertThat(Files.getPosixFilePermissions(folder))
                        .isEqualTo(PosixFilePermissions.fromString("rwx------"));
                Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
            }
        }
    }

    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void aFolderThatAllUsersShareIsRefusedAndKeepsItsRights() throws IOException {
        Files.setAttribute(Files.createDirectory(own), "unix:mode", 01777);

        assertRefused(this::open, "name a new folder inside it");

        assertThat(Files.getPosixFilePermissions(own)).isEqualTo(PosixFilePermissions.fromString("rwxrwxrwx"));
        assertThat(own).isEmptyDirectory();
    }

    @Test
    void theNodeStartsWithoutAFolderWhoseDiskIsNotMounted() throws IOException {
        String id;
        try (DataFolders folders = open(disk)) {
            folders.joined("alpha");
            id = folders.further().get(0).id();
        }
        Path away = Files.move(disk, temp.resolve("away"));
        Files.createDirectory(disk);
        for (int starts = 0; starts < 2; starts++) {
            try (DataFolders folders = open(disk)) {
                assertThat(folders.further().get(0).id()).isEqualTo(id);
                assertThat(folders.further().get(0).trouble()).contains("is its disk mounted?");
            }
            assertThat(disk).isEmptyDirectory();
        }
        Files.move(away, disk, StandardCopyOption.REPLACE_EXISTING);
        try (DataFolders folders = open(disk)) {
            assertThat(folders.further().get(0).trouble()).isNull();
        }
    }

    @Test
    void aLostDiskIsReplacedOnceItsLineIsRemoved() throws IOException {
        String id;
        try (DataFolders folders = open(disk)) {
            folders.joined("alpha");
            id = folders.further().get(0).id();
        }
        Files.move(disk, temp.resolve("lost"));
        Files.delete(own.resolve("folders.properties"));
        try (DataFolders folders = open(disk)) {
            assertThat(folders.further().get(0).trouble()).isNull();
            assertThat(folders.further().get(0).id()).isNotEqualTo(id);
        }
    }

    @Test
    void somebodyElsesFolderRefusesTheStartAndIsLetGo() {
        try (DataFolders other = DataFolders.open(temp.resolve("other"), List.of(disk), 2)) {
            other.joined("alpha");
            assertRefused(() -> open(disk), "is in use by process");
        }
        assertRefused(() -> open(disk), "belongs to node 2, not to node 1");
        assertRefused(() -> open(temp.resolve("other")), "belongs to node 2");
        try (DataFolders folders = open()) {
            folders.joined("beta");
        }
        assertRefused(() -> DataFolders.open(own, List.of(disk), 1), "belongs to node 2");
    }

    @Test
    void theNodesOwnFolderAndOneForRecordsAreNotTakenForEachOther() {
        try (DataFolders folders = open(disk)) {
            folders.joined("alpha");
        }
        assertRefused(() -> DataFolders.open(disk, List.of(own), 1), "name the node's own folder first");
        assertRefused(() -> DataFolders.open(temp.resolve("new"), List.of(own), 1), "holds all of a node");
    }

    @Test
    void aFolderOfAnotherClusterIsRefused() {
        try (DataFolders folders = open(disk)) {
            folders.joined("alpha");
        }
        try (DataFolders folders = DataFolders.open(temp.resolve("new"), List.of(disk), 1)) {
            assertRefused(() -> folders.joined("beta"), "belongs to cluster alpha, but this is cluster beta");
        }
    }

    @Test
    void aCopyOfAFolderIsRefused() throws IOException {
        try (DataFolders folders = open(disk)) {
            folders.joined("alpha");
        }
        Path copy = Files.createDirectory(temp.resolve("copy"));
        Files.copy(disk.resolve("node.properties"), copy.resolve("node.properties"));
        assertRefused(() -> open(disk, copy), "is a copy of another one");
    }

    @Test
    void aNewFolderThatCannotBeMadeRefusesTheStart() throws IOException {
        Path file = Files.writeString(temp.resolve("file"), "");
        assertRefused(() -> open(file.resolve("folder")), "cannot use the data folder");
    }
}
