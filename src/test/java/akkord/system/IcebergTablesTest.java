package akkord.system;

import static akkord.system.IcebergTopic.PATIENCE;
import static akkord.system.IcebergTopic.json;
import static akkord.system.IcebergTopic.values;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.protocol.config.IcebergTopics;
import akkord.protocol.config.SqlTableSettings;
import akkord.protocol.grpc.v1.TableDescription;
import akkord.protocol.schema.SchemaType;
import akkord.protocol.schemas.JsonStyle;
import akkord.protocol.schemas.SchemaLimits;
import akkord.protocol.schemas.SchemaSource;
import akkord.protocol.schemas.parser.SchemaParser;
import akkord.system.kafka.Ran;
import akkord.system.monitor.Browser;
import akkord.system.security.SecuredSettings;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.google.common.io.MoreFiles;
import com.typesafe.config.ConfigFactory;
import java.io.File;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The tables of one node in a folder, as PyIceberg and Akkord's SQL read them. */
@Tag("faults")
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock("the node of IcebergTablesTest")
class IcebergTablesTest {

    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    static Path folder;

    private static RunningNode node;
    private static ClusterContents cluster;
    private static IcebergReaders readers;
    private static String classesWithoutTable;

    @BeforeAll
    static void start() throws Exception {
        readers = new IcebergReaders(Map.of());
        node = RunningNode.start(
                folder.resolve("data"),
                IcebergTopic.withOptions(
                        "-Dakkord.store.folder=" + Files.createDirectory(folder.resolve("store")),
                        "-Dakkord.iceberg.sweep-interval=4s",
                        "-Dakkord.iceberg.snapshot-retention=10s",
                        "-Dakkord.iceberg.deletion-delay=0s",
                        "-Dakkord.iceberg.sql-records-min=0",
                        DamageTest.NO_CHECKPOINTS,
                        "-Dbroker.log.retention.check.interval.ms=300",
                        "-Dbroker.log.cleaner.backoff.ms=300",
                        "-Dakkord.cluster.secret=" + SecuredSettings.CLUSTER_SECRET,
                        "-Dbroker.authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                        "-Dbroker.allow.everyone.if.no.acl.found=true"));
        cluster = new ClusterContents(node.kafkaServer());
        topic("plain").write("{'n':1}");
        node.run("topic", "describe", "plain").succeeded();
        get("/metrics");
        classesWithoutTable = loadedClasses();
    }

    @AfterAll
    static void stop() {
        if (cluster != null) cluster.close();
        if (node != null) node.close();
        if (readers != null) readers.close();
    }

    @Test
    void aNodeLoadsNoClassOfTablesUntilItHasOneAndNeverTheLibrary() throws Exception {
        assertThat(classesWithoutTable.lines().filter(line -> line.contains(".iceberg.")))
                .isEmpty();
        topic("empty").create(1).assertEqualsLog(readers);
        assertThat(loadedClasses()
                        .lines()
                        .filter(line -> line.contains(".iceberg."))
                        .collect(joining()))
                .contains("TableService")
                .doesNotContain("org.apache");
    }

    @Test
    void jsonFromBeforeTheSwitchBecomesNestedColumnsAndMisfitsKeepTheirBytes() throws Exception {
        IcebergTopic orders = topic("shop.orders").create(1, IcebergTopics.ENABLE, "false");
        String wide = IntStream.range(0, 250)
                .mapToObj(n -> "'user" + n + "':" + n)
                .collect(joining(",", "{'scores':{", "}}"));
        orders.write(
                "{'id':'n/a'}",
                "a={'id':1,'paid':true,'to':{'city':'Köln \\'\\\\ \\n😀'},'items':[{'sku':'x','price':1.5},null]}",
                "{'id':2}",
                wide,
                "not JSON",
                "{'broken':1,",
                "{'id':3,'id':4}",
                "{'to':{'city':'\\ud800'}}",
                "gone=");
        orders.set(IcebergTopics.ENABLE, "true");
        orders.awaitCopied();
        ProducerRecord<String, String> traced =
                orders.record("{'to':{'zip':5},'items':[{'tags':['a']}],'grid':[[1],[2,3]]}");
        traced.headers().add("trace", new byte[] {0, '"', '\\', -1}).add("trace", null);
        orders.write(List.of(traced, orders.record("{'id':5,'items':[{'price':'free'}]}")));
        post("/topics/shop.orders", "application/vnd.kafka.json.v2+json", "{\"records\":[{\"value\":{\"id\":6}}]}");

        JsonNode table = orders.assertEqualsLog(readers, "id", "_key");

        assertThat(table.get("rows").findValuesAsText("_error"))
                .containsExactly(
                        "/id is not of the type long",
                        "the value is not a JSON object",
                        "the value is not a JSON object",
                        "/id occurs twice",
                        "/to/city is not of the type string",
                        "the record has no value",
                        "/items/0/price is not of the type double");
        assertThat(table.at("/types/scores").asText()).isEqualTo("map<string, long>");
        assertThat(table.get("types").has("broken")).isFalse();
        assertThat(table.at("/rows/9/_headers"))
                .isEqualTo(json("[{'name':'trace','value':'\\u0000\\'\\\\ÿ'},{'name':'trace'}]"));
        assertThat(node.run("topic", "describe", "shop.orders").succeeded().out())
                .containsPattern("all records +12 .* 0 +6 +0 +1 +ok");
    }

    @Test
    void oddNamesAndLaterFractionsGetColumnsOfTheirOwn() throws Exception {
        IcebergTopic odd = topic("odd").create(1);
        odd.write(
                        "{'n':1,'N':2,'a.b':3,'':4,'_offset':5,'filename':'f','größe':6,'1st':7,'mixed':[1,'a'],'none':{},'rows':[{'element':{'x':1},'x':2}]}")
                .awaitCopied();
        odd.write("{'n':1.5}").awaitCopied();

        assertThat(values(readers.read(node, "odd", "n_double", "größe")))
                .containsExactly(
                        json(
                                "{'n':1,'N_1':2,'a_b':3,'_':4,'_offset_1':5,'filename':'f','größe':6,'1st':7,'mixed':['1','\\'a\\''],'rows':[{'element':{'x':1},'x':2}]}"),
                        json("{'n_double':1.5}"));
        assertSameFromTableAndLog("SELECT sum(n), max(\"N\"), max(\"a.b\"), max(filename) FROM odd WHERE %s");
    }

    @Test
    void filteredScansFindTheExtremeValuesInEveryPartitioning() throws Exception {
        IcebergTopic extremes = topic("extremes")
                .create(1, SqlTableSettings.COLUMNS, "amount numeric(38,2), born date, seen timestamptz");
        List<String> values = List.of(
                "{'text':'" + "a".repeat(31)
                        + "😀😀z','amount':-123456789012345678901234567.89,'x':-0.0,'n':-9223372036854775808,'born':'1900-01-01','seen':'1969-12-31T23:59:59.999999Z'}",
                "{'text':'" + "\uDBFF\uDFFF".repeat(40)
                        + "','amount':193.08,'x':1e308,'n':9223372036854775807,'born':'9999-12-31','seen':'2026-03-01T00:00:00+14:00'}",
                "{'text':'','amount':999999999999999999999999999999999999.99}");
        for (String unit : List.of("day", "hour", "month", "none", "day")) {
            extremes.set(IcebergTopics.PARTITIONING, unit);
            extremes.write(IntStream.range(0, 3)
                            .mapToObj(n -> new ProducerRecord<String, String>(
                                    "extremes",
                                    0,
                                    86_399_999L + n,
                                    null,
                                    values.get(n).replace('\'', '"')))
                            .toList())
                    .awaitCopied();
        }

        JsonNode table = readers.read(node, "extremes", "text", "amount", "x", "n", "born", "seen", "_timestamp");

        assertThat(table.get("rows")).hasSize(15);
        assertThat(table.get("partitions").toString()).contains("[0]", "[1]", "[23]", "[24]", "[]");
        assertSameFromTableAndLog("SELECT amount, born, seen FROM extremes WHERE _timestamp >= '1970-01-02' AND %s");
        extremes.set(IcebergTopics.RETENTION, "86400000");
        extremes.write("{'amount':1}").await("the old files are dropped", state -> state.getRows() == 1);
        assertSameFromTableAndLog("SELECT count(amount) FROM extremes WHERE %s");
    }

    @Test
    void columnsFollowAnAvroSchema() throws Exception {
        IcebergTopic people = topic("people").create(1);
        String nested =
                "{'name':'tags','type':{'type':'map','values':{'type':'array','items':'bytes'}}},{'name':'boss','type':['null','P']},"
                        + "{'name':'since','type':{'type':'long','logicalType':'timestamp-millis'}},{'name':'pay','type':{'type':'bytes','logicalType':'decimal','precision':9,'scale':2}}]}";
        String rest = "'tags':{'a':['AP8=']},'boss':null,'since':'2026-03-01T12:00:00Z','pay':1.25}";
        String first =
                "{'type':'record','name':'P','fields':[{'name':'name','type':'string'},{'name':'age','type':'int'},"
                        + nested;
        writeWithSchema(people, SchemaType.AVRO, first, "{'name':'Ada','age':36," + rest);
        JsonNode before = readers.read(node, "people");
        writeWithSchema(
                people,
                SchemaType.AVRO,
                "{'type':'record','name':'P','fields':[{'name':'full','aliases':['name'],'type':'string'},{'name':'age','type':'double'},{'name':'land','type':'string','default':'UK'},"
                        + nested,
                "{'full':'Bo','age':'NaN','land':'SE'," + rest);
        writeWithSchema(people, SchemaType.AVRO, first, "{'name':'Cy','age':7," + rest);

        JsonNode table = readers.read(node, "people", "full", "age_double", "pay");

        String same = ",'tags':{'a':['\\u0000ÿ']},'since':'2026-03-01 12:00:00+00:00','pay':'1.25'}";
        assertThat(values(table))
                .containsExactly(
                        json("{'full':'Ada','age':36" + same),
                        json("{'full':'Bo','age_double':'nan','land':'SE'" + same),
                        json("{'full':'Cy','age_double':7.0,'land':'UK'" + same));
        assertThat(table.at("/ids/full")).isEqualTo(before.at("/ids/name"));
        assertSameFromTableAndLog("SELECT \"full\", age, land, since, pay FROM people WHERE %s");
    }

    @Test
    void columnsFollowProtobufAndJsonSchema() throws Exception {
        IcebergTopic trips = topic("trips").create(1);
        String proto =
                "syntax = 'proto3'; message Trip { message Stop { string %s = 1; } repeated Stop stops = 1; map<int32, uint64> fares = 2; }";
        writeWithSchema(
                trips,
                SchemaType.PROTOBUF,
                proto.formatted("town"),
                "{'stops':[{'town':'Ulm'}],'fares':{'1':18446744073709551615}}");
        writeWithSchema(
                trips, SchemaType.PROTOBUF, proto.formatted("city"), "{'stops':[{'city':'Bonn'}],'fares':{'2':3}}");
        writeWithSchema(
                topic("forms").create(1),
                SchemaType.JSON,
                "{'type':'object','properties':{'days':{'type':'array','items':{'type':'string','format':'date'}},'sums':{'type':'object','additionalProperties':{'type':'number'}},'next':{'$ref':'#'}}}",
                "{'days':['2026-03-01'],'sums':{'a':1}}");

        assertThat(values(readers.read(node, "trips")))
                .containsExactly(
                        json("{'stops':[{'city':'Ulm'}],'fares':{'1':'18446744073709551615'}}"),
                        json("{'stops':[{'city':'Bonn'}],'fares':{'2':'3'}}"));
        JsonNode forms = readers.read(node, "forms");
        assertThat(values(forms)).containsExactly(json("{'days':['2026-03-01'],'sums':{'a':1.0}}"));
        assertThat(forms.at("/types/days").asText()).isEqualTo("list<date>");
    }

    @Test
    void aCompactedTopicHasItsLatestValuesInBothFormats() throws Exception {
        IcebergTopic stock = topic("stock").create(2);
        stock.write(IntStream.range(0, 60)
                        .mapToObj(n -> stock.record(n % 30 + "={'n':" + n + "}"))
                        .toList())
                .awaitCopied();
        stock.set("cleanup.policy", "compact");
        stock.await("it has the latest values", TableDescription::getLatestValues);
        stock.write("1={'n':100}", "2=").awaitCopied();
        assertThat(stock.write("1=", "3=", "3={'n':101}", "4=bad")
                        .assertEqualsLog(readers, "n")
                        .get("deletes")
                        .toString())
                .contains("PARQUET");

        stock.set(IcebergTopics.FORMAT_VERSION, "3");
        stock.write("5=").awaitCopied();
        assertThat(stock.write("2={'n':102}", "6=")
                        .assertEqualsLog(readers, "n")
                        .get("deletes")
                        .toString())
                .contains("PUFFIN");

        stock.write(IntStream.range(10, 25).mapToObj(n -> stock.record(n + "=")).toList())
                .awaitCopied();
        Eventually.holds("the file with many deleted rows is rewritten", PATIENCE, () -> stock.assertEqualsLog(readers)
                .get("deletes")
                .isEmpty());
    }

    @Test
    void tombstonesThatCompactionRemovedBeforeTheTableHadThemStillDelete() throws Exception {
        IcebergTopic accounts = topic("accounts")
                .create(
                        1,
                        "cleanup.policy",
                        "compact",
                        "delete.retention.ms",
                        "1",
                        "segment.ms",
                        "100",
                        "min.cleanable.dirty.ratio",
                        "0");
        accounts.write("closed={'n':1}", "open={'n':2}").awaitCopied();
        accounts.set(IcebergTopics.ENABLE, "false");
        deleteWithoutTrace(accounts, "closed");
        accounts.set(IcebergTopics.ENABLE, "true");
        assertThat(accounts.assertEqualsLog(readers).get("rows")).hasSize(2);

        // When the writer goes on, the settings are as it has left them.
        try (AutoCloseable failing = blocked(accounts.folder().resolve("commits"))) {
            accounts.write("busy={'n':4}")
                    .await("the writer fails", table -> !table.getError().isEmpty());
            accounts.set(IcebergTopics.LOG_WAIT, "1");
            deleteWithoutTrace(accounts, "open");
            accounts.set(IcebergTopics.LOG_WAIT, "86400000");
        }
        assertThat(accounts.assertEqualsLog(readers).get("rows")).hasSize(1);
    }

    private static void deleteWithoutTrace(IcebergTopic topic, String key) {
        topic.write(key + "=");
        Eventually.holds(
                "the tombstone is gone",
                PATIENCE,
                () -> cluster.records(topic.write("busy={'n':3}").name()).stream()
                        .noneMatch(record -> record.key().equals(key)));
    }

    @Test
    void upkeepLeavesFewFilesAndATopicOfTheSameNameBeginsAnew() throws Exception {
        IcebergTopic ticks = topic("ticks").create(1, IcebergTopics.PARTITIONING, "none");
        Path files = ticks.write("{'n':0}").folder();
        Path orphan = Files.createFile(files.resolve("data/1-orphan.parquet"));
        Path ofSuccessor = Files.createFile(files.resolve("data/999-uncommitted.parquet"));
        for (int n = 1; n <= 12; n++)
            assertThat(ticks.write("{'n':" + n + ",'in':{'f" + n + "':1},'all':[{'g" + n + "':'x'}]}")
                            .awaitCopied()
                            .getFiles())
                    .isLessThanOrEqualTo(10);

        Eventually.holds(
                "only the current files are left",
                PATIENCE,
                () -> files.resolve("data").toFile().list().length
                        == ticks.awaitCopied().getFiles() + 1);
        assertThat(orphan).doesNotExist();
        assertThat(ofSuccessor).exists();
        ticks.assertEqualsLog(readers, "n");

        cluster.admin.deleteTopics(List.of("ticks")).all().get();
        assertThat(ticks.create(1)
                        .write("{'n':'again'}")
                        .assertEqualsLog(readers)
                        .get("rows"))
                .hasSize(1);
        Eventually.holds("the former table is deleted", PATIENCE, () -> !Files.exists(files));
    }

    @Test
    void retentionWaitsForAFailingStoreUpToItsBoundAndThenReportsTheGap() throws Exception {
        IcebergTopic brief = topic("brief").create(1, "retention.ms", "1");
        IcebergTopic tiered = topic("tiered").create(1, "retention.ms", "1", "remote.storage.enable", "true");
        try (AutoCloseable one = failingUploads(brief);
                AutoCloseable other = failingUploads(tiered)) {
            tiered.write("{'n':1}");
            brief.write("{'n':1}")
                    .await(
                            "the failure shows",
                            table -> table.getError().contains("cannot write") && table.getLag() == 1);
            IcebergTopic control = topic("control")
                    .create(1, "retention.ms", "1", "remote.storage.enable", "true", IcebergTopics.ENABLE, "false")
                    .write("{}");
            awaitEmptyLog(control);
            assertThat(cluster.records("brief")).hasSize(1);
            assertThat(cluster.records("tiered")).hasSize(1);
            assertThat(node.run("topic", "describe", "brief").out()).contains("failing: cannot write");
            Eventually.holds("the metrics show it", PATIENCE, () -> get("/metrics")
                    .body()
                    .contains("akkord_iceberg_failing{topic=\"brief\"} 1"));
            brief.set(IcebergTopics.LOG_WAIT, "1");
            awaitEmptyLog(brief);
            brief.set(IcebergTopics.LOG_WAIT, "1000000");
        }

        TableDescription table = brief.write("{'n':2}").awaitCopied();
        assertThat(table.getMissedOffsets()).isEqualTo(1);
        assertThat(table.getNotice()).contains("offsets 0 to 0 of partition 0");
        assertThat(values(readers.read(node, "brief"))).containsExactly(json("{'n':2}"));
        awaitEmptyLog(tiered);
        assertThat(tiered.awaitCopied().getRows()).isEqualTo(1);
    }

    @Test
    void sqlGivesTheSameFromTheTableAndItsTailAsFromTheLog() throws Exception {
        IcebergTopic sales = topic("sales").create(3);
        sales.write(IntStream.range(0, 300)
                .mapToObj(n -> sales.record(
                        "k" + n + "={'n':" + n + ",'city':'c" + n % 4 + "','price':" + n + ".25,'to':{'a':1}}"))
                .toList());
        Path commits =
                sales.write("a={'n':'many','city':7}", "b=text", "c=").folder().resolve("commits");
        sales.deleteBelow(10);
        // The writer then stops after its next commit, and the table stays readable.
        try (AutoCloseable failing = blocked(commits)) {
            sales.write("{'n':1000}")
                    .await("the writer fails", table -> !table.getError().isEmpty());
            sales.write("d={'n':2000,'late':true}", "e={'n':false}")
                    .await("there is a tail", table -> table.getLag() >= 2);

            assertSameFromTableAndLog(
                    "SELECT city, count(*), sum(n), avg(price), count(late) FROM sales WHERE %s GROUP BY 1 ORDER BY 1");
            assertSameFromTableAndLog("SELECT count(*) FROM sales WHERE %s");
            assertSameFromTableAndLog(
                    "SELECT _key, n, _timestamp FROM sales WHERE _partition < 2 AND _offset > 80 AND %s");
            assertSameFromTableAndLog("SELECT string_agg(city, '') FROM sales WHERE %s");
            assertSameFromTableAndLog(
                    "SELECT window_start, sum(n) FROM tumble(sales, _timestamp, INTERVAL '1 day') WHERE %s GROUP BY 1 ORDER BY 1");
            assertSameFromTableAndLog("SELECT count(*) FROM sales JOIN (SELECT n FROM sales) b USING (n) WHERE %s");
            assertThat(sql("EXPLAIN SELECT max(\"to\"->>'a') FROM sales")).contains("Iceberg table is not used");
        }
    }

    @Test
    void rowsThatAPowerFailureTookFromTheLogLeaveTheTable() throws Exception {
        IcebergTopic meters = topic("meters").create(1);
        meters.write("{'n':0}", "{'n':1}").awaitCopied();
        meters.deleteBelow(1);
        Path segment = node.partitionFolder("meters", 0).resolve("0".repeat(20) + ".log");
        byte[] flushed = Files.readAllBytes(segment);
        meters.write("{'n':2}").awaitCopied();
        meters.set(IcebergTopics.ENABLE, "false");
        node.kill9();
        Files.write(segment, flushed);
        NodeFiles.removeWriteAheadLog(node);
        node.restart();
        meters.write("{'n':20}", "{'n':30}").set(IcebergTopics.ENABLE, "true");

        assertThat(meters.awaitCopied().getNotice()).contains("the log has lost records");
        assertThat(readers.read(node, "meters").get("rows").findValuesAsText("n"))
                .containsExactly("0", "1", "20", "30");
    }

    @Test
    void aNewGenerationReplacesADamagedTableAndFindsItsTypesAgain() throws Exception {
        IcebergTopic prices = topic("prices").create(1);
        MoreFiles.deleteRecursively(prices.write("{'n':1}").folder().resolve("data"));
        prices.write("{'n':1.5}").awaitCopied();

        prices.set(IcebergTopics.GENERATION, "1");

        prices.await("one file has both rows", table -> table.getFiles() == 1);
        assertThat(values(readers.read(node, "prices"))).containsExactly(json("{'n':1.0}"), json("{'n':1.5}"));
        File metadata = prices.folder().resolve("metadata").toFile();
        Eventually.holds("the last metadata file is the current one", PATIENCE, () -> prices.awaitCopied()
                .getMetadataLocation()
                .endsWith(Collections.max(List.of(metadata.list((folder, name) -> name.endsWith(".json"))))));
    }

    @Test
    void theCatalogIsReadOnlyAndFollowsTheTopicsAcl() throws Exception {
        String tables = "/iceberg/v1/namespaces/topics/tables";
        topic("described").create(1).awaitCopied();
        topic("hidden").create(1).awaitCopied();
        assertThat(post(tables + "/hidden", "application/json", "{}").statusCode())
                .isEqualTo(405);
        assertThat(get(tables + "/plain").body()).contains("NoSuchTableException");

        cluster.admin
                .createAcls(
                        List.of(onlyDescribes("described", "User:ANONYMOUS"), onlyDescribes("hidden", "User:other")))
                .all()
                .get();

        Eventually.holds("the ACLs apply", PATIENCE, () -> !get(tables).body().contains("hidden"));
        assertThat(get(tables).body()).contains("described");
        assertThatThrownBy(() -> readers.read(node, "described")).hasMessageContaining("ForbiddenError");
        // The metrics are only for users who may see all topics.
        cluster.admin.deleteAcls(List.of(AclBindingFilter.ANY)).all().get();
    }

    @Test
    void theCatalogFindsATopicWithDotsWhereClickHouseAsksForIt() throws Exception {
        String location = topic("eu.shop.orders").create(1).awaitCopied().getMetadataLocation();
        String folder = location.substring(0, location.lastIndexOf("/metadata/"));
        String folderName = folder.substring(folder.lastIndexOf('/'));

        for (String path : List.of(
                "topics/tables/eu.shop.orders", "topics.eu.shop/tables/orders", "topics%1Feu%1Fshop/tables/orders"))
            assertThat(get("/iceberg/v1/namespaces/" + path).body()).as(path).contains(folderName);
        assertThat(get("/iceberg/v1/namespaces/eu.shop/tables/orders").statusCode())
                .isEqualTo(404);
    }

    @Test
    void theConsoleShowsLagAndErrors() throws Exception {
        IcebergTopic shown = topic("shown").create(1);
        try (AutoCloseable failing = failingUploads(shown)) {
            shown.write("{'n':1}")
                    .await("the writer fails", table -> !table.getError().isEmpty());
            Browser.runs("iceberg.test.js", node, Map.of());
        }
    }

    private static AclBinding onlyDescribes(String topic, String user) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                new AccessControlEntry(user, "*", AclOperation.DESCRIBE, AclPermissionType.ALLOW));
    }

