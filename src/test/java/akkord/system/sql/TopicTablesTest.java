package akkord.system.sql;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.client.Admin;
import akkord.client.ProducerRecord;
import akkord.client.TransactionalProducer;
import akkord.system.Eventually;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.postgresql.util.ServerErrorMessage;

/** Topics as tables: their columns, their committed records, ranges, bad values and wrong SQL. */
@ExtendWith(SqlNode.Shared.class)
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock("sql node")
class TopicTablesTest {

    private final SqlNode node;
    private final Connection sql;

    TopicTablesTest(SqlNode node) throws SQLException {
        this.node = node;
        sql = node.connect("");
        Rows.run(sql, "SET TIME ZONE 'UTC'");
    }

    @AfterEach
    void disconnect() throws SQLException {
        sql.close();
    }

    @Test
    void fieldsBecomeColumnsAndWidenAsRecordsArrive() throws Exception {
        node.topic("widening", "{'n':1,'big':9007199254740993,'tags':{'a':[1,2]}}");
        assertThat(Rows.of(sql, "DESCRIBE widening"))
                .startsWith("n|bigint", "big|bigint", "tags|json", "_partition|integer");

        node.write(
                List.of(ProducerRecord.of("widening", "{\"n\":2.5,\"big\":0.25,\"ok\":true,\"OK\":\"x\",\"_key\":7}")));

        assertThat(Rows.of(sql, "DESCRIBE widening"))
                .startsWith(
                        "n|double precision", "big|numeric", "tags|json", "ok|boolean", "OK_1|text", "_key_1|bigint");
        assertThat(Rows.of(sql, "SELECT n, big, tags->'a'->>1, ok, ok_1, _key_1 FROM widening"))
                .containsExactly("1|9007199254740993.00|2|null|null|null", "2.5|0.25|null|t|x|7");
    }

    @Test
    void everyRecordHasItsPositionKeyValueAndHeaders() throws Exception {
        node.create("page-views.eu", 2);
        node.write(List.of(ProducerRecord.of("page-views.eu", "plain é")
                .withPartition(1)
                .withKey("k")
                .withHeader("trace", "a\"b")
                .withTimestamp(Instant.parse("2026-03-01T12:00:00.250Z"))));

        assertThat(Rows.of(sql, "SELECT *, _headers->>'trace' FROM \"page-views.eu\""))
                .containsExactly("1|0|2026-03-01 12:00:00.25+00|k|plain é|{\"trace\":\"a\\\"b\"}|a\"b");
    }

    @Test
    void valuesThatDoNotFitFailAStatementOrAreCountedInALenientSession() throws Exception {
        node.topic("bad", "{'n':1}", "{'n':2}", "{'n':'three'}", "{'n':4", "[5]", "{'n':6} x");
        node.write(List.of(
                ProducerRecord.of("bad", new byte[] {'{', (byte) 0xFF, '}'}), ProducerRecord.tombstone("bad", "k")));

        assertThat(Rows.error(sql, "SELECT sum(n) FROM bad")).satisfies(error -> {
            assertThat(error.getSQLState()).isEqualTo("22000");
            assertThat(error.getMessage()).contains("\"bad\" in partition 0 at offset 2");
            assertThat(error.getHint()).contains("CREATE TABLE", "SET lenient = on");
        });
        Rows.run(sql, "SET lenient = on");
        assertThat(Rows.of(sql, "SELECT count(*), count(n), sum(n) FROM bad")).containsExactly("8|2|3");
        assertThat(Rows.warnings(sql, "SELECT a.n + b.n FROM bad a, bad b"))
                .satisfiesExactly(
                        type -> assertThat(type).contains("1 record", "\"n\"", "bigint", "offset 2"),
                        json -> assertThat(json).contains("3 records", "not a JSON object", "offset 3"),
                        utf8 -> assertThat(utf8).contains("1 record", "not UTF-8", "offset 6"),
                        deleted -> assertThat(deleted).contains("1 record", "tombstone", "offset 7"));
        assertThat(Rows.warnings(sql, "SELECT count(*) FROM bad"))
                .singleElement()
                .asString()
                .contains("1 record", "tombstone", "offset 7");
        assertThat(Rows.of(sql, "SELECT _value FROM bad WHERE _offset = 6")).containsExactly("\\x7bff7d");
        assertThat(Rows.warnings(sql, "SELECT count(*) FROM tumble(bad, n, interval '1 second')"))
                .anyMatch(message -> message.contains("6 records") && message.contains("no valid time"));
    }

