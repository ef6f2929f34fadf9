package akkord.system.sql;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.client.Admin;
import akkord.client.ProducerRecord;
import akkord.protocol.grpc.v1.AddPartitionsRequest;
import akkord.sharding.client.Methods;
import akkord.system.Eventually;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Live queries on one node. */
@ExtendWith(SqlNode.Shared.class)
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock("sql node")
class LiveQueriesTest {

    private static final Duration WITHIN = Duration.ofMinutes(2);

    private final SqlNode node;
    private final Connection sql;

    LiveQueriesTest(SqlNode node) throws SQLException {
        this.node = node;
        sql = node.connect("socketTimeout=120");
    }

    @AfterEach
    void disconnect() throws SQLException {
        sql.close();
    }

    @Test
    void namedQueriesWriteWhatTheyGiveAtRestThoughTheirProcessIsKilledAndTheyArePaused() throws Exception {
        LiveScenario scenario = new LiveScenario();
        scenario.start(node.process);
        for (int burst = 0; burst < 3; burst++) scenario.burst(node.process);
        scenario.awaitNoLag(node.process);

        scenario.burst(node.process);
        killNamedQueries();
        scenario.burst(node.process);
        Rows.run(sql, "PAUSE LIVE QUERY hopping");
        List<String> paused = Rows.of(sql, "SELECT count(*) FROM hopping");
        scenario.burst(node.process);
        assertThat(Rows.of(sql, "DESCRIBE LIVE QUERY hopping").get(0))
                .startsWith("hopping|paused|null|clicks|hopping|");
        assertThat(Rows.of(sql, "SELECT count(*) FROM hopping")).isEqualTo(paused);
        Rows.run(sql, "RESUME LIVE QUERY hopping");

        scenario.assertSameAsAtRest(node.process);
        for (String name : LiveScenario.names()) Rows.run(sql, "DROP LIVE QUERY " + name);
        assertThat(Rows.of(sql, "SHOW LIVE QUERIES")).noneMatch(line -> line.contains("clicks"));
    }

    /** The late record at 14 minutes would join the written session to the open one. */
    @Test
    void aLateRecordIsCountedAndStaysOutOfItsSessionAfterARestart() throws Exception {
        node.topic("calls", "{'t':600000}", "{'t':1080000}", "{'t':'noon'}");
        Rows.run(
                sql,
                "CREATE LIVE QUERY call_sessions WITH (lateness = '0 s', idle = '1 hour', key = 'first') AS"
                        + " SELECT min(t) AS first, count(*) FROM session(calls, t, interval '5 minutes') GROUP BY window_end");
        awaitStatus("call_sessions", "|0|1|0|2|");
        write("calls", "{'t':840000}");
        awaitStatus("call_sessions", "|0|1|1|2|");

        killNamedQueries();
        write("calls", "{'t':9000000}");

        awaitStatus("call_sessions", "|0|2|1|2|");
        Eventually.holds(
                "both are visible",
                WITHIN,
                () -> Rows.of(sql, "SELECT _key FROM call_sessions").size() >= 2);
        assertThat(Rows.of(sql, "SELECT _key, count FROM call_sessions")).containsExactly("600000|1", "1080000|1");
        assertThat(Rows.error(sql, "CREATE LIVE QUERY call_sessions AS SELECT t FROM calls")
                        .getSQLState())
                .isEqualTo("42710");
        Rows.run(sql, "DROP LIVE QUERY call_sessions");
    }

    @Test
    void aNamedQueryGoesOnWhenAFieldGetsFractions() throws Exception {
        node.topic("weights", "{'t':0,'kg':1}");
        Rows.run(
                sql,
                "CREATE LIVE QUERY loads WITH (lateness = '0 s') AS SELECT sum(kg) FROM tumble(weights, t, interval '1 hour') GROUP BY window_end");
        awaitStatus("loads", "|running|1|weights|loads|0|");

        write("weights", "{'t':1,'kg':0.5}", "{'t':3600000,'kg':7}");

        Eventually.holds("the window is written", WITHIN, () -> !Rows.of(sql, "SELECT _value FROM loads")
                .isEmpty());
        assertThat(Rows.of(sql, "SELECT _value FROM loads")).containsExactly("{\"sum\":1.5}");
        Rows.run(sql, "DROP LIVE QUERY loads");
    }

