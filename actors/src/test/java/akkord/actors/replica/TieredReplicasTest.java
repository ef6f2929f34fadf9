package akkord.actors.replica;

import static akkord.actors.replica.HandHeldCluster.PARTITION;
import static akkord.actors.replica.ReplicaNode.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.AskPattern;
import akka.persistence.testkit.PersistenceTestKitPlugin;
import akka.persistence.testkit.PersistenceTestKitSnapshotPlugin;
import akkord.actors.partition.core.TestBatch;
import akkord.actors.tier.CatalogCommand;
import akkord.actors.tier.CatalogKeeper;
import akkord.actors.tier.Catalogs;
import akkord.actors.tier.NodeTiers;
import akkord.actors.tier.TierContext;
import akkord.persistence.store.FolderStore;
import akkord.persistence.tier.Manifest;
import akkord.persistence.tier.TierSettings;
import akkord.persistence.tier.core.StoreClaim;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.config.LiveSettings;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.partition.Acks;
import akkord.protocol.partition.AppendResult;
import akkord.protocol.partition.LocalPartition;
import akkord.protocol.partition.LogAnswer;
import akkord.protocol.partition.LogFolders;
import akkord.protocol.partition.LogSlice;
import akkord.protocol.partition.PartitionCommand.DeleteRecords;
import akkord.protocol.partition.PartitionCommand.DeleteRecordsResult;
import akkord.protocol.partition.PartitionView;
import akkord.protocol.partition.TierStatus;
import akkord.protocol.time.SteadyTime;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two real replicas of a tiered partition in unclean elections, and with a journal that is away. Each batch has its own segment. */
@Tag("slow")
class TieredReplicasTest {

    private static final List<Integer> BOTH = List.of(1, 2);

    @TempDir
    Path folder;

    private final Config config = ConfigFactory.parseString(
                    "akkord.store { check-interval = 20 ms, retry-interval = 20 ms, producers-timeout = 1 s }")
            .withFallback(ConfigFactory.load());
    private final ActorTestKit journal = ActorTestKit.create(
            "journal",
            PersistenceTestKitPlugin.config()
                    .withFallback(PersistenceTestKitSnapshotPlugin.config())
                    .withFallback(config));
    private final Map<String, ActorRef<CatalogCommand>> keepers = new ConcurrentHashMap<>();
    private volatile boolean journalIsAway;
    private final AtomicInteger refusedReads = new AtomicInteger();
    private HandHeldCluster cluster;

    /** Node 2 has offsets 0 and 1, and is down. Node 1 has written up to 5, and all but its last record are only in the store. */
    @BeforeEach
    void start() throws Exception {
        FolderStore store = new FolderStore(Files.createDirectory(folder.resolve("store")), "");
        Catalogs catalogs = (id, command) -> journalIsAway
                ? refuse(command.apply(journal.system().ignoreRef()))
                : AskPattern.ask(
                        keepers.computeIfAbsent(id, none -> journal.spawn(CatalogKeeper.create(id, self -> {}))),
                        command::apply,
                        PATIENCE,
                        journal.scheduler());
        cluster = new HandHeldCluster(folder, Map.of("replica.fetch.backoff.ms", "20"));
        cluster.useTiers(node -> new NodeTiers(new TierContext(
                node.id,
                store,
                TierSettings.from(config),
                node.data.resolve("cache"),
                new LiveSettings(node.id, cluster.settings()),
                node.image,
                node,
                catalogs,
                LogFolders.only(node.data),
                node,
                Clock.systemUTC())));
        uploads(false);
        cluster.start(1);
        cluster.start(2);
        lead(1, BOTH);
        append(1, 2);
        cluster.stop(2);
        lead(1, List.of(1));
        uploads(true);
        append(1, 4);
        cluster.awaitView(1, view -> view.localStartOffset() == 5);
    }

    private <T> CompletionStage<T> refuse(CatalogCommand command) {
        if (command instanceof CatalogCommand.Read) refusedReads.incrementAndGet();
        return CompletableFuture.failedFuture(new TimeoutException());
    }

    @AfterEach
    void stop() throws Exception {
        cluster.close();
        journal.shutdownTestKit();
    }

    /** A topic that does not upload also keeps its local records, and so their leader epochs. */
    private void uploads(boolean uploads) {
        cluster.configure(
                Map.of(
                        "remote.storage.enable",
                        "true",
                        "segment.index.bytes",
                        "4",
                        "local.retention.bytes",
                        uploads ? "0" : "-1",
                        "retention.ms",
                        "-1",
                        "remote.log.copy.disable",
                        String.valueOf(!uploads)),
                Map.of());
    }

    private void lead(int node, List<Integer> inSync) {
        cluster.lead(node, inSync, BOTH);
        int epoch = cluster.decided().leaderEpoch();
        cluster.awaitView(
                node,
                view -> view.role() == PartitionView.Role.LEADER
                        && view.leaderEpoch() == epoch
                        && (journalIsAway || view.log().tiers().isLoaded()));
    }

