package akkord.system;

import static akkord.system.ClusterContents.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.persistence.store.ObjectStore;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ServerAddress;
import akkord.sharding.snapshot.RemoteSnapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A standby of three nodes loses its controller during a snapshot, is promoted, and is then itself restored from an S3 server. */
@Tag("faults")
@Order(Order.DEFAULT + 10)
class StandbyClusterTest {
    private static final int LISTINGS_WITHOUT_PAUSE = 50;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    @Test
    void aQueueAndTopicsSurviveTheLossOfASiteOfAControllerAndOfTheStandby() throws Exception {
        try (SeaweedFs s3 = new SeaweedFs(folder.resolve("s3"));
                ObjectStore store = s3.open(SeaweedFs.BUCKET)) {
            String[] options = Stream.concat(
                            s3.nodeOptions().stream(),
                            Stream.of(
                                    "-Dakkord.store.snapshot-interval=2s",
                                    "-Dakkord.store.claim-interval=2s",
                                    "-Dakkord.mirror.site-interval=2s"))
                    .toArray(String[]::new);
            try (RunningCluster standby = RunningCluster.start(folder, 3, options)) {
                mirrorASiteAndLoseIt(standby);
                RunningNode controller = standby.controllerAt(standby.node(1));
                RunningNode survivor = standby.others(controller).get(1);
                String snapshot = RunningCluster.describe(survivor).getClusterId() + "/snapshot/";
                awaitAFileOfTheNextSnapshot(survivor, store, snapshot);
                controller.kill9();
                RunningCluster.await(
                        "the loss of the controller's node",
                        () -> RunningCluster.statusOf(controller, survivor).equals("down"),
                        survivor);

                survivor.run("mirror", "promote", "site", "--force").succeeded();
                survivor.run("mirror", "delete", "site").succeeded();
                check(survivor);
                survivor.run("topic", "create", "last-topic").succeeded();
                Eventually.holds(
                        "the next controller has renewed the snapshot", PATIENCE, () -> manifest(store, snapshot)
                                .contains("last-topic"));
                standby.others(controller).forEach(RunningNode::kill9);
            }
            try (RunningNode node = RunningNode.start(folder.resolve("restored"), options)) {
                assertThat(node.run("restore", "--from-store", "--replication-factor=1")
                                .succeeded()
                                .out())
                        .contains("with every record");
                check(node);
            }
        }
    }

    private void mirrorASiteAndLoseIt(RunningCluster standby) throws Exception {
        try (RunningNode site = RunningNode.start(folder.resolve("site"));
                ClusterContents copy = new ClusterContents(standby.node(3).kafkaServer())) {
            site.run("queue", "create", "jobs").succeeded();
            site.run("job".getBytes(UTF_8), "produce", "jobs").succeeded();
            site.run("order".getBytes(UTF_8), "produce", "orders").succeeded();
            standby.node(3)
                    .run(
                            "mirror",
                            "create",
                            "site",
                            "--from",
                            site.kafkaServer(),
                            "--site",
                            site.server(),
                            "--replicas=3")
                    .succeeded();
            Eventually.holds("the topic is copied", PATIENCE, () -> !copy.values("orders")
                    .isEmpty());
            for (RunningNode node : standby.others(standby.node(3)))
                try (AkkordClient client = new AkkordClient(ServerAddress.parse(node.server()), PATIENCE)) {
                    Eventually.holds("a snapshot of the site", PATIENCE, () -> RemoteSnapshot.ofSite(client, "site")
                            .manifest()
                            .isPresent());
                }
            site.kill9();
        }
    }

    /** Writes a record, and returns as soon as the store has its file. The manifest that names the file is written right afterwards. */
    private void awaitAFileOfTheNextSnapshot(RunningNode node, ObjectStore store, String snapshot) throws Exception {
        try (ClusterContents cluster = new ClusterContents(node.kafkaServer());
                var producer = cluster.producer()) {
            cluster.create("notes", 1, Map.of());
            Eventually.holds("a first snapshot", PATIENCE, () -> manifest(store, snapshot)
                    .contains("notes"));
            Set<String> earlier = recordFiles(store, snapshot);
            producer.send(new ProducerRecord<>("notes", "note")).get();
            Eventually.holds("a snapshot is under way", PATIENCE, () -> {
                for (int i = 0; i < LISTINGS_WITHOUT_PAUSE; i++)
                    if (!earlier.containsAll(recordFiles(store, snapshot))) return true;
                return false;
            });
        }
    }

    private static Set<String> recordFiles(ObjectStore store, String snapshot) throws IOException {
        Set<String> files = new HashSet<>();
        store.list(snapshot, files::add);
        files.removeIf(key -> !key.contains("records-"));
        return files;
    }

    private static String manifest(ObjectStore store, String snapshot) throws IOException {
        return new String(store.get(snapshot + "manifest", 0, 1 << 20), UTF_8);
    }

    private void check(RunningNode node) {
        try (ClusterContents cluster = new ClusterContents(node.kafkaServer())) {
            assertThat(cluster.values("orders")).containsExactly("order");
            assertThat(cluster.values("jobs")).containsExactly("job");
            assertThat(cluster.values("notes")).containsExactly("note");
        }
        assertThat(node.run("queue", "list").succeeded().out()).contains("jobs");
    }
}
