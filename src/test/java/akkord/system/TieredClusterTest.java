package akkord.system;

import static akkord.system.TieredTopic.PATIENCE;
import static akkord.system.TieredTopic.numbers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.persistence.store.Content;
import akkord.persistence.store.ObjectStore;
import akkord.persistence.store.StoreCheck;
import akkord.system.http.Http;
import akkord.system.kafka.Debian;
import akkord.system.kafka.Ran;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeProducersOptions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tiered storage with a real S3 server. */
@Tag("faults")
class TieredClusterTest {

    private static final Pattern NO_UPLOAD_LAG = Pattern.compile(" 0 B +ok");

    @TempDir
    static Path folder;

    private static SeaweedFs s3;

    @BeforeAll
    static void start() throws IOException {
        Debian.needs("kcat", "/usr/bin/kcat");
        s3 = new SeaweedFs(folder.resolve("s3"));
    }

    @AfterAll
    static void stop() {
        if (s3 != null) s3.close();
    }

    private static String[] options() {
        return Stream.concat(TieredTopic.quickly().stream(), s3.nodeOptions().stream())
                .toArray(String[]::new);
    }

    @Test
    void wrongKeysAMissingBucketAndChangedBytesAreNamed() throws IOException {
        try (ObjectStore good = s3.open(SeaweedFs.BUCKET);
                ObjectStore wrongKey = s3.open(SeaweedFs.BUCKET, "wrong");
                ObjectStore noBucket = s3.open("absent")) {
            Eventually.holds("the store passes the check", PATIENCE, () -> {
                StoreCheck.run(good);
                return true;
            });

            assertThatThrownBy(() -> StoreCheck.run(wrongKey))
                    .hasMessageContaining("s3://records/check-")
                    .hasMessageContaining("check the access keys");
            assertThatThrownBy(() -> noBucket.folders("")).hasMessageContaining("create the bucket");
            assertThatThrownBy(() -> good.get("none", 0, 1)).hasMessage("the object s3://records/none is missing");
            assertThatThrownBy(() -> good.put("changed", changedAfterItsChecksum()))
                    .hasMessageContaining("s3://records/changed");
            assertThatThrownBy(() -> good.get("changed", 0, 1)).hasMessageContaining("is missing");
        }
    }

    private static Content changedAfterItsChecksum() {
        byte[] bytes = new byte[100];
        return new Content() {
            @Override
            public long length() {
                return bytes.length;
            }

            @Override
            public int crc32c() {
                return Content.of(bytes).crc32c();
            }

            @Override
            public InputStream openUnlimited() {
                return new ByteArrayInputStream(bytes);
            }

            @Override
            public InputStream open() {
                byte[] changed = bytes.clone();
                changed[50] = 1;
                return new ByteArrayInputStream(changed);
            }
        };
    }

    private static TopicPartitionInfo describe(TieredTopic topic) throws Exception {
        return topic.admin()
                .describeTopics(List.of(topic.name()))
                .allTopicNames()
                .get()
                .get(topic.name())
                .partitions()
                .get(0);
    }

    private static void awaitInSync(TieredTopic topic, int replicas) {
        Eventually.holds(
                replicas + " replicas are in sync",
                PATIENCE,
                () -> describe(topic).isr().size() == replicas
                        && describe(topic).replicas().size() == replicas);
    }

