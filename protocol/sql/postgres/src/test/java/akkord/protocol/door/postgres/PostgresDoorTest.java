package akkord.protocol.door.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.stream.javadsl.Source;
import akkord.protocol.grpc.v1.Sql;
import akkord.protocol.grpc.v1.SqlColumn;
import akkord.protocol.grpc.v1.SqlColumns;
import akkord.protocol.grpc.v1.SqlDone;
import akkord.protocol.grpc.v1.SqlError;
import akkord.protocol.grpc.v1.SqlResponse;
import akkord.protocol.grpc.v1.SqlRow;
import akkord.protocol.grpc.v1.SqlRows;
import akkord.protocol.grpc.v1.SqlValue;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.net.ConnectionCounts;
import akkord.protocol.net.DoorPort;
import akkord.protocol.net.ListenerUrl;
import akkord.protocol.quota.QuotaLedger;
import akkord.protocol.roster.ClientRoster;
import akkord.protocol.security.Authorizer;
import akkord.protocol.security.listener.ListenerSecurity;
import akkord.protocol.services.access.DoorSecurity;
import akkord.protocol.services.access.GuardContext;
import akkord.protocol.services.access.GuardedServices.Service;
import akkord.protocol.services.client.Clients;
import akkord.protocol.services.node.Door;
import akkord.protocol.services.node.NodeServices;
import akkord.protocol.services.node.ServiceModule;
import akkord.protocol.services.rights.MethodRow;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.FutureTask;
import java.util.function.Predicate;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The door between PostgreSQL's JDBC driver and a scripted SQL service, without a node or an engine. */
@Timeout(120)
class PostgresDoorTest {

    private static final SqlResponse DONE = SqlResponse.newBuilder()
            .setDone(SqlDone.newBuilder().setCommand("SELECT"))
            .build();

    private static ActorSystem<Void> system;
    private static Door.Open door;
    private static int port;
    private static volatile Sql script;

    private Connection jdbc;

    @BeforeAll
    static void open() throws IOException {
        system = ActorSystem.create(Behaviors.empty(), "postgres");
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        ServiceModule sql = new ServiceModule() {
            @Override
            public List<Service<?>> services() {
                return List.of(new Service<Sql>(Sql.name, Sql.class, request -> script.execute(request)));
            }

            @Override
            public List<MethodRow> rights() {
                return List.of(MethodRow.row("Sql/Execute"));
            }
        };
        MetadataCache empty = new MetadataCache() {
            @Override
            public MetadataImage image() {
                return MetadataImage.EMPTY;
            }

            @Override
            public CompletionStage<MetadataImage> await(Predicate<MetadataImage> condition, Duration atMost) {
                return new CompletableFuture<>();
            }
        };
        GuardContext guards = new GuardContext(
                Authorizer.NONE, QuotaLedger.NONE, empty, Runnable::run, Duration.ofSeconds(1), Duration.ZERO);
        NodeServices services = new NodeServices(
                system, DoorSecurity.OPEN, List.of(sql), guards, new Clients(system, null, null, null), null);
        var binding = new DoorPort.Binding(
                ListenerUrl.likeGrpc("127.0.0.1", port),
                new InetSocketAddress("127.0.0.1", port),
                ListenerSecurity.OPEN);
        DoorPort ports = new DoorPort(
                "SQL",
                List.of(binding),
                "node",
                QuotaLedger.NONE,
                MemoryBudget.unlimited(),
                new ClientRoster(),
                () -> new ConnectionCounts(100, 100, Map.of()),
                system.settings().config());
        door = PostgresDoor.prepare(services, ports, "1.0")
                .open()
                .toCompletableFuture()
                .join();
    }

    @AfterAll
    static void close() {
        door.unbind().thenCompose(unbound -> door.drain()).toCompletableFuture().join();
        system.terminate();
    }

    @BeforeEach
    void connect() throws SQLException {
        jdbc = DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:" + port + "/akkord?prepareThreshold=1&socketTimeout=60", "reader", "");
    }

    @AfterEach
    void disconnect() throws SQLException {
        jdbc.close();
    }

    @Test
    void aPreparedStatementPassesItsParametersAndSurvivesAChangeOfItsColumns() throws SQLException {
        PreparedStatement statement = jdbc.prepareStatement("SELECT n FROM orders WHERE n = ?");
        statement.setInt(1, -7);
        for (String type : List.of("int4", "int4", "int8")) {
            script = request -> Source.from(
                    List.of(column(type), row(request.getParameters(0).getText()), DONE));
            ResultSet rows = statement.executeQuery();
            assertThat(rows.next()).isTrue();
            assertThat(rows.getObject("n"))
                    .hasToString("-7")
                    .isInstanceOf(type.equals("int4") ? Integer.class : Long.class);
        }
    }

