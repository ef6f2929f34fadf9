package akkord.system.sql;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.client.ProducerRecord;
import akkord.system.Akkord;
import akkord.system.kafka.CondaForge;
import akkord.system.kafka.Debian;
import akkord.system.kafka.Ran;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Drivers and pools with their default settings, and what they need of a session. */
@ExtendWith(SqlNode.Shared.class)
@ResourceLock("sql node")
class PostgresDriversTest {

    private static final String[] THREE_ROWS = {"{'n':1,'name':'a'}", "{'n':2,'name':'b'}", "{'n':3,'name':'c'}"};

    private final SqlNode node;

    PostgresDriversTest(SqlNode node) {
        this.node = node;
    }

    @Test
    @Tag("faults")
    void asyncpgPassesItsScript() throws Exception {
        Path python = CondaForge.installed("asyncpg", "asyncpg=0.31.0").resolve("python");
        node.topic("by_asyncpg", THREE_ROWS);

        Ran.of(node.libpq(python.toString(), "-B", client("with_asyncpg.py"))).succeeded();
    }

    @Test
    @Tag("faults")
    void pgxSendsArraysAndBatchesThroughItsPool() throws Exception {
        Debian.needs("golang-go", "/usr/bin/go");
        Debian.needs("golang-github-jackc-pgx-v4-dev", "/usr/share/gocode/src/github.com/jackc/pgx/v4");
        node.topic("by_pgx", THREE_ROWS);
        ProcessBuilder program = node.libpq("/usr/bin/go", "run", client("pgx/main.go"));
        // Builds from Debian's sources alone, and needs no C compiler.
        program.environment().putAll(Map.of("GO111MODULE", "off", "GOPATH", "/usr/share/gocode", "CGO_ENABLED", "0"));

        assertThat(Ran.of(program).succeeded().out()).isEqualTo("4 [b c] 2\n");
    }

    @Test
    @Tag("faults")
    void postgresFdwImportsATopicAndJoinsIt(@TempDir Path folder) throws Exception {
        node.topic("by_fdw", THREE_ROWS);
        try (Postgres postgres = new Postgres(folder);
                Connection sql = postgres.connect()) {
            Rows.run(sql, """
                    CREATE EXTENSION postgres_fdw;
                    CREATE SERVER akkord FOREIGN DATA WRAPPER postgres_fdw OPTIONS (host '127.0.0.1', port '%d');
                    CREATE USER MAPPING FOR oracle SERVER akkord;
                    IMPORT FOREIGN SCHEMA public LIMIT TO (by_fdw) FROM SERVER akkord INTO public;
                    CREATE TABLE wanted AS SELECT unnest(ARRAY[1, 3]) AS n""".formatted(node.port));

            assertThat(Rows.of(sql, "SELECT name FROM by_fdw JOIN wanted USING (n) ORDER BY n"))
                    .containsExactly("a", "c");
            assertThat(Rows.of(
                            sql, "SELECT (SELECT name FROM by_fdw WHERE by_fdw.n = wanted.n) FROM wanted ORDER BY n"))
                    .containsExactly("a", "c");
            assertThat(Rows.of(sql, "SELECT sum(n) FROM by_fdw WHERE name IN ('a', 'b') AND _timestamp > '2000-01-01'"))
                    .containsExactly("3");
        }
    }

    @Test
    void repeatableReadSeesNoLaterRecordUntilItEnds() throws Exception {
        node.topic("repeated", THREE_ROWS);
        String counts = "SELECT count(*), (SELECT max(n) FROM repeated) FROM repeated";
        try (Connection sql = node.connect("")) {
            sql.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
            assertThat(sql.getTransactionIsolation()).isEqualTo(Connection.TRANSACTION_REPEATABLE_READ);
            sql.setAutoCommit(false);
            assertThat(Rows.of(sql, counts)).containsExactly("3|3");

            node.write(List.of(ProducerRecord.of("repeated", "{\"n\":4}")));

            assertThat(Rows.of(sql, counts)).containsExactly("3|3");
            sql.commit();
            Rows.run(sql, "SET TRANSACTION ISOLATION LEVEL READ COMMITTED");
            assertThat(Rows.of(sql, counts)).containsExactly("4|4");
            node.write(List.of(ProducerRecord.of("repeated", "{\"n\":5}")));
            assertThat(Rows.of(sql, counts)).containsExactly("5|5");
        }
    }

    @Test
    void npgsqlsStatementsResetAPooledConnection() throws Exception {
        try (Connection sql = node.connect("preferQueryMode=simple")) {
            assertThat(Rows.of(sql, "SELECT pg_catalog.set_config('statement_timeout', '5min', false)"))
                    .containsExactly("5min");
            assertThat(Rows.of(sql, "SHOW statement_timeout")).containsExactly("5min");

            Rows.run(
                    sql,
                    "SET SESSION AUTHORIZATION DEFAULT;RESET ALL;CLOSE ALL;UNLISTEN *;SELECT pg_advisory_unlock_all();DISCARD SEQUENCES;DISCARD TEMP");

            assertThat(Rows.of(sql, "SHOW statement_timeout")).containsExactly("0");
            assertThat(Rows.error(sql, "SELECT 1, set_config('TimeZone', 'Asia/Tokyo', false)")
                            .getMessage())
                    .contains("use SET");
        }
    }

    /** Npgsql tells an array by the function that receives it, and takes parameters only of the types that it has found. */
    @Test
    void npgsqlFindsArraysAndTheTypesOfItsParameters() throws Exception {
        try (Connection sql = node.connect("")) {
            assertThat(Rows.of(sql, """
                    SELECT t.typname, CASE WHEN p.proname = 'array_recv' THEN 'a' ELSE t.typtype END, element.typname
                    FROM pg_type AS t LEFT JOIN pg_proc AS p ON p.oid = t.typreceive LEFT JOIN pg_range ON rngtypid = t.oid
                    LEFT JOIN pg_type AS element ON element.oid = CASE WHEN p.proname = 'array_recv' THEN t.typelem END"""))
                    .contains("_int8|a|int8", "_varchar|a|varchar", "int8|b|null", "bpchar|b|null", "oid|b|null");
        }
    }

    private static String client(String file) {
        return Akkord.home().resolve("src/test/clients/sql").resolve(file).toString();
    }
}
