package akkord.persistence.log;

import static akkord.persistence.log.TestLogs.PARTITION;
import static akkord.persistence.log.TestLogs.environment;
import static akkord.persistence.log.TestLogs.fill;
import static akkord.persistence.log.TestLogs.readAll;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.persistence.log.file.LogFiles;
import akkord.protocol.config.TopicName;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.partition.DamagedLogException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What was noted of a topic that is gone says nothing of another of the same name. */
class LogMadeAnewTest {

    private static final TopicId FORMER = new TopicId(1, 2);
    private static final TopicId PRESENT = new TopicId(7, 7);

    @TempDir
    Path data;

    private static PartitionLog open(LogEnvironment environment, TopicId topic) throws IOException {
        return environment.openLog(PARTITION, topic, TestLogs.settings());
    }

    /** Leaves files that know of the former topic: its checkpoint was written, its deletion was not noted there. */
    private LogEnvironment withFormerTopicDeleted() throws IOException {
        LogEnvironment environment = environment(data);
        PartitionLog former = open(environment, FORMER);
        fill(former, 50);
        environment.checkpoint();
        environment.noteHighWatermark(PARTITION, 150);
        environment.writeHighWatermarks();
        former.delete();
        return environment;
    }

    @Test
    void aTopicMadeAnewIsThereAfterAKillThoughTheFormersRecoveryPointWasStillNoted() throws IOException {
        LogEnvironment killed = withFormerTopicDeleted();
        fill(open(killed, PRESENT), 5);
        try (LogEnvironment environment = environment(data)) {
            PartitionLog log = open(environment, PRESENT);
            assertThat(log.logEndOffset()).isEqualTo(15);
            assertThat(readAll(log, 0)).hasSize(5);
        }
    }

    @Test
    void aTopicMadeAnewAfterAKillIsEmptyAndCanBeWritten() throws IOException {
        withFormerTopicDeleted();
        try (LogEnvironment environment = environment(data)) {
            PartitionLog log = open(environment, PRESENT);
            assertThat(log.logEndOffset()).isZero();
            fill(log, 1);
        }
    }

    @Test
    void aTopicMadeAnewIsNotTakenForCommittedAsFarAsTheFormerWas() throws IOException {
        LogEnvironment killed = withFormerTopicDeleted();
        fill(open(killed, PRESENT), 5);
        assertThat(killed.highWatermark(PARTITION)).isZero();
        try (LogEnvironment environment = environment(data)) {
            open(environment, PRESENT);
            assertThat(environment.highWatermark(PARTITION)).isZero();
        }
    }

    @Test
    void norIsOneWhoseFormerRecordsAreSetAside() throws IOException {
        try (LogEnvironment environment = environment(data)) {
            fill(open(environment, FORMER), 50);
            environment.noteHighWatermark(PARTITION, 150);
        }
        LogEnvironment killed = environment(data);
        fill(open(killed, PRESENT), 5);
        assertThat(killed.highWatermark(PARTITION)).isZero();
        try (LogEnvironment environment = environment(data)) {
            assertThat(open(environment, PRESENT).logEndOffset()).isEqualTo(15);
            assertThat(environment.highWatermark(PARTITION)).isZero();
        }
    }

    /** A replica is moved to another node, this one is killed, and the replica comes back. */
    @Test
    void aReplicaThatWasMovedAwayAndComesBackAfterAKillIsNotHeldToWhatItHad() throws IOException {
        withFormerTopicDeleted();
        for (int kills = 0; kills < 3; kills++) {
            LogEnvironment killed = environment(data);
            PartitionLog log = open(killed, FORMER);
            assertThat(log.logEndOffset()).isEqualTo(3L * kills);
            assertThat(killed.highWatermark(PARTITION)).isZero();
            fill(log, 1);
        }
    }

    @Test
    void norWhenItComesBackBeforeTheKill() throws IOException {
        LogEnvironment killed = withFormerTopicDeleted();
        fill(open(killed, FORMER), 1);
        try (LogEnvironment environment = environment(data)) {
            assertThat(open(environment, FORMER).logEndOffset()).isEqualTo(3);
        }
        assertThat(data.resolve("log"))
                .isDirectoryNotContaining(file -> file.toString().endsWith(".deleted"));
    }

    /** Version 0.1.0 left such notes when it was killed soon after a deletion. */
    @Test
    void notesOfALogThatIsNeitherHereNorAskedForAreForgotten() throws IOException {
        try (LogEnvironment environment = environment(data)) {
            fill(open(environment, FORMER), 50);
        }
        LogFixture.remove(data.resolve("log/orders-0"));
        try (LogEnvironment environment = environment(data)) {
            environment.forgetAbsent();
            assertThat(open(environment, FORMER).logEndOffset()).isZero();
        }
    }

