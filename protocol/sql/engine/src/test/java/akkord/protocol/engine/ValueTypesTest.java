package akkord.protocol.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Numbers, times and character types. {@code LikePostgresTest} compares many more of their forms with PostgreSQL. */
class ValueTypesTest {
    private final MemoryNode node = new MemoryNode();

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            1e-1 + 2e-1; 0.3
            floor(x / 0.1) FROM unnest(ARRAY[0.3]) x; 3
            5 / 4 = '1.4'::text; f
            x = '1.4'::text FROM generate_series(1, 1) x; f
            nullif(1, s) FROM (SELECT '1.' || 4 AS s) t; 1
            0.1::real = 0.1; f
            '2026-01-01 10:00:00.126'::timestamp(2); 2026-01-01 10:00:00.13
            '10:00:00.1234567'::time; 10:00:00.123457
            'a '::bpchar = 'a'; t
            round(1.0 / 2, 2) || '%'; 0.50%
            'EUR ' || 3::float8, 'abc'::varchar(2); EUR 3|ab
            coalesce(1.0 / 4 * 100, 0) || '%'; 25.00000000000000000000%
            coalesce(p * 0.9, p) FROM (SELECT 19.99::numeric(38, 2) AS p) t; 17.991
            """)
    void numbersTimesAndTextsHavePostgresResults(String select, String result) {
        assertThat(node.rows("SELECT " + select)).containsExactly(result);
        assertThat(node.notices).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            sqrt(2.0)::text; round(value, 2)
            x::text FROM (SELECT random()::numeric / 4 AS x) t; round(value, 2)
            'a'::char(2) UNION SELECT 'b'::char(3); cast it to text
            (ARRAY[1] || '{2}') IS NULL; write ARRAY
            current_date > '03/04/26'; four-digit year
            age(timestamp '2026-01-02', '2026-01-01 10:00:00.1234567'); needs a cast
            """)
    void aValueThatWouldDifferIsRefused(String select, String advice) {
        assertThatThrownBy(() -> node.rows("SELECT " + select))
                .hasMessageContaining(advice)
                .isInstanceOfSatisfying(SqlFailure.class, failure -> assertThat(failure.state())
                        .isEqualTo(SqlState.FEATURE_NOT_SUPPORTED));
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            1e20 * 1e20, 1e-20 * 1e-20, 1e15 * 1e15 * 1e15; 1e+40|1e-40|1e+45;
            extract(epoch FROM interval '20 seconds') / 60; 0.3333333333333333;
            avg(extract(epoch FROM interval '20 seconds') / 6) / 10; 0.33333333333333337;
            pg_typeof(avg(1)), pg_typeof(sum(1)); numeric|bigint;
            sqrt(2.0); 1.4142135623730951; double precision
            sum(0.1::real) FROM generate_series(1, 100); 10; sum of real values
            to_json(2.0 ^ 2); 4; trailing zeros
            to_json(t) FROM (SELECT sum(1.50), sum('2.0'::text::numeric)) t; {"sum":1.50,"sum_1":2.0}; suffix
            x::text FROM (SELECT 1 AS k, sum('2.50'::text::numeric) AS x GROUP BY ALL) t; 2.50;
            """)
    void anEverydayFormHasItsResultAndNotice(String select, String result, String notice) {
        assertThat(node.rows("SELECT " + select)).containsExactly(result);
        if (notice == null) assertThat(node.notices).isEmpty();
        else assertThat(node.notices).singleElement().asString().contains(notice);
    }

    @Test
    void aLiveQueryDividesASumOfDaysAsIntegers() {
        node.write("t", "{'a':'2026-01-01','b':'2026-01-06'}");
        node.topic("t").setDeclaredColumns("a date, b date");
        new NamedQuery(node, "SELECT sum(b - a) / 2 AS days FROM t").run();

        assertThat(node.rows("SELECT days FROM latest.out")).containsExactly("2");
    }

    @Test
    void theTextOfARoundedJsonNumberHasItsZeros() {
        node.write("t", "{'n':3,'p':1.5}");

        assertThat(node.rows("SELECT round(n, 1)::text, round(avg(p), 2) || ' EUR' FROM t GROUP BY n"))
                .containsExactly("3.0|1.50 EUR");
        assertThat(node.rows("SELECT to_json(s), to_json(r) FROM (SELECT p, round(p, 2) AS r FROM t) s"))
                .containsExactly("{\"p\":1.5,\"r\":1.50}|1.50");
    }

    @Test
    void anIntegerColumnKeepsItsScaleInAUnion() {
        node.write("t", "{}");

        assertThat(node.rows("SELECT x::text FROM (SELECT 1.5::numeric(5, 2) AS x UNION ALL SELECT _offset FROM t) u"))
                .containsExactly("1.50", "0");
    }

    @Test
    void aProductOfAFieldAndLargeLiteralsDoesNotOverflow() {
        node.write("t", "{'ms':1767225600123}");

        assertThat(node.rows("SELECT ms * 1e9 * 1e9 * 1e9, timestamp '1970-01-01' + ms * interval '1 ms' FROM t"))
                .containsExactly("1.767225600123e+39|2026-01-01 00:00:00.123");
        assertThat(node.notices).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            max((doc->>'v')::numeric) || '' AS s FROM t; 10.0
            m::text AS s FROM (SELECT avg(v) AS m FROM (SELECT *, (doc->>'v')::numeric AS v FROM t) a) b; 9.7500000000000000
            v, v::text AS s FROM (SELECT (doc->>'v')::numeric AS v FROM t) a GROUP BY v; 10.0 9.50
            """)
    void aLiveQueryKeepsTheTextOfANumericValueThroughARestart(String select, String texts) {
        node.write("t", "{'doc':{'v':10.0}}");
        NamedQuery query = new NamedQuery(node, "SELECT " + select);
        query.run();
        node.write("t", "{'doc':{'v':9.50}}");
        query.run();

        assertThat(node.rows("SELECT s FROM latest.out ORDER BY s")).containsExactly(texts.split(" "));
    }

    @Test
    void aLiveQueryWithATextOfUnknownScaleIsRefusedBeforeItRuns() {
        node.write("t", "{'s':'2'}");

        assertThatThrownBy(() -> new NamedQuery(node, "SELECT sqrt(s::numeric) || '' AS r FROM t").run())
                .hasMessageContaining("trailing zeros");
    }

    @Test
    void declaredColumnsKeepTheirTypesAndPrecisions() {
        node.write("t", "{'a':'2026-12-31T23:59:59.9999996Z','b':'2026-01-01T10:00:00.126','v':'a ','s':'a ','n':1.5}");
        node.topic("t").setDeclaredColumns("a timestamptz, b timestamp(2), v varchar(9), s text, n numeric(20, 12)");

        assertThat(node.rows("SELECT a, b, v = 'a'::char(3), s = 'a'::char(3), n::text FROM t"))
                .containsExactly("2027-01-01 00:00:00+00|2026-01-01 10:00:00.13|t|f|1.500000000000");
    }

    @Test
    void aLiveQueryPadsItsResultsAndKeepsTheirScalesThroughARestart() {
        node.write("t", "{'g':'a','s':'1.50'}");
        NamedQuery query = new NamedQuery(
                node,
                "SELECT g, max(g::char(2)) AS c, sum(s::numeric)::text AS s, (sum(ascii(g)) / 4.0)::int AS q FROM t GROUP BY g");
        query.run();
        node.write("t", "{'g':'a','s':'2.5'}");
        query.run();

        assertThat(node.rows("SELECT c, s, q FROM latest.out")).containsExactly("a |4.00|49");
    }
}