    @Test
    void recordsSurviveANewReplicaAKilledLeaderAndTheLossOfAllDisks() throws Exception {
        int uploaded;
        try (RunningCluster cluster =
                RunningCluster.start(Files.createDirectory(folder.resolve("cluster")), 3, options())) {
            String servers =
                    cluster.others().stream().map(RunningNode::kafkaServer).collect(Collectors.joining(","));
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
                TieredTopic topic = new TieredTopic(servers, admin, "history").create(2);
                topic.write(0, 10).write(10, 450).awaitRemoteBelow(380);

                RunningNode added = addReplica(cluster, topic);
                assertThat(added.partitionFolder("history", 0).resolve("00000000000000000000.log"))
                        .doesNotExist();
                var producers = admin.describeProducers(
                        List.of(topic.partition()), new DescribeProducersOptions().brokerId(added.nodeId()));
                assertThat(producers.partitionResult(topic.partition()).get().activeProducers())
                        .as("also the producer whose records are all remote")
                        .hasSize(2);

                RunningNode leader = cluster.node(describe(topic).leader().id());
                CompletableFuture<Void> load = CompletableFuture.runAsync(() -> writeOrFail(topic, 450, 3050));
                Eventually.holds(
                        "uploads run under load", PATIENCE, () -> topic.offset(OffsetSpec.latestTiered()) > 600);
                leader.kill9();
                load.get();
                topic.awaitRemoteBelow(2900);

                assertThat(topic.keys(0)).isEqualTo(numbers(0, 3050));
                String alive = cluster.others(leader).get(0).kafkaServer();
                String keys = Ran.of(new ProcessBuilder(
                                "kcat", "-b", alive, "-C", "-q", "-e", "-t", "history", "-o", "0", "-f", "%k\\n"))
                        .succeeded()
                        .out();
                assertThat(keys.lines().map(Integer::valueOf).toList()).isEqualTo(numbers(0, 3050));
                awaitNoPendingUpload(cluster.node(describe(topic).leader().id()));
                uploaded = (int) topic.offset(OffsetSpec.earliestPendingUpload());
                awaitManifestWith(uploaded);
            }
        }
        restoreOnEmptyDisks(uploaded);
    }

    private static void awaitNoPendingUpload(RunningNode leader) {
        Eventually.holds("all closed segments are uploaded", PATIENCE, () -> {
            String described =
                    leader.run("topic", "describe", "history").succeeded().out();
            if (!NO_UPLOAD_LAG.matcher(described).find()) throw new IllegalStateException(described);
            return true;
        });
    }

    private static void awaitManifestWith(int endOffset) throws IOException {
        try (ObjectStore store = s3.open(SeaweedFs.BUCKET)) {
            Eventually.holds("the manifest has the last upload", PATIENCE, () -> {
                List<String> manifests = new ArrayList<>();
                store.list("", key -> {
                    if (key.endsWith(".json"))
                        manifests.add(new String(store.get(key, 0, 10_000), StandardCharsets.UTF_8));
                });
                return manifests.stream().anyMatch(json -> json.contains("\"endOffset\" : " + endOffset));
            });
        }
    }

    private static void restoreOnEmptyDisks(int uploaded) throws Exception {
        try (RunningNode node = RunningNode.start(folder.resolve("empty"), options());
                Admin admin = Admin.create(Map.of("bootstrap.servers", node.kafkaServer()))) {
            String said = node.run("restore", "--from-store", "--replication-factor", "1")
                    .succeeded()
                    .out();
            TieredTopic topic = new TieredTopic(node.kafkaServer(), admin, "history").write(uploaded, uploaded + 10);

            assertThat(said).containsPattern("history +0 +0 +" + uploaded).contains("Restored 1 topic");
            assertThat(new Http(node.server())
                            .post("/subjects/new/versions", "{'schema':'\\'int\\''}")
                            .json()
                            .get("id")
                            .asInt())
                    .as("a new schema's id, which no restored record may hold")
                    .isGreaterThan(100_000);
            assertThat(topic.read(0))
                    .hasSize(uploaded + 10)
                    .allMatch(record -> record.key().equals("" + record.offset())
                            && record.leaderEpoch().equals(Optional.of(0)));
        }
    }

    private static RunningNode addReplica(RunningCluster cluster, TieredTopic topic) throws Exception {
        List<Integer> replicas = new ArrayList<>(
                describe(topic).replicas().stream().map(Node::id).toList());
        RunningNode added = cluster.others().stream()
                .filter(node -> !replicas.contains(node.nodeId()))
                .findAny()
                .orElseThrow();
        replicas.add(added.nodeId());
        topic.admin()
                .alterPartitionReassignments(
                        Map.of(topic.partition(), Optional.of(new NewPartitionReassignment(replicas))))
                .all()
                .get();
        awaitInSync(topic, 3);
        return added;
    }

    private static void writeOrFail(TieredTopic topic, int from, int below) {
        try {
            topic.write(from, below);
        } catch (Exception failed) {
            throw new CompletionException(failed);
        }
    }
}
