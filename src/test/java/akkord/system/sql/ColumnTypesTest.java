package akkord.system.sql;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.client.ProducerRecord;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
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

/** A column has one type, and a value keeps its meaning. */
@ExtendWith(SqlNode.Shared.class)
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock("sql node")
class ColumnTypesTest {
    private final SqlNode node;
    private final Connection sql;

    @TempDir
    Path folder;

    ColumnTypesTest(SqlNode node) throws SQLException {
        this.node = node;
        sql = node.connect("");
    }

    @AfterEach
    void disconnect() throws SQLException {
        sql.close();
    }

    @Test
    void aRecordsResultDoesNotDependOnOtherRecords() throws Exception {
        node.topic("halves", "{'price':5,'v':'n/a'}", "{'v':9}", "{'v':100}");
        String first =
                "SELECT price / 2, p / 2, price::text, 'x' || price, price::bigint / 2 FROM (SELECT *, price + 0 AS p FROM halves) WHERE _offset = 0";
        assertThat(Rows.of(sql, first)).containsExactly("2.5|2.5|5|x5|2");
        node.write(Collections.nCopies(10, ProducerRecord.of("halves", "{\"price\":7.5,\"v\":\"broken\"}")));
        assertThat(Rows.of(sql, first)).containsExactly("2.5|2.5|5|x5|2");
        Rows.run(sql, "SET lenient = on");
        assertThat(Rows.of(sql, "SELECT max(v) FROM halves")).containsExactly("100");
    }

    @Test
    void declaredColumnsHaveTheirTypesUntilTheyAreDropped() throws Exception {
        node.topic("typed", "{'n':5,'unitPrice':1.5,'at':'2026-03-01','other':1}");
        Rows.run(sql, "CREATE TABLE typed (n bigint, unitPrice numeric(9,2), at date)");
        assertThat(Rows.of(sql, "SELECT n / 2, unitPrice, at + 1 FROM typed")).containsExactly("2|1.50|2026-03-02");
        assertThat(Rows.error(sql, "CREATE TABLE typed (n text)").getSQLState()).isEqualTo("42710");
        assertThat(Rows.error(sql, "CREATE OR REPLACE TABLE typed (n money)").getSQLState())
                .isEqualTo("42704");
        Rows.run(sql, "DROP TABLE typed");
        assertThat(Rows.of(sql, "SELECT other FROM typed")).containsExactly("1");
    }

    @Test
    void viewsAreCreatedReplacedAndDroppedWithoutHarmToRecords() throws Exception {
        node.topic("viewed", "{'n':5}");
        Rows.run(
                sql,
                "CREATE VIEW doubled (twice) AS SELECT 2 * n FROM viewed; CREATE VIEW above AS SELECT * FROM doubled");
        assertThat(Rows.of(sql, "SELECT twice FROM above")).containsExactly("10");
        Rows.run(sql, "CREATE OR REPLACE VIEW doubled AS SELECT -n AS twice FROM viewed");
        assertThat(Rows.of(sql, "SELECT twice FROM above")).containsExactly("-5");

        assertThat(Rows.error(sql, "CREATE VIEW v AS SELECT m FROM viewed").getPosition())
                .isEqualTo(25);
        Map.of(
                        "CREATE VIEW above AS SELECT 1",
                        "42710",
                        "CREATE OR REPLACE VIEW doubled AS SELECT * FROM above",
                        "42P17",
                        "CREATE OR REPLACE VIEW viewed AS SELECT 1",
                        "42809",
                        "DROP VIEW viewed",
                        "42809",
                        "DROP TABLE above",
                        "42809")
                .forEach((statement, state) -> assertThat(
                                Rows.error(sql, statement).getSQLState())
                        .as(statement)
                        .isEqualTo(state));

        node.write(List.of(ProducerRecord.of("above", "{}")));
        Rows.run(sql, "DROP VIEW above; DROP VIEW doubled; DROP VIEW IF EXISTS doubled");
        assertThat(Rows.of(sql, "SHOW TABLES")).doesNotContain("doubled");
        assertThat(Rows.of(sql, "SELECT _value FROM above")).containsExactly("{}");
    }

    @Test
    void olderRecordsGetTheNamesAndDefaultsOfTheLatestSchema() throws Exception {
        String avro = "{'type':'record','name':'Payment','fields':[%s]}";
        produce("payments", "1.avsc", avro.formatted("{'name':'amount','type':'int'}"), "{'amount':10}");
        assertThat(Rows.of(sql, "SELECT amount FROM payments")).containsExactly("10");
        produce(
                "payments",
                "2.avsc",
                avro.formatted(
                        "{'name':'total','aliases':['amount'],'type':'long'},{'name':'currency','type':'string','default':'EUR'}"),
                "{'total':20,'currency':'CHF'}");
        assertThat(Rows.of(sql, "SELECT total, currency FROM payments")).containsExactly("10|EUR", "20|CHF");
        assertThat(Rows.error(sql, "SELECT sum(amount) FROM payments").getMessage())
                .contains("renamed");
        Rows.run(sql, "SET lenient = on");
        assertThat(Rows.of(sql, "SELECT coalesce(total, amount) FROM payments")).containsExactly("10", "20");
        assertThat(Rows.warnings(sql, "SELECT amount FROM payments"))
                .singleElement()
                .asString()
                .contains("renamed");

        String proto = "syntax = 'proto3'; message Refund { %s }";
        produce("refunds", "1.proto", proto.formatted("int32 amount = 1;"), "{'amount':10}");
        produce("refunds", "2.proto", proto.formatted("int32 total = 1; int32 fee = 2;"), "{'total':20,'fee':1}");
        assertThat(Rows.of(sql, "SELECT total, fee FROM refunds")).containsExactly("10|0", "20|1");
    }