    @Test
    void aFewValuesOfAnotherKindDoNotChangeTheTypeOfARunningQuerysColumn() throws Exception {
        node.topic("levels", "{'n':1}");
        Rows.run(sql, "BEGIN; DECLARE c CURSOR FOR SUBSCRIBE SELECT 2 * n FROM levels WHERE n > 0");

        write("levels", "{'n':'low'}", "{'n':'high'}", "{'n':'off'}", "{'n':2}");

        assertThat(Rows.of(sql, "FETCH 1 FROM c")).containsExactly("4");
    }

    @Test
    void aWindowHasTheRecordsOfAPartitionThatWasJustAdded() throws Exception {
        node.topic("visits", "{'t':0}", "{'t':1000}");
        Rows.run(
                sql,
                "BEGIN; DECLARE c CURSOR FOR SUBSCRIBE WITH (start = 'earliest', lateness = '0 s', idle = '1 hour')"
                        + " SELECT count(*) FROM tumble(visits, t, interval '1 second') GROUP BY window_end");
        assertThat(Rows.of(sql, "FETCH 1 FROM c")).containsExactly("1");

        try (Admin admin = node.client.admin()) {
            admin.call(
                    Methods.ADD_PARTITIONS,
                    AddPartitionsRequest.newBuilder()
                            .setName("visits")
                            .setTotal(2)
                            .build());
        }
        for (int partition : new int[] {1, 0})
            node.write(Stream.of(1500, 2000)
                    .map(time ->
                            ProducerRecord.of("visits", "{\"t\":" + time + "}").withPartition(partition))
                    .toList());

        assertThat(Rows.of(sql, "FETCH 1 FROM c")).containsExactly("3");
    }

    @Test
    void aSubscriptionStreamsNewRecordsWithTheLatestValuesOfAnotherTopic() throws Exception {
        node.topic("bids", "{'lot':'a','bid':1}");
        node.create("lots", 1);
        node.write(List.of(ProducerRecord.of("lots", "{\"title\":\"old\"}").withKey("a")));
        Rows.run(
                sql,
                "BEGIN; DECLARE c CURSOR FOR SUBSCRIBE SELECT bid, title FROM bids LEFT JOIN latest.lots l ON l._key = lot WHERE bid > 0");

        write("bids", "{'lot':'a','bid':0}", "{'lot':'a','bid':2}");
        assertThat(Rows.of(sql, "FETCH ALL FROM c")).containsExactly("2|old");
        node.write(List.of(ProducerRecord.of("lots", "{\"title\":\"new\"}").withKey("a")));
        write("bids", "{'lot':'a','bid':3}");
        assertThat(Rows.of(sql, "FETCH 10 FROM c")).containsExactly("3|new");
        node.write(List.of(ProducerRecord.tombstone("lots", "a")));
        write("bids", "{'lot':'a','bid':4}");
        assertThat(Rows.of(sql, "FETCH 1 FROM c")).containsExactly("4|null");
    }

    @Test
    void aSubscriptionsFirstWindowHasItsEarlierRecordsAndClosesThoughTheTopicIsSilent() throws Exception {
        node.create("pings", 4);
        Instant now = Instant.now();
        node.write(Stream.of(now.minusSeconds(7200), now.minusSeconds(1800), now)
                .map(time -> ProducerRecord.of("pings", "{}").withPartition(1).withTimestamp(time))
                .toList());

        Rows.run(
                sql,
                "BEGIN; DECLARE c CURSOR FOR SUBSCRIBE WITH (lateness = '0 s')"
                        + " SELECT count(*) FROM hop(pings, _timestamp, interval '1 second', interval '1 hour') GROUP BY window_end");

        assertThat(Rows.of(sql, "FETCH 1 FROM c")).containsExactly("2");
    }

