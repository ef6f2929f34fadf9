package akkord.system.sql;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.Eventually;
import akkord.system.Ports;
import akkord.system.RunningNode;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Live queries at records that exceed the memory of their node or of their process. */
@Tag("faults")
@EnabledOnOs(OS.LINUX)
@Execution(ExecutionMode.CONCURRENT)
class LiveLimitsTest {
    private static final Duration WITHIN = Duration.ofMinutes(3);
    private static final String GREEDY = "SELECT n, md5(printf('%' || n || 's', 'x')) FROM t";

    /** So many rows of one step do not fit into the node's buffer in memory. */
    private static final int MANY = 20_000;

    @Test
    void suchRecordsAreSkippedAndNoNeighbourIsInterrupted(@TempDir Path folder) throws Exception {
        int port = Ports.free();
        try (RunningNode node = RunningNode.start(
                        folder,
                        "--sql-port=" + port,
                        SqlNode.SAME_PRIORITY,
                        "-Dakkord.sql.memory-max=400MiB",
                        "-Dakkord.sql.running-max=1",
                        "-Dakkord.sql.live.processes-max=1");
                var producer = new KafkaProducer<>(
                        Map.<String, Object>of(
                                "bootstrap.servers",
                                node.kafkaServer(),
                                "compression.type",
                                "zstd",
                                "max.request.size",
                                100 << 20,
                                "buffer.memory",
                                100L << 20),
                        new StringSerializer(),
                        new StringSerializer());
                Admin admin = Admin.create(Map.of("bootstrap.servers", node.kafkaServer()));
                Connection sql = connect(port);
                Connection subscriber = connect(port)) {
            producer.send(new ProducerRecord<>("t", "{\"n\":1}")).get();
            Rows.run(sql, "CREATE LIVE QUERY neighbour AS SELECT n, printf('%d', n) AS text FROM t");
            Rows.run(sql, "CREATE LIVE QUERY total AS SELECT printf('%d', sum(n)::bigint) AS n FROM t");
            Rows.run(sql, "CREATE LIVE QUERY greedy WITH (errors = 'skipped') AS " + GREEDY);
            // The two take turns in the one process for queries that run alone.
            Rows.run(sql, "CREATE LIVE QUERY second AS " + GREEDY);
            for (String target : List.of("greedy", "second", "neighbour", "total")) awaitRows(sql, target, "1");
            Rows.run(subscriber, "BEGIN");
            subscribe(subscriber, "many", "SELECT n, unnest(range(" + MANY + ")) FROM t");
            subscribe(
                    subscriber,
                    "windows",
                    "SELECT list(n ORDER BY n) FROM tumble(t, _offset, interval '5 ms') GROUP BY window_end");
            assertThat(Rows.of(subscriber, "FETCH 1 FROM many")).containsExactly("1|0");

            // This open window cannot be rebuilt, because its record is gone.
            admin.createTopics(List.of(new NewTopic("brief", 1, (short) 1).configs(Map.of("retention.ms", "290000"))))
                    .all()
                    .get();
            for (int i = 0; i < 3; i++)
                producer.send(new ProducerRecord<>("brief", "{}")).get();
            subscribe(
                    subscriber,
                    "brief",
                    "SELECT list(_offset ORDER BY _offset) FROM tumble(brief, _offset, interval '2 ms') GROUP BY window_end");
            assertThat(Rows.of(subscriber, "FETCH 1 FROM brief")).containsExactly("{0,1}");
            admin.deleteRecords(Map.of(new TopicPartition("brief", 0), RecordsToDelete.beforeOffset(3)))
                    .all()
                    .get();

            // The first is too large for the node, and the second for the engine's heap.
            for (int mebibytes : List.of(50, 9))
                producer.send(new ProducerRecord<>("t", "x".repeat(mebibytes << 20)))
                        .get();
            producer.send(new ProducerRecord<>("t", "{\"n\":2000000000}")).get();
            assertThat(Rows.error(sql, "SUBSCRIBE WITH (start = 'earliest', lenient = 'on') " + GREEDY)
                            .getMessage())
                    .contains("memory-max");
            Eventually.holds("the record is skipped", WITHIN, () -> Rows.of(sql, "SELECT count(*) FROM skipped")
                    .equals(List.of("3")));
            for (int n : List.of(3, 4))
                producer.send(new ProducerRecord<>("t", "{\"n\":" + n + "}")).get();

            for (int i = 0; i < 2; i++)
                producer.send(new ProducerRecord<>("brief", "{}")).get();
            assertThat(Rows.of(subscriber, "FETCH 1 FROM brief")).containsExactly("{2,3}");
            List<String> rows = new ArrayList<>();
            while (rows.size() < 4 * MANY - 1) rows.addAll(Rows.of(subscriber, "FETCH ALL FROM many"));
            assertThat(rows.stream().distinct()).hasSize(4 * MANY - 1).endsWith("4|" + (MANY - 1));
            assertThat(Rows.of(subscriber, "FETCH 1 FROM windows")).containsExactly("{1,3,2000000000}");
            for (String target : List.of("greedy", "second")) awaitRows(sql, target, "1", "3", "4");
            awaitRows(sql, "neighbour", "1", "2000000000", "3", "4");
            awaitRows(sql, "total", "2000000008");
            assertThat(Rows.of(sql, "SELECT _headers FROM skipped").toString())
                    .contains("t/0/1", "t/0/2", "t/0/3", "memory-max");

            for (String name : List.of("neighbour", "total"))
                assertThat(node.timesLogged("the live query " + name + " was interrupted"))
                        .isZero();
        }
    }

    private static void subscribe(Connection subscriber, String cursor, String select) throws SQLException {
        Rows.run(
                subscriber,
                "DECLARE " + cursor
                        + " CURSOR FOR SUBSCRIBE WITH (start = 'earliest', lateness = '0 ms', idle = '1 hour', lenient = 'on') "
                        + select);
    }

    private static void awaitRows(Connection sql, String topic, String... rows) {
        Eventually.holds(topic + " has " + List.of(rows), WITHIN, () -> Rows.of(sql, "SELECT n FROM " + topic)
                .equals(List.of(rows)));
    }

    private static Connection connect(int port) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:" + port + "/akkord?user=akkord&socketTimeout=" + WITHIN.toSeconds());
    }
}
