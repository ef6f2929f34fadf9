package akkord.system;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.http.Http;
import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** The schema registry at three nodes. The tests share the cluster, and the last one kills the registry's node. */
@Tag("faults")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SchemaFailoverTest {

    private static RunningCluster cluster;
    private static List<Http> nodes;

    @BeforeAll
    static void start(@TempDir Path folder) {
        cluster = RunningCluster.start(folder, 3, "-Dakkord.schema-registry.snapshot-every=20");
        nodes = cluster.others().stream().map(node -> new Http(node.server())).toList();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    /** Each of the three schemas is compatible with the first version, and with neither of the others. */
    @Test
    @Order(1)
    void ofConflictingRegistrationsAtDifferentNodesExactlyOneSucceeds() {
        List<String> types = List.of("'int','default':0", "'string','default':''", "'boolean','default':true");
        for (int round = 0; round < 10; round++) {
            String subject = "contested" + round;
            register(nodes.get(0), subject, record(subject, "")).succeeded();

            List<CompletableFuture<Http.Answer>> answers = IntStream.range(0, 3)
                    .mapToObj(n -> Http.beside(() -> register(
                            nodes.get(n), subject, record(subject, "{'name':'x','type':" + types.get(n) + "}"))))
                    .toList();

            assertThat(answers).map(answer -> Http.await(answer).status()).containsExactlyInAnyOrder(200, 409, 409);
        }
    }

    @Test
    @Order(2)
    void everyNodeServesAConfirmedSchemaAndForgetsARemovedOne() {
        String next = "/schemas/ids/"
                + (register(nodes.get(0), "first", record("First", ""))
                                .json()
                                .get("id")
                                .asInt()
                        + 1);
        for (Http node : nodes) node.get(next).refused(40403, "");

        register(nodes.get(1), "second", record("Second", "")).succeeded();
        for (Http node : nodes) assertThat(node.get(next).text()).contains("Second");

        nodes.get(2).delete("/subjects/second").succeeded();
        nodes.get(2).delete("/subjects/second?permanent=true").succeeded();
        for (Http node : nodes) node.get(next).refused(40403, "deleted permanently");
    }

    @Test
    @Order(3)
    void longSchemasAndListsCrossNodes() {
        Random random = new Random(1);
        for (int n = 0; n < 3; n++) {
            byte[] noise = new byte[180_000];
            random.nextBytes(noise);
            String schema = "{'type':'fixed','name':'Long','size':1,'doc':'"
                    + Base64.getEncoder().encodeToString(noise) + "'}";
            register(nodes.get(n), "long", schema).succeeded();
        }

        for (Http node : nodes)
            assertThat(node.get("/schemas?subjectPrefix=long").json()).hasSize(3);
    }

    @Test
    @Order(4)
    void noIdIsGivenTwiceThroughTheLossOfTheRegistrysNode() {
        RunningNode lost = cluster.controllerAt(cluster.node(1));
        List<Http> survivors = cluster.others(lost).stream()
                .map(node -> new Http(node.server()))
                .toList();
        Map<Integer, String> confirmed = new ConcurrentHashMap<>();
        AtomicInteger names = new AtomicInteger();
        AtomicBoolean done = new AtomicBoolean();
        List<CompletableFuture<Boolean>> writers = IntStream.range(0, 4)
                .mapToObj(n -> Http.beside(() -> {
                    while (!done.get()) registerNew(survivors.get(n % 2), "Name" + names.incrementAndGet(), confirmed);
                    return true;
                }))
                .toList();
        try {
            awaitMore(confirmed, writers);
            lost.kill9();
            awaitMore(confirmed, writers);
        } finally {
            done.set(true);
        }
        writers.forEach(Http::await);

        lost.restart();
        for (Http node : nodes) {
            Map<Integer, String> listed = new HashMap<>();
            for (JsonNode version : node.get("/schemas?subjectPrefix=Name").succeeded())
                assertThat(listed.put(
                                version.get("id").asInt(),
                                version.get("subject").asText()))
                        .isNull();
            assertThat(listed).containsAllEntriesOf(confirmed);
        }
        Http returned = new Http(lost.server());
        confirmed.forEach((id, name) ->
                assertThat(returned.get("/schemas/ids/" + id).text()).contains(name + "\\\""));
    }

    /** A registration may be refused as retriable while the registry moves. */
    private static void registerNew(Http node, String name, Map<Integer, String> confirmed) {
        Http.Answer answer = register(node, name, record(name, ""));
        if (answer.status() != 503)
            assertThat(confirmed.put(answer.succeeded().get("id").asInt(), name))
                    .isNull();
    }

    private static void awaitMore(Map<Integer, String> confirmed, List<CompletableFuture<Boolean>> writers) {
        int wanted = confirmed.size() + 50;
        Eventually.holds(
                "more schemas are confirmed",
                Http.PATIENCE,
                () -> confirmed.size() >= wanted || writers.stream().anyMatch(CompletableFuture::isDone));
    }

    private static Http.Answer register(Http node, String subject, String schema) {
        return node.post("/subjects/" + subject + "/versions", "{'schema':'" + schema.replace("'", "\\'") + "'}");
    }

    private static String record(String name, String fields) {
        return "{'type':'record','name':'" + name + "','fields':[" + fields + "]}";
    }
}
