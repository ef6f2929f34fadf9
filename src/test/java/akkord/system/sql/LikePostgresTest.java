package akkord.system.sql;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.client.Producer;
import akkord.client.ProducerRecord;
import akkord.client.RecordMetadata;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Generated questions about generated data get PostgreSQL's answers. {@code -Dakkord.sql.questions=N} asks N new ones. */
@Tag("faults")
@ExtendWith(SqlNode.Shared.class)
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock("sql node")
class LikePostgresTest {

    private static final int TRADES = 300;
    private static final List<String> ITEMS = List.of("tea", "Tea", "green tea", " jam ", "", "crème", "a'b");

    /** The days around a change to summer time. */
    private static final Instant START = Instant.parse("2026-03-21T00:00:00Z");

    /** The usual run always asks the same questions. One of them divides a sum of lengths. */
    private static final long USUAL_SEED = -8860635853983423753L;

    private final long seed = Long.getLong(
            "seed", System.getProperty("akkord.sql.questions") == null ? USUAL_SEED : new Random().nextLong());
    private final Random random = new Random(seed);

    @Test
    void theAnswersAreTheSame(SqlNode node, @TempDir Path folder) throws Exception {
        System.out.println("LikePostgresTest: -Dseed=" + seed);
        try (Postgres postgres = new Postgres(folder);
                Connection oracle = postgres.connect();
                Connection akkord = node.connect("")) {
            writeTrades(node, oracle);
            writeTraders(node, oracle);
            for (Connection each : List.of(oracle, akkord)) Rows.run(each, "SET TIME ZONE 'Europe/Berlin'");
            Questions questions = new Questions(random);
            List<String> differences = new ArrayList<>();
            for (int left = Integer.getInteger("akkord.sql.questions", 150);
                    left > 0 && differences.size() < 12;
                    left--) {
                String question = questions.next();
                String difference = difference(answer(oracle, question), answer(akkord, question));
                if (!difference.isEmpty()) differences.add("\n" + question + "\n    " + difference);
            }
            assertThat(differences).as("-Dseed=" + seed).isEmpty();
        }
    }

    @Test
    void eachFunctionMeansTheSameOrIsRefused(SqlNode node, @TempDir Path folder) throws Exception {
        try (Postgres postgres = new Postgres(folder);
                Connection oracle = postgres.connect();
                Connection akkord = node.connect("")) {
            for (Connection each : List.of(oracle, akkord)) Rows.run(each, "SET TIME ZONE 'Europe/Berlin'");
            OddArguments calls = new OddArguments(oracle, akkord, random);
            Map<String, String> differences = calls.differences();
            assertThat(differences).as("-Dseed=" + seed).isEmpty();
            assertThat(calls.answered()).isGreaterThan(130);
            assertThat(ExactQueries.all(random))
                    .allSatisfy(query -> assertThat(Rows.of(akkord, query)).isEqualTo(Rows.of(oracle, query)));
            assertThat(ExactQueries.NESTED.lines())
                    .allSatisfy(query -> assertThat(typedValues(akkord, query)).isEqualTo(typedValues(oracle, query)));
            assertThat(TypeQueries.ALL.lines())
                    .allSatisfy(query -> assertThat(Rows.of(akkord, query)).isEqualTo(Rows.of(oracle, query)));
            assertThat(withParameters(akkord)).isEqualTo(withParameters(oracle));
            assertThat(ExactQueries.REFUSED.lines())
                    .allSatisfy(query -> assertThat(Rows.error(akkord, query).getSQLState())
                            .isEqualTo(Rows.error(oracle, query).getSQLState()));
        }
    }

