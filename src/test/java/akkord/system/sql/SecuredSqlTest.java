package akkord.system.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.system.Eventually;
import akkord.system.Ports;
import akkord.system.RunningNode;
import akkord.system.kafka.Debian;
import akkord.system.kafka.Ran;
import akkord.system.security.SecuredSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/** A node with TLS, users, ACLs and small limits for SQL: what a user may read, and what a statement may take. */
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock("secured sql node")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("faults")
class SecuredSqlTest {

    private static final String PASSWORD = "secret-of-the-clerk";
    private static final Duration WITHIN = Duration.ofSeconds(90);
    private static final int PORT = Ports.free();

    /** Sorts more than fits into the memory. */
    private static final String SPILLING = "SELECT n, md5(n::text) FROM generate_series(1, 1000000000) n ORDER BY 2";

    private static final String ENDLESS =
            "SELECT levenshtein(repeat('a', 1000000 + n), repeat('b', 1000000)) FROM generate_series(1, 2) n";

    @TempDir
    static Path folder;

    private static SecuredSettings secured;
    private static RunningNode node;
    private static KafkaProducer<String, String> producer;

    @BeforeAll
    static void start() throws Exception {
        secured = new SecuredSettings(folder);
        String settings = secured.option(
                "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users=User:admin");
        Files.createDirectories(temporary().resolve("query-1"));
        node = RunningNode.start(
                folder.resolve("node"),
                settings,
                "--sql-port=" + PORT,
                SqlNode.SAME_PRIORITY,
                "-Dakkord.sql.memory-max=500MiB",
                "-Dakkord.sql.running-max=1",
                "-Dakkord.sql.cancel-within=500ms");
        assertThat(temporary()).as("what a power failure has left").doesNotExist();
        try (Admin admin = Admin.create(secured.admin(node.kafkaServer()))) {
            SecuredSettings.addUser(admin, "clerk", PASSWORD);
            admin.createTopics(List.of(new NewTopic("sales", 1, (short) 1), new NewTopic("salaries", 1, (short) 1)))
                    .all()
                    .get();
            admin.createAcls(List.of(clerkMay(AclOperation.READ, "sales"), clerkMay(AclOperation.DESCRIBE, "salaries")))
                    .all()
                    .get();
        }
        producer =
                new KafkaProducer<>(secured.admin(node.kafkaServer()), new StringSerializer(), new StringSerializer());
        producer.send(new ProducerRecord<>("sales", "{\"item\":\"tea\"}")).get();
        producer.send(new ProducerRecord<>("salaries", "{\"pay\":1}")).get();
    }

    @AfterAll
    static void stop() {
        if (producer != null) producer.close(Duration.ZERO);
        if (node != null) node.close();
    }

    @Test
    @Order(1)
    void aLoginNeedsTlsAndTheRightPasswordAndStartsNoProcess() throws SQLException {
        for (String login : List.of("user=clerk&password=wrong", "user=stranger&password=" + PASSWORD))
            assertThatThrownBy(() -> connect(login))
                    .isInstanceOfSatisfying(SQLException.class, refused -> assertThat(refused.getSQLState())
                            .isEqualTo("28P01"));
        assertThatThrownBy(() -> connect("user=clerk&password=" + PASSWORD + "&sslmode=disable"))
                .hasMessageContaining("requires TLS");

        clerk().close();

        assertThat(engines()).isEmpty();
    }

    @Test
    void aUserReadsOnlyTheTopicsThatItMayRead() throws SQLException {
        try (Connection sql = clerk()) {
            assertThat(Rows.of(sql, "SELECT current_user, item FROM sales")).containsExactly("clerk|tea");
            for (String table : List.of(
                    "salaries",
                    "latest.salaries",
                    "no_such_topic",
                    "tumble(salaries, _timestamp, '1 s')",
                    "sales WHERE EXISTS (FROM salaries)"))
                assertThat(Rows.error(sql, "SELECT count(*) FROM " + table).getSQLState())
                        .as(table)
                        .isEqualTo("42501");
            assertThat(Rows.of(sql, "SELECT DISTINCT table_name FROM information_schema.columns"))
                    .containsExactly("sales");
        }
    }