    @Test
    void anErrorFailsTheTransactionUntilItsRollback() throws SQLException {
        SqlError missing = SqlError.newBuilder()
                .setSqlstate("42P01")
                .setMessage("no such topic")
                .build();
        script = request ->
                Source.single(SqlResponse.newBuilder().setError(missing).build());
        jdbc.setAutoCommit(false);
        Statement statement = jdbc.createStatement();
        assertFails(() -> statement.execute("SELECT n FROM missing"), "42P01");
        script = request -> Source.from(List.of(column("int4"), row("1"), DONE));
        assertFails(() -> statement.execute("SELECT n FROM orders"), "25P02");
        jdbc.rollback();
        assertThat(statement.executeQuery("SELECT n FROM orders").next()).isTrue();
    }

    @Test
    void anEndlessResultIsReadInPagesAndEndsWithItsConnection() throws Exception {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        script = request -> Source.single(column("int4"))
                .concat(Source.range(0, Integer.MAX_VALUE - 1).map(n -> row(n.toString())))
                .watchTermination((same, end) -> {
                    end.whenComplete((done, failure) -> ended.complete(null));
                    return same;
                });
        jdbc.setAutoCommit(false);
        Statement statement = jdbc.createStatement();
        statement.setFetchSize(3);
        ResultSet rows = statement.executeQuery("SELECT n FROM orders");
        for (int n = 0; n < 10; n++)
            assertThat(rows.next() ? rows.getInt(1) : -1).isEqualTo(n);
        assertThat(ended).isNotDone();
        jdbc.close();
        ended.get();
    }

    @Test
    void aSecondConnectionCancelsAStatement() throws SQLException {
        Statement statement = jdbc.createStatement();
        script = request -> {
            new Thread(new FutureTask<>(() -> {
                        statement.cancel();
                        return true;
                    }))
                    .start();
            return Source.never();
        };
        assertFails(() -> statement.execute("SELECT n FROM orders"), "57014");
    }

    @Test
    void anotherProtocolIsToldWhatThePortSpeaks() throws IOException {
        try (Socket socket = new Socket("127.0.0.1", port)) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.UTF_8));
            assertThat(socket.getInputStream().readAllBytes()).asString().contains("08P01", "PostgreSQL's protocol");
        }
    }

    /** The fields inside the messages are the subject of {@code PostgresMutationTest}. */
    @Test
    void damagedFramesEndOnlyTheirOwnConnection() throws Exception {
        script = request -> Source.from(List.of(column("int4"), row("1"), DONE));
        byte[] valid = ("\0\0\0\20\0\3\0\0user\0u\0\0" + "Q\0\0\0\15SELECT 1\0" + "S\0\0\0\4" + "X\0\0\0\4")
                .getBytes(StandardCharsets.US_ASCII);
        for (int seed = 0; seed < Integer.getInteger("akkord.mutation.seeds", 2_000) / 10; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            byte[] input = valid.clone();
            do input[random.nextInt(input.length)] = (byte) random.nextInt(256);
            while (random.nextBoolean());
            try (Socket socket = new Socket("127.0.0.1", port)) {
                socket.setSoTimeout(60_000);
                socket.getOutputStream().write(input);
                socket.shutdownOutput();
                assertThat(socket.getInputStream().readAllBytes())
                        .asString()
                        .as("an internal error with seed " + seed)
                        .doesNotContain("XX000");
            }
        }
        assertThat(jdbc.createStatement().executeQuery("SELECT n FROM orders").next())
                .isTrue();
    }

    private static void assertFails(ThrowingCallable call, String state) {
        assertThatThrownBy(call).isInstanceOfSatisfying(SQLException.class, failure -> assertThat(failure.getSQLState())
                .isEqualTo(state));
    }

    private static SqlResponse column(String type) {
        SqlColumn only = SqlColumn.newBuilder().setName("n").setType(type).build();
        return SqlResponse.newBuilder()
                .setColumns(SqlColumns.newBuilder().addColumns(only))
                .build();
    }

    private static SqlResponse row(String text) {
        SqlRow only = SqlRow.newBuilder()
                .addValues(SqlValue.newBuilder().setText(text))
                .build();
        return SqlResponse.newBuilder()
                .setRows(SqlRows.newBuilder().addRows(only))
                .build();
    }
}