    @Test
    void aTopicOfTheLongestNameIsDeletedSetAsideAndMadeAnewLikeAnyOther() throws IOException {
        TopicPartition partition = new TopicPartition("t".repeat(TopicName.CHARS_MAX), 9999);
        try (LogEnvironment environment = environment(data)) {
            PartitionLog first = environment.openLog(partition, FORMER, TestLogs.settings());
            fill(first, 1);
            first.delete();
            fill(environment.openLog(partition, FORMER, TestLogs.settings()), 1);
        }
        try (LogEnvironment environment = environment(data)) {
            assertThat(environment
                            .openLog(partition, PRESENT, TestLogs.settings())
                            .logEndOffset())
                    .isZero();
            assertThat(environment.strays()).singleElement().satisfies(stray -> {
                assertThat(stray.topic()).isEqualTo(FORMER);
                environment.delete(stray);
                assertThat(stray.folder()).doesNotExist();
            });
        }
    }

    /** Version 0.1.0 called the folders of deleted logs so, with a time behind that no partition has for a number. */
    @Test
    void aTopicMayBeNamedLikeADeletedLog() throws IOException {
        TopicPartition partition = new TopicPartition(".deleted-orders-0", 7);
        Path left = data.resolve("log/.deleted-orders-0-123456789012345");
        try (LogEnvironment environment = environment(data)) {
            fill(environment.openLog(partition, FORMER, TestLogs.settings()), 1);
            Files.writeString(Files.createDirectory(left).resolve("0.log"), "left by a kill");
        }
        try (LogEnvironment environment = environment(data)) {
            assertThat(environment
                            .openLog(partition, FORMER, TestLogs.settings())
                            .logEndOffset())
                    .isEqualTo(3);
            assertThat(left).doesNotExist();
        }
    }

    @Test
    void theSameTopicWithoutItsFolderIsStillDamage() throws IOException {
        try (LogEnvironment environment = environment(data)) {
            fill(open(environment, FORMER), 50);
        }
        LogFixture.remove(data.resolve("log/orders-0"));
        try (LogEnvironment environment = environment(data)) {
            assertThatThrownBy(() -> open(environment, FORMER))
                    .isInstanceOf(DamagedLogException.class)
                    .hasMessageContaining("the file is missing");
            assertThat(environment.isRecovered()).isFalse();
            environment.deleteFiles(PARTITION);
            assertThat(open(environment, FORMER).logEndOffset()).isZero();
            assertThat(environment.isRecovered()).isTrue();
        }
    }

    /** Its files may be another's by then, in a process that begins anew. */
    @Test
    void noLogIsOpenedOnceTheNodeHasClosedThem() throws IOException {
        LogEnvironment environment = environment(data);
        environment.close();
        assertThatThrownBy(() -> open(environment, FORMER)).hasMessageContaining("stopping");
        assertThat(data.resolve("log/orders-0")).doesNotExist();
    }

    @Test
    void norIsAnyDeletedThen() throws IOException {
        LogEnvironment former = environment(data);
        fill(open(former, FORMER), 5);
        former.close();
        try (LogEnvironment environment = environment(data)) {
            PartitionLog log = open(environment, FORMER);
            former.deleteFiles(PARTITION);
            assertThat(readAll(log, 0)).hasSize(5);
            assertThat(log.folder()).exists();
        }
    }

    @Test
    void aClosedLogsHighWatermarkIsNotedForTheNextStart() throws IOException {
        try (LogEnvironment environment = environment(data)) {
            PartitionLog log = open(environment, FORMER);
            fill(log, 5);
            log.close();
            environment.noteHighWatermark(PARTITION, 12);
        }
        try (LogEnvironment environment = environment(data)) {
            open(environment, FORMER);
            assertThat(environment.highWatermark(PARTITION)).isEqualTo(12);
        }
    }

    /** A file in it cannot be deleted, as a folder with something in it cannot. */
    @Test
    void aDeletionThatCannotBeFinishedKeepsNoNodeFromStarting() throws IOException {
        withFormerTopicDeleted();
        Path stuck =
                Files.createDirectories(data.resolve("log/payments-0.AAAAAAAAAAAAAAAAAAAAAA.deleted/lost+found/x"));
        try (LogEnvironment environment = environment(data)) {
            assertThat(open(environment, FORMER).logEndOffset()).isZero();
        }
        assertThat(stuck).exists();
    }

    /** What is left of it has the name by which a start knows which notes are of deleted logs. */
    @Test
    void aReplicaThatComesBackAfterADeletionThatFailedKeepsItsNotes() throws IOException {
        LogEnvironment killed = environment(data);
        PartitionLog former = open(killed, FORMER);
        fill(former, 50);
        Path stuck = Files.createDirectories(former.folder().resolve("x/y"));
        assertThatThrownBy(former::delete).isInstanceOf(IOException.class);
        Path left = data.resolve("log/" + LogFiles.aside(LogFiles.noteName(PARTITION, FORMER), ".deleted"));
        LogFixture.remove(left.resolve("x"));
        assertThat(stuck).doesNotExist();
        PartitionLog back = open(killed, FORMER);
        fill(back, 5);
        back.advanceLogStart(4);
        killed.checkpoint();
        try (LogEnvironment environment = environment(data)) {
            assertThat(open(environment, FORMER).logStartOffset()).isEqualTo(4);
        }
    }
}
