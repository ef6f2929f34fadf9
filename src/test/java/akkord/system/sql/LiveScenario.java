package akkord.system.sql;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.client.Admin;
import akkord.client.Akkord;
import akkord.client.ProducerRecord;
import akkord.system.Eventually;
import akkord.system.RunningNode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Named live queries of each kind over generated clicks, whose results must equal the same queries at rest. The clicks come in
 * bursts of five minutes of event time, in random order, so none is later than the queries' lateness, even
 * if a failover holds a part of a burst back for minutes while event time goes on with the clock.
 */
public final class LiveScenario {

    private static final Duration WITHIN = Duration.ofMinutes(3);
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
    private static final int BURST_MILLIS = 300_000;

    /** The first two are computed from partial results, the others from kept rows. */
    private static final Map<String, String> QUERIES = Map.of(
            "tumbling",
                    "SELECT window_end, page, count(*), sum(ms), min(ms), max(page), avg(ms) FROM tumble(clicks, at, interval '2 minutes')"
                            + " WHERE ms % 10 <> 0 GROUP BY 1, 2 HAVING count(*) > 1",
            "hopping",
                    "SELECT window_start, window_end, count(DISTINCT visitor) AS visitors, count(DISTINCT visitor) FILTER (WHERE page = 'p1') AS on_p1,"
                            + " sum(ms) / count(*) AS mean FROM hop(clicks, _timestamp, interval '1 minute', interval '7 minutes') GROUP BY window_start, window_end",
            "joined",
                    "SELECT window_end, v.country, median(ms) FROM tumble(clicks, at, interval '3 minutes') c"
                            + " LEFT JOIN latest.visitors v ON v._key = c.visitor::text GROUP BY 1, 2",
            "sessions",
                    "SELECT window_start, window_end, visitor, count(*), sum(ms) FROM session(clicks, at, interval '40 seconds', visitor) GROUP BY 1, 2, 3",
            "filtered", "SELECT _timestamp AS window_end, visitor, 2 * ms AS twice FROM clicks WHERE page = 'p0'");

    /** Running totals, of all groups and of the first. A click that counted twice or not at all would stay in their sums. */
    private static final List<Map.Entry<String, String>> TABLES = List.of(
            Map.entry("page_totals", "SELECT page, count(*) AS clicks, sum(ms) AS ms FROM clicks GROUP BY page"),
            Map.entry(
                    "top_pages",
                    "SELECT page, count(*) AS clicks, sum(ms) AS ms FROM clicks GROUP BY page ORDER BY 3 DESC, 1 LIMIT 2"));

    private final long seed = Long.getLong("seed", 1);
    private final Random random = new Random(seed);
    private int bursts;

    public static List<String> names() {
        return Stream.concat(QUERIES.keySet().stream(), TABLES.stream().map(Map.Entry::getKey))
                .sorted()
                .toList();
    }

    public void start(RunningNode node) throws Exception {
        System.out.println("LiveScenario: -Dseed=" + seed);
        try (Admin admin = Akkord.at(node.server()).admin()) {
            // Retention would delete the clicks, whose timestamps are old.
            admin.createTopic("clicks", 3, 0, Map.of("retention.ms", "-1"));
            admin.createTopic("visitors", 2);
        }
        SqlNode.write(
                Akkord.at(node.server()),
                IntStream.range(0, 15)
                        .mapToObj(id -> ProducerRecord.of("visitors", "{\"country\":\"c" + id % 4 + "\"}")
                                .withKey("" + id))
                        .toList());
        burst(node);
        QUERIES.forEach((name, query) ->
                sql(node, "CREATE LIVE QUERY " + name + " WITH (lateness = '9 minutes', idle = '500 ms') AS " + query));
        for (var table : TABLES) sql(node, "CREATE LIVE QUERY " + table.getKey() + " AS " + table.getValue());
    }

    public void burst(RunningNode node) throws Exception {
        List<ProducerRecord> clicks = new ArrayList<>();
        for (int i = 0; i < 200; i++)
            clicks.add(click(START.plusMillis((long) bursts * BURST_MILLIS + random.nextInt(BURST_MILLIS))));
        SqlNode.write(Akkord.at(node.server()), clicks);
        bursts++;
    }

    /** Returns when each query has read all clicks, and has committed that. */
    public void awaitNoLag(RunningNode node) {
        Eventually.holds("no live query lags", WITHIN, () -> {
            List<String> status = node.run("sql", "SHOW LIVE QUERIES", "--output=json")
                    .out()
                    .lines()
                    .toList();
            if (status.stream()
                            .filter(line -> line.matches(".*\"running\".*\"clicks\".*\"lag\":0,.*"))
                            .count()
                    == names().size()) return true;
            throw new IllegalStateException(status + "\n" + node.logTail());
        });
    }

    /** One more click, a day later and in one partition, closes all windows, because the other partitions are silent. */
    public void assertSameAsAtRest(RunningNode node) throws Exception {
        SqlNode.write(Akkord.at(node.server()), List.of(click(START.plus(Duration.ofDays(1)))));
        for (var table : TABLES) {
            List<String> atRest = sql(node, "SELECT * FROM (" + table.getValue() + ") ORDER BY 1");
            Eventually.holds(table.getKey() + " is " + atRest, WITHIN, () -> {
                var rows = node.run(
                        "sql", "SELECT page, clicks, ms FROM " + table.getKey() + " ORDER BY 1", "--output=json");
                if (rows.out().lines().toList().equals(atRest)) return true;
                throw new IllegalStateException(rows.toString());
            });
        }
        for (String name : QUERIES.keySet()) {
            String early = " WHERE window_end::timestamptz < '2026-01-01 12:00Z'";
            List<String> atRest = sql(node, "SELECT * FROM (" + QUERIES.get(name) + ")" + early);
            String written = "SELECT _value::json AS v FROM " + name + early;
            Eventually.holds(name + " has written its last window", WITHIN, () -> {
                var count = node.run("sql", written, "--output=json");
                if (count.out().lines().count() >= atRest.size()) return true;
                throw new IllegalStateException(count + " " + atRest.size() + node.run("sql", "SHOW LIVE QUERIES"));
            });
            assertThat(atRest).as(name).hasSizeGreaterThan(5);
            assertThat(sql(node, written).stream().map(line -> line.substring("{\"v\":".length(), line.length() - 1)))
                    .as("%s, -Dseed=%s", name, seed)
                    .containsExactlyInAnyOrderElementsOf(atRest);
        }
    }

    /** A JSON object for each row. */
    public static List<String> sql(RunningNode node, String statement) {
        return node.run("sql", statement, "--output=json")
                .succeeded()
                .out()
                .lines()
                .toList();
    }

    private ProducerRecord click(Instant at) {
        String json = "{\"at\":\"%s\",\"visitor\":%d,\"page\":\"p%d\",\"ms\":%d}"
                .formatted(at, random.nextInt(20), random.nextInt(4), random.nextInt(1000));
        return ProducerRecord.of("clicks", json).withTimestamp(at).withPartition(random.nextInt(3));
    }
}
