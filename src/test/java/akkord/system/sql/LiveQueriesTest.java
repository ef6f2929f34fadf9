package akkord.system.sql;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.client.Admin;
import akkord.client.ProducerRecord;
import akkord.protocol.grpc.engine.LiveCheckpoint;
import akkord.protocol.grpc.engine.LiveDefinition;
import akkord.protocol.grpc.v1.AddPartitionsRequest;
import akkord.protocol.grpc.v1.BackupsMethods;
import akkord.protocol.grpc.v1.RestoreLiveQueryRequest;
import akkord.protocol.grpc.v1.TopicsMethods;
import akkord.system.Eventually;
import com.google.protobuf.ByteString;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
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
        awaitStatus("call_sessions", "|0|1|0|1|");
        write("calls", "{'t':840000}");
        awaitStatus("call_sessions", "|0|1|1|1|");

        killNamedQueries();
        write("calls", "{'t':9000000}");

        awaitStatus("call_sessions", "|0|2|1|1|");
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
        Rows.run(
                sql,
                "BEGIN; DECLARE c CURSOR FOR SUBSCRIBE WITH (lenient = 'on') SELECT 2 * n FROM levels WHERE n > 0");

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
                    TopicsMethods.ADD_PARTITIONS,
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
                .contains("min.compaction.lag.ms to at least 3910000");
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

    @Test
    void aSkippedRecordIsKeptUntilItIsRetriedOrTheQueryIsDropped() throws Exception {
        node.topic("takings", "{'amount':10}", "{'amount':'100'}", "{'amount':70}");
        Rows.run(sql, "CREATE LIVE QUERY till AS SELECT sum(amount) AS total FROM takings");
        awaitRows("SELECT total FROM till", "80");
        String errors = Rows.of(sql.createStatement().executeQuery("DESCRIBE LIVE QUERY till"), "errors_topic")
                .get(0);
        assertThat(Rows.of(sql, "SELECT _value, _headers->>'akkord-source', _headers->>'akkord-error' FROM " + errors))
                .containsExactly(
                        "{\"amount\":\"100\"}|takings/0/1|it has a field \"amount\" that is not of the type bigint");
        assertThat(Rows.warnings(sql, "DESCRIBE LIVE QUERY till"))
                .anyMatch(notice -> notice.contains(errors) && notice.contains("RETRY LIVE QUERY"));

        Rows.run(sql, "CREATE TABLE takings (amount bigint); ALTER LIVE QUERY till");
        Rows.run(sql, "RETRY LIVE QUERY till; RETRY LIVE QUERY till");
        awaitRows("SELECT total FROM till", "180");
        Rows.run(sql, "RETRY LIVE QUERY till");
        killNamedQueries();
        write("takings", "{'amount':1}");

        awaitRows("SELECT total FROM till", "181");
        assertThat(Rows.of(sql, "SELECT count(*) FROM takings")).containsExactly("4");
        Rows.run(sql, "DROP LIVE QUERY till");
        assertThat(Rows.of(sql, "SHOW TABLES")).doesNotContain(errors);
    }

    @Test
    void queriesThatAreCreatedAtOnceAllExistAndARefusedOneLeavesNoTopic() throws Exception {
        node.topic("beats", "{'n':1}");
        List<String> names = List.of("beat_1", "beat_2", "beat_3", "beat_4", "beat_5", "beat_6", "beat_6");
        List<CompletableFuture<String>> states = new ArrayList<>();
        for (String name : names) {
            String create =
                    "CREATE LIVE QUERY " + name + " INTO beat_target_" + states.size() + " AS SELECT sum(n) FROM beats";
            states.add(CompletableFuture.supplyAsync(
                    () -> {
                        try (Connection own = node.connect("")) {
                            Rows.run(own, create);
                            return "created";
                        } catch (SQLException refused) {
                            return refused.getSQLState();
                        }
                    },
                    task -> new Thread(task).start()));
        }

        assertThat(states)
                .map(CompletableFuture::join)
                .containsOnly("created", "42710")
                .containsOnlyOnce("42710");
        assertThat(Rows.of(sql, "SHOW TABLES"))
                .filteredOn(topic -> topic.startsWith("beat_"))
                .hasSize(12);
        for (String name : Set.copyOf(names)) Rows.run(sql, "DROP LIVE QUERY " + name);
    }

    @Test
    void aRestoredQueryInTheOldDialectIsPausedUntilItIsResumedInTodays() throws Exception {
        node.topic("crates", "{'n':1,'s':'a'}", "{'n':5,'s':'a'}");
        node.create("half_crates", 1);
        restoreInOldDialect("half_crates", "SELECT n / 2 AS half FROM crates");
        restoreInOldDialect("words", "SELECT s ~ 'a\\b' AS found FROM crates");

        assertThat(Rows.of(sql, "DESCRIBE LIVE QUERY half_crates").get(0))
                .startsWith("half_crates|paused|null|crates|half_crates|1|0|")
                .contains("dialect of Akkord 0.3.0", "RESUME LIVE QUERY");
        assertThat(Rows.error(sql, "RESUME LIVE QUERY words").getMessage()).contains("write \\y");
        Rows.run(sql, "ALTER LIVE QUERY words AS SELECT s ~ 'a\\y' AS found FROM crates");
        for (String name : List.of("half_crates", "words")) Rows.run(sql, "RESUME LIVE QUERY " + name);

        awaitRows("SELECT _value FROM half_crates", "{\"half\":2.5}");
        awaitRows("SELECT _value FROM words", "{\"found\":true}");
        awaitStatus("half_crates", "|running|1|crates|half_crates|0|1|0|0|null");
        for (String name : List.of("half_crates", "words")) Rows.run(sql, "DROP LIVE QUERY " + name);
    }

    /** Stores a query as 0.3.0 did, which has read the first record of {@code crates}. */
    private void restoreInOldDialect(String name, String select) throws InterruptedException {
        try (Admin admin = node.client.admin()) {
            LiveDefinition definition = LiveDefinition.newBuilder()
                    .setId(name)
                    .setSelect(select)
                    .setOutputTopic(name)
                    .setOwner("User:ANONYMOUS")
                    .setOwnerAddress(
                            ByteString.copyFrom(InetAddress.getLoopbackAddress().getAddress()))
                    .setStart(LiveCheckpoint.newBuilder()
                            .setTopic("crates")
                            .setTopicId(admin.describeTopic("crates").getId())
                            .addReadBelow(1)
                            .addReplayFrom(1))
                    .build();
            admin.call(
                    BackupsMethods.RESTORE_LIVE_QUERY,
                    RestoreLiveQueryRequest.newBuilder()
                            .setName(name)
                            .setDefinition(definition.toByteString())
                            .build());
        }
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
        assertThat(named).isNotEmpty();
        named.forEach(ProcessHandle::destroyForcibly);
    }

    @Test
    void badRecordsAreSkippedResultsKeepTimesAndDeletesAndTheTextCanBeAltered() throws Exception {
        node.create("stamps", 1);
        node.write(List.of(
                keyed("stamps", "a", "{'at':'2026-03-01','v':9}").withTimestamp(Instant.ofEpochSecond(60)),
                keyed("stamps", "b", "{'at':'','v':1}"),
                keyed("stamps", "c", "{'at':'2026-03-01','v':1,'pad':'" + "x".repeat(600_000) + "'}"),
                ProducerRecord.tombstone("stamps", "a")));
        Rows.run(
                sql,
                "CREATE LIVE QUERY days WITH (errors = 'days_errors') AS WITH s AS (SELECT * FROM stamps) SELECT *, at::timestamptz AS day FROM s");
        awaitRows("SELECT _key, v, _value IS NULL FROM days", "a|9|f", "c|1|f", "a|null|t");
        assertThat(Rows.of(sql, "SELECT extract(epoch FROM _timestamp) FROM days LIMIT 1"))
                .containsExactly("60");
        awaitRows("SELECT _key, _headers->>'akkord-source' FROM days_errors", "b|stamps/0/1");
        Rows.run(sql, "ALTER LIVE QUERY days AS SELECT -v AS v FROM stamps");
        node.write(List.of(keyed("stamps", "d", "{'v':4}")));
        awaitRows("SELECT _key, v FROM days WHERE _key > 'b'", "c|1", "d|-4");
        assertThat(Rows.error(
                                sql,
                                "ALTER LIVE QUERY days AS SELECT count(*) FROM tumble(stamps, _timestamp, interval '1 s') GROUP BY window_end")
                        .getHint())
                .contains("start");
        Rows.run(sql, "DROP LIVE QUERY days");
    }

    @Test
    void aSessionTakesRecordsInsideItAndOnlyTheFailingRecordOrGroupIsLeftOut() throws Exception {
        node.topic(
                "stays",
                "{'t':0,'k':1,'x':'1'}",
                "{'t':10000,'k':1,'x':'1'}",
                "{'t':10000,'k':2,'x':'0'}",
                "{'t':10000,'k':1,'x':'one'}");
        Rows.run(
                sql,
                "CREATE LIVE QUERY stay_sessions WITH (lateness = '2 s', idle = '1 hour') AS SELECT k, count(*), 6 / sum(x::int) AS share FROM session(stays, t, interval '30 minutes', k) GROUP BY window_end, k");
        awaitStatus("stay_sessions", "|stay_sessions|0|0|0|1|");
        write("stays", "{'t':5000,'k':1,'x':'1'}");
        awaitStatus("stay_sessions", "|stay_sessions|0|0|0|1|");
        write("stays", "{'t':9000000,'k':1,'x':'1'}");
        awaitRows("SELECT k, count, share, extract(epoch FROM _timestamp) FROM stay_sessions", "1|3|2|1809.999");
        awaitStatus("stay_sessions", "|stay_sessions|0|1|0|2|");
        Rows.run(sql, "DROP LIVE QUERY stay_sessions");
    }

    @Test
    void tablesStayCurrentThoughTheirProcessIsKilled() throws Exception {
        node.create("jobs", 1);
        node.write(List.of(
                keyed("jobs", "1", "{'state':'new','cost':1}"), keyed("jobs", "2", "{'state':'done','cost':2}")));
        node.topic("old_jobs", "{'state':'done','cost':10}");
        Rows.run(sql, "CREATE LIVE QUERY job_states AS SELECT state, count(*) FROM latest.jobs GROUP BY state");
        Rows.run(
                sql,
                "CREATE LIVE QUERY job_costs AS SELECT upper(state) AS state, sum(cost), count(DISTINCT cost) FROM (SELECT state, cost FROM jobs UNION ALL SELECT state, cost FROM old_jobs) GROUP BY 1 ORDER BY 2 DESC LIMIT 1");
        awaitRows("SELECT state, count FROM job_states ORDER BY 1", "done|1", "new|1");
        awaitRows("SELECT state, sum, count FROM job_costs", "DONE|12|2");
        killNamedQueries();
        node.write(List.of(
                keyed("jobs", "1", "{'state':'new','cost':20.5}"), keyed("jobs", "1", "{'state':'done','cost':2}")));
        awaitRows("SELECT state, count FROM job_states", "done|2");
        awaitRows("SELECT state, sum, count FROM job_costs", "NEW|21.5|2");
        assertThat(Rows.of(sql, "SELECT count FROM job_states WHERE state = 'done'"))
                .containsExactly("2");
        for (String name : List.of("job_states", "job_costs")) Rows.run(sql, "DROP LIVE QUERY " + name);
        assertThat(Rows.of(sql, "SHOW TABLES")).noneMatch(topic -> topic.startsWith("job_costs-totals"));
    }

    @Test
    void alterKeepsTheFractionOfATotalWhoseRecordsAreGone() throws Exception {
        node.topic("gratuities", "{'n':1}");
        Rows.run(sql, "CREATE LIVE QUERY gratuity_sum AS SELECT sum(n) AS v FROM gratuities");
        node.write(List.of(ProducerRecord.of("gratuities", "{\"n\":0.5}")));
        awaitRows("SELECT v FROM gratuity_sum", "1.5");
        try (var admin =
                org.apache.kafka.clients.admin.Admin.create(Map.of("bootstrap.servers", node.process.kafkaServer()))) {
            admin.deleteRecords(Map.of(new TopicPartition("gratuities", 0), RecordsToDelete.beforeOffset(2)))
                    .all()
                    .get();
        }

        Rows.run(sql, "ALTER LIVE QUERY gratuity_sum WITH (lateness = '1 second')");
        node.write(List.of(ProducerRecord.of("gratuities", "{\"n\":1}")));

        awaitRows("SELECT v FROM gratuity_sum", "2.5");
        Rows.run(sql, "DROP LIVE QUERY gratuity_sum");
    }

    @Test
    void alterRefusesToGoOnFromTotalsThatAreGoneOrMeanSomethingElse() throws Exception {
        node.topic("tenders", "{'n':9}", "{'n':100}");
        Rows.run(sql, "CREATE VIEW bid_figure AS SELECT max(n) AS v FROM tenders");
        Rows.run(sql, "CREATE LIVE QUERY top_bid AS SELECT v FROM bid_figure");
        awaitRows("SELECT v FROM top_bid", "100");
        String alter = "ALTER LIVE QUERY top_bid WITH (lateness = '1 second')";

        Rows.run(sql, "CREATE OR REPLACE VIEW bid_figure AS SELECT count(n) AS v FROM tenders");
        assertThat(Rows.error(sql, alter).getMessage()).contains("have changed");
        Rows.run(sql, "CREATE OR REPLACE VIEW bid_figure AS SELECT max(n) AS v FROM tenders");
        Rows.run(sql, "CREATE OR REPLACE TABLE tenders (n text)");
        assertThat(Rows.error(sql, alter).getMessage()).contains("have changed");
        Rows.run(sql, "CREATE OR REPLACE TABLE tenders (n numeric(12,2))");
        Rows.run(sql, alter);
        try (Admin admin = node.client.admin()) {
            admin.deleteTopic(Rows.of(sql, "SELECT relname FROM pg_class WHERE relname LIKE 'top_bid-totals-%'")
                    .get(0));
        }
        assertThat(Rows.error(sql, alter).getMessage()).contains("was deleted");
        Rows.run(sql, "DROP LIVE QUERY top_bid");
    }

    @Test
    void resultsAreWrittenInTheSchemaThatTheirTopicRequires(@TempDir Path folder) throws Exception {
        Path schema = Files.writeString(
                folder.resolve("s.avsc"),
                "{'type':'record','name':'Fare','fields':[{'name':'fareId','type':'int'}]}".replace('\'', '"'));
        node.process.run("schema", "register", "fares-value", schema.toString()).succeeded();
        try (Admin admin = node.client.admin()) {
            admin.createTopic("fares", 1, 0, Map.of("akkord.value.schema.validation", "content"));
        }
        node.topic("rides", "{'n':1}", "{}", "{'n':3}");
        assertThat(Rows.error(sql, "CREATE LIVE QUERY fares AS SELECT n FROM rides")
                        .getMessage())
                .contains("no field");
        Rows.run(sql, "CREATE LIVE QUERY fares AS SELECT n AS fareId FROM rides");
        awaitRows("SELECT fareId FROM fares", "1", "3");
        awaitStatus("fares", "|fares|0|2|0|1|");
        Rows.run(sql, "DROP LIVE QUERY fares");
    }

    private static ProducerRecord keyed(String topic, String key, String value) {
        return ProducerRecord.of(topic, value.replace('\'', '"')).withKey(key);
    }

    private void awaitRows(String query, String... rows) {
        Eventually.holds(query, WITHIN, () -> {
            List<String> found = Rows.of(sql, "SHOW LIVE QUERIES");
            try {
                if (Rows.of(sql, query).equals(List.of(rows))) return true;
                throw new IllegalStateException(Rows.of(sql, query) + " " + found);
            } catch (SQLException noColumnsYet) {
                throw new IllegalStateException(found + node.process.logTail(), noColumnsYet);
            }
        });
    }
}