    @Test
    void aTopicThatChecksPlainJsonKeepsItsSchemasTypes() throws Exception {
        register(
                "readings",
                "r.json",
                "{'type':'object','properties':{'day':{'type':'string','format':'date'},'level':{'type':'number'}}}");
        try (var admin = node.client.admin()) {
            admin.createTopic("readings", 1, 0, Map.of("akkord.value.schema.validation", "json"));
        }
        node.write(List.of(ProducerRecord.of("readings", "{\"day\":\"2026-03-01\",\"level\":1}")));
        assertThat(Rows.of(sql, "DESCRIBE readings")).contains("day|date", "level|double precision");
        assertThat(Rows.of(sql, "SELECT day + 1 FROM readings")).containsExactly("2026-03-02");
    }

    @Test
    void aDecimalIsRoundedOnlyInALenientSession() throws Exception {
        String digits = "1.123456789012345678";
        node.topic("balances", "{'b':N,'after':{'balance':N,'all':[N,'x']}}".replace("N", digits));
        assertThat(
                        Rows.of(
                                sql,
                                "SELECT b, after->>'balance', after->'all'->>0, (after->>'balance')::numeric(38,18) FROM balances"))
                .containsExactly(String.join("|", Collections.nCopies(4, digits)));
        assertThat(Rows.of(sql, "SELECT e, e.value FROM balances, json_array_elements_text(after->'all') e ORDER BY 1"))
                .containsExactly(digits + "|" + digits, "x|x");
        assertThat(Rows.of(sql, "SELECT e.value FROM balances, json_each(after) e WHERE key = 'balance'"))
                .containsExactly(digits);
        assertThat(Rows.error(sql, "SELECT (after->>'balance')::numeric FROM balances")
                        .getMessage())
                .contains("name a scale");
        Rows.run(sql, "SET lenient = on");
        assertThat(Rows.warnings(sql, "SELECT (after->>'balance')::numeric FROM balances"))
                .singleElement()
                .asString()
                .contains("rounded");
        node.write(List.of(ProducerRecord.of("balances", "{\"b\":1e300}")));
        assertThat(Rows.warnings(sql, "SELECT b FROM balances"))
                .singleElement()
                .asString()
                .contains("rounded");
    }

    @Test
    void aQuotedNameFindsItsFieldAndSecondsAreNoValidTime() throws Exception {
        node.topic("cased", "{'ID':1,'id':2,'t':1767225600}");
        assertThat(Rows.of(sql, "SELECT \"ID\", \"id\", id, c.\"id\" FROM (SELECT * FROM cased) c WHERE \"id\" = 2"))
                .containsExactly("1|2|2|2");
        assertThat(Rows.error(sql, "SELECT count(*) FROM tumble(cased, t, interval '1 hour')")
                        .getMessage())
                .contains("to_timestamp");
    }

    @Test
    void aTextWithAFractionIsNoInteger() throws Exception {
        assertThat(Rows.error(sql, "SELECT '1.5'::int").getSQLState()).isEqualTo("22P02");
        assertThat(Rows.of(sql, "SELECT n::int, '2'::int, 1.5::int FROM (SELECT NULL AS n)"))
                .containsExactly("null|2|2");
    }

    @Test
    void severalKeysAreLookedUp() throws Exception {
        node.create("keyed", 2);
        node.write(IntStream.range(0, 9)
                .mapToObj(i ->
                        ProducerRecord.of("keyed", i < 3 ? "{\"n\":1}" : "bad").withKey("k" + i))
                .toList());
        String query = "SELECT sum(n) FROM keyed WHERE _key IN ('k0', 'k1', 'k2', 'k1')";
        assertThat(Rows.of(sql, query)).containsExactly("3");
        assertThat(Rows.warnings(sql, query)).isEmpty();
    }

    @Test
    void theCommandReadsFilesOfWindowsAndWritesNoFormulas() throws Exception {
        for (String charset : List.of("UTF-8", "UTF-16")) {
            Path file = Files.write(
                    folder.resolve("q.sql"), "SELECT ascii('ü') AS u, '=1+1' AS f, -1 AS n\r\n".getBytes(charset));
            assertThat(node.process
                            .run("sql", "--file=" + file, "--output=spreadsheet")
                            .succeeded()
                            .out())
                    .isEqualTo("u,f,n\n252,'=1+1,-1\n");
        }
        assertThat(node.process
                        .run("sql", "SELECT '=1' AS f", "--output=raw_csv")
                        .succeeded()
                        .out())
                .isEqualTo("f\n=1\n");
    }

    private void register(String topic, String file, String schema) throws Exception {
        node.process
                .run(
                        "schema",
                        "register",
                        topic + "-value",
                        Files.writeString(
                                        folder.resolve(file),
                                        schema.replace('\'', '"'),
                                        java.nio.charset.StandardCharsets.UTF_16)
                                .toString())
                .succeeded();
    }

    private void produce(String topic, String file, String schema, String value) throws Exception {
        if (file.startsWith("1")) node.create(topic, 1);
        register(topic, file, schema);
        node.process
                .run(
                        (value.replace('\'', '"') + "\n").getBytes(UTF_8),
                        "produce",
                        topic,
                        "--value-schema=" + topic + "-value")
                .succeeded();
    }
}