    @Test
    void aViewNeedsTheRightToReadItAndItsTopics() throws Exception {
        try (Connection sql = clerk();
                Admin admin = Admin.create(secured.admin(node.kafkaServer()))) {
            admin.createTopics(List.of(view("wages", "SELECT * FROM salaries"), view("goods", "SELECT * FROM sales")))
                    .all()
                    .get();
            admin.createAcls(List.of(clerkMay(AclOperation.READ, "wages")))
                    .all()
                    .get();

            for (String statement : List.of(
                    "SELECT * FROM wages",
                    "EXPLAIN SELECT * FROM wages",
                    "SUBSCRIBE SELECT * FROM wages",
                    "SELECT * FROM goods",
                    "CREATE OR REPLACE VIEW wages AS SELECT 1",
                    "CREATE OR REPLACE TABLE sales (item int)",
                    "DROP VIEW wages"))
                assertThat(Rows.error(sql, statement).getSQLState())
                        .as(statement)
                        .isEqualTo("42501");
            assertThat(Rows.of(sql, "SELECT column_name FROM information_schema.columns"))
                    .contains("item")
                    .doesNotContain("pay");
            assertThat(Rows.of(sql, "SELECT viewname FROM pg_views"))
                    .contains("wages")
                    .doesNotContain("goods");

            admin.deleteAcls(List.of(clerkMay(AclOperation.READ, "wages").toFilter()))
                    .all()
                    .get();
        }
    }

    private static NewTopic view(String name, String select) {
        return new NewTopic(name, 1, (short) 1).configs(Map.of("akkord.sql.view", select));
    }

    @Test
    void aLiveQueryHasTheRightsOfItsOwnerAndNoAclOpensItsDefinition() throws Exception {
        try (Connection sql = clerk();
                Admin admin = Admin.create(secured.admin(node.kafkaServer()))) {
            assertThat(Rows.error(sql, "CREATE LIVE QUERY leak INTO salaries AS SELECT item FROM sales")
                            .getSQLState())
                    .isEqualTo("42501");
            admin.createTopics(List.of(new NewTopic("report", 1, (short) 1)))
                    .all()
                    .get();
            admin.createAcls(List.of(
                            clerkMay(AclOperation.WRITE, "report"), clerkMay(AclOperation.ALL, "__live_queries")))
                    .all()
                    .get();
            assertThat(Rows.error(sql, "CREATE LIVE QUERY leak INTO report AS SELECT pay FROM salaries")
                            .getSQLState())
                    .isEqualTo("42501");
            Rows.run(sql, "CREATE LIVE QUERY report AS SELECT item FROM sales");
            assertThat(Rows.error(sql, "SELECT * FROM __live_queries").getSQLState())
                    .isEqualTo("42501");
            Eventually.holds("it has written", WITHIN, () -> Rows.of(sql, "SHOW LIVE QUERIES")
                    .equals(List.of("report|running|1|sales|report|0|1|0|0|null")));

            // Without any right to read, the clerk could not ask for the status.
            admin.createAcls(List.of(clerkMay(AclOperation.READ, "report")))
                    .all()
                    .get();
            admin.deleteAcls(List.of(clerkMay(AclOperation.READ, "sales").toFilter()))
                    .all()
                    .get();
            Eventually.holds("it has lost its right", WITHIN, () -> Rows.of(sql, "SHOW LIVE QUERIES")
                    .get(0)
                    .contains("not authorized"));

            admin.createAcls(List.of(clerkMay(AclOperation.READ, "sales")))
                    .all()
                    .get();
            admin.deleteAcls(List.of(clerkMay(AclOperation.READ, "report").toFilter()))
                    .all()
                    .get();
            Rows.run(sql, "DROP LIVE QUERY report");
        }
    }

