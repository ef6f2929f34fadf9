package akkord.actors.partition;

import static akkord.actors.partition.PartitionFixture.NODE;
import static akkord.actors.partition.PartitionFixture.appended;
import static akkord.actors.partition.PartitionFixture.image;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.actors.partition.core.TestBatch;
import akkord.actors.partition.storage.LogTurn;
import akkord.protocol.codec.BatchReader;
import akkord.protocol.config.Durability;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.partition.Acks;
import akkord.protocol.partition.AppendResult;
import akkord.protocol.partition.CompactionProgress;
import akkord.protocol.partition.LogSlice;
import akkord.protocol.partition.PartitionCommand.FollowerFetched;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The node's compaction beside a replica that is written to. */
class CompactorTest {

    private static final int KEYS = 7;
    private static final int RECORDS = 700;

    /** Each write finds its segment too old. */
    private static final Map<String, String> COMPACTED =
            Map.of("cleanup.policy", "compact", "segment.ms", "1", "min.cleanable.dirty.ratio", "0");

    @TempDir
    Path data;

    private PartitionFixture node;

    @BeforeEach
    void start() {
        node = new PartitionFixture(data, Durability.PAGE_CACHE);
        node.context.nodeConfigChanged(Map.of(NODE, Map.of("log.cleaner.backoff.ms", "5")));
        node.assign(image(NODE, 1, 1), COMPACTED);
    }

    @AfterEach
    void stop() {
        node.assertEveryBufferReleasedOnce();
        node.close();
    }

    @Test
    void theLatestOfEachKeyStaysWhileItsProducersGoOn() {
        Map<String, String> latest = new TreeMap<>();
        try (Compactor compactor = Compactor.start(node.context, () -> true, queue -> new CompletableFuture<>())) {
            assertThat(compactor).isNotNull();
            write(latest);
            awaitCompacted();
        }
        Map<String, String> found = new TreeMap<>();
        for (String[] record : read()) found.put(record[0], record[1]);
        assertThat(found).isEqualTo(latest);
        assertThat(node.view().logEndOffset()).isEqualTo(RECORDS);
        assertThat(node.events.ofKind("compaction-stopped")).isEmpty();
    }

    @Test
    void itGoesOnAfterTroubleThatNobodyExpected() {
        node.logs.onCompactedUnexpected = new IllegalStateException("planted");
        try (Compactor compactor = Compactor.start(node.context, () -> true, queue -> new CompletableFuture<>())) {
            assertThat(compactor).isNotNull();
            node.awaitThat(() -> assertThat(node.logs.compactionsFailed).hasPositiveValue());
            node.logs.onCompactedUnexpected = null;
            write(new TreeMap<>());
            awaitCompacted();
        }
    }

    @Test
    void aTombstoneStaysUntilEveryReplicaHasCompactedPastIt() {
        Map<String, String> atOnce = new TreeMap<>(COMPACTED);
        atOnce.put("delete.retention.ms", "0");
        int follower = NODE + 1;
        node.assign(new PartitionImage(NODE, 1, 2, List.of(NODE, follower), List.of(NODE)), atOnce);
        try (Compactor compactor = Compactor.start(node.context, () -> true, queue -> new CompletableFuture<>())) {
            assertThat(compactor).isNotNull();
            appended(node.append(record("gone", null), Acks.ALL));
            for (int pass = 0; pass < 3; pass++) compactOnceMore();
            assertThat(read()).anyMatch(record -> record[0].equals("gone"));

            node.partition.tell(new FollowerFetched(follower, 1, 1, 1, 0, new CompactionProgress(1, 0)));

            node.awaitThat(() -> assertThat(read()).noneMatch(record -> record[0].equals("gone")));
        }
    }

    private void compactOnceMore() {
        for (int i = 0; i < 3 * KEYS; i++) appended(node.append(record("k", "v"), Acks.ALL));
        awaitCompacted();
    }

    /** The last segment is closed once it is old enough, when somebody looks. */
    private void awaitCompacted() {
        node.awaitThat(() -> {
            node.partition.unsafeUpcast().tell(OwnMessage.Sweep.SEGMENTS);
            assertThat(read()).hasSizeLessThan(3 * KEYS);
        });
    }

    @Test
    void whoWaitsForAnActorThatEndsIsTold() {
        LogTurn<Void> turn = new LogTurn<>(stable -> {
            throw new StackOverflowError("planted");
        });
        assertThatThrownBy(() -> turn.take(0)).isInstanceOf(StackOverflowError.class);
        assertThatThrownBy(turn::await).isInstanceOf(IOException.class);
    }

    @Test
    void aDamagedLogIsReportedForRepairAndServesOn() throws IOException {
        write(new TreeMap<>());
        try (Stream<Path> files = Files.list(data.resolve("log/orders-0"));
                FileChannel oldest = FileChannel.open(
                        files.filter(file -> file.toString().endsWith(".log"))
                                .sorted()
                                .findFirst()
                                .orElseThrow(),
                        StandardOpenOption.WRITE)) {
            oldest.write(ByteBuffer.wrap(new byte[] {99}), 65);
        }
        try (Compactor compactor = Compactor.start(node.context, () -> true, queue -> new CompletableFuture<>())) {
            assertThat(compactor).isNotNull();
            node.awaitThat(
                    () -> assertThat(node.events.ofKind("compaction-stopped")).hasSize(1));
            node.awaitThat(
                    () -> assertThat(node.events.ofKind("replica-damaged")).hasSize(1));
            appended(node.append(record("k", "after"), Acks.ALL));
        }
        assertThat(node.events.ofKind("compaction-stopped").get(0).message()).contains("orders-0", "00000.log");
    }

    private void write(Map<String, String> latest) {
        List<CompletableFuture<AppendResult>> answers = new ArrayList<>();
        for (int i = 0; i < RECORDS; i++) {
            answers.add(node.append(record("k" + i % KEYS, "v" + i), Acks.ALL));
            latest.put("k" + i % KEYS, "v" + i);
            if (i % 10 == 0) appended(answers.get(i));
        }
        answers.forEach(PartitionFixture::appended);
    }

    private static ByteBuffer record(String key, String value) {
        return new TestBatch().record(key, value).build();
    }

    private List<String[]> read() {
        List<String[]> records = new ArrayList<>();
        long next = 0;
        long end = node.view().logEndOffset();
        try {
            while (next < end) {
                try (LogSlice slice = Objects.requireNonNull(node.view().log()).read(next, end, 1 << 20, true)) {
                    ByteBuffer bytes = ByteBuffer.allocate(slice.length());
                    slice.copyTo(bytes);
                    BatchReader reader = new BatchReader(bytes.flip(), 1 << 20);
                    while (reader.next())
                        records.add(new String[] {
                            Objects.requireNonNull(reader.key()).toStringUtf8(),
                            Objects.requireNonNullElse(reader.value(), ByteString.EMPTY)
                                    .toStringUtf8()
                        });
                    next = reader.nextOffset();
                }
            }
            return records;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
