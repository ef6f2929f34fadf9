package akkord.protocol.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.protocol.grpc.v1.FetchedRecord;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Live queries keep the records that they cannot use, and RETRY feeds each of them in once. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SkippedRecordsTest {

    private static final String WINDOWS = " FROM tumble(t, t, interval '10 seconds') GROUP BY window_end";

    private final MemoryNode node = new MemoryNode();

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT n, 1 AS c FROM t",
                "SELECT sum(n) AS n, count(*) AS c FROM t",
                "SELECT sum(n) AS n, count(*) AS c" + WINDOWS,
                "SELECT list_sum(list(n)) AS n, count(*) AS c" + WINDOWS,
                "SELECT sum(n) AS n, count(*) AS c FROM session(t, t, interval '10 seconds') GROUP BY window_end"
            })
    void aRecordWithABadValueCountsOnceAfterItsRetriesThroughKills(String select) {
        long seed = Long.getLong("seed", 1);
        Random random = new Random(seed);
        node.write("t", "{'t':1,'n':10}", "{'t':2,'n':'100'}", "{'t':3,'n':'many'}", "{'t':4,'n':1}");
        NamedQuery query = new NamedQuery(node, select);
        query.killWhen(() -> random.nextInt(5) == 0);
        query.run();
        assertThat(node.read("errors")).containsExactly("{'t':2,'n':'100'}", "{'t':3,'n':'many'}");

        // The window is still open, so this start reads its records again.
        query.declare("t bigint, n bigint");
        query.run();
        for (int i = 0; i < 2; i++) {
            query.retry();
            query.run();
        }
        query.run(() -> node.write("t", "{'t':99000}"));

        assertThat(node.rows("SELECT sum(n), sum(c) FROM out"))
                .as("-Dseed=" + seed)
                .containsExactly(select.contains("window_end") ? "111|3" : "111|4");
        assertThat(node.read("errors")).hasSize(4).endsWith("{'t':3,'n':'many'}", "{'t':3,'n':'many'}");
        assertThat(query.statement.getCheckpoint().getKeptRecords()
                        - query.statement.getCheckpoint().getRetriedRecords())
                .isOne();
    }

    @Test
    void aRetriedRecordHasItsKeyPositionAndTimestamp() {
        node.write("t", "a={'n':1}", "b={'n':'2'}");
        NamedQuery query = new NamedQuery(node, "SELECT n, _offset AS o, _headers AS h FROM t");
        query.run();

        query.declare("n bigint");
        query.retry();
        query.run();

        assertThat(node.read("out")).endsWith("b={'n':2,'o':1,'h':{}}");
        assertThat(node.log("out")).extracting(FetchedRecord::getTimestampMs).containsExactly(1000L, 2000L);
    }

    @Test
    void aLateRecordIsRetriedIntoTheWindowsThatItHasMissed() {
        node.write("t", "{'t':1000}", "{'t':11000}");
        NamedQuery query = new NamedQuery(
                node,
                "SELECT epoch(window_end)::int AS e, count(*) AS c FROM hop(t, t, interval '10 seconds', interval '20 seconds') GROUP BY window_end");
        query.run(() -> node.write("t", "{'t':2000}"));
        assertThat(node.read("errors")).containsExactly("{'t':2000}");

        query.retry();
        query.run(() -> node.write("t", "{'t':21000}"));
        query.retry();
        query.run();

        assertThat(node.rows("SELECT e, c, _headers->>'akkord-retried' FROM out"))
                .containsExactly("10|1|null", "10|1|true", "20|3|null");
    }

    @Test
    void aRecordOfAnOpenWindowThatBecomesUnusableIsKept() {
        node.write("t", "{'t':1,'n':1}", "{'t':2,'n':0.5}");
        NamedQuery query = new NamedQuery(node, "SELECT sum(n) AS n" + WINDOWS);
        query.run();

        query.declare("t bigint, n bigint");
        query.run();
        query.run(() -> node.write("t", "{'t':99000}"));

        assertThat(node.read("out")).containsExactly("{'n':1}");
        assertThat(node.read("errors")).containsExactly("{'t':2,'n':0.5}");
    }

    @Test
    void aRecordThatAnotherConditionLeavesOutIsNotKept() {
        node.write("t", "fridge={'celsius':9}", "lamp=ON", "lamp={'celsius':'warm'}", "fridge={'celsius':'11'}");

        new NamedQuery(node, "SELECT celsius FROM t WHERE celsius > 8 AND _key = 'fridge'").run();

        assertThat(node.read("errors")).containsExactly("fridge={'celsius':'11'}");
    }

    @Test
    void aRecordWithAWrittenRowIsNotRetriedForItsRefusedRow() {
        node.write("t", "{'n':2000}");
        NamedQuery query = new NamedQuery(node, "SELECT repeat('x', unnest([1, n])) AS v FROM t");
        query.statement.getTargetBuilder().getResultsBuilder().setBatchBytesMax(1000);
        query.run();

        query.retry();
        query.run();

        assertThat(node.read("out")).containsExactly("{'v':'x'}");
        assertThat(node.read("errors")).singleElement().asString().startsWith("{'v':'xxx");
    }

    @Test
    void aBadLatestValueIsKeptOnceAndItsKeyHasNoRow() {
        node.write("t", "a={'n':1}", "b={'n':2}", "b={'n':'two'}");
        NamedQuery query = new NamedQuery(node, "SELECT sum(n) AS n, count(*) AS c FROM latest.t");

        query.run();
        query.run();

        assertThat(node.rows("SELECT n, c FROM out")).containsExactly("1|1");
        assertThat(node.read("errors")).containsExactly("b={'n':'two'}");
    }

    @Test
    void aQueryWaitsWhileAJoinedKeyHasABadValue() {
        node.write("prices", "a={'p':1}", "b={'p':'two'}");
        node.write("t", "{'item':'b'}");
        NamedQuery query = new NamedQuery(node, "SELECT p FROM t JOIN latest.prices l ON l._key = item");
        assertThatThrownBy(query::run).hasMessageContainingAll("\"prices\"", "at offset 1", "write its key again");

        node.write("prices", "b={'p':2}");
        query.run();

        assertThat(node.read("out")).containsExactly("{'p':2}");
    }

    @Test
    void aQueryStopsIfRecordsAreDeletedBeforeItHasReadThem() {
        node.write("t", "{'n':1}");
        NamedQuery query = new NamedQuery(node, "SELECT sum(n) FROM t");
        query.run();
        node.write("t", "{'n':2}", "{'n':4}");
        node.deleteBelow("t", 2);

        assertThatThrownBy(query::run).hasMessageContaining("were deleted");
        node.isLenient = true;
        query.run();

        assertThat(node.rows("SELECT sum FROM out")).containsExactly("5");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"n FROM t", "1 / z FROM t", "count(*) FROM tumble(t, t, interval '1 day') GROUP BY window_end"})
    void aSubscriptionFailsAtARecordThatItCannotUse(String select) {
        node.write("t", "{'n':1,'z':1,'t':1}", "{'n':'two','z':0,'t':-1}");
        NamedQuery query = new NamedQuery(node, "SELECT " + select);
        query.statement.clearTarget();

        assertThatThrownBy(query::run).hasMessageContaining("at offset 1");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "window_end, sum(c) FROM (SELECT date_trunc('day', window_end) AS window_end, count(*) AS c FROM %s GROUP BY t.window_end) GROUP BY window_end",
                "window_end, count(*) FROM (SELECT * REPLACE (date_trunc('day', window_end) AS window_end) FROM %s) GROUP BY 1",
                "window_end, count(*) FROM (SELECT * EXCLUDE (window_end), n AS window_end FROM %s) GROUP BY 1",
                "window_end, count(*) FROM (SELECT n, window_end AS e FROM %s) s(window_end, e) GROUP BY 1",
                "window_end, count(*) FROM (SELECT n AS window_end, * FROM %s) GROUP BY 1",
                "DISTINCT window_end FROM (SELECT window_end::date AS window_end FROM %s)",
                "DISTINCT ON (window_end) window_end::date AS window_end FROM %s",
                "count(*) OVER (PARTITION BY window_end) FROM (SELECT window_end::date AS window_end FROM %s)",
                "count(*) FROM %s, (SELECT 1 AS window_end) j GROUP BY j.window_end",
                "count(*) FROM (SELECT window_start, window_end FROM %s GROUP BY GROUPING SETS (window_start, window_end)) GROUP BY window_end"
            })
    void aColumnThatOnlyHasAWindowsNameIsRefusedAsItsKey(String select) {
        node.write("t", "{'n':1}");
        NamedQuery query =
                new NamedQuery(node, "SELECT " + select.formatted("tumble(t, _timestamp, interval '1 hour')"));

        assertThatThrownBy(query::run).hasMessageContainingAll("a live query", "window_end in its");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "sum(c) AS c FROM (SELECT window_end, n, count(*) AS c FROM %s GROUP BY 1, 2) GROUP BY window_end",
                "count(*) AS c FROM (SELECT window_end AS e FROM %s) s GROUP BY s.e",
                "count(*) AS c FROM (SELECT * EXCLUDE (n) FROM (SELECT w.* FROM %s w)) GROUP BY window_start"
            })
    void aWindowsOwnColumnIsFollowedThroughSubqueries(String select) {
        node.write("t", "{'n':1}", "{'n':2}", "{'n':3}");

        new NamedQuery(node, "SELECT " + select.formatted("tumble(t, _timestamp, interval '3 seconds')")).run();

        assertThat(node.read("out")).containsExactly("{'c':2}");
    }

    @Test
    void aNewTableWithTheClockInAConditionIsRefused() {
        node.write("t", "{}");
        NamedQuery query = new NamedQuery(node, "SELECT count(*) FROM t WHERE _timestamp > now() - interval '1 hour'");
        query.statement.setChecksReplay(true);

        assertThatThrownBy(query::run).hasMessageContaining("clock");
    }
}
