package akkord.system.sql;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.client.ProducerRecord;
import akkord.system.Akkord;
import akkord.system.Eventually;
import akkord.system.kafka.CondaForge;
import akkord.system.kafka.Debian;
import akkord.system.kafka.Ran;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.postgresql.PGConnection;

/** The SQL port with pgjdbc, psql and psycopg. */
@ExtendWith(SqlNode.Shared.class)
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock("sql node")
class PostgresProtocolTest {

    private final SqlNode node;

    PostgresProtocolTest(SqlNode node) {
        this.node = node;
    }

    /** pgjdbc changes to a named statement and binary results with the fifth execution. */
    @Test
    void parametersComeBackUnchangedAsTextAndInBinary() throws SQLException {
        List<Object> values = List.of(
                true,
                -7,
                Long.MIN_VALUE,
                1.5f,
                -1e-300,
                new BigDecimal("-12345678.0001"),
                "it's $1 é -- \\",
                UUID.randomUUID(),
                LocalDate.parse("1999-12-31"),
                OffsetDateTime.parse("2026-03-01T12:00:00.000001Z"));
        try (Connection sql = node.connect("");
                PreparedStatement query =
                        sql.prepareStatement("SELECT ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, 3 = ANY(?), ?::int")) {
            for (int run = 0; run < 7; run++) {
                for (int i = 0; i < values.size(); i++) query.setObject(i + 1, values.get(i));
                query.setBytes(11, new byte[] {0, -1, '\\'});
                query.setArray(12, sql.createArrayOf("text", new String[] {"a,\"b", null, "NULL"}));
                query.setObject(13, new long[] {1, 3});
                query.setNull(14, java.sql.Types.INTEGER);
                ResultSet row = query.executeQuery();
                row.next();
                for (int i = 0; i < values.size(); i++)
                    assertThat((Object) row.getObject(i + 1, values.get(i).getClass()))
                            .isEqualTo(values.get(i));
                assertThat(row.getBytes(11)).containsExactly(0, -1, '\\');
                assertThat((String[]) row.getArray(12).getArray()).containsExactly("a,\"b", null, "NULL");
                assertThat(row.getBoolean(13)).isTrue();
                assertThat(row.getObject(14)).isNull();
            }
        }
    }

    @Test
    void aPreparedStatementIsDescribedAndSurvivesAWiderColumn() throws Exception {
        node.topic("prepared", "{'n':1}");
        try (Connection sql = node.connect("prepareThreshold=1");
                PreparedStatement query =
                        sql.prepareStatement("SELECT max(n) AS most FROM prepared WHERE _offset >= ?")) {
            assertThat(query.getParameterMetaData().getParameterTypeName(1)).isEqualTo("int8");
            assertThat(query.getMetaData().getColumnLabel(1)).isEqualTo("most");
            query.setLong(1, 0);
            for (int run = 0; run < 3; run++)
                assertThat(Rows.of(query.executeQuery())).containsExactly("1");

            node.write(List.of(ProducerRecord.of("prepared", "{\"n\":1.5}")));

            assertThat(Rows.of(query.executeQuery())).containsExactly("1.5");
        }
    }

    @Test
    void twoPortalsAreReadInTurnsAndEndWithTheirTransaction() throws SQLException {
        try (Connection sql = node.connect("defaultRowFetchSize=1000")) {
            sql.setAutoCommit(false);
            sql.setReadOnly(true);
            ResultSet endless = sql.createStatement().executeQuery("SELECT n FROM generate_series(1, 1000000000000) n");
            ResultSet other = sql.createStatement().executeQuery("SELECT -n FROM generate_series(1, 20000) n");
            long rows = 0;
            while (other.next()) {
                endless.next();
                if (endless.getLong(1) != ++rows || other.getLong(1) != -rows) throw new AssertionError("row " + rows);
            }
            assertThat(rows).isEqualTo(20_000);

            assertThat(Rows.error(sql, "SELECT nothing").getSQLState()).isEqualTo("42703");
            assertThat(Rows.error(sql, "SELECT 1").getSQLState()).isEqualTo("25P02");
            sql.rollback();
            assertThat(Rows.of(sql, "SHOW transaction isolation level")).containsExactly("read committed");
            assertThat(sql.isValid(60)).isTrue();
        }
    }

    @Test
    void aStatementIsCancelledOrTimesOutAndTheConnectionGoesOn() throws Exception {
        String endless = "SELECT sum(n % 7) FROM generate_series(1, 1000000000000) n";
        try (Connection sql = node.connect("");
                Statement statement = sql.createStatement()) {
            CompletableFuture<String> state = CompletableFuture.supplyAsync(
                    () -> Rows.error(sql, endless).getMessage(), task -> new Thread(task).start());
            Eventually.holds("the statement is cancelled", Duration.ofSeconds(60), () -> {
                sql.unwrap(PGConnection.class).cancelQuery();
                return state.isDone();
            });
            assertThat(state.get()).contains("user request");
        }
        try (Connection sql = node.connect("options=-c%20statement_timeout=300ms")) {
            assertThat(Rows.error(sql, endless).getSQLState()).isEqualTo("57014");
            Rows.run(sql, "SET statement_timeout = 0");
            assertThat(Rows.of(sql, "SELECT 1")).containsExactly("1");
        }
    }