    /** At any time, one of the first two zones has another date than UTC. */
    @Test
    void anAgeCountsFromTheSessionsDate(SqlNode node, @TempDir Path folder) throws Exception {
        String today = "SELECT age(current_date::%1$s), age((current_date - 3)::%1$s), age(NULL::%1$s)";
        String everyDay = """
                SELECT n, s, age(date '2026-01-01' + n::int, s::%s) FROM generate_series(0, 800) n,
                (VALUES ('1969-12-31 12:00'), ('2024-02-29 23:59:59.999'), ('2026-03-29 01:30')) t(s) ORDER BY n, s""";
        try (Postgres postgres = new Postgres(folder);
                Connection oracle = postgres.connect();
                Connection akkord = node.connect("")) {
            for (String zone : List.of("Pacific/Kiritimati", "Pacific/Pago_Pago", "Europe/Berlin")) {
                for (Connection each : List.of(oracle, akkord)) Rows.run(each, "SET TIME ZONE '" + zone + "'");
                for (String type : List.of("date", "timestamp", "timestamptz"))
                    for (String query : List.of(today.formatted(type), everyDay.formatted(type)))
                        assertThat(Rows.of(akkord, query))
                                .as("%s in %s", query, zone)
                                .containsExactlyElementsOf(Rows.of(oracle, query));
            }
        }
    }

