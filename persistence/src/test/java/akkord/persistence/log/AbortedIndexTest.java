package akkord.persistence.log;

import static akkord.persistence.log.ProducerBatches.inTransaction;
import static akkord.persistence.log.ProducerBatches.marker;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.persistence.log.file.Force;
import akkord.protocol.partition.AbortedTransaction;
import akkord.protocol.partition.LogSlice;
import akkord.protocol.partition.OffsetOutOfRangeException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The index of aborted transactions on the disk. Each producer writes and ends one transaction after the other. */
final class AbortedIndexTest {

    private static final String[] SMALL = {"segment.bytes", "1500", "retention.bytes", "3000", "retention.ms", "-1"};

    @TempDir
    private Path data;

    private static void write(PartitionLog log, long producer) throws IOException {
        append(log, inTransaction(log.logEndOffset(), 1, producer, 0, 0));
    }

    private static void end(PartitionLog log, long producer, boolean commits) throws IOException {
        append(log, marker(log, producer, 0, 1, commits));
    }

    private static void append(PartitionLog log, ByteBuffer batch) throws IOException {
        log.append(new ByteBuffer[] {batch}, 0);
    }

    private static List<AbortedTransaction> all(PartitionLog log) throws IOException {
        return log.reader().abortedTransactions(log.logStartOffset(), log.logEndOffset());
    }

    private static List<Path> files(PartitionLog log) throws IOException {
        try (Stream<Path> files = Files.list(log.folder())) {
            return files.filter(file -> file.toString().endsWith(".txnindex"))
                    .sorted()
                    .toList();
        }
    }

    @Test
    void aFileIsMadeOnlyForTransactionsThatCameToNothingAndGoesWithItsSegment() throws IOException {
        try (LogEnvironment node = TestLogs.environment(data)) {
            PartitionLog log = TestLogs.open(node, SMALL);
            for (int i = 0; i < 30; i++) {
                write(log, 7);
                end(log, 7, true);
            }
            end(log, 8, false);
            assertThat(log.state().segments()).hasSizeGreaterThan(3);
            assertThat(files(log)).isEmpty();

            write(log, 7);
            end(log, 7, false);
            assertThat(files(log)).hasSize(1);
            assertThat(all(log)).containsExactly(new AbortedTransaction(7, 61, 62));
            TestLogs.fill(log, 30);
            log.clean(1, log.logEndOffset());
            assertThat(files(log)).isEmpty();
            assertThat(all(log)).isEmpty();
        }
    }

    @Test
    void aTransactionIsFoundFromEachOfTheSegmentsItReachesThrough() throws IOException {
        try (LogEnvironment node = TestLogs.environment(data)) {
            PartitionLog log = TestLogs.open(node, SMALL);
            write(log, 7);
            for (int i = 0; i < 40; i++) {
                write(log, 8);
                end(log, 8, i % 2 == 0);
            }
            end(log, 7, false);
            AbortedTransaction longest = new AbortedTransaction(7, 0, 81);
            assertThat(log.reader().abortedTransactions(0, 1)).containsExactly(longest);
            assertThat(log.reader().abortedTransactions(41, 44))
                    .containsExactly(new AbortedTransaction(8, 43, 44), longest);
            assertThat(log.reader().abortedTransactions(81, 82)).containsExactly(longest);
            assertThat(log.reader().abortedTransactions(82, 82)).isEmpty();
            assertThat(all(log)).hasSize(21);
        }
    }

    /** Without its marker, what is left of a transaction would look open, or committed. */
    @Test
    void retentionTakesNothingThatIsOpenAndNoMarkerBeforeTheRecordsItDecides() throws IOException {
        try (LogEnvironment node = TestLogs.environment(data)) {
            PartitionLog log = TestLogs.open(node, SMALL);
            TestLogs.fill(log, 20);
            long first = log.logEndOffset();
            write(log, 7);
            TestLogs.fill(log, 40);
            log.clean(1, log.producers().lastStableOffset(log.logEndOffset()));
            assertThat(log.logStartOffset()).as("it is open").isBetween(1L, first);
            end(log, 7, false);
            long marker = log.logEndOffset() - 1;
            for (long start : new long[] {first, first + 1, marker}) {
                log.advanceLogStart(start);
                assertThat(all(log)).containsExactly(new AbortedTransaction(7, first, marker));
            }
            log.advanceLogStart(marker + 1);
            assertThat(all(log)).isEmpty();
        }
    }