    @Test
    void aRegisteredSchemaGivesTheColumnsAndDecodesKeysAndValues(@TempDir Path folder) throws Exception {
        String avro =
                "{'type':'record','name':'Parcel','fields':[{'name':'kg','type':'double'},{'name':'note','type':['null','string']},"
                        + "{'name':'sent','type':{'type':'long','logicalType':'timestamp-millis'}},{'name':'seal','type':'bytes'},"
                        + "{'name':'fee','type':{'type':'bytes','logicalType':'decimal','precision':6,'scale':2}}]}";
        node.process
                .run(
                        "schema",
                        "register",
                        "parcels-value",
                        Files.writeString(folder.resolve("v.avsc"), avro.replace('\'', '"'))
                                .toString())
                .succeeded();
        node.process
                .run(
                        "schema",
                        "register",
                        "parcels-key",
                        Files.writeString(folder.resolve("k.avsc"), "\"string\"")
                                .toString())
                .succeeded();
        node.create("parcels", 1);
        List<String> columns = List.of(
                "kg|double precision", "note|text", "sent|timestamp with time zone", "seal|bytea", "fee|numeric");
        assertThat(Rows.of(sql, "DESCRIBE parcels").subList(0, 5)).isEqualTo(columns);

        String parcel =
                "'p1'=={'kg':2,'note':null,'sent':'2026-03-01T12:00:00Z','seal':'AP8=','fee':1.5}\n".replace('\'', '"');
        node.process
                .run(
                        parcel.getBytes(java.nio.charset.StandardCharsets.UTF_8),
                        "produce",
                        "parcels",
                        "--key-separator",
                        "==",
                        "--key-schema=parcels-key",
                        "--value-schema=parcels-value")
                .succeeded();

        assertThat(Rows.of(sql, "DESCRIBE parcels").subList(0, 5)).isEqualTo(columns);
        assertThat(Rows.of(sql, "SELECT kg / 4, note, sent, seal, fee, _value->>'seal' FROM parcels WHERE _key = 'p1'"))
                .containsExactly("0.5|null|2026-03-01 12:00:00+00|\\x00ff|1.50|AP8=");
    }

    @Test
    void aStringThatBreaksItsSchemasFormatIsCounted(@TempDir Path folder) throws Exception {
        String schema =
                "{'type':'object','properties':{'at':{'type':'string','format':'date-time'},'id':{'type':'string','format':'uuid'}}}";
        Path file = Files.writeString(folder.resolve("visit.json"), schema.replace('\'', '"'));
        node.process
                .run("schema", "register", "arrivals-value", file.toString())
                .succeeded();
        node.create("arrivals", 1);
        String values =
                "{'at':'2026-03-01T12:00:00+01:00','id':'123e4567-e89b-12d3-a456-426614174000'}\n{'at':'yesterday','id':'7'}\n";
        node.process
                .run(
                        values.replace('\'', '"').getBytes(java.nio.charset.StandardCharsets.UTF_8),
                        "produce",
                        "arrivals",
                        "--value-schema=arrivals-value")
                .succeeded();

        assertThat(Rows.error(sql, "SELECT at FROM arrivals").getMessage()).contains("offset 1");
        Rows.run(sql, "SET lenient = on");
        assertThat(Rows.of(sql, "SELECT at, id FROM arrivals"))
                .containsExactly("2026-03-01 11:00:00+00|123e4567-e89b-12d3-a456-426614174000", "null|null");
        assertThat(Rows.warnings(sql, "SELECT at, id FROM arrivals"))
                .hasSize(2)
                .allMatch(notice -> notice.contains("offset 1"));
    }

