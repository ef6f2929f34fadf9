package akkord.protocol.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.protocol.grpc.engine.LiveWork;
import akkord.protocol.grpc.v1.FetchedRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Named live queries, with restarts from their checkpoints. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class NamedQueriesTest {

    private final MemoryNode node = new MemoryNode();

    private Runnable writing(String topic, String... records) {
        return () -> node.write(topic, records);
    }

    @Test
    void aUnionThatRoundsNumericValuesGetsANotice() {
        node.isLenient = true;
        node.write("t", "{'n':12345678901234567890.5}");
        node.write("u", "{'n':12345678901234567890.125}");
        NamedQuery query = new NamedQuery(node, "SELECT n FROM t UNION ALL SELECT n FROM u");

        query.run();

        assertThat(query.statement.getCheckpoint().getLastNotice()).contains("different scales");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT g, sum(n) AS v FROM t GROUP BY g HAVING count(*) % 3 > 0",
                "SELECT n AS g, count(DISTINCT g) AS v, _key > 'k4' AS high FROM t GROUP BY 3, 1 HAVING count(*) % 2 > 0",
                "SELECT g, avg(n) AS v FROM t GROUP BY g ORDER BY 2 DESC, 1 LIMIT 2",
                "SELECT g, count(*) AS v FROM latest.t GROUP BY g"
            })
    void aTableEqualsItsQueryAtRestThroughKills(String select) {
        long seed = Long.getLong("seed", 1);
        Random random = new Random(seed);
        node.write("t", "k0={'g':'a','n':1}");
        NamedQuery query = new NamedQuery(node, select);
        query.killWhen(() -> random.nextInt(12) == 0);
        Runnable compareAndWrite = () -> {
            assertThat(node.rows("SELECT g, v FROM out"))
                    .as("-Dseed=" + seed)
                    .containsExactlyInAnyOrderElementsOf(node.rows(
                            "SELECT g, v FROM (" + select.replace("FROM t", "FROM t WHERE _value IS NOT NULL") + ")"));
            for (int i = 0; i < 3; i++)
                node.write(
                        "t",
                        "k" + random.nextInt(8) + "="
                                + (random.nextInt(5) == 0
                                        ? ""
                                        : "{'g':'g" + random.nextInt(4) + "','n':" + random.nextInt(4)
                                                + (random.nextInt(15) == 0 ? ".5}" : "}")));
        };

        query.run(Collections.nCopies(12, compareAndWrite).toArray(Runnable[]::new));

        assertThat(node.log("out")).anyMatch(record -> !record.hasValue());
    }

    @Test
    void totalsAreAddedAsDecimalsAndKeepTheirShapeWhenTheirColumnWidens() {
        node.write("t", "{'n':0}");
        NamedQuery query = new NamedQuery(node, "SELECT sum(n), avg(n), sum(DISTINCT n) AS once FROM t");
        query.run();
        String shape = query.statement.getCheckpoint().getShape();
        query.run(writing("t", "{'n':0.1}"));
        query.run(writing("t", "{'n':0.2}"));

        assertThat(node.rows("SELECT sum, avg, once FROM out")).containsExactly("0.3|0.1|0.3");
        assertThat(query.statement.getCheckpoint().getShape()).isEqualTo(shape);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT 6 / sum(z) OVER (PARTITION BY window_end) AS v FROM %s",
                "SELECT 6 / sum(sum(z)) OVER (PARTITION BY window_end) AS v FROM %s GROUP BY window_end, z"
            })
    void aWindowWhoseSumIsZeroIsLeftOutAlone(String select) {
        node.write("t", "{'z':2}", "{'z':1}", "{'z':-1}", "{'z':1}", "{'z':5}", "{'z':9}");
        NamedQuery query = new NamedQuery(node, select.formatted("tumble(t, _timestamp, interval '2 seconds')"));
        query.run();

        assertThat(node.rows("SELECT v FROM out")).containsExactly("3", "1", "1");
        assertThat(query.statement.getCheckpoint().getUnreadable()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "t WHERE _offset < 4 GROUP BY g",
                "tumble(t, _timestamp, interval '5 seconds') GROUP BY g, window_end"
            })
    void aTombstoneIsNoRowOfTotalsOrWindows(String from) {
        node.write("t", "a={'g':'x'}", "a=", "b={'g':'x'}");
        NamedQuery query = new NamedQuery(node, "SELECT g, count(*) FROM " + from);

        query.run();
        query.run(writing("t", "b=", "c={'g':'y'}"));

        assertThat(node.rows("SELECT g, count FROM out")).containsExactly("x|2");
        assertThat(query.statement.getCheckpoint().getUnreadable()).isZero();
        assertThat(query.statement.getCheckpoint().getLastNotice()).contains("tombstone", "latest.");
    }

    @Test
    void aSubscriptionGetsANoticeForTheRowOfATombstone() {
        node.write("t", "a={'n':1}", "a=");
        NamedQuery query = new NamedQuery(node, "SELECT n FROM t");
        query.statement.clearTarget();
        query.run();

        assertThat(node.notices).singleElement().asString().contains("1 record", "tombstone");
    }

    @Test
    void totalsOfPlaceholdersGoOnWhenTheFirstNumberComes() {
        node.write("t", "{'v':'n/a'}", "{'v':''}");
        NamedQuery query = new NamedQuery(node, "SELECT v, count(*), max(v) FROM t GROUP BY v");
        query.run(writing("t", "{'v':9}"), writing("t", "{}"));
        query.run(writing("t", "{}"));

        assertThat(node.rows("SELECT v, count, max FROM out ORDER BY 1")).containsExactly("9|1|9", "null|4|null");
        assertThat(query.statement.getCheckpoint().getLastNotice()).contains("new type");
    }

    @ParameterizedTest
    @CsvSource({"0.5, 0.125, 9007199254740993, 9007199254740993.625", "1, 9007199254740992, 0.5, 9007199254740993.5"})
    void totalsKeepTheirDigitsWhenTheirColumnWidens(String first, String second, String third, String sum) {
        node.write("t", "{'n':" + first + "}");
        new NamedQuery(node, "SELECT sum(n) FROM t")
                .run(writing("t", "{'n':" + second + "}"), writing("t", "{'n':" + third + "}"));

        assertThat(node.read("out")).endsWith("out={'sum':" + sum + "}");
    }

    @Test
    void totalsThatADeclarationWouldRoundStopTheQueryUnlessItIsLenient() {
        node.write("t", "{'n':0.5}");
        NamedQuery query = new NamedQuery(node, "SELECT max(n) FROM t");
        query.run();
        query.declare("n bigint");
        assertThatThrownBy(query::run).hasMessageContaining("would be rounded");
        node.isLenient = true;
        query.run();

        assertThat(node.notices).singleElement().asString().contains("rounded");
    }

    @ParameterizedTest
    @ValueSource(strings = {"500", "false", "{'a':1}"})
    void aColumnOfNullsThatIsComparedWithATextStaysText(String odd) {
        node.write("t", "{'code':null}");
        new NamedQuery(node, "SELECT code FROM t WHERE code = 'timeout'")
                .run(writing("t", "{'code':" + odd + "}"), writing("t", "{'code':'timeout'}"));

        assertThat(node.read("out")).containsExactly("{'code':'timeout'}");
    }

    @Test
    void aTableThatReadsTheClockGetsANotice() {
        node.write("t", "{}");
        new NamedQuery(node, "SELECT count(*) FROM t WHERE _timestamp > now() - interval '1 hour'").run();

        assertThat(node.notices).singleElement().asString().contains("clock");
    }

    @Test
    void aTablesKeyIsTheColumnOfExactlyThatName() {
        node.write("t", "{'g':'a'}", "{'g':'b'}");
        new NamedQuery(node, "SELECT count(*) AS \"G\", g FROM t GROUP BY 2").run();

        assertThat(node.rows("SELECT _key FROM out ORDER BY 1")).containsExactly("a", "b");
    }

    @Test
    void aRecordWhoseResultEndsTheProcessWhileItIsSentIsSkipped() {
        node.write("t", "a={'v':'small'}", "b={'v':'huge'}", "a=");
        NamedQuery query = new NamedQuery(node, "SELECT v FROM t");
        query.statement.setHasExceededMemory(true);
        List<LiveWork> announced = new ArrayList<>();
        for (int run = 0; run < 2; run++)
            node.run(query.statement, output -> {
                if (output.hasWorking()) announced.add(0, output.getWorking());
                boolean ends = output.getWrite().toString().contains("huge");
                if (ends) query.statement.addFatalWork(announced.get(0));
                return !ends;
            });

        query.run();

        assertThat(node.read("out")).containsExactly("a={'v':'small'}", "a=");
        assertThat(node.read("errors")).containsExactly("b={'v':'huge'}");
    }

    @Test
    void aRecordThatWouldMakeItsTotalsTooLargeIsSkipped() {
        node.write("t", "{'n':3000000}", "{'n':2}");
        new NamedQuery(node, "SELECT length(max(repeat('x', n))) AS v FROM t").run();

        assertThat(node.rows("SELECT v FROM out")).containsExactly("2");
    }

    @Test
    void aQueryGoesOnAtTheEndOfALogThatHasLostRecords() {
        node.write("t", "{'n':1}", "{'n':2}", "{'n':3}");
        NamedQuery query = new NamedQuery(node, "SELECT n FROM t");
        query.run();
        node.log("t").subList(1, 3).clear();
        query.run(writing("t", "{'n':4}"));

        assertThat(node.rows("SELECT n FROM out")).containsExactly("1", "2", "3", "4");
        assertThat(query.statement.getCheckpoint().getLastNotice()).contains("2 records", "lost by their log");
    }

    @Test
    void aGroupAtWhichTheProcessHasEndedIsLeftOut() {
        node.write("t", "{'g':'a'}", "{'g':'b'}", "{'g':'c'}");
        NamedQuery query = new NamedQuery(node, "SELECT g, count(*) FROM t GROUP BY g");
        query.statement.setHasExceededMemory(true);
        // The first run ends at all three groups, and the second at the first of them.
        for (int run = 0; run < 2; run++)
            node.run(query.statement, output -> {
                boolean ends = output.getWorking().getSource().equals("groups");
                if (ends) query.statement.addFatalWork(output.getWorking());
                return !ends;
            });
        query.run();

        assertThat(node.read("out")).hasSize(2);
        assertThat(node.notices).singleElement().asString().contains("memory-max");
    }

    @Test
    void aSkippedLatestRecordCountsAsUnreadableOnce() {
        node.write("t", "a={'n':2}", "b={'n':0}");
        NamedQuery query = new NamedQuery(node, "SELECT _key, 6 / n AS share FROM latest.t");
        query.run();
        query.run(() -> node.write("t", "c={'n':0}"));

        assertThat(node.rows("SELECT share FROM out")).containsExactly("3");
        assertThat(query.statement.getCheckpoint().getUnreadable()).isEqualTo(2);
    }

    @Test
    void totalsOfDecimalArithmeticSurviveAWiderColumnAndARestart() {
        node.write("t", "{'g':'a','n':3}");
        NamedQuery query = new NamedQuery(
                node, "SELECT g, max(n * 0.1) AS top, sum(round(n % 7, 1)::int) AS total FROM t GROUP BY g");
        query.run(() -> node.write("t", "{'g':'a','n':2.5}"));
        query.run(() -> node.write("t", "{'g':'a','n':3}"));

        assertThat(node.rows("SELECT top, total FROM out")).containsExactly("0.3|9");
    }

    @Test
    void tableRowsAreRewrittenWhenAColumnIsRenamed() {
        node.write("t", "{'g':'a','n':1}");
        NamedQuery query = new NamedQuery(node, "SELECT g, sum(n) FROM t GROUP BY g");
        query.run();

        query.statement.getRequestBuilder().setStatement("SELECT g, sum(n) AS total FROM t GROUP BY g");
        query.run();

        assertThat(node.read("out")).containsExactly("a={'g':'a','sum':1}", "a={'g':'a','total':1}");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT count(*) AS v, 1 / sum(n) AS ratio FROM t",
                "SELECT 2 / count(*) AS v FROM t WHERE n > 0",
                "SELECT _key, 2 / sum(n) OVER () AS v FROM latest.t",
                "SELECT 2 / count(*) AS v FROM latest.t WHERE n > 0",
                "WITH s AS (SELECT * FROM latest.t) SELECT _key, 2 / n AS v FROM s"
            })
    void tableRowsThatFailAreLeftOutUntilTheyCanBeComputed(String select) {
        node.write("t", "a={'n':0}");
        NamedQuery query = new NamedQuery(node, select);

        query.run();
        assertThat(node.read("out")).isEmpty();
        assertThat(node.notices).anyMatch(notice -> notice.contains("division by zero"));

        query.run(writing("t", "a={'n':1}"));
        assertThat(node.rows("SELECT v FROM out")).containsExactly("2");
    }

    @Test
    void tableRowsAreGroupedByAFieldRatherThanAnAliasOfItsName() {
        node.write("t", "{'id':1,'shop':7}", "{'id':2,'shop':7}");

        new NamedQuery(node, "SELECT shop AS id, id AS item, count(*) FROM t GROUP BY shop, id").run();

        assertThat(node.rows("SELECT id, item, count FROM out ORDER BY 2")).containsExactly("7|1|1", "7|2|1");
    }

    @Test
    void tableRowsGoWhenRetentionDeletesTheirLatestRecords() {
        node.write("t", "a={'n':1}", "b={'n':2}");

        new NamedQuery(node, "SELECT sum(n) FROM latest.t").run(() -> node.deleteBelow("t", 1));

        assertThat(node.read("out")).containsExactly("out={'sum':3}", "out={'sum':2}");
    }

    @Test
    void recordsOfAnOpenWindowThatRetentionDeletedAreReportedAfterARestart() {
        node.isLenient = true;
        node.write("t", "{}", "{}", "{}");
        NamedQuery query = new NamedQuery(
                node, "SELECT count(*) FROM tumble(t, _timestamp, interval '1 day') GROUP BY window_end");
        query.run();

        node.deleteBelow("t", 2);
        query.run();

        assertThat(query.statement.getCheckpoint().getUnreadable()).isEqualTo(2);
        assertThat(query.statement.getCheckpoint().getLastNotice()).contains("deleted");
    }

    @Test
    void aCastToNumericGetsANoticeOnlyIfItRounds() {
        node.isLenient = true;
        node.write("t", "{'g':'a','n':1}", "{'g':'b','n':1}");
        NamedQuery query = new NamedQuery(node, "SELECT g, sum(n::numeric) FROM t GROUP BY g");

        query.run(writing("t", "{}"));
        assertThat(node.notices).isEmpty();

        node.write("t", "{'n':0.1234567890123}");
        query.run();
        assertThat(query.statement.getCheckpoint().getLastNotice()).contains("rounded");
    }

    @Test
    void aLookupInATableReadsOnlyTheLastRecordOfItsKey() {
        node.topic("sums").setKeyColumn("g");
        node.write("sums", "a={'g':'a','n':1}", "a={'g':'a','n':2}", "b={'g':'b','n':3}", "b=");
        node.rows("DESCRIBE sums");

        assertThat(node.rows("SELECT n FROM sums WHERE g IN ('a', 'b')")).containsExactly("2");
        assertThat(node.rows("SELECT n FROM sums WHERE g = 'b'")).isEmpty();
        assertThat(node.recordsRead).isEqualTo(1);
        node.write("sums", "a={'g':'a','n':2.5}");
        assertThat(node.rows("SELECT n FROM sums WHERE g = 'a'")).containsExactly("2.5");
    }

    @Test
    void columnsAndViewsStayAsTheyWereAtTheCreation() {
        node.write("t", "{'v':9}", "{'v':100}");
        node.topic("all_v").setView("SELECT v FROM t");
        NamedQuery query = new NamedQuery(node, "SELECT max(v) FROM all_v");
        query.run();

        node.write("t", Collections.nCopies(99, "{'v':'broken'}").toArray(String[]::new));
        node.write("t", "{'v':101}");
        node.topic("all_v").setView("SELECT -v AS v FROM t");
        query.run();

        assertThat(node.read("out")).containsExactly("out={'max':100}", "out={'max':101}");
        assertThat(query.statement.getCheckpoint().getUnreadable()).isEqualTo(99);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT chr(n::int) AS c, n & 1 AS odd, w FROM t",
                "SELECT n & 1 AS odd, sum(w) AS w FROM t GROUP BY 1"
            })
    void aFractionWhereOnlyIntegersAreValidDoesNotStopTheQuery(String select) {
        node.write("t", "{'n':65,'w':1}");
        NamedQuery query = new NamedQuery(node, select);

        query.run(writing("t", "{'n':7.5,'w':1}", "{'n':66,'w':0.5}"));

        assertThat(node.rows("SELECT odd, w FROM out ORDER BY 1")).containsExactly("0|0.5", "1|1");
        assertThat(node.read("errors")).containsExactly("{'n':7.5,'w':1}");
        assertThat(query.statement.getCheckpoint().getUnreadable()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "x::int",
                "x::json->>'a'",
                "strptime(x, '%d')",
                "('{\"a\":' || x || '}')::json",
                "'a' ~ x",
                "regexp_matches('1', x)",
                "regexp_replace('a', x, '')",
                "1.0 / (2 - length(x))",
                "json_array_length(if(x = '1', '[]', '{}'))",
                "timezone(if(x = '1', 'UTC', x), _timestamp)",
                "date_trunc(if(x = '1', 'day', x), _timestamp)",
                "ln(2 - length(x))",
                "chr(1 - length(x) * length(x))",
                "printf(if(x = '1', 'a', '%d%d'), 1)"
            })
    void aRecordThatFailsAnExpressionIsSkipped(String expression) {
        node.write("t", "a={'x':'1'}", "b={'x':'(('}", "c={'x':'1'}");

        new NamedQuery(node, "SELECT " + expression + " AS v FROM t").run();

        assertThat(node.rows("SELECT _key FROM out")).containsExactly("a", "c");
        assertThat(node.read("errors")).containsExactly("b={'x':'(('}");
    }

    @Test
    void totalsOfNumericQuotientsGoOnAfterARestart() {
        node.write("t", "{'n':2,'p':0.1}");
        NamedQuery query = new NamedQuery(
                node, "SELECT div(n, 2) AS k, avg(p::numeric) AS a, sum(p::numeric / 2) AS s FROM t GROUP BY 1");
        query.run();
        String shape = query.statement.getCheckpoint().getShape();

        node.write("t", "{'n':3,'p':0.2}");
        query.run();

        assertThat(node.rows("SELECT k, a, s FROM latest.out")).containsExactly("1|0.15|0.15");
        assertThat(query.statement.getCheckpoint().getShape()).isEqualTo(shape);
    }

    @Test
    void aMalformedBatchIsSkippedAndCountedOnce() {
        node.write("t", "a={'x':1}", "b={'x':2}", "c={'x':3}");
        node.malformedOffset = 1;
        NamedQuery query = new NamedQuery(node, "SELECT x FROM t");

        query.run();
        query.run();

        assertThat(node.rows("SELECT _key FROM out")).containsExactly("a", "c");
        assertThat(query.statement.getCheckpoint().getUnreadable()).isEqualTo(1);
        assertThat(node.rows("SELECT _headers->>'akkord-source', count(*) FROM errors GROUP BY 1"))
                .containsExactly("t/0/1|1");
    }

    @Test
    void aJoinForgetsARowWhoseTombstoneWasCompactedBeforeItWasRead() {
        node.topic("people").setCompactionLagMs(0).setDeleteRetentionMs(-1);
        node.write("people", "a={'name':'Ada'}");
        node.write("t", "{'id':'a'}");

        new NamedQuery(node, "SELECT name FROM t LEFT JOIN latest.people p ON p._key = id").run(() -> {
            node.write("people", "a=", "b={'name':'Bo'}");
            node.log("people").subList(0, 2).clear();
            node.write("t", "{'id':'a'}");
        });

        assertThat(node.read("out")).containsExactly("{'name':'Ada'}", "{'name':null}");
    }

    @Test
    void aCheckpointWithoutColumnsIsContinuedAtItsOffset() {
        node.write("t", "a={'n':3}", "a={'n':5}", "b={'n':7}");
        NamedQuery query = new NamedQuery(node, "SELECT n / 2 AS half FROM t");
        query.statement
                .getCheckpointBuilder()
                .setTopic("t")
                .setTopicId("t")
                .addReadBelow(2)
                .addReplayFrom(2);

        query.run();
        query.run(writing("t", "b={'n':7}", "b="));

        assertThat(node.read("out")).containsExactly("b={'half':3.5}", "b={'half':3.5}", "b=");
        assertThat(node.log("out")).extracting(FetchedRecord::getTimestampMs).containsExactly(3000L, 4000L, 5000L);
    }

    @Test
    void aTableWithRollupNeedsAKeyThatTellsItsTotalFromTheGroupOfNull() {
        node.write("t", "1={'g':'a'}", "2={'g':null}");
        NamedQuery query = new NamedQuery(
                node,
                "SELECT json_build_array(grouping(g), g)::text AS id, g, count(*) AS n FROM latest.t GROUP BY ROLLUP (g)");
        assertThatThrownBy(query::run).hasMessageContaining("needs a key");

        query.statement.getTargetBuilder().setKeyColumn("id");
        query.run();

        assertThat(node.rows("SELECT g, n FROM out")).containsExactlyInAnyOrder("a|1", "null|1", "null|2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"d::jsonb", "ARRAY[d::jsonb]"})
    void equalJsonbKeysShareATotalAfterARestart(String key) {
        node.write("t", "{'d':{'b':1.0,'a':2}}");
        NamedQuery query = new NamedQuery(node, "SELECT " + key + " AS k, count(*) AS n FROM t GROUP BY 1");
        query.run();

        node.write("t", "{'d':{'a':2,'b':1}}");
        query.run();

        assertThat(node.rows("SELECT n FROM out")).containsExactly("2");
    }

    @Test
    void lateRecordsStayOutOfSessionsAfterRestartsHoweverScatteredTheyAre() {
        NamedQuery query = new NamedQuery(
                node,
                "SELECT _key AS k, count(*) AS n FROM session(t, to_timestamp(s), interval '100 seconds', _key) GROUP BY _key, window_end");
        node.write("t", "open={'s':1000}", "open={'s':1090}", "written={'s':1040}", "open={'s':1150}");
        query.run();
        // The late records are less than a gap from a session of their key.
        for (int i = 0; i < 120; i++)
            node.write("t", "open={'s':" + (990 - i) + "}", "open={'s':1001}", "written={'s':1060}", "open={'s':1002}");
        // Each run ends with a newer time, since the query waits for input only after it has checked its sessions.
        node.write("t", "written={'s':1145}", "open={'s':1151}");
        query.run();
        assertThat(query.statement.getCheckpoint().getLateSpansCount()).isLessThan(50);
        for (int i = 0; i < 210; i++) node.write("t", "open={'s':1003}", "other={'s':" + i + "}");
        node.write("t", "open={'s':1152}");
        query.run();

        node.write("t", "written={'s':1139}", "open={'s':1153}");
        query.run(writing("t", "end={'s':2000}"));

        assertThat(node.rows("SELECT k, n FROM out")).containsExactlyInAnyOrder("written|1", "written|1", "open|456");
        assertThat(query.statement.getCheckpoint().getLate()).isEqualTo(451);
    }

    @Test
    void aTableDeletesRowsThatShareAKeyOrAreTooLargeAndGoesOn() {
        node.write("t", "1={'mail':'a','note':'x'}", "2={'mail':'b','note':'x'}");
        NamedQuery query = new NamedQuery(node, "SELECT mail, note FROM latest.t");
        query.statement
                .getTargetBuilder()
                .setKeyColumn("mail")
                .getResultsBuilder()
                .setBatchBytesMax(1000);

        query.run(writing("t", "3={'mail':'a'}", "2={'mail':'b','note':'" + "x".repeat(1000) + "'}", "4={'mail':'c'}"));

        assertThat(node.rows("SELECT mail FROM out")).containsExactly("c");
        assertThat(query.statement.getCheckpoint().getUnreadable()).isEqualTo(3);
    }

    @Test
    void aWindowThatOutlastsItsTopicsRetentionGetsAWarning() {
        node.write("t", "{}");
        node.topic("t").setRetentionMs(3_600_000);
        NamedQuery query = new NamedQuery(
                node, "SELECT count(*) FROM tumble(t, _timestamp, interval '1 day') GROUP BY window_end");
        query.statement.setChecksReplay(true).getRequestBuilder().setDescribeOnly(true);

        node.run(query.statement, output -> true);

        assertThat(node.notices).singleElement().asString().contains("retention.ms to at least 86700000");
    }
}