    /** A reader asks when it has the records already. */
    @Test
    void ofWhatWasDeletedMeanwhileNobodySaysThatItWasNotAborted() throws IOException {
        try (LogEnvironment node = TestLogs.environment(data)) {
            PartitionLog log = TestLogs.open(node, SMALL);
            write(log, 7);
            end(log, 7, false);
            TestLogs.fill(log, 30);
            try (LogSlice slice = log.reader().read(0, 1, 1000, true)) {
                log.advanceLogStart(log.logEndOffset());
                assertThat(slice.length()).isPositive();
                assertThatThrownBy(() -> log.reader().abortedTransactions(0, 1))
                        .isInstanceOf(OffsetOutOfRangeException.class);
            }
        }
    }

    @Test
    void whatIsDamagedOrEmptiedIsMadeAnewFromTheLog() throws IOException {
        List<AbortedTransaction> expected;
        Path file;
        try (LogEnvironment node = TestLogs.environment(data)) {
            PartitionLog log = TestLogs.open(node);
            for (int i = 0; i < 200; i++) {
                write(log, i);
                end(log, i, false);
            }
            expected = all(log);
            assertThat(expected).hasSize(200);
            file = files(log).get(0);
            byte[] bytes = Files.readAllBytes(file);
            bytes[bytes.length / 2] ^= 1;
            Files.write(file, bytes);
            assertThat(all(log)).isEqualTo(expected);
        }
        Files.write(file, new byte[0]);
        try (LogEnvironment node = TestLogs.environment(data)) {
            PartitionLog log = TestLogs.open(node);
            assertThat(all(log)).isEqualTo(expected);
            write(log, 7);
            end(log, 7, false);
            assertThat(all(log)).hasSize(201);
        }
    }

    @Test
    void readersAreNotDisturbedByWritesAndCutsBehindWhatTheyRead() throws Exception {
        try (LogEnvironment node = TestLogs.environment(data)) {
            PartitionLog log = TestLogs.open(node, "segment.bytes", "3000", "retention.ms", "-1");
            for (int i = 0; i < 5; i++) {
                write(log, 7);
                end(log, 7, false);
            }
            List<AbortedTransaction> expected = all(log);
            AtomicBoolean over = new AtomicBoolean();
            CompletableFuture<Integer> reader = CompletableFuture.supplyAsync(() -> {
                int reads = 0;
                for (; !over.get(); reads++) assertThat(read(log)).isEqualTo(expected);
                return reads;
            });
            for (int i = 0; i < 3000; i++) {
                write(log, 8);
                end(log, 8, false);
                if (i % 7 == 0) log.truncateTo(Math.max(10, log.logEndOffset() - 20));
            }
            over.set(true);
            assertThat(reader.join()).isPositive();
        }
    }

    private static List<AbortedTransaction> read(PartitionLog log) {
        try {
            return log.reader().abortedTransactions(0, 10);
        } catch (IOException trouble) {
            throw new UncheckedIOException(trouble);
        }
    }

    /** What lies below the recovery point is not read again by the next start. */
    @Test
    void whatACheckpointHasSeenSurvivesALossOfPower() throws IOException {
        Path before = Files.createDirectory(data.resolve("before"));
        Path after = data.resolve("after");
        abort(before, TestForce.NONE);
        PowerLoss power = new PowerLoss();
        power.trust(before);
        List<AbortedTransaction> expected = abort(before, power);
        power.strike(before, after, new Random(1), 0);
        try (LogEnvironment node = TestLogs.environment(after, TestForce.NONE)) {
            assertThat(all(TestLogs.open(node))).hasSize(2).isEqualTo(expected);
        }
    }

    private static List<AbortedTransaction> abort(Path data, Force force) throws IOException {
        try (LogEnvironment node = TestLogs.environment(data, force)) {
            PartitionLog log = TestLogs.open(node, "segment.ms", "" + Long.MAX_VALUE / 2);
            write(log, 7);
            end(log, 7, false);
            return all(log);
        }
    }
}
