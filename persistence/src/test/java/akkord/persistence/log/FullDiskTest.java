package akkord.persistence.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("faults")
class FullDiskTest {

    @TempDir
    Path folder;

    @Test
    void aFullDiskRefusesAppendsAndTakesThemAgainWhenThereIsSpace() throws Exception {
        assumeTrue(
                run("mount", "-t", "tmpfs", "-o", "size=1m", "tmpfs", folder.toString()),
                "skipped: a small tmpfs cannot be mounted here (it takes root)");
        try {
            Path ballast = Files.write(folder.resolve("ballast"), new byte[300_000]);
            try (LogFixture f = new LogFixture(folder.resolve("data"), Map.of("retention.ms", "-1"))) {
                long kept = fill(f);
                assertThat(f.readAll()).isEqualTo(kept);
                Files.delete(ballast);
                f.append(100);
                assertThat(f.readAll()).isEqualTo(kept + 200);
                f.restart();
                assertThat(f.readAll()).isEqualTo(kept + 200);
            }
        } finally {
            assertThat(run("umount", folder.toString())).isTrue();
        }
    }

    /** Neither retention nor a deletion may need space to make some. */
    @Test
    void aFullDiskIsEmptiedByRetentionAndByDeletingLogs() throws Exception {
        assumeTrue(
                run("mount", "-t", "tmpfs", "-o", "size=6m", "tmpfs", folder.toString()),
                "skipped: a small tmpfs cannot be mounted here (it takes root)");
        Map<String, String> settings = Map.of("retention.ms", "1000", "segment.bytes", "1048576");
        try (LogFixture f = new LogFixture(folder.resolve("data"), settings)) {
            f.environment.checkpoint();
            long end = fill(f);
            takeTheRest();
            assertThat(f.log.clean(Long.MAX_VALUE / 2, end)).isGreaterThan(3);
            assertThat(f.log.logStartOffset()).isEqualTo(end);
            assertThat(Files.getFileStore(folder).getUsableSpace()).isGreaterThan(3 << 20);
            f.append(1);
            try (LogFixture after = f.killed(folder.resolve("killed"))) {
                assertThat(after.log.logStartOffset()).isEqualTo(end);
                assertThat(after.readAll()).isEqualTo(end + 2);
            }
            fill(f);
            takeTheRest();
            f.log.delete();
            assertThat(Files.getFileStore(folder).getUsableSpace()).isGreaterThan(3 << 20);
        } finally {
            assertThat(run("umount", folder.toString())).isTrue();
        }
    }

    private void takeTheRest() throws IOException {
        try (OutputStream ballast = Files.newOutputStream(
                folder.resolve("ballast"), StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            while (true) ballast.write(0);
        } catch (IOException full) {
            assertThat(full).hasMessageContaining("No space left");
        }
    }

    /** Appends until that fails; nothing of the failed append may be there. */
    private static long fill(LogFixture f) {
        for (int i = 0; i < 100_000; i++) {
            long before = f.log.logEndOffset();
            try {
                f.append(1);
            } catch (IOException full) {
                assertThat(full).hasMessageContaining("No space left");
                assertThat(f.log.logEndOffset()).isEqualTo(before);
                return before;
            }
        }
        throw new AssertionError("the disk never was full");
    }

    private static boolean run(String... command) throws IOException, InterruptedException {
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            return process.waitFor(20, TimeUnit.SECONDS) && process.exitValue() == 0;
        } catch (IOException noSuchCommand) {
            return false;
        }
    }
}