    @Test
    void theSkippedRecordsOfAQueryAreOpenOnlyToTheReadersOfItsTopics() throws Exception {
        try (Connection sql = clerk();
                Admin admin = Admin.create(secured.admin(node.kafkaServer()))) {
            admin.createTopics(List.of(new NewTopic("tips", 1, (short) 1), new NewTopic("tip_list", 1, (short) 1)))
                    .all()
                    .get();
            SecuredSettings.addUser(admin, "guest", PASSWORD);
            List<AclBinding> rights = List.of(
                    clerkMay(AclOperation.READ, "tips"),
                    clerkMay(AclOperation.WRITE, "tip_list"),
                    guestMay(AclPermissionType.ALLOW, "*"),
                    guestMay(AclPermissionType.DENY, "tips"));
            admin.createAcls(rights).all().get();
            for (String value : List.of("{\"n\":1}", "{\"n\":\"secret\"}"))
                producer.send(new ProducerRecord<>("tips", value)).get();
            Rows.run(sql, "CREATE LIVE QUERY tip_list AS SELECT n FROM tips");
            Eventually.holds("it has skipped a record", WITHIN, () -> Rows.of(sql, "DESCRIBE LIVE QUERY tip_list")
                    .get(0)
                    .contains("|tip_list|0|1|0|1|"));
            String errors = Rows.of(sql.createStatement().executeQuery("DESCRIBE LIVE QUERY tip_list"), "errors_topic")
                    .get(0);

            assertThat(Rows.of(sql, "SELECT n FROM " + errors)).containsExactly("secret");
            try (Connection guest = connect("user=guest&password=" + PASSWORD)) {
                assertThat(Rows.of(guest, "SELECT count(*) FROM sales")).containsExactly("1");
                for (String statement : List.of(
                        "SELECT * FROM " + errors, "SUBSCRIBE SELECT * FROM " + errors, "RETRY LIVE QUERY tip_list"))
                    assertThat(Rows.error(guest, statement).getSQLState())
                            .as(statement)
                            .isEqualTo("42501");
            }
            Rows.run(sql, "ALTER LIVE QUERY tip_list WITH (lenient = 'on'); RETRY LIVE QUERY tip_list");
            Eventually.holds("it has retried the record", WITHIN, () -> Rows.of(sql, "DESCRIBE LIVE QUERY tip_list")
                    .get(0)
                    .contains("|tip_list|0|2|"));
            Rows.run(sql, "DROP LIVE QUERY tip_list");
            admin.deleteAcls(rights.stream().map(AclBinding::toFilter).toList())
                    .all()
                    .get();
        }
    }

