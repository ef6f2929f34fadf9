package akkord.persistence.log;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.partition.DamagedLogException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Logs that are read in the background, one pass behind the other. */
class ScrubberTest {

    private static final ScrubSettings WITHOUT_PAUSE = new ScrubSettings(Duration.ofMillis(1), 1L << 40, Duration.ZERO);

    /** Larger than what is read at a time. */
    private static final int LARGE = 700_000;

    @TempDir
    Path data;

    private final BlockingQueue<DamagedLogException> found = new LinkedBlockingQueue<>();
    private LogFixture f;

    @BeforeEach
    void fillThreeSegments() throws IOException {
        f = new LogFixture(data, Map.of("segment.bytes", Integer.toString(1 << 20)), TestForce.NONE);
        for (int i = 0; i < 6; i++) {
            f.append(50);
            long at = f.log.logEndOffset();
            f.log.append(new ByteBuffer[] {Batches.batch(at, 1, LARGE, at, 3)}, 3);
        }
        assertThat(f.files(".log")).hasSizeGreaterThan(2);
    }

    @AfterEach
    void close() throws IOException {
        f.close();
    }

    @Test
    void aFlippedBitIsFoundWhereverItIs() throws Exception {
        List<Path> segments = f.files(".log");
        for (Path segment : List.of(segments.get(0), segments.get(1), segments.get(segments.size() - 1))) {
            long size = Files.size(segment);
            for (long position : new long[] {12, 15, 17, 25, 80, size / 2, size - 1}) {
                flip(segment, position);
                scrub();
                DamagedLogException damaged = found.poll(30, TimeUnit.SECONDS);
                assertThat(damaged).as("%s at %d", segment, position).isNotNull();
                assertThat(damaged.file()).isEqualTo(segment);
                assertThat(damaged.position()).isLessThanOrEqualTo(position);
                f.restart();
                flip(segment, position);
                found.clear();
            }
        }
    }

    @Test
    void whatIsDamagedIsLookedAtFirstAfterARestart() throws Exception {
        Path segment = f.files(".log").get(1);
        flip(segment, 80);
        scrub();
        assertThat(found.poll(30, TimeUnit.SECONDS)).isNotNull();
        f.restart();
        found.clear();
        // no pass is due for a day
        f.environment.scrub(
                new ScrubSettings(Duration.ofDays(1), 1L << 40, Duration.ZERO), (log, offset, what) -> found.add(what));
        assertThat(found.poll(30, TimeUnit.SECONDS)).isNotNull();
    }

    /** Whoever reads sees files that are cut, written anew, deleted and made again under their names. */
    @Test
    void nothingIsFoundInALogThatIsWholeWhateverItsOwnerDoes() throws Exception {
        scrub();
        for (int round = 0; round < 300; round++) {
            long end = f.log.logEndOffset();
            switch (round % 5) {
                case 0 -> f.log.truncateTo(end - 60);
                case 1 -> f.log.append(new ByteBuffer[] {Batches.batch(end, 1, LARGE + round, end, 3)}, 3);
                case 2 -> f.log.advanceLogStart(f.log.logStartOffset() + 20);
                case 3 -> f.append(30 + round % 7);
                default -> {
                    if (round % 50 == 49) f.log.truncateFullyAndStartAt(end + 5);
                }
            }
        }
        assertThat(found).isEmpty();
    }

    /** Else the rest of that batch would never be mended; and what is deleted need not be. */
    @Test
    void ofABatchThatBeginsWithDeletedRecordsTheRestCounts() throws Exception {
        Path first = f.files(".log").get(0);
        f.log.advanceLogStart(5);
        flip(first, LogFixture.BATCH_BYTES - 1);
        flip(first, 3 * LogFixture.BATCH_BYTES - 1);
        BlockingQueue<Long> offsets = new LinkedBlockingQueue<>();
        f.environment.scrub(WITHOUT_PAUSE, (log, offset, what) -> offsets.add(offset));
        assertThat(offsets.poll(30, TimeUnit.SECONDS)).isEqualTo(5);
    }

    /** All logs of a node would be copied anew, one after the other. */
    @Test
    void filesThatCannotBeOpenedBecauseTooManyAreSayNothingOfTheDisk() throws Exception {
        Semaphore read = new Semaphore(0);
        Scrubber.Opener opener = (file, pastThePageCache) -> {
            read.release();
            if (read.availablePermits() < 10)
                throw new FileSystemException(file.toString(), null, "Too many open files");
            return FileChannel.open(file, StandardOpenOption.READ);
        };
        Set<PartitionLog> logs = Set.copyOf(f.environment.openLogs());
        try (Scrubber scrubber = new Scrubber(data, TestForce.NONE, logs, Clock.systemUTC(), opener)) {
            scrubber.start(WITHOUT_PAUSE, (log, offset, what) -> found.add(what));
            assertThat(read.tryAcquire(20, 30, TimeUnit.SECONDS)).isTrue();
        }
        assertThat(found).isEmpty();
    }

    private void scrub() {
        f.environment.scrub(WITHOUT_PAUSE, (log, offset, what) -> found.add(what));
    }

    private static void flip(Path file, long position) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ByteBuffer one = ByteBuffer.allocate(1);
            channel.read(one, position);
            one.put(0, (byte) (one.get(0) ^ 0x10)).flip();
            channel.write(one, position);
        }
    }
}