    private static IcebergTopic topic(String name) {
        return new IcebergTopic(node, cluster, name);
    }

    private static String loadedClasses() {
        return Ran.of(new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
                        Long.toString(node.pid()),
                        "VM.class_hierarchy"))
                .succeeded()
                .out();
    }

    private static void awaitEmptyLog(IcebergTopic topic) {
        Eventually.holds("retention empties " + topic.name(), PATIENCE, () -> cluster.records(topic.name())
                .isEmpty());
    }

    private static AutoCloseable failingUploads(IcebergTopic empty) throws Exception {
        return blocked(empty.folder().resolve("data"));
    }

    /** Puts a file in the place of a folder of the store. */
    private static AutoCloseable blocked(Path inStore) {
        Eventually.holds("the folder is replaced", PATIENCE, () -> {
            if (Files.exists(inStore)) MoreFiles.deleteRecursively(inStore);
            return inStore.toFile().createNewFile();
        });
        return () -> Files.delete(inStore);
    }

    private static void writeWithSchema(IcebergTopic topic, SchemaType type, String schema, String value)
            throws Exception {
        String text = schema.replace('\'', '"');
        HttpResponse<String> registered = post(
                "/subjects/" + topic.name() + "-value/versions",
                "application/json",
                IcebergReaders.JSON.writeValueAsString(Map.of("schemaType", type, "schema", text)));
        assertThat(registered.statusCode()).as(registered.body()).isEqualTo(200);
        byte[] payload = new SchemaParser(SchemaLimits.from(ConfigFactory.defaultReference()))
                .parse(new SchemaSource(type, text, Map.of()))
                .payloadType()
                .fromJson(value.replace('\'', '"').getBytes(UTF_8), JsonStyle.PLAIN);
        int start = type == SchemaType.PROTOBUF ? 6 : 5;
        ByteBuffer framed = ByteBuffer.allocate(start + payload.length)
                .putInt(
                        1,
                        IcebergReaders.JSON
                                .readTree(registered.body())
                                .get("id")
                                .asInt())
                .put(start, payload);
        post(
                "/topics/" + topic.name(),
                "application/vnd.kafka.binary.v2+json",
                "{\"records\":[{\"value\":\"" + Base64.getEncoder().encodeToString(framed.array()) + "\"}]}");
        topic.awaitCopied();
    }

    /** Compares columns, rows and notices. @param query has a place for a condition, by which it is made to read the log */
    private static void assertSameFromTableAndLog(String query) throws Exception {
        String ofLog = query.formatted("_headers IS NOT NULL");
        assertThat(sql("EXPLAIN " + query.formatted("true"))).contains("come from its Iceberg table");
        assertThat(sql("EXPLAIN " + ofLog)).doesNotContain("come from its Iceberg table");
        assertThat(sql(query.formatted("true"))).isEqualTo(sql(ofLog));
        assertThat(failsUnlessLenient(query.formatted("true"))).isEqualTo(failsUnlessLenient(ofLog));
    }

    private static boolean failsUnlessLenient(String statement) throws Exception {
        return post("/sql", "application/sql", statement).body().contains("\"sqlstate\"");
    }

    private static String sql(String statement) throws Exception {
        HttpResponse<String> response = post(
                "/sql",
                "application/json",
                JsonNodeFactory.instance
                        .objectNode()
                        .put("statement", statement)
                        .put("lenient", true)
                        .toString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.body().strip();
    }

    private static HttpResponse<String> get(String path) throws Exception {
        return HTTP.send(request(path).build(), HttpResponse.BodyHandlers.ofString());
    }

    private static HttpResponse<String> post(String path, String type, String body) throws Exception {
        return HTTP.send(
                request(path)
                        .header("Content-Type", type)
                        .POST(HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private static HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://" + node.server() + path));
    }
}