    private static AclBinding guestMay(AclPermissionType permission, String topic) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                new AccessControlEntry("User:guest", "*", AclOperation.READ, permission));
    }

    @Test
    @Tag("faults")
    void psqlLogsInWithScramOverTls() {
        Debian.needs("postgresql-client", "/usr/bin/psql");
        ProcessBuilder psql = new ProcessBuilder(
                "/usr/bin/psql",
                "-XAtc",
                "SELECT item FROM sales",
                "host=127.0.0.1 port=" + PORT + " user=clerk sslmode=verify-full sslrootcert="
                        + secured.authority().certificate());
        psql.environment().put("PGPASSWORD", PASSWORD);

        assertThat(Ran.of(psql).succeeded().out()).isEqualTo("tea\n");
    }

    /** DuckDB does not count the first statement's memory, and does not interrupt the second. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void aStatementThatTakesTooMuchMemoryOrTimeIsEndedWithItsProcess() throws Exception {
        try (Connection sql = clerk()) {
            assertThat(Rows.error(sql, "SELECT length(repeat('x', 2000000000 + n)) FROM generate_series(1, 2) n")
                            .getMessage())
                    .contains("akkord.sql.memory-max");
            producer.send(new ProducerRecord<>("salaries", "{\"pay\":2}")).get();

            assertThat(Rows.of(sql, "SELECT 1")).containsExactly("1");
            List<ProcessHandle> before = engines();
            // A statement whose time ends while it is still being planned stops by itself.
            Eventually.holds("the process is killed", WITHIN, () -> {
                Rows.run(sql, "SET statement_timeout = '2s'");
                assertThat(Rows.error(sql, ENDLESS).getSQLState()).isEqualTo("57014");
                Rows.run(sql, "RESET statement_timeout");
                // Waits for the only process to be free or gone.
                assertThat(Rows.of(sql, "SELECT 1")).containsExactly("1");
                return !before.stream().allMatch(ProcessHandle::isAlive);
            });

            assertThat(Rows.error(sql, "SELECT repeat('x', 9000000)").getMessage())
                    .contains("akkord.sql.row-size-max");
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aLiveQueryThatTakesTooMuchMemoryDoesNotEndAnother() throws Exception {
        try (Connection neighbour = clerk();
                Connection sql = clerk()) {
            Rows.run(
                    neighbour,
                    "BEGIN; DECLARE c CURSOR FOR SUBSCRIBE WITH (start = 'earliest') SELECT item FROM sales; FETCH 1 FROM c");
            List<ProcessHandle> shared = engines().stream()
                    .filter(engine -> engine.info().commandLine().orElse("").contains("sql-temp/subscriptions"))
                    .toList();

            assertThat(Rows.error(
                                    sql,
                                    "SUBSCRIBE WITH (start = 'earliest') SELECT md5(printf('%2000000000s', item)) FROM sales")
                            .getMessage())
                    .contains("akkord.sql.memory-max");

            assertThat(shared).singleElement().matches(ProcessHandle::isAlive);
        }
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void noProcessAndNoFileOutlivesAKilledNode() throws Exception {
        try (Connection sql = clerk()) {
            // The memory that these statements leave in use must not count against the sort.
            for (int i = 0; i < 3; i++)
                assertThat(Rows.error(sql, "SELECT repeat('x', 30000000)").getMessage())
                        .contains("akkord.sql.row-size-max");
            var failure =
                    CompletableFuture.supplyAsync(() -> Rows.error(sql, SPILLING), task -> new Thread(task).start());
            Eventually.holds("the statement spills", WITHIN, () -> {
                if (failure.isDone())
                    throw new AssertionError("the statement has ended: "
                            + failure.handle((error, thrown) -> error == null ? thrown : error)
                                    .join() + "\n" + node.logTail());
                return files().stream().anyMatch(file -> file.getParent().endsWith("spill"));
            });
            List<ProcessHandle> engines = engines();

            node.close();

            // Without an init process that reaps it, an orphan stays as a zombie, which has no command.
            Eventually.holds("the process has ended", WITHIN, () -> engines.stream()
                    .noneMatch(engine -> engine.info().command().isPresent()));
            assertThat(engines).isNotEmpty();
            assertThat(files()).isEmpty();
        }
    }

    private static Path temporary() {
        return folder.resolve("node/sql-temp");
    }

    private static List<Path> files() throws Exception {
        try (Stream<Path> all = Files.walk(temporary())) {
            return all.filter(Files::isRegularFile).toList();
        }
    }

    private static List<ProcessHandle> engines() {
        return ProcessHandle.of(node.pid()).orElseThrow().children().toList();
    }

    private static Connection clerk() throws SQLException {
        return connect("user=clerk&password=" + PASSWORD);
    }

    private static Connection connect(String login) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:" + PORT + "/akkord?sslmode=verify-full&sslrootcert="
                        + secured.authority().certificate() + "&" + login);
    }

    private static AclBinding clerkMay(AclOperation operation, String topic) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                new AccessControlEntry("User:clerk", "*", operation, AclPermissionType.ALLOW));
    }
}
