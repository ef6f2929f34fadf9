package akkord.persistence.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.persistence.log.file.DiskRate;
import akkord.persistence.log.file.Force;
import akkord.persistence.log.producers.ProducerEntry;
import akkord.persistence.store.Content;
import akkord.persistence.store.FolderStore;
import akkord.persistence.store.ObjectStore;
import akkord.persistence.store.StoreException;
import akkord.persistence.tier.Manifest;
import akkord.persistence.tier.PartitionObjects;
import akkord.persistence.tier.RemoteLog;
import akkord.persistence.tier.RemoteReads;
import akkord.persistence.tier.StoreRestore;
import akkord.persistence.tier.TierKey;
import akkord.persistence.tier.TierSettings;
import akkord.persistence.tier.TieredLog;
import akkord.persistence.tier.UploadProgress;
import akkord.persistence.tier.WaitingTransactions;
import akkord.persistence.tier.core.Catalog;
import akkord.persistence.tier.core.CatalogChange;
import akkord.persistence.tier.core.RemoteSegment;
import akkord.persistence.tier.core.SegmentList;
import akkord.persistence.tier.core.TierEffect;
import akkord.protocol.backup.StoredTopics;
import akkord.protocol.batch.CopiedBatches;
import akkord.protocol.batch.MarkerBatch;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.partition.AbortedTransaction;
import akkord.protocol.partition.DamagedLogException;
import akkord.protocol.partition.LogReader;
import akkord.protocol.partition.LogReader.StoredFile;
import akkord.protocol.partition.LogSlice;
import akkord.protocol.partition.OffsetOutOfRangeException;
import akkord.protocol.partition.RemoteReadException;
import akkord.protocol.partition.RemoteReadPendingException;
import akkord.protocol.transaction.TransactionMarker;
import com.google.common.collect.ImmutableRangeSet;
import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real log whose closed segments are uploaded to a folder, compared with an untiered log of the same batches. */
@Tag("slow")
class TieredLogTest {

    private static final TierKey KEY = new TierKey("cluster", TestLogs.TOPIC, 0, 0);
    private static final int CHUNK_BYTES = 500;

    @TempDir
    Path folder;

    private final List<Runnable> downloads = new ArrayList<>();
    private final Queue<CompletableFuture<Void>> started = new ConcurrentLinkedQueue<>();
    private final Random random = new Random(54);
    private final AtomicLong downloadedBytes = new AtomicLong();
    private boolean holdsDownloads;
    private LogEnvironment environment;
    private PartitionLog log;
    private PartitionLog twin;
    private FolderStore store;
    private PartitionObjects objects;
    private RemoteReads reads;
    private TieredLog tiered;
    private final ExecutorService restoreThreads = Executors.newFixedThreadPool(3);
    private Catalog catalog = Catalog.EMPTY.attached(0);

    @BeforeEach
    void open() throws IOException {
        environment = TestLogs.environment(folder, new Force() {
            @Override
            public void file(Path path, FileChannel channel) {}

            @Override
            public void folder(Path path) {}
        });
        log = TestLogs.open(environment, "segment.bytes", "2000");
        twin = environment.openLog(
                new TopicPartition("twin", 0), new TopicId(3, 4), TestLogs.settings("segment.bytes", "3000"));
        store = new FolderStore(Files.createDirectory(folder.resolve("store")), "");
        TierSettings settings = TierSettings.from(ConfigFactory.parseString(
                        "akkord.store { chunk-size = " + CHUNK_BYTES + ", cache-size = 8000, read-ahead = 1000 }")
                .withFallback(ConfigFactory.defaultReference()));
        objects = new PartitionObjects(store, KEY, settings);
        Executor threads = task -> {
            if (holdsDownloads) downloads.add(task);
            else started.add(CompletableFuture.runAsync(task));
        };
        reads = new RemoteReads(
                store,
                folder.resolve("cache"),
                settings,
                TestLogs.TIMES,
                threads,
                DiskRate.of(() -> 1e12),
                new RemoteReads.Listener() {
                    @Override
                    public void fetched(TierKey key, long bytes) {
                        downloadedBytes.addAndGet(bytes);
                    }

                    @Override
                    public void failed(TierKey key, Exception why) {}
                });
        tiered = new TieredLog(log.reader());
    }

