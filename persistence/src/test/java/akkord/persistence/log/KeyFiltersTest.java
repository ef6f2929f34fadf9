package akkord.persistence.log;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.persistence.log.file.DiskRate;
import akkord.persistence.log.file.LogFiles;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.codec.BatchBuilder;
import akkord.protocol.codec.BatchCompression;
import akkord.protocol.partition.LogPart;
import akkord.protocol.partition.Sought;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Filters pass over much, and never over what is there. */
class KeyFiltersTest {

    private static final int RECORDS = 500;

    @TempDir
    private Path data;

    private LogEnvironment environment;
    private PartitionLog log;

    @BeforeEach
    void open() throws IOException {
        environment = TestLogs.environment(data, TestForce.NONE);
        // its records are older than any segment may become
        log = TestLogs.open(environment, "segment.bytes", "2000", "segment.ms", "" + Long.MAX_VALUE);
    }

    @AfterEach
    void close() throws IOException {
        environment.close();
    }

    /** A record a batch, each of the same size; timestamps are offsets. */
    private void write(String keys, int from, int count, int epoch) throws IOException {
        for (int i = from; i < from + count; i++) {
            BatchBuilder builder = new BatchBuilder(BatchCompression.NONE, 0);
            builder.add(i, key(keys, i), null, List.of());
            ByteBuffer batch = builder.build();
            RecordBatch.setBaseOffset(batch, 0, i);
            RecordBatch.setPartitionLeaderEpoch(batch, 0, epoch);
            log.append(new ByteBuffer[] {batch}, epoch);
        }
    }

    private static ByteString key(String keys, int number) {
        return ByteString.copyFromUtf8(String.format("%s%04d", keys, number));
    }

    private void makeFilters() throws IOException {
        try (KeyFilters filters = new KeyFilters(() -> List.of(log), Duration.ofDays(1), DiskRate.of(() -> 1e12))) {
            filters.makeAll();
        }
    }

    private boolean mayBeAt(long offset, ByteString key) throws IOException {
        LogPart part = log.reader().part(offset, new Sought(Set.of(key), Long.MIN_VALUE, Long.MAX_VALUE, false), 0);
        assertThat(offset).isBetween(part.from(), part.below() - 1);
        return part.mayHold();
    }

    private Path filter(int segment) {
        return LogFiles.beside(log.state().segments()[segment].path(), LogFiles.FILTER_SUFFIX);
    }

    @Test
    void aKeyIsLookedForWhereItIsAndHardlyAnywhereElse() throws IOException {
        write("a", 0, RECORDS, 0);
        makeFilters();
        long closed = log.state().active().baseOffset();
        int inVain = 0;
        for (int number = 0; number < closed; number++) {
            assertThat(mayBeAt(number, key("a", number)))
                    .as("record %d", number)
                    .isTrue();
            if (mayBeAt(number, key("b", number))) inVain++;
        }
        assertThat(inVain).isLessThan(RECORDS / 20);
    }

    @Test
    void timesBeforeAndBehindThoseOfASegmentArePassedOver() throws IOException {
        write("a", 0, RECORDS, 0);
        makeFilters();
        long first = log.state().segments()[1].baseOffset();
        for (Sought past : List.of(new Sought(Set.of(), 0, first, false), new Sought(Set.of(), 0, first, true)))
            assertThat(log.reader().part(first, past, 0).mayHold()).isFalse();
        Sought itsFirst = new Sought(Set.of(), first, first + 1, false);
        assertThat(log.reader().part(first, itsFirst, 0).mayHold()).isTrue();
        assertThat(log.reader().part(first - 1, itsFirst, 0).mayHold()).isFalse();
    }

    /** It has the size, the offsets and the name of the segment that is there. */
    @Test
    void aFilterOfRecordsThatWereCutIsNotBelieved() throws IOException {
        write("a", 0, RECORDS, 0);
        makeFilters();
        byte[] former = Files.readAllBytes(filter(1));
        long cut = log.state().segments()[1].baseOffset() + 1;
        log.truncateTo(cut);
        assertThat(filter(1)).as("it goes with what it is of").doesNotExist();
        write("b", (int) cut, RECORDS - (int) cut, 1);
        Files.write(filter(1), former);

        assertThat(mayBeAt(cut, key("b", (int) cut))).isTrue();
        makeFilters();
        assertThat(Files.readAllBytes(filter(1))).isNotEqualTo(former);
        assertThat(mayBeAt(cut, key("b", (int) cut))).isTrue();
        assertThat(mayBeAt(cut, key("a", (int) cut))).isFalse();
    }

    @Test
    void aDamagedFilterHidesNothing() throws IOException {
        write("a", 0, 50, 0);
        makeFilters();
        byte[] whole = Files.readAllBytes(filter(0));
        Random random = new Random(1);
        for (int i = 0; i < whole.length; i++) {
            byte[] damaged = whole.clone();
            damaged[i] ^= (byte) (1 << random.nextInt(8));
            Files.write(filter(0), damaged);
            assertThat(mayBeAt(0, key("a", 0))).as("byte %d", i).isTrue();
            Files.write(filter(0), java.util.Arrays.copyOf(whole, i));
            assertThat(mayBeAt(0, key("a", 0))).as("the first %d bytes", i).isTrue();
        }
    }

    @Test
    void theFilterOfASegmentThatIsWrittenToIsContinued() throws IOException {
        DiskRate unbounded = DiskRate.of(() -> Double.MAX_VALUE);
        for (int from = 0; from < 20; from += 5) {
            write("a", from, 5, 0);
            SegmentFilter.make(log.state().active(), log.state().activeBytes(), 100, unbounded, () -> {});
            write("a", from + 5, 1, 0);
            for (int number = 0; number < from + 6; number++) {
                assertThat(mayBeAt(number, key("a", number))).isTrue();
                assertThat(mayBeAt(number, key("b", number))).isEqualTo(number == from + 5);
            }
            log.truncateTo(from + 5);
            // it went with what was cut
            SegmentFilter.make(log.state().active(), log.state().activeBytes(), 100, unbounded, () -> {});
        }
    }

    @Test
    void filtersGoWithTheirSegments() throws IOException {
        write("a", 0, RECORDS, 0);
        makeFilters();
        Path first = filter(0);
        assertThat(first).exists();
        log.advanceLogStart(log.state().segments()[1].baseOffset());
        assertThat(first).doesNotExist();
        log.truncateFullyAndStartAt(7);
        try (var files = Files.list(log.folder())) {
            assertThat(files).noneMatch(file -> file.toString().endsWith(LogFiles.FILTER_SUFFIX));
        }
    }
}
