package akkord.persistence.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.persistence.log.file.Force;
import akkord.persistence.log.file.WriteAheadFile;
import akkord.protocol.config.TopicSettings;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.partition.LogSlice;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WriteAheadLogTest {

    private static final long SEED = Long.getLong("seed", new Random().nextLong());
    private static final int ROUNDS = Integer.getInteger("rounds", 60);
    private static final int LOGS = 3;
    private static final String SEGMENT = "0".repeat(20) + ".log";
    private static final TopicSettings SETTINGS = TestLogs.settings("segment.ms", "" + Long.MAX_VALUE / 2);
    private static final TopicSettings SMALL_SEGMENTS =
            TestLogs.settings("segment.bytes", "5000", "segment.ms", "" + Long.MAX_VALUE / 2);

    @TempDir
    Path folder;

    private int epoch;

    @Test
    void smallAppendsToManyLogsShareOneFlush() throws IOException {
        TestForce force = new TestForce();
        try (LogEnvironment environment = enabled(folder, force, 1 << 20)) {
            List<PartitionLog> logs = openAll(environment, SETTINGS);
            for (PartitionLog log : logs) appendAndFlush(log, 100);
            // The first flush of a further log is in place, and holds the flusher until the others wait.
            PartitionLog first = open(environment, LOGS, SETTINGS);
            appendAndFlush(logs.get(0), 100);
            force.gate = new CompletableFuture<>();
            TestLogs.fill(first, 1);
            List<CompletableFuture<Long>> flushes = new ArrayList<>(List.of(flush(first)));
            while (environment.resources().flusher().queued() > 0) Thread.onSpinWait();
            force.forced.clear();

            for (PartitionLog log : logs) {
                TestLogs.fill(log, 1);
                flushes.add(flush(log));
            }
            force.gate.complete(null);
            flushes.forEach(CompletableFuture::join);

            assertThat(force.forced).containsExactly(SEGMENT, "t-" + LOGS, "write-ahead.0");
            assertThat(logs).allMatch(log -> log.flushedOffset() == log.logEndOffset());
        }
        assertThat(folder.resolve("log/write-ahead.0")).as("after a clean stop").doesNotExist();
    }

    @Test
    void aLargeAppendIsFlushedInPlace() throws IOException {
        TestForce force = new TestForce();
        try (LogEnvironment environment = enabled(folder, force, 1 << 20)) {
            PartitionLog log = open(environment, 0, SETTINGS);
            appendAndFlush(log, 100);
            force.forced.clear();

            appendAndFlush(log, WriteAheadFile.RANGE_BYTES_MAX);

            assertThat(force.forced).containsExactly(SEGMENT);
        }
    }

    @Test
    void whileTheWriteAheadLogCannotBeFlushedTheSegmentsAre() throws IOException {
        PowerLoss power = new PowerLoss();
        Force failing = new Force() {
            private boolean hasFailed;

            @Override
            public void file(Path path, FileChannel channel) throws IOException {
                if (path.endsWith("write-ahead.0") && !hasFailed) {
                    hasFailed = true;
                    throw new IOException("No space left on device");
                }
                power.file(path, channel);
            }

            @Override
            public void folder(Path folder) throws IOException {
                power.folder(folder);
            }
        };
        Path data = Files.createDirectory(folder.resolve("data"));
        try (LogEnvironment environment = enabled(data, failing, 1 << 20)) {
            PartitionLog log = open(environment, 0, SETTINGS);
            for (int append = 0; append < 4; append++) appendAndFlush(log, 100);
            power.strike(data, folder.resolve("after"), new Random(1), 0);
        }

        try (LogEnvironment environment = TestLogs.environment(folder.resolve("after"), TestForce.NONE)) {
            assertThat(open(environment, 0, SETTINGS).logEndOffset()).isEqualTo(12);
        }
    }

    @Test
    void ifASegmentCannotBeFlushedItsCopiesStayForTheNextStart() throws IOException {
        TestForce force = new TestForce();
        LogEnvironment failed = enabled(folder, force, 1 << 20);
        PartitionLog log = open(failed, 0, SETTINGS);
        appendAndFlush(log, 100);
        int inPlace = log.state().activeBytes();
        appendAndFlush(log, 100);

        force.onSegment = new IOException("Input/output error");
        assertThatThrownBy(failed::checkpoint).hasMessage("Input/output error");
        // The operating system reports the error once, and has dropped the pages.
        force.onSegment = null;
        assertThatThrownBy(() -> log.truncateTo(3)).hasMessageContaining("restart the node");
        assertThatThrownBy(failed::close).hasMessageContaining("restart the node");
        Path segment = log.folder().resolve(SEGMENT);
        Files.write(segment, Arrays.copyOf(Files.readAllBytes(segment), inPlace));

        try (LogEnvironment environment = TestLogs.environment(folder, TestForce.NONE)) {
            assertThat(open(environment, 0, SETTINGS).logEndOffset()).isEqualTo(6);
        }
    }

    @Test
    void copiesOfADeletedLogDoNotOverwriteTheNextLogOfItsName() throws IOException {
        Path data = Files.createDirectory(folder.resolve("data"));
        List<ByteBuffer> written;
        try (LogEnvironment environment = enabled(data, TestForce.NONE, 1 << 20)) {
            PartitionLog deleted = open(environment, 0, SETTINGS);
            for (int append = 0; append < 2; append++) appendAndFlush(deleted, 100);
            deleted.delete();
            PartitionLog next = open(environment, 0, SETTINGS);
            appendAndFlush(next, 1_000);
            written = batches(next, 0, 3);
            LogFixture.copy(data, folder.resolve("killed"));
        }

        try (LogEnvironment environment = TestLogs.environment(folder.resolve("killed"), TestForce.NONE)) {
            PartitionLog log = open(environment, 0, SETTINGS);
            assertThat(batches(log, 0, log.logEndOffset())).isEqualTo(written);
        }
    }

    @Test
    void everyFlushedByteSurvivesAPowerFailureAfterAnyHistory() throws IOException {
        System.out.println("-Dseed=" + SEED);
        for (int round = 0; round < ROUNDS; round++) {
            Random random = new Random(SEED + round);
            Path data = Files.createDirectory(folder.resolve("round-" + round));
            for (int run = 0; run < 2; run++) data = live(data, random, "seed " + SEED + " round " + round);
            LogFixture.remove(data);
        }
    }

    /** Runs a random history up to a power failure, checks what that leaves, and returns the folder with it. */
    private Path live(Path data, Random random, String what) throws IOException {
        PowerLoss power = new PowerLoss();
        power.trust(data);
        Path after = data.resolveSibling(data.getFileName() + "x");
        try (LogEnvironment environment = enabled(data, power, random.nextBoolean() ? 2_000 : 1 << 20)) {
            List<PartitionLog> logs = openAll(environment, SMALL_SEGMENTS);
            for (int steps = random.nextInt(80); steps > 0; steps--) {
                step(environment, logs, random);
                power.observe();
            }
            List<Long> flushed = logs.stream().map(PartitionLog::flushedOffset).toList();
            power.strike(data, after, random, random.nextBoolean() ? 0 : random.nextDouble());
            Path copy = data.resolveSibling("copy");
            LogFixture.copy(after, copy);
            try (LogEnvironment recovered = TestLogs.environment(copy, TestForce.NONE)) {
                for (int number = 0; number < LOGS; number++) {
                    PartitionLog log = logs.get(number);
                    PartitionLog again = open(recovered, number, SMALL_SEGMENTS);
                    long start = log.logStartOffset();
                    long end = flushed.get(number);
                    if (start >= end) continue;
                    assertThat(again.logEndOffset()).as(what).isGreaterThanOrEqualTo(end);
                    assertThat(batches(again, start, end)).as(what).isEqualTo(batches(log, start, end));
                }
            }
            LogFixture.remove(copy);
        }
        LogFixture.remove(data);
        return after;
    }

    private void step(LogEnvironment environment, List<PartitionLog> logs, Random random) throws IOException {
        int number = random.nextInt(LOGS);
        PartitionLog log = logs.get(number);
        int choice = random.nextInt(40);
        if (choice == 0) environment.checkpoint();
        else if (choice == 1) log.advanceLogStart(Math.min(log.logEndOffset(), log.logStartOffset() + 6));
        else if (choice == 2) log.truncateFullyAndStartAt(log.state().active().baseOffset());
        else if (choice == 3) {
            log.delete();
            logs.set(number, open(environment, number, SMALL_SEGMENTS));
        } else if (choice < 7) {
            log.truncateTo(Math.max(log.logStartOffset(), log.logEndOffset() - 3L * random.nextInt(4)));
        } else if (choice < 22) {
            logs.stream().map(WriteAheadLogTest::flush).toList().forEach(CompletableFuture::join);
        } else {
            // Each append has its own epoch, so that it differs from an earlier one at the same offset.
            TestLogs.fill(log, 1 + random.nextInt(2), 20 + random.nextInt(200), ++epoch);
        }
    }

    private static List<ByteBuffer> batches(PartitionLog log, long start, long end) throws IOException {
        List<ByteBuffer> batches = new ArrayList<>();
        for (long offset = start; offset < end; offset += 3) {
            try (LogSlice slice = log.reader().read(offset, Long.MAX_VALUE, 1, true)) {
                ByteBuffer bytes = ByteBuffer.allocate(slice.length());
                slice.copyTo(bytes);
                batches.add(bytes.flip());
            }
        }
        return batches;
    }

    private static LogEnvironment enabled(Path data, Force force, long bytesOfAFile) throws IOException {
        LogEnvironment environment = TestLogs.environment(data, force);
        environment.resources().writeAhead().enable(bytesOfAFile);
        return environment;
    }

    private static List<PartitionLog> openAll(LogEnvironment environment, TopicSettings settings) {
        return new ArrayList<>(IntStream.range(0, LOGS)
                .mapToObj(number -> open(environment, number, settings))
                .toList());
    }

    private static PartitionLog open(LogEnvironment environment, int number, TopicSettings settings) {
        try {
            return environment.openLog(new TopicPartition("t", number), TestLogs.TOPIC, settings);
        } catch (IOException unexpected) {
            throw new UncheckedIOException(unexpected);
        }
    }

    private static void appendAndFlush(PartitionLog log, int payloadBytes) throws IOException {
        TestLogs.fill(log, 1, payloadBytes, 0);
        flush(log).join();
    }

    private static CompletableFuture<Long> flush(PartitionLog log) {
        return log.flush(log.logEndOffset()).toCompletableFuture();
    }
}