    @AfterEach
    void close() throws IOException {
        // A read-ahead would write into the folder while JUnit deletes it.
        started.forEach(CompletableFuture::join);
        restoreThreads.shutdown();
        environment.close();
    }

    private void append(ByteBuffer batch) throws IOException {
        twin.append(new ByteBuffer[] {batch.duplicate()}, 0);
        log.append(new ByteBuffer[] {batch}, 0);
    }

    /** Batches with timestamps out of order, some larger than a chunk. */
    private void fill(int count) throws IOException {
        for (int i = 0; i < count; i++)
            append(Batches.batch(
                    log.logEndOffset(),
                    1 + random.nextInt(3),
                    random.nextInt(10) == 0 ? 700 : 40,
                    1000 + log.logEndOffset() + random.nextInt(100),
                    0));
    }

    @Test
    void anEpochEndsAtTheSameOffsetInTheStoreAsOnTheDisk() throws IOException {
        for (int i = 0; i < 100; i++) {
            int epoch = 2 + i / 7 * 2;
            ByteBuffer batch = Batches.batch(log.logEndOffset(), 1 + random.nextInt(3), 40, 1000, epoch);
            twin.append(new ByteBuffer[] {batch.duplicate()}, epoch);
            log.append(new ByteBuffer[] {batch}, epoch);
        }
        tier();

        for (int epoch = 0; epoch < 32; epoch++)
            assertThat(waiting().exactEndOffsetForEpoch(epoch))
                    .isEqualTo(twin.reader().endOffsetForEpoch(epoch));
        for (long offset = 0; offset < log.logEndOffset(); offset++)
            assertThat(tiered.epochAt(offset)).isIn(-1, twin.reader().epochAt(offset));
    }

    private RemoteSegment upload(StoredFile file) throws IOException {
        RemoteSegment last =
                catalog.segments().isEmpty() ? null : catalog.segments().last();
        return objects.upload(
                log.reader(),
                new TierEffect.Upload(catalog.version(), catalog.endOffset(), file, last),
                DiskRate.of(() -> 1e12),
                0,
                Long.MAX_VALUE);
    }

    private List<StoredFile> closed() throws IOException {
        return log.reader()
                .closedFiles(catalog.endOffset(), log.producers().lastStableOffset(log.logEndOffset()), 1000);
    }

    private void tier() throws IOException {
        for (StoredFile file : closed())
            change(new CatalogChange(catalog.startOffset(), Long.MAX_VALUE, SegmentList.of(upload(file))));
        log.advanceLogStart(catalog.endOffset());
        assertThat(log.logStartOffset()).isPositive();
    }

    private void change(CatalogChange change) {
        catalog = catalog.changed(change);
        tiered.show(new RemoteLog(KEY, catalog, reads));
    }