    /** Returns the types and values of the first row, as the driver decodes them. */
    private static List<String> typedValues(Connection connection, String query) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            ResultSet row = statement.executeQuery(query);
            row.next();
            List<String> values = new ArrayList<>();
            for (int i = 1; i <= row.getMetaData().getColumnCount(); i++)
                values.add(row.getMetaData().getColumnTypeName(i) + " "
                        + (row.getObject(i) instanceof java.sql.Array array
                                ? Arrays.deepToString((Object[]) array.getArray())
                                : row.getObject(i)));
            return values;
        }
    }

    private static List<String> withParameters(Connection connection) throws SQLException {
        try (PreparedStatement query = connection.prepareStatement(
                "SELECT c = ?, c = ?::text, c = ANY (?), ? || c, ? / 3 FROM (SELECT 'a'::char(3) AS c) t")) {
            query.setString(1, "a ");
            query.setString(2, "a ");
            query.setArray(3, connection.createArrayOf("varchar", new String[] {"a "}));
            query.setBigDecimal(4, new BigDecimal("1.50"));
            query.setFloat(5, 0.1f);
            return Rows.of(query.executeQuery());
        }
    }

    private void writeTrades(SqlNode node, Connection oracle) throws Exception {
        node.create("trades", 3);
        try (Connection akkord = node.connect("")) {
            Rows.run(
                    akkord,
                    "CREATE TABLE trades (id bigint, trader bigint, item text, qty bigint, price float8, paid boolean, at text, detail jsonb)");
        }
        Rows.run(
                oracle,
                "CREATE TABLE raw (_partition int, _offset bigint, _timestamp timestamptz, _key text, v jsonb)");
        try (Producer producer = node.client.producer();
                PreparedStatement insert =
                        oracle.prepareStatement("INSERT INTO raw VALUES (?, ?, ?::timestamptz, ?, ?::jsonb)")) {
            for (int id = 0; id < TRADES; id++) {
                String key = "k" + random.nextInt(9);
                String value = trade(id).toString();
                // Not in order, and some exactly at the bounds that the questions name.
                Instant time =
                        random.nextInt(5) == 0 ? START.plusSeconds(3600L * (11 + 24 * random.nextInt(8))) : time();
                RecordMetadata written = producer.send(
                                ProducerRecord.of("trades", value).withKey(key).withTimestamp(time))
                        .get();
                List<Object> row = List.of(written.partition(), written.offset(), time.toString(), key, value);
                for (int i = 0; i < row.size(); i++) insert.setObject(i + 1, row.get(i));
                insert.execute();
            }
        }
        Rows.run(
                oracle,
                "CREATE TABLE trades AS SELECT r.*, _partition, _offset, _timestamp, _key FROM raw, jsonb_to_record(v)"
                        + " AS r(id bigint, trader bigint, item text, qty bigint, price float8, paid boolean, at text, detail jsonb)");
    }

    /** Prices are quarters, whose sums do not depend on the order. */
    private ObjectNode trade(int id) {
        ObjectNode trade = JsonNodeFactory.instance
                .objectNode()
                .put("trader", random.nextInt(12))
                .put("item", ITEMS.get(random.nextInt(ITEMS.size())))
                .put("qty", random.nextInt(12) - 2)
                .put("paid", random.nextBoolean())
                .put("at", time().toString());
        if (id < TRADES / 2) trade.put("price", random.nextInt(20));
        else trade.put("price", random.nextInt(80) / 4.0);
        trade.putObject("detail")
                .put("colour", random.nextBoolean() ? "red" : null)
                .putArray("sizes")
                .add(random.nextInt(8))
                .add(random.nextInt(8));
        for (String field : List.of("trader", "item", "qty", "paid", "at", "price", "detail")) {
            if (random.nextInt(20) == 0) trade.remove(field);
            if (random.nextInt(20) == 0) trade.putNull(field);
        }
        return trade.put("id", id);
    }

    private Instant time() {
        return START.plusMillis(random.nextInt(10 * 86_400_000));
    }

    private void writeTraders(SqlNode node, Connection oracle) throws Exception {
        node.create("traders", 2);
        Rows.run(oracle, "CREATE SCHEMA latest; CREATE TABLE latest.traders (_key text, city text)");
        List<ProducerRecord> records = new ArrayList<>();
        for (int change = 0; change < 40; change++) {
            String key = Integer.toString(random.nextInt(15));
            String city = "city " + random.nextInt(4);
            boolean isDeleted = random.nextInt(4) == 0;
            records.add(
                    isDeleted
                            ? ProducerRecord.tombstone("traders", key)
                            : ProducerRecord.of("traders", "{\"city\":\"" + city + "\"}")
                                    .withKey(key));
            Rows.run(oracle, "DELETE FROM latest.traders WHERE _key = '" + key + "'");
            if (!isDeleted) Rows.run(oracle, "INSERT INTO latest.traders VALUES ('" + key + "', '" + city + "')");
        }
        node.write(records);
    }

    /** Row by row, with numbers as doubles. A question that either side refuses fails the test. */
    private static List<List<Object>> answer(Connection connection, String question) {
        try (Statement statement = connection.createStatement()) {
            ResultSet result = statement.executeQuery(question);
            List<List<Object>> rows = new ArrayList<>();
            while (result.next()) {
                List<Object> row = new ArrayList<>();
                for (int i = 1; i <= result.getMetaData().getColumnCount(); i++)
                    row.add(
                            result.getObject(i) instanceof Number number
                                    ? (Object) number.doubleValue()
                                    : result.getString(i));
                rows.add(row);
            }
            return rows;
        } catch (SQLException refused) {
            return List.of(List.of(connection + ": " + refused.getMessage()));
        }
    }

    private static String difference(List<List<Object>> expected, List<List<Object>> actual) {
        for (int row = 0; row < Math.min(expected.size(), actual.size()); row++)
            for (int i = 0; i < expected.get(row).size(); i++)
                if (actual.get(row).size() <= i
                        || !isSame(expected.get(row).get(i), actual.get(row).get(i)))
                    return "row " + row + " is " + actual.get(row) + " instead of " + expected.get(row);
        return expected.size() == actual.size()
                ? ""
                : actual.size() + " rows instead of " + expected.size() + ": "
                        + actual.stream().limit(1).toList();
    }

    /** PostgreSQL divides decimals exactly to 16 digits or more, and Akkord as doubles. */
    private static boolean isSame(Object expected, Object actual) {
        if (expected instanceof Double a && actual instanceof Double b)
            return Math.abs(a - b) <= 1e-11 * Math.max(1, Math.abs(a));
        return Objects.equals(expected, actual);
    }
}