    private void append(int node, int count) throws Exception {
        for (int i = 0; i < count; i++)
            assertThat(cluster.append(node, TestBatch.of("record").build(), Acks.ALL)
                            .get(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                    .isInstanceOf(AppendResult.Appended.class);
    }

    /** The leader epoch of each record, as a consumer reads them from offset 0. */
    private List<Integer> epochs(int node) throws Exception {
        LocalPartition partition = cluster.node(node).registry.find(PARTITION);
        PartitionView view = partition.view();
        List<Integer> epochs = new ArrayList<>();
        while (epochs.size() < view.logEndOffset()) {
            long offset = epochs.size();
            try (LogSlice slice = LogAnswer.whenReady(
                            partition, () -> view.log().read(offset, offset + 1, 1000, true), Runnable::run)
                    .get()
                    .orRefuse(PARTITION)) {
                ByteBuffer batch = ByteBuffer.allocate(slice.length());
                slice.copyTo(batch);
                assertThat(RecordBatch.baseOffset(batch, 0)).isEqualTo(offset);
                epochs.add(RecordBatch.partitionLeaderEpoch(batch, 0));
            }
        }
        return epochs;
    }

    private void rejoinAndLead(int node) throws Exception {
        cluster.start(node);
        cluster.awaitView(node, view -> cluster.decided().inSyncReplicas().contains(node));
        lead(node, BOTH);
    }

    /** As a leader it would store a repeated batch twice. */
    @Test
    void aNewReplicaWaitsForTheStateOfTheProducers() throws Exception {
        journalIsAway = true;
        cluster.start(2, "-empty");
        journal.createTestProbe()
                .awaitAssert(PATIENCE, () -> assertThat(refusedReads).hasValueGreaterThan(5));
        assertThat(cluster.awaitView(2, view -> true).logEndOffset()).isZero();

        journalIsAway = false;
        cluster.awaitView(2, view -> view.logEndOffset() == 6);
    }

    @Test
    void anUncleanLeaderThatIsBehindTheStoreContinuesAfterIt() throws Exception {
        cluster.stop(1);
        cluster.start(2);
        lead(2, List.of(2));
        append(2, 1);

        assertThat(epochs(2)).containsExactly(1, 1, 2, 2, 2, 3);
        rejoinAndLead(1);
        assertThat(epochs(1)).containsExactly(1, 1, 2, 2, 2, 3);
    }

    /** A write would replace the uploaded records that the leader lacks. */
    @Test
    void anUncleanLeaderRefusesWritesUntilItHasItsCatalog() throws Exception {
        cluster.stop(1);
        journalIsAway = true;
        cluster.start(2);
        // Being the only in-sync replica of the first election does not make the second one clean.
        for (int election = 0; election < 2; election++) {
            cluster.lead(2, List.of(2), BOTH);
            int epoch = cluster.decided().leaderEpoch();
            cluster.awaitView(2, view -> view.leaderEpoch() == epoch && view.log() != null);

            assertThat(cluster.append(2, TestBatch.of("record").build(), Acks.ALL)
                            .get(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                    .asString()
                    .contains("NOT_LEADER_OR_FOLLOWER", "is loading its list of remote segments");
        }

        journalIsAway = false;
        cluster.awaitView(2, view -> view.role() == PartitionView.Role.LEADER);
        append(2, 1);
        assertThat(epochs(2)).containsExactly(1, 1, 2, 2, 2, 4);
    }

    @Test
    void aCleanlyElectedLeaderAcceptsWritesWithoutItsCatalog() throws Exception {
        rejoinAndLead(2);
        journalIsAway = true;

        lead(1, List.of(1));

        append(1, 1);
    }

    /** The election has completed a move, so the decision looks like a restart of a partition that always had one replica. */
    @Test
    void anUncleanLeaderThatIsTheOnlyReplicaRefusesWritesUntilItHasItsCatalog() throws Exception {
        cluster.stop(1);
        journalIsAway = true;
        cluster.start(2);
        cluster.lead(2, List.of(2), List.of(2));
        int epoch = cluster.decided().leaderEpoch();
        cluster.awaitView(2, view -> view.leaderEpoch() == epoch && view.log() != null);

        assertThat(cluster.append(2, TestBatch.of("record").build(), Acks.ALL)
                        .get(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                .asString()
                .contains("is loading its list of remote segments");

        journalIsAway = false;
        cluster.awaitView(2, view -> view.role() == PartitionView.Role.LEADER);
        append(2, 1);
        assertThat(epochs(2)).containsExactly(1, 1, 2, 2, 2, 3);
    }

    /** Readers would take the empty log for a truncation, and read the whole history again. */
    @Test
    void aLeaderThatHasLostItsDiskServesNoReaderUntilItContinuesAfterTheStore() throws Exception {
        cluster.stop(1);
        journalIsAway = true;
        cluster.start(2, "-empty");
        cluster.lead(2, List.of(2), BOTH);
        int epoch = cluster.decided().leaderEpoch();

        assertThat(cluster.awaitView(2, view -> view.leaderEpoch() == epoch).role())
                .isNotEqualTo(PartitionView.Role.LEADER);

        journalIsAway = false;
        assertThat(cluster.awaitView(2, view -> view.role() == PartitionView.Role.LEADER)
                        .highWatermark())
                .isEqualTo(5);
    }

    /** A restore aborts all transactions that were committed after that time. */
    @Test
    void aNewLeaderKeepsTheTimeUpToWhichTheStoreIsComplete() throws Exception {
        long complete = System.currentTimeMillis();
        cluster.node(1).replica(PARTITION).tell(new DeleteRecords(6, SteadyTime.millis() + 200, result -> {}));
        cluster.awaitView(1, view -> view.logStartOffset() == 6);
        String before = journal.createTestProbe().awaitAssert(PATIENCE, () -> {
            String manifest = latestManifest();
            assertThat(manifest(manifest).startOffset()).isEqualTo(6);
            return manifest;
        });
        append(1, 1);

        lead(1, List.of(1));

        String after = journal.createTestProbe().awaitAssert(PATIENCE, () -> {
            assertThat(latestManifest()).isGreaterThan(before);
            return latestManifest();
        });
        assertThat(manifest(after).completeUntilMillis()).isGreaterThanOrEqualTo(complete);
    }

    @Test
    void aWriteBeforeTheFirstManifestLeavesTheStoreCompleteUntilTheElection() throws Exception {
        cluster.node(1).replica(PARTITION).tell(new DeleteRecords(6, SteadyTime.millis() + 200, result -> {}));
        String before = journal.createTestProbe().awaitAssert(PATIENCE, () -> {
            String manifest = latestManifest();
            assertThat(manifest(manifest).startOffset()).isEqualTo(6);
            return manifest;
        });
        journalIsAway = true;
        long elected = System.currentTimeMillis();
        lead(1, List.of(1));
        append(1, 1);
        long written = System.currentTimeMillis();

        journalIsAway = false;

        Manifest after = journal.createTestProbe().awaitAssert(PATIENCE, () -> {
            assertThat(latestManifest()).isGreaterThan(before);
            return manifest(latestManifest());
        });
        assertThat(after.completeUntilMillis()).isBetween(elected, written);
    }

    @Test
    void aChangeOfTheTopicsSettingsRenewsTheManifest() throws Exception {
        journal.createTestProbe().awaitAssert(PATIENCE, () -> assertThat(manifest(latestManifest()))
                .matches(manifest -> manifest.lastSegment().endOffset() == 5));

        uploads(false);

        journal.createTestProbe().awaitAssert(PATIENCE, () -> assertThat(manifest(latestManifest()))
                .matches(manifest -> "true".equals(manifest.config().get("remote.log.copy.disable"))));
    }

    @Test
    void aClusterWhoseCopyHasClaimedItsFolderUploadsNothingUntilItGetsTheFolderBack() throws Exception {
        cluster.stop(1);
        Path claims = Files.createDirectories(folder.resolve("store/test/claims"));
        Files.createFile(claims.resolve(new StoreClaim(1000, 7).name()));
        cluster.start(1);
        lead(1, List.of(1));
        append(1, 2);

        TierStatus refused = journal.createTestProbe().awaitAssert(PATIENCE, () -> {
            TierStatus status =
                    cluster.node(1).registry.find(PARTITION).view().log().tiers();
            assertThat(status.error()).contains("another cluster with the same id");
            return status;
        });
        assertThat(refused.uploadOffset()).isEqualTo(5);

        try (Stream<Path> all = Files.list(claims)) {
            for (Path claim : all.toList()) Files.delete(claim);
        }
        Files.createFile(claims.resolve(refused.error().replaceFirst(".* named ", "")));
        cluster.awaitView(1, view -> view.localStartOffset() == 7);
    }

    private String latestManifest() throws IOException {
        TreeSet<String> manifests = new TreeSet<>();
        new FolderStore(folder.resolve("store"), "").list("", key -> {
            if (key.endsWith(".json")) manifests.add(key);
        });
        return manifests.last();
    }

    private Manifest manifest(String key) throws IOException {
        return new ObjectMapper().readValue(folder.resolve("store").resolve(key).toFile(), Manifest.class);
    }

    @Test
    void recordsAreDeletedOnlyWhenTheJournalHasTheNewStart() throws Exception {
        journalIsAway = true;
        CompletableFuture<DeleteRecordsResult> result = new CompletableFuture<>();
        cluster.node(1).replica(PARTITION).tell(new DeleteRecords(3, SteadyTime.millis() + 200, result::complete));

        assertThat(result.get(PATIENCE.toSeconds(), TimeUnit.SECONDS).why().code())
                .isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
        assertThat(epochs(1)).hasSize(6);
        journalIsAway = false;
        cluster.awaitView(1, view -> view.logStartOffset() == 3);
    }
}