    /** The tiered log, with each read repeated until it is no longer pending. */
    private LogReader waiting() {
        return (LogReader) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {LogReader.class}, (proxy, method, arguments) -> {
                    while (true) {
                        try {
                            return method.invoke(tiered, arguments);
                        } catch (InvocationTargetException failed) {
                            if (!(failed.getCause() instanceof RemoteReadPendingException pending))
                                throw failed.getCause();
                            pending.ready().toCompletableFuture().join();
                        }
                    }
                });
    }

    private static ByteBuffer bytes(LogReader reader, long from, long below, int maxBytes) throws IOException {
        ByteBuffer all = ByteBuffer.allocate(1 << 17);
        for (long offset = from; offset < below; ) {
            try (LogSlice slice = reader.read(offset, below, maxBytes, true)) {
                slice.copyTo(all);
                offset = slice.endOffset();
            }
        }
        return all.flip();
    }

    private Path object(int segment, String suffix) throws IOException {
        try (Stream<Path> files = Files.walk(folder.resolve("store"))) {
            return files.filter(file -> file.toString().endsWith(suffix))
                    .sorted()
                    .toList()
                    .get(segment);
        }
    }

    @Test
    void readersGetTheSameBytesFromEveryOffsetThroughASmallCache() throws IOException {
        fill(200);
        tier();

        for (long from = 0; from < log.logEndOffset(); from += 37)
            assertThat(bytes(waiting(), from, log.logEndOffset(), 1 + random.nextInt(900)))
                    .isEqualTo(bytes(twin.reader(), from, log.logEndOffset(), 5000));
        assertThat(reads.cachedBytes()).isBetween(1L, 8000L);
        assertThat(tiered.tiers().totalBytes()).isEqualTo(twin.reader().sizeBytes());
    }

    @Test
    void searchesByTimeFindTheSameRecordsAlsoAfterADeletion() throws IOException {
        fill(150);
        tier();
        for (long start : new long[] {0, 41}) {
            change(new CatalogChange(start, Long.MAX_VALUE, SegmentList.EMPTY));
            twin.advanceLogStart(start);
            for (long below = start + 1; below <= log.logEndOffset(); below += 7) {
                long time = 990 + random.nextInt(420);
                assertThat(waiting().firstAtOrAfter(time, below))
                        .isEqualTo(twin.reader().firstAtOrAfter(time, below));
                assertThat(waiting().maxTimestamp(below))
                        .isEqualTo(twin.reader().maxTimestamp(below));
            }
        }
        assertThat(tiered.earliestOffset()).isEqualTo(41);
        assertThatThrownBy(() -> tiered.read(40, 100, 100, true)).isInstanceOf(OffsetOutOfRangeException.class);
    }

    /** redpanda#7819. */
    @Test
    void abortedTransactionsAreKnownOnBothSidesOfEveryBorder() throws IOException {
        int[] sequences = new int[3];
        int[] numbers = new int[3];
        for (int i = 0; i < 300; i++) {
            int producer = random.nextInt(3);
            if (random.nextInt(8) > 0)
                append(ProducerBatches.inTransaction(log.logEndOffset(), 1, producer, 0, sequences[producer]++));
            else append(ProducerBatches.marker(log, producer, 0, numbers[producer]++, random.nextInt(3) == 0));
        }
        append(ProducerBatches.inTransaction(log.logEndOffset(), 1, 0, 0, sequences[0]++));
        fill(40);
        for (int producer = 0; producer < 3; producer++)
            append(ProducerBatches.marker(log, producer, 0, numbers[producer], false));
        tier();

        assertThat(waiting().abortedTransactions(log.logStartOffset() - 1, log.logStartOffset()))
                .isNotEmpty();
        for (long from = 0; from < log.logEndOffset(); from += 3) {
            long below = Math.min(log.logEndOffset(), from + 1 + random.nextInt(60));
            assertThat(waiting().abortedTransactions(from, below))
                    .isEqualTo(twin.reader().abortedTransactions(from, below));
        }
        assertThat(objects.producersAfter(catalog.segments().last()).entries())
                .hasSize(3)
                .noneMatch(ProducerEntry::isInTransaction);
    }

    @Test
    void theProducerStateOfASegmentIncludesThatOfEarlierOnes() throws IOException {
        append(ProducerBatches.batch(0, 2, 7, 0, 0));
        fill(100);
        tier();

        assertThat(objects.producersAfter(catalog.segments().last()).entries())
                .singleElement()
                .matches(entry -> entry.producerId() == 7 && entry.lastSequence() == 1);
    }

    @Test
    void localRecordsAreReadWhileTheCatalogOrTheStoreKeepsOthersWaiting() throws IOException {
        fill(100);
        tier();
        TieredLog loading = new TieredLog(log.reader());
        holdsDownloads = true;

        for (TieredLog reader : List.of(loading, tiered)) {
            assertThatThrownBy(() -> reader.read(0, 10, 100, true)).isInstanceOf(RemoteReadPendingException.class);
            assertThat(bytes(reader, log.logStartOffset(), log.logEndOffset(), 500)
                            .remaining())
                    .isPositive();
        }
        assertThatThrownBy(loading::earliestOffset).isInstanceOf(RemoteReadPendingException.class);
        assertThat(downloads).hasSize(1);
    }

    /** The cache has room for a chunk of each reader, but not for their read-ahead. */
    @Test
    void manyReadersDoNotEvictEachOthersChunks() throws IOException {
        fill(600);
        tier();
        holdsDownloads = true;
        long[] offsets = new long[8];
        for (int reader = 0; reader < offsets.length; reader++)
            offsets[reader] = reader * catalog.endOffset() / offsets.length;
        long readBytes = 0;

        for (int turn = 0; turn < 60 * offsets.length; ) {
            int reader = turn % offsets.length;
            try (LogSlice slice = tiered.read(offsets[reader], Long.MAX_VALUE, 2, true)) {
                offsets[reader] = slice.endOffset();
                readBytes += slice.length();
                turn++;
            } catch (RemoteReadPendingException pending) {
                assertThat(downloads).isNotEmpty();
            }
            while (!downloads.isEmpty()) downloads.remove(0).run();
        }

        assertThat(downloadedBytes.get()).isLessThan(2 * readBytes);
    }

    @Test
    void aFormerLeadersReaderDoesNotSkipRecordsThatItsCatalogLacks() throws IOException {
        fill(100);
        tier();
        long uploaded = log.logStartOffset();
        fill(100);
        tiered.close();
        log.advanceLogStart(log.logEndOffset() - 1);

        assertThatThrownBy(() -> tiered.read(uploaded, log.logEndOffset(), 100, true))
                .isInstanceOf(RemoteReadException.class);
    }

    @Test
    void objectsThatWereChangedOrRemovedGiveAnErrorThatNamesThem() throws IOException {
        fill(200);
        tier();
        List<Path> bad = List.of(
                object(0, ".log"), object(1, ".log"), object(2, ".index"), object(3, ".index"), object(4, ".log"));
        byte[] changed = Files.readAllBytes(bad.get(0));
        // the base offset, which the batch's own checksum does not cover
        changed[7] ^= 1;
        Files.write(bad.get(0), changed);
        Files.write(bad.get(1), new byte[3]);
        Files.copy(object(5, ".index"), bad.get(2), StandardCopyOption.REPLACE_EXISTING);
        Files.delete(bad.get(3));
        Files.delete(bad.get(4));

        for (int i = 0; i < bad.size(); i++) {
            long offset = catalog.segments().get(i).baseOffset();
            assertThatThrownBy(() -> waiting().read(offset, offset + 1, 100, true))
                    .isInstanceOf(RemoteReadException.class)
                    .hasMessageContaining(bad.get(i).toString());
        }
        long intact = catalog.segments().get(5).baseOffset();
        assertThat(bytes(waiting(), intact, log.logEndOffset(), 500))
                .isEqualTo(bytes(twin.reader(), intact, log.logEndOffset(), 500));
    }

    @Test
    void aSegmentThatChangesAfterItWasVerifiedIsNotStored() throws IOException {
        fill(60);
        // The rate is first asked for when the verified bytes are read again to be sent.
        DiskRate damaging = DiskRate.of(() -> {
            damageFirstSegment();
            return 1e12;
        });

        assertThatThrownBy(() -> objects.upload(
                        log.reader(), new TierEffect.Upload(1, 0, closed().get(0), null), damaging, 0, 0))
                .hasMessageContaining("do not match their checksum");
        store.list("", key -> assertThat(key).as("no object is left").isNull());
    }

    private void damageFirstSegment() {
        try (FileChannel file = FileChannel.open(log.state().segments()[0].path(), StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.wrap(new byte[] {-1, -1}), 70);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @Test
    void aDamagedLocalSegmentIsNotUploaded() throws IOException {
        fill(60);
        damageFirstSegment();

        assertThatThrownBy(() -> upload(closed().get(0))).isInstanceOf(DamagedLogException.class);
        assertThat(store.folders("")).isEmpty();
    }

    private static void write(PartitionLog partition, long producerId) throws IOException {
        partition.append(
                new ByteBuffer[] {ProducerBatches.inTransaction(partition.logEndOffset(), 1, producerId, 0, 0)}, 0);
    }

    private static void commit(PartitionLog partition, long producerId, long atMillis) throws IOException {
        commit(partition, producerId, 0, atMillis);
    }

    private static void commit(PartitionLog partition, long producerId, int number, long atMillis) throws IOException {
        ByteBuffer marker =
                partition.producers().marker(new TransactionMarker(producerId, (short) 0, number, true), atMillis);
        RecordBatch.setBaseOffset(marker, 0, partition.logEndOffset());
        RecordBatch.setPartitionLeaderEpoch(marker, 0, 0);
        partition.append(new ByteBuffer[] {marker}, 0);
    }

    private void uploadWithManifest(PartitionLog partition, int number, long completeUntilMillis) throws IOException {
        PartitionObjects ofPartition = new PartitionObjects(store, KEY.withPartition(number), objects.settings());
        StoredFile file =
                partition.reader().closedFiles(0, partition.logEndOffset(), 1).get(0);
        RemoteSegment segment = ofPartition.upload(
                partition.reader(),
                new TierEffect.Upload(1, 0, file, null),
                DiskRate.of(() -> 1e12),
                0,
                Long.MAX_VALUE);
        ofPartition.writeManifest(
                catalog, new Manifest(1, "orders", 2, 1, Map.of(), 0, segment, completeUntilMillis, null));
    }

    private boolean commitsAt(long offset) throws IOException {
        ByteBuffer marker = bytes(waiting(), offset, offset + 1, 1);
        assertThat(MarkerBatch.is(marker, 0)).isTrue();
        assertThat(RecordBatch.isCrcValid(marker, 0)).isTrue();
        return MarkerBatch.commits(marker, 0);
    }

    @Test
    void aRestoreKeepsATransactionInAllPartitionsOrInNone() throws IOException {
        for (long producerId = 1; producerId <= 3; producerId++) write(log, producerId);
        write(twin, 1);
        write(twin, 2);
        commit(log, 1, 100);
        commit(twin, 1, 100);
        commit(log, 2, 199);
        // The second partition is uploaded up to here: it lacks the marker of 2 and the record of 3.
        twin.roll();
        commit(twin, 2, 201);
        write(twin, 3);
        commit(twin, 3, 300);
        commit(log, 3, 300);
        log.roll();
        uploadWithManifest(log, 0, 400);
        uploadWithManifest(twin, 1, 200);
        StoreRestore restore = restore(store);

        String source = restore.list("").get(0).folder();
        StoredTopics.Cut cut = restore.survey(List.of(source)).cut();

        assertThat(cut)
                .isEqualTo(new StoredTopics.Cut(200, Map.of(2L, ImmutableRangeSet.of(Range.closedOpen(0L, 1L)))));
        assertThat(copy(store, 1, cut).abortedTransactions()).isZero();
        TierKey target = new TierKey("new", TestLogs.TOPIC, 1, 0);
        tiered.show(
                new RemoteLog(target, catalog.withSegments(copy(store, 0, cut).segments()), reads));
        log.truncateFullyAndStartAt(6);
        assertThat(waiting().abortedTransactions(0, 6)).containsExactly(new AbortedTransaction(3, 2, 5));
        // A backup goes by the markers.
        assertThat(List.of(commitsAt(3), commitsAt(4), commitsAt(5))).containsExactly(true, true, false);
        assertThatThrownBy(() -> restore.survey(List.of("../" + source)))
                .hasMessageContaining("is not the folder of a topic");
    }

    /** A backup leaves out a transaction that has no marker. */
    @Test
    void aRestoreEndsTheTransactionsWhoseMarkersWereNotUploaded() throws IOException {
        write(log, 1);
        write(log, 2);
        log.roll();
        commit(log, 1, 100);
        commit(log, 2, 300);
        uploadWithManifest(log, 0, 200);
        TierKey target = new TierKey("new", TestLogs.TOPIC, 1, 0);

        StoreRestore.Copy copy = copy(store, 0, new StoredTopics.Cut(200, Map.of()));

        assertThat(copy.segments().last().endOffset()).isEqualTo(4);
        tiered.show(new RemoteLog(target, catalog.withSegments(copy.segments()), reads));
        log.truncateFullyAndStartAt(4);
        assertThat(List.of(commitsAt(2), commitsAt(3))).containsExactly(true, false);
        assertThat(MarkerBatch.firstOffset(bytes(waiting(), 3, 4, 1), 0)).isEqualTo(1);
        assertThat(waiting().abortedTransactions(0, 4)).containsExactly(new AbortedTransaction(2, 1, 3));
    }

    private StoreRestore restore(ObjectStore from) {
        return new StoreRestore(from, restoreThreads);
    }

    private StoreRestore.Copy copy(ObjectStore from, int partition, StoredTopics.Cut cut) throws IOException {
        return restore(from)
                .copy(
                        new StoredTopics.Order(KEY.topicFolder(), "orders", partition, cut, true),
                        new TierKey("new", TestLogs.TOPIC, 1, partition),
                        segment -> {});
    }

    private List<Integer> abortedByRestore() throws IOException {
        StoredTopics.Cut cut = restore(store).survey(List.of(KEY.topicFolder())).cut();
        return List.of(
                copy(store, 0, cut).abortedTransactions(), copy(store, 1, cut).abortedTransactions());
    }

    private static void transact(PartitionLog partition, long producerId, int number, long atMillis)
            throws IOException {
        write(partition, producerId);
        commit(partition, producerId, number, atMillis);
    }

    @Test
    void aRestoreDoesNotCompareTheNumbersOfMirroredMarkersAcrossPartitions() throws IOException {
        long producerId = CopiedBatches.producerId(7);
        for (int number = 0; number < 5; number++) transact(twin, producerId, number, 100 + 10 * number);
        // Its markers lie on both sides of the time up to which the second partition is complete.
        transact(twin, producerId, 5, 199);
        transact(log, producerId, 0, 201);
        twin.roll();
        for (int number = 1; number < 4; number++) {
            transact(log, producerId, number, 300 + 10 * number);
            transact(twin, producerId, 5 + number, 300 + 10 * number);
        }
        log.roll();
        uploadWithManifest(log, 0, 400);
        uploadWithManifest(twin, 1, 200);

        assertThat(abortedByRestore()).containsExactly(4, 1);
        assertThat(restore(store).survey(List.of(KEY.topicFolder())).doubtful()).containsOnlyKeys(producerId);
    }

    @Test
    void mirroredMarkersWithSharedNumbersStayTogetherHoweverFarApartTheyWereWritten() throws IOException {
        long producerId = CopiedBatches.producerId(7);
        int shared = 1 << 29;
        transact(twin, producerId, shared, 100);
        transact(log, producerId, shared, 5_000);
        twin.roll();
        transact(twin, producerId, shared + 1, 5_001);
        transact(log, producerId, shared + 1, 5_001);
        log.roll();
        uploadWithManifest(log, 0, 6_000);
        uploadWithManifest(twin, 1, 200);

        assertThat(abortedByRestore()).containsExactly(1, 0);
        assertThat(restore(store).survey(List.of(KEY.topicFolder())).doubtful()).isEmpty();
    }

    @Test
    void aRecordThatWaitsInAQuietPartitionAbortsOnlyItsOwnTransaction() throws IOException {
        transact(twin, 2, 0, 50);
        twin.roll();
        twin.append(new ByteBuffer[] {Batches.batch(twin.logEndOffset(), 1, 40, 60, 0)}, 0);
        for (int number = 0; number < 6; number++) transact(log, 1, number, 100 + number);
        transact(twin, 1, 2, 102);
        log.roll();
        uploadWithManifest(log, 0, 400);
        uploadWithManifest(twin, 1, 60);
        assertThat(abortedByRestore()).as("without a report").containsExactly(6, 0);

        var waiting = new WaitingTransactions().in(twin.reader(), 2, twin.logEndOffset());
        new UploadProgress(Map.of(
                        KEY.withPartition(1).catalogId(),
                        new UploadProgress.Partition(catalog.version(), 400, false, waiting)))
                .write(store, KEY.clusterId(), 1);

        assertThat(abortedByRestore()).containsExactly(1, 0);
    }

    private void tierWithManifest() throws IOException {
        fill(200);
        log.roll();
        tier();
        objects.writeManifest(
                catalog,
                new Manifest(1, "orders", 1, 1, Map.of(), 0, catalog.segments().last(), 1, null));
    }

    /** The first offsets of the batches that have records. */
    private static List<Long> batches(LogReader reader, long below) throws IOException {
        List<Long> found = new ArrayList<>();
        for (long offset = 0; offset < below; ) {
            ByteBuffer batch = ByteBuffer.allocate(2000);
            try (LogSlice slice = reader.read(offset, below, 1, true)) {
                slice.copyTo(batch);
            }
            assertThat(RecordBatch.lastOffset(batch, 0)).isGreaterThanOrEqualTo(offset);
            assertThat(RecordBatch.isCrcValid(batch, 0)).isTrue();
            if (RecordBatch.recordCount(batch, 0) > 0) found.add(RecordBatch.baseOffset(batch, 0));
            offset = RecordBatch.lastOffset(batch, 0) + 1;
        }
        return found;
    }

    @Test
    void aRestoreKeepsEveryIntactBatchAndNamesTheOthers() throws IOException {
        tierWithManifest();
        SegmentList segments = catalog.segments();
        int last = segments.size() - 1;
        Path first = object(0, ".log");
        for (Path lost : List.of(
                object(1, ".index"),
                object(2, ".index"),
                object(4, ".index"),
                object(4, ".log"),
                object(5, ".index"),
                object(last, ".log"))) Files.delete(lost);
        byte[] damaged = Files.readAllBytes(first);
        damaged[RecordBatch.HEADER_BYTES + 1] ^= 1;
        Files.write(first, damaged);

        StoreRestore.Copy copy = copy(store, 0, new StoredTopics.Cut(1, Map.of()));

        RangeSet<Long> lost = TreeRangeSet.create();
        copy.lost().forEach(loss -> lost.add(Range.closedOpen(loss.startOffset(), loss.endOffset())));
        List<Long> written = batches(twin.reader(), twin.logEndOffset());
        assertThat(lost.asRanges())
                .containsExactly(
                        Range.closedOpen(0L, written.get(1)),
                        Range.closedOpen(
                                segments.get(4).baseOffset(), segments.get(4).endOffset()),
                        Range.closedOpen(
                                segments.get(last).baseOffset(),
                                segments.get(last).endOffset()));
        tiered.show(
                new RemoteLog(new TierKey("new", TestLogs.TOPIC, 1, 0), catalog.withSegments(copy.segments()), reads));
        assertThat(batches(waiting(), twin.logEndOffset()))
                .isEqualTo(written.stream()
                        .filter(offset -> !lost.contains(offset))
                        .toList());
    }

    @Test
    void aRestoreOutlastsAnUnavailableStoreAndARepeatedOneCopiesOnlyTheRest() throws IOException {
        tierWithManifest();
        AtomicInteger attempts = new AtomicInteger();
        ObjectStore failingTwice = (ObjectStore) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ObjectStore.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("copy") && attempts.incrementAndGet() <= 2)
                        throw new StoreException(StoreException.Kind.UNAVAILABLE, "503", null);
                    return method.invoke(store, arguments);
                });
        StoredTopics.Cut cut = new StoredTopics.Cut(1, Map.of());
        SegmentList first = copy(failingTwice, 0, cut).segments();
        assertThat(attempts).hasValue(catalog.segments().size() + 2);
        List<String> copies = new ArrayList<>();
        store.list("new/", copies::add);
        store.delete(
                copies.stream().filter(key -> key.endsWith(".log")).findFirst().orElseThrow());

        assertThat(copy(failingTwice, 0, cut).segments()).isEqualTo(first);

        assertThat(attempts).hasValue(catalog.segments().size() + 3);
    }

    @Test
    void aSweepDeletesOnlyOrphansOfItsOwnPartitionAndTime() throws IOException {
        fill(100);
        RemoteSegment orphan = upload(closed().get(0));
        tier();
        Catalog deposed = catalog;
        catalog = catalog.attached(1);
        fill(60);
        RemoteSegment ofTheNextLeader = upload(closed().get(0));
        String foreign = object(0, ".log").getFileName().toString();
        store.put(new TierKey("other", TestLogs.TOPIC, 0, 0).topicFolder() + "0/" + foreign, Content.of(new byte[1]));
        store.put(KEY.topicFolder() + "0/notes.txt", Content.of(new byte[1]));

        assertThat(objects.sweep(deposed, Set.of(orphan.id()))).isZero();
        assertThat(objects.sweep(deposed, Set.of())).isEqualTo(2);

        change(new CatalogChange(0, Long.MAX_VALUE, SegmentList.of(ofTheNextLeader)));
        log.advanceLogStart(catalog.endOffset());
        assertThat(objects.sweep(catalog, Set.of())).isZero();
        assertThat(bytes(waiting(), 0, log.logEndOffset(), 900))
                .isEqualTo(bytes(twin.reader(), 0, log.logEndOffset(), 900));
    }
}