    @Test
    void jdbcsMetadataListsTopicsAndColumns() throws Exception {
        node.topic("meta_data", "{'id':1,'name':'x'}");
        try (Connection sql = node.connect("")) {
            DatabaseMetaData meta = sql.getMetaData();
            assertThat(Rows.of(
                            meta.getTables(null, null, "meta%", new String[] {"TABLE", "VIEW"}),
                            "TABLE_SCHEM",
                            "TABLE_NAME",
                            "TABLE_TYPE"))
                    .containsExactly("public|meta_data|TABLE", "latest|meta_data|VIEW");
            assertThat(Rows.of(
                            meta.getColumns(null, "public", "meta_data", "%"),
                            "COLUMN_NAME",
                            "TYPE_NAME",
                            "ORDINAL_POSITION"))
                    .startsWith("id|int8|1", "name|text|2", "_partition|int4|3")
                    .endsWith("_headers|json|8");
            assertThat(Rows.of(meta.getSchemas(), "TABLE_SCHEM")).contains("public", "latest");
            assertThat(Rows.of(meta.getCatalogs())).containsExactly("akkord");
            assertThat(Rows.of(meta.getTypeInfo(), "TYPE_NAME")).contains("int8", "timestamptz");
            assertThat(Rows.of(meta.getPrimaryKeys(null, "public", "meta_data")))
                    .isEmpty();
            assertThat(Rows.of(meta.getImportedKeys(null, "public", "meta_data")))
                    .isEmpty();
            assertThat(Rows.of(meta.getIndexInfo(null, "public", "meta_data", false, true)))
                    .isEmpty();
            assertThat(meta.getSQLKeywords()).isNotNull();
            assertThat(meta.getMaxColumnNameLength()).isPositive();
            assertThat(sql.getSchema()).isEqualTo("public");
        }
    }

    @Test
    void settingsFollowTheirTransactionAndCopyWritesCsv() throws Exception {
        try (Connection sql = node.connect("preferQueryMode=simple")) {
            Rows.run(sql, "SET TIME ZONE 'Asia/Kolkata'");
            Rows.run(sql, "BEGIN; SET TimeZone = 'UTC'; ROLLBACK");
            StringWriter csv = new StringWriter();
            sql.unwrap(PGConnection.class)
                    .getCopyAPI()
                    .copyOut(
                            "COPY (SELECT to_timestamp(0) AS t, 'a,\"b' AS s, '' AS e, NULL AS n) TO STDOUT WITH (FORMAT csv, HEADER)",
                            csv);

            assertThat(csv).hasToString("t,s,e,n\n1970-01-01 05:30:00+05:30,\"a,\"\"b\",\"\",\n");
            assertThat(Rows.error(sql, "SET DateStyle = German").getSQLState()).isEqualTo("22023");
            assertThat(Rows.error(sql, "BEGIN ISOLATION LEVEL SERIALIZABLE").getSQLState())
                    .isEqualTo("0A000");
        }
    }

    @Test
    void anotherProtocolAndAnOversizedMessageAreRefused() throws Exception {
        assertThat(answerTo("GET / HTTP/1.1\r\n\r\n".getBytes(UTF_8))).contains("08P01", "PostgreSQL's protocol");
        byte[] user = "user\0a\0\0".getBytes(UTF_8);
        ByteBuffer login = ByteBuffer.allocate(13 + user.length)
                .putInt(8 + user.length)
                .putInt(3 << 16)
                .put(user);
        assertThat(answerTo(login.put((byte) 'Q').putInt(Integer.MAX_VALUE).array()))
                .contains("54000", "akkord.postgres.message-size-max");
    }

    @Test
    @Tag("faults")
    void psqlListsAndDescribesTopicsAndReadsCursors() throws Exception {
        Debian.needs("postgresql-client", "/usr/bin/psql");
        node.topic("by_psql", "{'n':1}", "{'n':2}", "{'n':3}");
        String script = """
                \\dt by_*
                \\d by_psql
                \\d+ latest.by_psql
                \\l
                \\dn
                \\set FETCH_COUNT 2
                SELECT 10 * n FROM by_psql;
                \\copy (SELECT n, 'a b' FROM by_psql LIMIT 1) TO STDOUT
                """;

        Ran psql = Ran.of(node.libpq("/usr/bin/psql", "-XAt", "-v", "ON_ERROR_STOP=1"), script.getBytes(UTF_8), 5)
                .succeeded();

        assertThat(psql.out())
                .contains("public|by_psql|table|", "n|bigint|||\n", "_headers|json|||", "akkord|akkord|UTF8")
                .endsWith("10\n20\n30\n1\ta b\n");
        assertThat(Ran.of(node.libpq("/usr/bin/psql", "-X", "-c", "SELECT 'é'; SELECT m FROM by_psql"))
                        .failed()
                        .err())
                .containsPattern("SELECT m FROM by_psql\n {27}\\^");
    }

    @Test
    @Tag("faults")
    void psycopgPassesItsScript() throws Exception {
        Path python = CondaForge.installed("psycopg", "psycopg=3.3.3").resolve("python");
        node.topic("by_psycopg", "{'n':1,'doc':{'a':[1]}}", "{'n':2}", "{'n':3}");

        Ran.of(node.libpq(
                        python.toString(),
                        "-B",
                        Akkord.home()
                                .resolve("src/test/clients/sql/with_psycopg.py")
                                .toString()))
                .succeeded();
    }

    @Test
    @Tag("faults")
    void sqlAlchemyReflectsAndQueriesATopic() throws Exception {
        Path python = CondaForge.installed("sqlalchemy", "sqlalchemy=2.1.4", "psycopg=3.3.3")
                .resolve("python");
        node.topic("by_alchemy", "{'n':1,'doc':{'a':7}}", "{'n':2}", "{'n':3}");

        Ran.of(node.libpq(
                        python.toString(),
                        "-B",
                        Akkord.home()
                                .resolve("src/test/clients/sql/with_sqlalchemy.py")
                                .toString()))
                .succeeded();
    }

    private String answerTo(byte[] request) throws Exception {
        try (Socket socket = new Socket("127.0.0.1", node.port)) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write(request);
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }
}
