package akkord.sharding.backup;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.grpc.v1.BackupContents;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class BackupFolderTest {

    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void onlyItsOwnerCanReadABackup(@TempDir Path parent) throws IOException {
        Path path = parent.resolve("backup");
        BackupFolder backup = new BackupFolder(path);

        backup.create();
        backup.finish(BackupContents.getDefaultInstance());

        for (Path part : List.of(path, path.resolve("records"), path.resolve("manifest")))
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(part)))
                    .as("%s", part)
                    .endsWith("------");
    }
}