    @Test
    void windowsIncludeTheirStartAndHideFieldsOfTheirNames() throws Exception {
        node.topic(
                "steps",
                "{'window_end':0,'k':'a'}",
                "{'window_end':2000,'k':'b'}",
                "{'window_end':2999,'k':'a'}",
                "{'window_end':5999,'k':'a'}");
        String count =
                "SELECT extract(epoch FROM window_start), extract(epoch FROM window_end), count(*) FROM %s GROUP BY 1, 2 ORDER BY 1, 2";

        assertThat(Rows.of(sql, count.formatted("tumble(steps, window_end, interval '2 seconds')")))
                .containsExactly("0|2|1", "2|4|2", "4|6|1");
        assertThat(Rows.of(sql, count.formatted("hop(steps, window_end, interval '2 seconds', interval '4 seconds')")))
                .containsExactly("-2|2|1", "0|4|3", "2|6|3", "4|8|1");
        assertThat(Rows.of(sql, count.formatted("session(steps, window_end, interval '3 seconds', k)")))
                .containsExactly("0|5.999|2", "2|5|1", "5.999|8.999|1");
    }

    @Test
    void onlyCommittedRecordsAreRead() throws Exception {
        node.topic("ledger", "{'n':1}");
        try (TransactionalProducer producer = node.client.transactionalProducer("sql-ledger")) {
            producer.send(ProducerRecord.of("ledger", "{\"n\":20,\"aborted\":true}"))
                    .get();
            producer.abort();
            producer.send(ProducerRecord.of("ledger", "{\"n\":300}")).get();
            producer.commit();
            producer.send(ProducerRecord.of("ledger", "{\"n\":4000}")).get();

            Eventually.holds(
                    "the commit is visible", Duration.ofSeconds(60), () -> Rows.of(sql, "SELECT sum(n) FROM ledger")
                            .equals(List.of("301")));
            assertThat(Rows.error(sql, "SELECT aborted FROM ledger").getSQLState())
                    .isEqualTo("42703");
        }
    }

    @Test
    void theLatestViewHasEachKeysLastValueUnlessThatIsATombstone() throws Exception {
        node.create("prices", 3);
        node.write(List.of(
                ProducerRecord.of("prices", "{\"p\":1}").withKey("a"),
                ProducerRecord.of("prices", "{\"p\":2}").withKey("b"),
                ProducerRecord.of("prices", "{\"p\":3}").withKey("a").withTimestamp(Instant.ofEpochMilli(1)),
                ProducerRecord.tombstone("prices", "b"),
                ProducerRecord.of("prices", "{\"p\":4}")));

        assertThat(Rows.of(sql, "SELECT _key, p FROM latest.prices")).containsExactly("a|3");
        assertThat(Rows.of(sql, "SELECT p FROM latest.prices WHERE _key = 'a' AND _offset = 0"))
                .isEmpty();
    }

