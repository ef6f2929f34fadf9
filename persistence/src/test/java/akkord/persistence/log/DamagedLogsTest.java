package akkord.persistence.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.persistence.log.file.LogFiles;
import akkord.persistence.log.removal.DamagedLogs;
import akkord.persistence.log.removal.StrayLog;
import akkord.protocol.partition.DamagedLogException;
import akkord.protocol.partition.LogReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DamagedLogsTest {

    @TempDir
    Path data;

    @TempDir
    Path elsewhere;

    private LogFixture f;
    private long before;

    @BeforeEach
    void fill() throws IOException {
        f = new LogFixture(data, Map.of(), TestForce.NONE);
        f.append(10);
        f.environment.checkpoint();
        f.environment.noteHighWatermark(LogFixture.PARTITION, 10);
        before = bytes(f.log.folder());
    }

    @AfterEach
    void close() throws IOException {
        f.close();
    }

    private DamagedLogs damaged() {
        return f.environment.damagedLogs();
    }

    private void setAside() throws IOException {
        f.log.close();
        damaged().setAside(LogFixture.PARTITION, LogFixture.ID);
        f.log = f.environment.openLog(LogFixture.PARTITION, LogFixture.ID, f.settings);
    }

    @Test
    void aNewLogBeginsEmptyAndWhatTheFormerHadIsKeptUntilItIsDropped() throws IOException {
        setAside();
        assertThat(f.log.logEndOffset()).isZero();
        assertThat(f.environment.highWatermark(LogFixture.PARTITION)).isZero();
        assertThat(damaged().isSetAside(LogFixture.PARTITION, LogFixture.ID)).isTrue();
        f.append(3);
        f.restart();
        assertThat(f.readAll()).isEqualTo(6);
        assertThat(damaged().isSetAside(LogFixture.PARTITION, LogFixture.ID)).isTrue();
        assertThat(damaged().drop(LogFixture.PARTITION, LogFixture.ID)).isGreaterThanOrEqualTo(before);
        assertThat(damaged().isSetAside(LogFixture.PARTITION, LogFixture.ID)).isFalse();
        assertThat(folders()).containsExactly("t-0");
        f.restart();
        assertThat(f.readAll()).isEqualTo(6);
    }

    @Test
    void aCopyThatIsDamagedBeforeItIsCompleteIsNotKeptButWhatWasThereFirstIs() throws IOException {
        setAside();
        f.append(3);
        setAside();
        assertThat(f.log.logEndOffset()).isZero();
        assertThat(damaged().drop(LogFixture.PARTITION, LogFixture.ID)).isGreaterThanOrEqualTo(before);
    }

    /** A replica is told of damage in whatever log it has by then. */
    @Test
    void whoStillReadsTheFormerLogFindsNoDamageInTheNewOne() throws IOException {
        f.restart();
        LogReader former = f.log.reader();
        setAside();
        f.append(5);
        f.environment.checkpoint();
        assertThatThrownBy(() -> former.read(18, 20, 1 << 20, true).close())
                .isInstanceOf(IOException.class)
                .isNotInstanceOf(DamagedLogException.class);
    }

    /** The node ends between the two steps of setting a log aside. */
    @Test
    void aLogWhoseNotesAreGoneAndThatIsStillThereIsOpenedWhole() throws IOException {
        f.log.close();
        f.environment.resources().recoveryPoints().removeIf(note -> true);
        f.environment.resources().recoveryPoints().write();
        LogFixture.copy(data, elsewhere);
        try (LogFixture after = new LogFixture(elsewhere, Map.of(), TestForce.NONE)) {
            assertThat(after.readAll()).isEqualTo(20);
        }
        f.log = f.environment.openLog(LogFixture.PARTITION, LogFixture.ID, f.settings);
    }

    @Test
    void whatIsKeptForAPersonStaysAndWhatIsOfADeletedTopicGoes() throws IOException {
        setAside();
        assertThat(damaged().keep(LogFixture.PARTITION, LogFixture.ID)).exists();
        assertThat(damaged().isSetAside(LogFixture.PARTITION, LogFixture.ID)).isFalse();
        setAside();
        assertThat(f.environment.strays()).hasSize(2).allMatch(StrayLog::setAside);
        f.log.delete();
        assertThat(folders()).noneMatch(name -> name.endsWith("-damaged")).anyMatch(name -> name.endsWith("-stray"));
        f.log = f.environment.openLog(LogFixture.PARTITION, LogFixture.ID, f.settings);
    }

    @Test
    void aSecondLogThatIsKeptForAPersonOutlivesTheRepairToo() throws IOException {
        setAside();
        Path first = damaged().keep(LogFixture.PARTITION, LogFixture.ID);
        setAside();
        Path second = damaged().keep(LogFixture.PARTITION, LogFixture.ID);
        damaged().drop(LogFixture.PARTITION, LogFixture.ID);
        assertThat(f.environment.strays())
                .allMatch(stray -> stray.partition().equals(LogFixture.PARTITION))
                .extracting(StrayLog::folder)
                .containsExactlyInAnyOrder(first, second);
    }

    private List<String> folders() throws IOException {
        return LogFiles.folders(data.resolve("log"), Pattern.compile(".*"));
    }

    private static long bytes(Path folder) throws IOException {
        long bytes = 0;
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : files.toList()) bytes += Files.size(file);
        }
        return bytes;
    }
}