    @Test
    void aQueryWhoseResultDependsOnTheBatchesIsRefused() throws Exception {
        node.topic("ticks", "{'n':1}");
        String windows = " FROM tumble(ticks, _timestamp, interval '1 second')";
        for (String query : List.of(
                "SELECT count(*) FROM ticks",
                "SELECT geomean(n) FROM ticks",
                "SELECT DISTINCT n FROM ticks",
                "SELECT n FROM ticks LIMIT 1",
                "SELECT lag(n) OVER () FROM ticks",
                "SELECT n, count(*)" + windows + " GROUP BY n",
                "SELECT count(*)" + windows + " GROUP BY ROLLUP (window_end)",
                "SELECT max(c) FROM (SELECT count(*) c" + windows + " GROUP BY window_end)",
                "SELECT a.n FROM ticks a JOIN ticks b USING (n)",
                "SELECT a.n FROM latest.ticks a LEFT JOIN ticks b USING (n)",
                "SELECT (SELECT max(n) FROM ticks)"))
            assertThat(Rows.error(sql, "SUBSCRIBE " + query).getSQLState())
                    .as(query)
                    .isEqualTo("0A000");
        assertThat(Rows.error(sql, "CREATE LIVE QUERY q AS SELECT m FROM ticks").getPosition())
                .isEqualTo(31);
        assertThat(Rows.error(sql, "CREATE LIVE QUERY q INTO ticks AS SELECT n FROM ticks")
                        .getMessage())
                .contains("that it follows");
        assertThat(Rows.error(sql, "PAUSE LIVE QUERY q").getSQLState()).isEqualTo("42704");
    }

    @Test
    void aNamedQueryWithWindowsNeedsACompactionLagThatCoversThem() throws Exception {
        try (Admin admin = node.client.admin()) {
            admin.createTopic("stock", 1, 0, Map.of("cleanup.policy", "compact", "min.compaction.lag.ms", "3600000"));
        }
        node.write(List.of(ProducerRecord.of("stock", "{}").withKey("a")));
        String create =
                "CREATE LIVE QUERY stock_changes AS SELECT count(*) FROM tumble(stock, _timestamp, interval '%s') GROUP BY window_end";

        assertThat(Rows.error(sql, create.formatted("1 hour")).getHint())
                .contains("min.compaction.lag.ms to at least 3902000");
        Rows.run(sql, create.formatted("1 minute"));
        Rows.run(sql, "DROP LIVE QUERY stock_changes");
    }

    @Test
    void aNamedQueryAboveItsProduceQuotaWaits() throws Exception {
        node.topic("scans", "{'n':1}");
        node.limit("akkord-live-query", "producer_byte_rate", 1.0);
        try {
            Rows.run(sql, "CREATE LIVE QUERY pages AS SELECT repeat('x', 100000) AS page FROM scans");
            awaitStatus("pages", "|pages|0|1|");

            write("scans", "{'n':2}");
            // Gives the named query as long as another live query takes to read the record.
            Rows.run(
                    sql,
                    "BEGIN; DECLARE c CURSOR FOR SUBSCRIBE WITH (start = 'earliest') SELECT n FROM scans WHERE n = 2; FETCH 1 FROM c; COMMIT");

            assertThat(Rows.of(sql, "DESCRIBE LIVE QUERY pages").get(0)).contains("|pages|1|1|");
        } finally {
            node.limit("akkord-live-query", "producer_byte_rate", null);
        }
        awaitStatus("pages", "|pages|0|2|");
        Rows.run(sql, "DROP LIVE QUERY pages");
    }

    private void write(String topic, String... values) throws Exception {
        node.write(Stream.of(values)
                .map(value -> ProducerRecord.of(topic, value.replace('\'', '"')))
                .toList());
    }

    /** The part is of name, state, node, source, target, lag, written, late, unreadable and error. */
    private void awaitStatus(String name, String part) {
        Eventually.holds(name + " shows " + part, WITHIN, () -> {
            String status = Rows.of(sql, "DESCRIBE LIVE QUERY " + name).get(0);
            if (!status.contains(part)) throw new IllegalStateException(status);
            return true;
        });
    }

    private void killNamedQueries() {
        List<ProcessHandle> named = ProcessHandle.of(node.process.pid())
                .orElseThrow()
                .children()
                .filter(engine -> engine.info().commandLine().orElse("").contains("sql-temp/named"))
                .toList();
        assertThat(named).hasSize(1);
        named.get(0).destroyForcibly();
    }
}
