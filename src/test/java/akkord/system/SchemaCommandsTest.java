package akkord.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.Akkord.Outcome;
import akkord.system.http.Http;
import com.google.common.collect.ObjectArrays;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/** {@code akkord schema}, and the schemas in backups. The tests take turns at a node that has schemas and one that gets them. */
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock("the nodes for schema commands")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SchemaCommandsTest {

    private static final String MONEY = "{'type':'record','name':'Money','fields':[{'name':'cents','type':'long'}]}";
    private static final String ORDER = "{'type':'record','name':'Order','fields':[{'name':'total','type':'Money'}]}";
    private static final String EVERYTHING = "/schemas?deleted=true";

    private static Path folder;
    private static RunningNode source;
    private static RunningNode target;

    @BeforeAll
    static void start(@TempDir Path temporary) {
        folder = temporary;
        source = RunningNode.of(1, folder.resolve("source"), "-Dakkord.schema-registry.snapshot-every=3")
                .begin();
        target = RunningNode.of(1, folder.resolve("target")).begin();
        source.awaitReady();
        target.awaitReady();
    }

    @AfterAll
    static void stop() {
        source.close();
        target.close();
    }

    @Test
    @Order(1)
    void schemasAreRegisteredCheckedShownAndDeleted() throws IOException {
        String money =
                Files.writeString(folder.resolve("money.avsc"), quoted(MONEY)).toString();
        assertThat(source.run("schema", "register", "money", money).succeeded().out())
                .contains("version 1 of money, with id 1");
        avro(source, ORDER, "register", "orders-value").refused("Money");
        avro(source, ORDER, "register", "orders-value", "--reference", "Money=money")
                .succeeded();
        avro(source, "'string'", "check", "money").refused("incompatible with money at level BACKWARD");
        assertThat(source.run("schema", "config", "money", "--compatibility", "none")
                        .out())
                .containsPattern("NONE +subject");
        avro(source, "'string'", "check", "money").succeeded();
        for (String type : List.of("'string'", "'int'"))
            avro(source, type, "register", "money").succeeded();

        source.run("schema", "delete", "money").refused("schema 2 references version 1");
        assertThat(source.run("schema", "delete", "money", "latest", "--permanent")
                        .out())
                .contains("Permanently deleted version 3");
        source.run("schema", "delete", "money", "2").succeeded();

        assertThat(source.run("schema", "list").out()).containsPattern("money +AVRO +1 +1 +1 +NONE +active");
        assertThat(source.run("schema", "list", "money", "--deleted").out()).containsPattern("2 +3 +deleted");
        assertThat(source.run("schema", "get", "money").out().strip()).isEqualTo(quoted(MONEY));
        assertThat(source.run("schema", "get", "--id", "2", "--output", "json").out())
                .contains("\"subjects\":[\"orders-value\"]");
        source.run("schema", "get", "--id", "4").refused("deleted permanently");
        source.run("schema", "get").misused("a subject or --id");
        source.run("schema", "register", "money", "money.txt").misused("--type");
    }

    @Test
    @Order(2)
    void theRegistryIsRecoveredFromItsSnapshotAndEventsAfterAKill() {
        String before = new Http(source.server()).get(EVERYTHING).text();

        source.kill9().restart();

        assertThat(new Http(source.server()).get(EVERYTHING).text()).isEqualTo(before);
        assertThat(avro(source, "'long'", "register", "counts-key").out()).contains("with id 5");
    }

    @Test
    @Order(3)
    void aRestoreKeepsTheIdsAndSkipsThoseGivenAfterTheBackup() {
        String backup = folder.resolve("backup").toString();
        source.run("topic", "create", "orders").succeeded();
        assertThat(source.run("backup", backup).succeeded().out()).contains("4 schema versions");
        String backedUp = new Http(source.server()).get(EVERYTHING).text();
        assertThat(avro(source, "'boolean'", "register", "later").out()).contains("with id 6");
        Http restored = new Http(target.server());

        target.run("restore", backup, "--topic", "orders").succeeded();
        assertThat(restored.get("/subjects").text()).isEqualTo(quoted("['money','orders-value']"));
        target.run("topic", "delete", "orders").succeeded();
        target.run("restore", backup).succeeded();

        assertThat(restored.get(EVERYTHING).text()).isEqualTo(backedUp);
        assertThat(restored.get("/config/money").text()).contains("NONE");
        restored.get("/schemas/ids/4").refused(40403, "deleted permanently");
        assertThat(restored.post("/subjects/own/versions", "{'schema':'\\'bytes\\''}")
                        .json()
                        .get("id")
                        .asInt())
                .isGreaterThan(100_000);
    }

    @Test
    @Order(4)
    void aRestoreIsRefusedBeforeAnyChangeIfAVersionMeansAnotherSchema() throws IOException {
        Path backup = folder.resolve("backup");
        target.run("topic", "delete", "orders").succeeded();
        target.run("schema", "delete", "counts-key", "--permanent").succeeded();
        avro(target, "'float'", "register", "counts-key").succeeded();

        target.run("restore", backup.toString()).refused("version 1 of the subject counts-key", "--schemas none");
        assertThat(target.run("topic", "list").out()).doesNotContain("orders");
        target.run("restore", backup.toString(), "--schemas", "none").succeeded();

        Files.writeString(backup.resolve("records/schemas"), "damage");
        target.run("backup", backup.toString(), "--verify").refused("the schemas is damaged");
    }

    @Test
    @Order(5)
    void anImportAddsWhatIsMissingAndNamesTheConflicts() {
        Outcome imported = target.run("schema", "import", "http://" + source.server());

        assertThat(imported.exitCode()).isOne();
        assertThat(imported.out()).contains("Imported 4 versions");
        assertThat(imported.err()).contains("left out: version 1 of subject \"counts-key\"");
        assertThat(new Http(target.server()).get("/subjects/later/versions/1").text())
                .isEqualTo(new Http(source.server())
                        .get("/subjects/later/versions/1")
                        .text());
    }

    /** The referenced schema has the higher id, as after an earlier import. */
    @Test
    @Order(6)
    void anImportKeepsTheGuidsOfAnotherRegistryAndDropsNoRulesUnasked() throws IOException {
        String guid = "5f0c1d7e-0000-4000-8000-00000000002a";
        Map<String, String> responses = Map.of(
                "/subjects", "['bill','x/money','ruled',':.eu:bill']",
                "/subjects/bill/versions", "[3]",
                "/subjects/bill/versions/3",
                        "{'id':41,'schema':'" + ORDER.replace("'", "\\'")
                                + "','references':[{'name':'Money','subject':'x/money','version':1}]}",
                "/subjects/x%2Fmoney/versions", "[1]",
                "/subjects/x%2Fmoney/versions/1",
                        "{'id':42,'guid':'" + guid + "','schema':'"
                                + MONEY.replace("'", "\\'").replace("cents", "pence") + "'}",
                "/subjects/ruled/versions", "[1]",
                "/subjects/ruled/versions/1",
                        "{'id':43,'schema':'\\'null\\'','ruleSet':{'domainRules':[{'name':'encrypt'}]}}");
        HttpServer other = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        other.createContext("/", exchange -> {
            boolean isKnown =
                    "Basic bWU6c2VjcmV0".equals(exchange.getRequestHeaders().getFirst("Authorization"));
            String response = responses.get(exchange.getRequestURI().getRawPath());
            byte[] body = quoted(isKnown && response != null ? response : "{}").getBytes(UTF_8);
            exchange.sendResponseHeaders(!isKnown ? 403 : response == null ? 404 : 200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        other.start();
        try {
            String url = "http://127.0.0.1:" + other.getAddress().getPort();
            String secret =
                    Files.writeString(folder.resolve("secret"), "secret\n").toString();
            target.run("schema", "import", url).refused("status 403");

            Outcome imported =
                    target.run("schema", "import", url, "--source-user", "me", "--source-secret-file", secret);

            assertThat(imported.out()).contains("Imported 2 versions");
            assertThat(imported.err())
                    .contains("subject ruled has metadata or rules", ":.eu:bill is in a schema context");
            Http http = new Http(target.server());
            assertThat(http.get("/schemas/guids/" + guid).json().get("id").asInt())
                    .isEqualTo(42);
            assertThat(http.get("/subjects/bill/versions/3").json().get("id").asInt())
                    .isEqualTo(41);
        } finally {
            other.stop(0);
        }
    }

    private static Outcome avro(RunningNode node, String schema, String command, String subject, String... more) {
        String[] arguments = {"schema", command, subject, "-", "--type", "avro"};
        return node.run(quoted(schema).getBytes(UTF_8), ObjectArrays.concat(arguments, more, String.class));
    }

    private static String quoted(String withApostrophes) {
        return withApostrophes.replace('\'', '"');
    }
}