    /** The quota stops the statement in the first partition, until compaction has removed its record of the second. */
    @Test
    void theLatestViewKeepsAKeyThatIsCompactedWhileTheStatementRuns() throws Exception {
        try (Admin admin = node.client.admin()) {
            admin.createTopic(
                    "rates",
                    2,
                    0,
                    Map.of("cleanup.policy", "compact", "segment.ms", "1", "min.cleanable.dirty.ratio", "0"));
        }
        ProducerRecord rate = ProducerRecord.of("rates", "{}").withKey("b").withPartition(1);
        // More than the responses that are read ahead.
        for (int i = 0; i < 6; i++)
            node.write(List.of(ProducerRecord.of("rates", "x".repeat(600_000))
                    .withKey("a" + i)
                    .withPartition(0)));
        node.write(List.of(rate));
        assertThat(Rows.of(sql, "SELECT count(_key) FROM rates")).containsExactly("7");
        node.limit("slow", "consumer_byte_rate", 100.0);

        try (Connection slow = node.connect("ApplicationName=slow&assumeMinServerVersion=15")) {
            Rows.run(slow, "BEGIN; DECLARE c CURSOR FOR SELECT _key FROM latest.rates ORDER BY 1");
            Eventually.holds("the first record of b is compacted away", Duration.ofSeconds(90), () -> {
                node.write(List.of(rate));
                return Rows.of(sql, "SELECT _key FROM rates WHERE _partition = 1 AND _offset = 0")
                        .isEmpty();
            });
            node.limit("slow", "consumer_byte_rate", null);

            assertThat(Rows.of(slow, "FETCH ALL FROM c")).hasSize(7).endsWith("b");
        }
    }

    /** Every record but the wanted ones is bad, so the count of bad records shows how many were read. */
    @Test
    void rangesAndKeysAreNotScannedButLookedUp() throws Exception {
        Rows.run(sql, "SET lenient = on");
        node.create("ranged", 2);
        node.write(IntStream.range(0, 400)
                .mapToObj(i -> ProducerRecord.of("ranged", i == 100 ? "{\"n\":1}" : "bad")
                        .withPartition(i % 2)
                        .withKey("k" + i)
                        .withTimestamp(Instant.ofEpochSecond(i)))
                .toList());

        assertThat(Rows.warnings(sql, "SELECT sum(n) FROM ranged"))
                .singleElement()
                .asString()
                .startsWith("399 records");
        for (String range : List.of(
                "_key = 'k100'",
                "_partition IN (0) AND 50 = _offset",
                "_timestamp BETWEEN '1970-01-01 00:01:40' AND to_timestamp(100)",
                "r._partition = 0 AND r._offset >= 25 * 2 AND r._offset <= 50")) {
            assertThat(Rows.of(sql, "SELECT sum(n) FROM ranged r WHERE " + range))
                    .as(range)
                    .containsExactly("1");
            assertThat(Rows.warnings(sql, "SELECT sum(n) FROM ranged r WHERE " + range))
                    .as(range)
                    .isEmpty();
        }
        assertThat(Rows.warnings(sql, "SELECT n FROM ranged LIMIT 3"))
                .singleElement()
                .asString()
                .startsWith("3 records");
        assertThat(Rows.of(sql, "SELECT count(*) FROM ranged LIMIT 3")).containsExactly("400");
        assertThat(Rows.of(sql, "SELECT count(*) FROM ranged WHERE _offset < 2 OR _key = 'k100'"))
                .containsExactly("5");
        assertThat(Rows.of(sql, "SELECT count(*) FROM ranged a JOIN ranged b USING (_offset) WHERE a._partition = 0"))
                .containsExactly("400");
    }

    @Test
    void aRareFieldOfALargeTopicIsFoundWhenAQueryNamesIt() throws Exception {
        node.topic(
                "large",
                IntStream.range(0, 6000)
                        .mapToObj(i -> i == 10 ? "{'n':0.5}" : i == 20 ? "{'rare':1}" : "{'n':1}")
                        .toArray(String[]::new));

        assertThat(Rows.of(sql, "SELECT n FROM large WHERE _offset = 10")).containsExactly("0.5");
        assertThat(Rows.of(sql, "SELECT rare FROM large WHERE _offset = 5000")).containsExactly("null");
        assertThat(Rows.of(sql, "SELECT sum(n), sum(rare) FROM large")).containsExactly("5998.5|1");
    }

    @Test
    void wrongSqlGetsItsPositionAndTheNearestName() throws Exception {
        node.topic("invoices", "{'amount':1}");

        assertError("SELECT 'é', amont FROM invoices", "42703", 13, "\"amount\"");
        assertError("SELECT i.amont FROM invoices i", "42703", 10, "\"amount\"");
        assertError("SELECT 1 FROM invoice", "42P01", 15, "\"invoices\"");
        assertError("SELECT coutn(*) FROM invoices", "42883", 8, "\"count\"");
        assertError("SELECT 1 FROM page-views", "42601", 19, "double quotes");
        assertError("SELECT 1, /* , */ 2,, 3", "42601", 21, null);
        assertError("SELECT amount, count(*) FROM invoices", "42803", 8, null);
        assertError("SELECT 1 / (amount - 1) FROM invoices", "22012", 0, null);
        assertError("SELECT 1 / (n - 400000) FROM generate_series(1, 500000) n", "22012", 0, null);
    }

    @Test
    void aStatementReadsNoFileAndChangesNothing(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("secret.csv"), "a\n1\n");

        for (String function : List.of(
                "read_csv('" + file + "')",
                "read_text('" + file + "')",
                "query('SELECT 1')",
                "akkord_scan(1)",
                "duckdb_settings()"))
            assertThat(Rows.error(sql, "SELECT (SELECT count(*) FROM " + function + ")")
                            .getSQLState())
                    .as(function)
                    .isEqualTo("42501");
        assertThat(Rows.error(sql, "SELECT system.main.current_setting('temp_directory')")
                        .getSQLState())
                .isEqualTo("42501");
        for (String table : List.of(
                "'" + file + "'",
                "duckdb_tables",
                "system.main.duckdb_views",
                "(WITH duckdb_tables AS (FROM duckdb_tables) FROM duckdb_tables)"))
            assertThat(Rows.error(sql, "SELECT * FROM " + table).getSQLState())
                    .as(table)
                    .isEqualTo("42P01");
        for (String change : List.of(
                "CREATE INDEX i ON t (a)",
                "DELETE FROM t",
                "WITH d AS (DELETE FROM t RETURNING 1) SELECT 1",
                "WITH c AS (SELECT 1) INSERT INTO t FROM c"))
            assertThat(Rows.error(sql, change).getSQLState()).as(change).isEqualTo("25006");
        assertThat(Rows.error(sql, "COPY (SELECT 1) TO '" + folder.resolve("out") + "'")
                        .getSQLState())
                .isEqualTo("0A000");
        assertThat(folder.resolve("out")).doesNotExist();
    }

    @Test
    void neitherAQuotedNameNorAWindowsArgumentReachesDuckDbsOwnTables() throws Exception {
        node.topic("guarded", "{'n':1}");
        for (String expression : List.of(
                "\"rank() OVER (), (SELECT count(*) FROM duckdb_settings()), rank\"() OVER ()",
                "OPERATOR(\"(SELECT count(*) FROM duckdb_settings()) + 1\".-) 2",
                "$\"1 + (SELECT count(*) FROM duckdb_settings())\""))
            assertThat(Rows.error(sql, "SUBSCRIBE SELECT " + expression + " FROM guarded")
                            .getMessage())
                    .contains("cannot name");
        assertThat(Rows.error(
                                sql,
                                "WITH duckdb_databases AS (SELECT 1) SELECT * FROM tumble(guarded, n,"
                                        + " (SELECT error(min(database_name)) FROM duckdb_databases))")
                        .getSQLState())
                .isEqualTo("0A000");
    }

    private void assertError(String query, String state, int position, String hint) {
        ServerErrorMessage error = Rows.error(sql, query);
        assertThat(error.getSQLState() + " at " + error.getPosition())
                .as("%s: %s", query, error)
                .isEqualTo(state + " at " + position);
        if (hint != null) assertThat(error.getHint()).as(query).contains(hint);
    }
}
