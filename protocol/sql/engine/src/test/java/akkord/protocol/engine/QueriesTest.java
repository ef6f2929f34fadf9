package akkord.protocol.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.protocol.grpc.engine.RunStatement;
import akkord.protocol.grpc.v1.NewRecord;
import akkord.protocol.grpc.v1.SqlParameter;
import akkord.protocol.grpc.v1.SqlRequest;
import com.google.protobuf.ByteString;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Queries of records at rest. */
class QueriesTest {

    private final MemoryNode node = new MemoryNode();

    QueriesTest() {
        node.write("orders", "a={'n':5,'items':[{'sku':'x'},{'sku':'y'}]}", "b={'n':8,'items':[]}");
    }

    @Test
    void aPathAfterJsonIsAKeyWithANotice() {
        String query = "SELECT items->>'$[0].sku', _value->>'$.items[*].sku' FROM orders LIMIT 1";

        assertThat(node.rows(query)).containsExactly("null|{x,y}");
        assertThat(node.notices).singleElement().asString().contains("json_extract");
    }

    @Test
    void aJsonPathKeepsAllDigits() {
        node.write("t", "{'d':{'a':[{'b':1.123456789012345678}]}}");

        assertThat(node.rows("SELECT d::text->>'$.a[0].b', json_extract(d, '$.a[0]'), _value->'$.d.a[1].b' FROM t"))
                .containsExactly("1.123456789012345678|{\"b\":1.123456789012345678}|null");
        assertThat(node.notices).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "json_extract_string(d, '$.*') FROM t",
                "json_value(_value, '$.d.a') FROM t",
                "json_object('x', d, 'n', n) FROM t",
                "to_json(MAP {'a': d}) FROM t",
                "json_extract(d, ['$.a', '$.b'])[1] FROM t",
                "from_json(d, '{\"a\":\"DOUBLE\"}'::json)::text FROM t",
                "json_extract(d, '$.*'::text)::text FROM t GROUP BY 1",
                "value FROM t, json_tree(d)",
                "json_group_array(d) FROM t",
                "json_array(array_agg(d), sum(n)) FROM t GROUP BY n"
            })
    void aJsonFunctionGetsANoticeOnlyForANumberThatItMayRound(String select) {
        node.write("t", "{'n':0.5,'d':{'a':0.30000000000000004}}");
        node.rows("SELECT " + select);
        assertThat(node.notices).isEmpty();

        node.write("t", "{'d':{'a':1.123456789012345678}}");
        node.rows("SELECT " + select);
        assertThat(node.notices).singleElement().asString().contains("rounded");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "1.0 / 3",
                "1.0 / 2 / 3",
                "1.123456789012345678 / n FROM orders",
                "avg(x) FROM (VALUES (1), (1), (2)) v(x)",
                "sum(n::bigint) / 3 FROM orders",
                "ARRAY[length(typname)::numeric(38, 1), 0.125::numeric(38, 3)] FROM pg_type"
            })
    void aResultThatMayLoseDigitsGetsANotice(String select) {
        node.isLenient = true;
        node.rows("SELECT " + select);

        assertThat(node.notices).hasSize(1);
    }

    @Test
    void patternsJsonbAndQuotientsOfColumnsHaveTheResultsOfPostgres() {
        node.write("t", "{'s':'abc','p':0.3,'n':1,'d':{'b':1.0,'a':10}}");

        assertThat(node.rows(
                        "SELECT regexp_replace(s, 'a|ab', ''), s ~ (s || '\\y'), floor(p::numeric / 0.1), div(p, 0.1),"
                                + " d::jsonb, d::jsonb = '{\"a\":10,\"b\":1}', d::jsonb->'a' > '9' FROM t"))
                .containsExactly("c|t|3|3|{\"a\": 10, \"b\": 1.0}|t|t");
        assertThat(node.notices).isEmpty();
        assertThat(node.rows("SELECT p::numeric / 3 * 3, sum(n) / 2 FROM t GROUP BY p::numeric / 3"))
                .containsExactly("0.3|0.5");
        assertThat(node.notices).isEmpty();
        assertThat(node.rows("SELECT regexp_split_to_table(s, 'b*') FROM t")).containsExactly("a", "c");
        assertThatThrownBy(() -> node.rows("SELECT p::numeric / 0 FROM t")).hasMessageContaining("division by zero");
    }

    @Test
    void aDeclaredJsonbColumnIsComparedByItsValue() {
        node.write("t", "{'d':{'b':1,'a':10}}", "{'d':{'a':10,'b':1}}", "{'d':{'a':9,'b':1.0}}");
        node.topic("t").setDeclaredColumns("d jsonb");

        assertThat(node.rows("SELECT d, count(*) FROM t WHERE d->'b' = '1' GROUP BY d ORDER BY d"))
                .containsExactly("{\"a\": 9, \"b\": 1.0}|1", "{\"a\": 10, \"b\": 1}|2");
        assertThat(node.rows("SELECT * FROM t WHERE d IN (SELECT d FROM t) ORDER BY 1")
                        .get(0))
                .startsWith("{\"a\": 9");
        assertThat(node.rows("SELECT DISTINCT jsonb_trim_scale(d->'b') FROM t")).containsExactly("1");
        assertThat(node.notices).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            s ~ 'a\\b' FROM t; write \\y
            s ~ (s || '\\b') FROM t; write \\y
            s SIMILAR TO 'a\\b' FROM t; write \\y
            regexp_replace(s, s || '\\B', '') FROM t; write \\y
            count(DISTINCT s) = '1.4' FROM t; cast the value to numeric
            make_date(2026, 1, 1) EXCEPT SELECT 'Jan 1 2026'; type of the other side
            (SELECT to_json(g) FROM (SELECT 1 AS a) g) FROM generate_series(1, 1) g; nearer table
            (ARRAY[[1, 2]])[1]; write list_extract
            '03/04/26'::date; four-digit year
            0x10; must be decimal
            x'1f'; bit strings
            "S" FROM t; column "S" does not exist
            """)
    void anotherMeaningThanInPostgresIsRefused(String select, String advice) {
        node.write("t", "{'s':'a','d':[1]}", "{'s':'a','d':[1.0]}");

        assertThatThrownBy(() -> node.rows("SELECT " + select))
                .hasMessageContaining(advice)
                .hasMessageNotContaining("akkord.");
    }

    @Test
    void aTextIsNotRoundedToTheTypeOfAJsonNumber() {
        node.write("t", "1={'n':1,'s':'1.4','d':{'a':1.4}}");

        assertThat(
                        node.rows(
                                "SELECT n = '1.4', n < '1.4', n IN ('1.4'), n + '0.4', n = s, d->>'a' = 1, d->'a' = 1, _key = n, n = '1.0' FROM t"))
                .containsExactly("f|t|f|1.4|f|f|f|t|t");
        assertThat(node.notices).isEmpty();
        for (String type : List.of("", "text")) {
            SqlRequest.Builder request = SqlRequest.newBuilder()
                    .setStatement("SELECT n FROM t WHERE n = $1")
                    .addParameters(SqlParameter.newBuilder().setText("1.4").setType(type));
            node.run(RunStatement.newBuilder().setRequest(request), output -> {
                assertThat(output.getResponse().getRows().getRowsList()).isEmpty();
                return true;
            });
        }
    }

    @Test
    void deeplyNestedCastsDoNotMultiplyTheirOperand() {
        node.write("t", "{'d':'2026-03-01'}");
        String day = "concat(d" + "::timestamp::date::text".repeat(5) + ", '!')";

        assertThat(node.rows("SELECT " + day + ", count(*)::text::int::text::int FROM t GROUP BY " + day))
                .containsExactly("2026-03-01!|1");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            * FROM (SELECT 1 a, 2 b) JOIN (SELECT 3 c, 2 b) USING (b); 2|1|3
            (SELECT to_json(t) FROM (SELECT 1 AS a) t) FROM (SELECT 5 AS t); 5
            pg_typeof(n + 1), pg_typeof(_key) FROM orders LIMIT 1; bigint|text
            count(*) FROM (SELECT _timestamp FROM orders EXCEPT SELECT '1970-01-01T00:00:01Z'); 1
            max(_timestamp)::date FROM orders EXCEPT SELECT 'all of 2026'; 1970-01-01
            """)
    void namesAndSetOperationsHavePostgresResults(String select, String result) {
        assertThat(node.rows("SELECT " + select)).containsExactly(result);
        assertThat(node.notices).isEmpty();
    }

    @Test
    void nestedValuesAreJsonUnlessTheClientAsksForTypesThatPostgresHas() {
        node.topic("orders").setKeyColumn("n").setDeclaredColumns("n bigint, items jsonb");
        String nested = "SELECT ROW(n, items), ARRAY[[1]], ARRAY[{'a': 1}], [[1], [2, 3]], MAP {1: 2} FROM orders";
        String lookup = "SELECT items FROM orders WHERE n = 5";

        assertThat(types(nested, true)).containsExactly("record(int8,jsonb)", "int4[][]", "json", "json", "json");
        assertThat(types(nested, false)).containsOnly("json");
        assertThat(types(lookup, true)).containsExactly("jsonb");
        assertThat(types(lookup, false)).containsExactly("json");
        assertThat(node.rows("DESCRIBE orders")).contains("items|jsonb");
    }

    private List<String> types(String query, boolean usesPostgresTypes) {
        List<String> types = new ArrayList<>();
        SqlRequest.Builder request = SqlRequest.newBuilder().setStatement(query).setPostgresTypes(usesPostgresTypes);
        node.run(RunStatement.newBuilder().setRequest(request), output -> {
            output.getResponse().getColumns().getColumnsList().forEach(column -> types.add(column.getType()));
            return true;
        });
        return types;
    }

    @Test
    void jsonEachHasMoreColumnsOnlyForAStatementThatNamesOne() {
        assertThat(node.rows("SELECT e.* FROM orders, json_each(items->0) e")).containsExactly("sku|\"x\"");
        assertThat(node.rows("SELECT key, e.type, fullkey FROM orders, json_each(items->0) e"))
                .containsExactly("sku|VARCHAR|$.sku");
    }

    @Test
    void jsonbOfATopicIsMatchedThroughAStarAndSortedByASubquery() {
        node.write("t", "{'n':1,'d':[10]}", "{'n':2,'d':[9]}");

        assertThat(node.rows("SELECT (SELECT d::jsonb FROM t u WHERE u.n = t.n) AS j FROM t ORDER BY j"))
                .containsExactly("[9]", "[10]");
        assertThat(node.rows("SELECT DISTINCT * FROM t JOIN (SELECT '[ 9]'::jsonb AS d) s USING (d)"))
                .singleElement()
                .asString()
                .startsWith("[9]|2|0|1|");
    }

    @Test
    void aPatternOrATestThatPostgresLacksKeepsItsMeaning() {
        assertThat(
                        node.rows(
                                "SELECT _key ~ '\\pL', NOT regexp_matches(_key, 'a'), n AS \"N\" FROM orders WHERE regexp_matches(_key, 'b') ORDER BY \"N\""))
                .containsExactly("t|t|8");
    }

    @Test
    void aPatternAndAJsonbValueCanBeParameters() {
        SqlRequest.Builder request = SqlRequest.newBuilder()
                .setDescribeOnly(true)
                .setStatement(
                        "SELECT _key ~ $1, regexp_replace(_key, $2, $3), regexp_split_to_array($4, $5), items::jsonb = $6, $7::jsonb->>'a', $8::numeric / 2, json_build_object('a', $9), items::jsonb || $10, (n, _key) > ($11, $12) FROM orders");
        List<String> types = new ArrayList<>();

        node.run(RunStatement.newBuilder().setRequest(request), output -> {
            output.getResponse().getColumns().getColumnsList().forEach(column -> types.add(column.getType()));
            return true;
        });

        assertThat(types).containsExactly("bool", "text", "text[]", "bool", "text", "float8", "json", "json", "bool");
    }

    @Test
    void aRecordHasTheSameResultsAloneAndBesideOtherRecords() {
        String[] expressions =
                ("a + b; a - b; a * b; a % b; mod(a, b); a / b; div(a, b); a * 0.1; a * 1.19 - b; -a + 0.7;"
                                + "a::int; (a * 0.5)::bigint; (a / 2)::int; a::numeric; a::numeric(12, 2); a::numeric(38, 20); a::float8;"
                                + "round(a); round(a, 2); round(a, -1); trunc(a, 2); floor(a * 100); ceil(b * 10); sqrt(abs(a)); a ^ 2;"
                                + "(a + b = 0.3)::int; (a + b) / 3 + 0.1; abs(a) + greatest(a, b); coalesce(a, 0) * 3; nullif(a, 0) + _offset;"
                                + "CASE WHEN b > 0 THEN a END * 1.1; (SELECT a + 0.1) + b; max(a) OVER (PARTITION BY _key) * 3;"
                                + "least(a, 0.12345); CASE WHEN b > 0 THEN a ELSE b END; coalesce(a, b); (a > b)::int;"
                                + "length((a + b)::text); a * length('abc'); a * 3::bigint")
                        .split(";", -1);
        List<String> pairs =
                new ArrayList<>(List.of("0.1,'b':0.2", "2.5,'b':3", "3,'b':7", "1.005,'b':0.1", "-0.29,'b':0.7"));
        Random random = new Random(1);
        for (int i = 0; i < 3; i++)
            pairs.add(BigDecimal.valueOf(random.nextInt(99_999), i) + ",'b':"
                    + BigDecimal.valueOf(1 + random.nextInt(999), i));
        String query = "SELECT " + String.join(",", expressions) + " FROM t WHERE _key = 'own'";
        for (String pair : pairs) {
            String[] alone = {};
            for (String other : List.of("null", "0.5", "9007199254740993", "1234567.12345678901234", "1e300")) {
                MemoryNode beside = new MemoryNode();
                beside.write("t", "own={'a':" + pair + "}", "other={'a':" + other + ",'b':" + other + "}");
                String[] results = beside.rows(query).get(0).split("\\|", -1);
                if (alone.length == 0) alone = results;
                for (int i = 0; i < expressions.length; i++)
                    assertThat(new BigDecimal(results[i]))
                            .as("%s of 'a':%s beside %s", expressions[i], pair, other)
                            .isEqualByComparingTo(alone[i]);
                assertThat(beside.notices).isEmpty();
            }
        }
    }

    @Test
    void sumsArraysAndValuesComputeWithTheDecimalsThatWereWritten() {
        node.write("t", "{'p':0.1,'n':5}", "{'p':0.2,'n':5}", "{}");

        assertThat(List.of(
                        "SELECT sum(p) FROM t",
                        "SELECT avg(p * 2) FROM t",
                        "SELECT sum(DISTINCT p) FILTER (WHERE n = 5) FROM t, range(2)",
                        "SELECT sum(p) OVER () FROM t",
                        "SELECT avg(p * 2) OVER () FROM t",
                        "SELECT sum(sum(p)) OVER () FROM t GROUP BY p",
                        "SELECT (ARRAY[p, 1])[1] * 3 FROM t",
                        "SELECT a[1] + a[2] FROM (SELECT array_agg(p ORDER BY p) AS a FROM t)",
                        "SELECT sum(x) FROM t, unnest(ARRAY[p]) x",
                        "SELECT unnest([p]) * 3 FROM t",
                        "SELECT sum(x) FROM t, LATERAL (VALUES (p), (0)) v(x)",
                        "SELECT x * 3 FROM (VALUES ((SELECT min(p) FROM t))) v(x)",
                        "SELECT (ARRAY[n - 2])[1] / 10 FROM t"))
                .allSatisfy(query -> {
                    assertThat(node.rows(query)).startsWith("0.3");
                    assertThat(node.notices).isEmpty();
                });
        assertThat(node.rows("SELECT sum(p), avg(p), avg(n), typeof(sum(p)) FROM t WHERE n IS NULL"))
                .containsExactly("null|null|null|DOUBLE");
    }

    @Test
    void aSumOrAnArrayThatMayLoseDigitsGetsANotice() {
        node.write("t", "{'p':0.1,'wide':1e15,'tiny':1e-30,'long':1.123456789012345678}", "{'p':0.2,'wide':0.001}");

        assertThat(List.of(
                        "sum(wide)",
                        "sum(tiny)",
                        "avg(wide)",
                        "avg(long)",
                        "product(p)",
                        "sum(p * (SELECT 1))",
                        "list_sum(array_agg(p))",
                        "({'a': p}).a * 3",
                        "list_transform([p], lambda x: x * 3)",
                        "(ARRAY(SELECT p FROM t))[1] * 3"))
                .allSatisfy(expression -> {
                    node.rows("SELECT " + expression + " FROM t");
                    assertThat(node.notices).singleElement().asString().contains("digits");
                });
        assertThat(node.rows("SELECT sum(tiny) FROM t")).containsExactly("1e-30");
    }

    @Test
    void aPreparedLookupGivesWhatThePlannerGives() {
        node.isLenient = true;
        node.topic("t").setKeyColumn("id");
        node.write("t", "1={'id':1,'v':1,'V':[2],'true':0}", "2={'id':2,'v':'odd'}", "3={'id':4}", "5={'id':5}", "5=");

        for (String list : List.of("*", "v, _timestamp, v", "\"V\"", "true"))
            for (String condition : List.of("id = 1", "id = 2", "id = 3", "id = 5", "id = 01", "_key = '3'")) {
                String query = "SELECT " + list + " FROM t WHERE " + condition;
                List<String> planned = node.rows(query + " AND true");
                List<String> notices = List.copyOf(node.notices);
                assertThat(node.rows(query)).as(query).isEqualTo(planned);
                assertThat(node.notices).isEqualTo(notices);
            }
    }

    @Test
    void aResultWithMoreDigitsThanItsTypeHoldsGetsANotice() {
        node.write("t", "{'n':94906267}");
        assertThat(node.rows("SELECT n * n FROM t")).containsExactly("9007199515875289");
        assertThat(node.notices).isEmpty();

        node.write("t", "{'n':0.5}");

        assertThat(node.rows("SELECT n * n FROM t")).containsExactly("9.007199515875288e+15", "0.25");
        assertThat(node.notices).singleElement().asString().contains("is rounded");
    }

    @Test
    void roundingToTheScaleOfAnotherNumericValueGetsANotice() {
        node.isLenient = true;
        node.write("t", "{'a':1.0,'b':1.005}", "{'a':12345678901234567890.5,'b':22345678901234567890.125}");
        assertThat(List.of(
                        "SELECT a FROM t UNION SELECT b FROM t",
                        "SELECT 1.005 UNION ALL SELECT a FROM t",
                        "SELECT a FROM t UNION ALL SELECT b::numeric(38, 3) FROM t",
                        "SELECT a FROM t INTERSECT SELECT b FROM t",
                        "SELECT * FROM (SELECT b FROM t) EXCEPT SELECT a FROM t",
                        "SELECT a FROM t WHERE a IN (SELECT b FROM t)",
                        "SELECT b FROM t WHERE b IN (SELECT a FROM t)",
                        "SELECT a FROM t FULL JOIN (SELECT b AS a FROM t) u USING (a)",
                        "SELECT a = ANY(ARRAY[b]) FROM t",
                        "SELECT (a, 1) IS DISTINCT FROM (b, 1) FROM t",
                        "SELECT ARRAY[1.005, n::numeric(38, 1)] FROM orders"))
                .allSatisfy(query -> {
                    node.rows(query);
                    assertThat(node.notices).singleElement().asString().contains("different scales");
                });

        assertThat(node.rows("SELECT a::numeric(38, 12) FROM t INTERSECT SELECT b::numeric(38, 12) FROM t"))
                .isEmpty();
        assertThat(node.notices).isEmpty();
        assertThat(node.rows("SELECT a < b, a IN (b, 1.005), a = '1.00', b::numeric(38, 1), round(b, 1),"
                        + " (SELECT count(*) FROM t x JOIN t y ON x.a = y.b) FROM t WHERE a < 2"))
                .containsExactly("t|f|t|1.0|1.0|0");
        assertThat(node.notices).isEmpty();
    }

    @Test
    void aLongLiteralKeepsItsDigitsAsNumericOrGetsANotice() {
        node.isLenient = true;
        assertThat(node.rows("SELECT (1.1234567890123456)::numeric, '-1.1234567890123456'::numeric"))
                .containsExactly("1.1234567890123456|-1.1234567890123456");
        assertThat(node.notices).isEmpty();

        node.rows("SELECT '1234567890.1234567890123456'::numeric");
        assertThat(node.notices).singleElement().asString().contains("round");
    }

    @Test
    void decimalArithmeticKeepsTypesAndWorksInEveryClause() {
        node.write("t", "{'p':2.5,'tiny':0.1,'huge':1e150}");
        assertThat(
                        node.rows(
                                "SELECT p * 3, typeof(p * 3), huge * huge, p * interval '2 s', p + NULL, tiny::float8 * 3 FROM t"))
                .containsExactly("7.5|DOUBLE|1e+300|00:00:05|null|0.30000000000000004");
        assertThat(
                        node.rows(
                                "SELECT p::int AS p, (tiny * 3) + 1, sum(tiny) * 3 FROM t GROUP BY p::int, tiny * 3 HAVING tiny * 3 = 0.3 ORDER BY p::int"))
                .containsExactly("3|1.3|0.3");
        assertThat(node.rows("SELECT p - p FROM (SELECT * REPLACE (to_timestamp(p) AS p) FROM t)"))
                .containsExactly("00:00:00");
        assertThat(node.rows("SELECT x * 3 - (SELECT min(tiny) FROM t) FROM (SELECT * EXCLUDE (p) FROM t) s(x)"))
                .containsExactly("0.2");
        assertThat(node.rows("SELECT tiny" + " + tiny".repeat(29) + " FROM t")).containsExactly("3");
        assertThat(
                        node.rows(
                                "SELECT (SELECT p + 1 FROM (VALUES (date '2026-01-01')) v(p)), list_transform([date '2026-01-01'], lambda p: p + 1) FROM t"))
                .containsExactly("2026-01-02|{2026-01-02}");
        assertThatThrownBy(() -> node.rows("SELECT p % 0 FROM t")).hasMessageContaining("by zero");
    }

    @Test
    void aJsonNumberFromASubqueryOrAnOrderedAggregateIsDividedWithItsFraction() {
        assertThat(node.rows("SELECT (SELECT min(n) FROM orders) / 2")).containsExactly("2.5");
        assertThat(
                        node.rows(
                                "SELECT (array_agg(n ORDER BY n))[1] / 2, percentile_disc(0.5) WITHIN GROUP (ORDER BY n) / 2, mode() WITHIN GROUP (ORDER BY n) / 2 FROM orders WHERE n = 5"))
                .containsExactly("2.5|2.5|2.5");
    }

    @Test
    void anAggregateComputesItsArgumentOnlyForTheRowsOfItsFilter() {
        assertThat(node.rows("SELECT sum(6 / (n - 5)) FILTER (WHERE n > 5), count(*) FROM orders"))
                .containsExactly("2|2");
    }

    @Test
    void aCastToNumericCanBeRepeatedInGroupBy() {
        assertThat(node.rows("SELECT n::numeric FROM orders GROUP BY n::numeric ORDER BY 1"))
                .containsExactly("5", "8");
    }

    @Test
    void aViewReadsItsOwnTopicsAndOtherViews() {
        node.topic("odd").setView("SELECT n, [n] AS list FROM orders WHERE n % 2 = 1");
        node.topic("halves").setView("WITH o AS (SELECT * FROM odd) SELECT n / 2 AS half FROM o");

        assertThat(node.rows("WITH orders AS (SELECT 1 AS n) SELECT h.half, n FROM halves h, orders"))
                .containsExactly("2.5|1");
        assertThat(node.rows("DESCRIBE odd")).containsExactly("n|bigint", "list|ARRAY");
        assertThat(node.rows("SELECT relkind, pg_get_viewdef(oid) FROM pg_class WHERE relname = 'odd'"))
                .containsExactly("v|" + node.topic("odd").getView());
    }

    @Test
    void aBrokenViewOrDeclarationFailsOnlyItsOwnQueries() {
        node.topic("circle").setView("SELECT * FROM circle");
        node.topic("stale").setView("SELECT gone FROM orders");
        node.topic("mistyped").setDeclaredColumns("n money");

        assertThatThrownBy(() -> node.rows("SELECT * FROM circle")).hasMessageContaining("refers to itself");
        assertThat(node.rows("SELECT DISTINCT table_name FROM information_schema.columns ORDER BY 1"))
                .containsExactly("mistyped", "orders");
    }

    @Test
    void explainSaysWhatIsReadAndRunsTheQueryOnlyWithAnalyze() {
        assertThat(node.rows("EXPLAIN SELECT sum(1 / (n - 5)) FROM orders WHERE _key IN ('a', 'c')"))
                .startsWith("Read \"orders\": 1 of 1 partitions, 2 of 2 offsets, narrowed by the key index to 2 keys")
                .anyMatch(line -> line.startsWith("UNGROUPED_AGGREGATE (Aggregates: sum"));
        assertThat(node.rows("EXPLAIN (ANALYZE, COSTS off, FORMAT text) SELECT n FROM orders"))
                .contains("Rows: 2");
        assertThatThrownBy(() -> node.rows("EXPLAIN ANALYZE DELETE FROM orders"))
                .hasMessage("SQL only reads topics");
    }

    @Test
    void theElementsOfAnArrayBecomeRows() {
        for (String query : List.of(
                "SELECT item->>'sku' FROM orders, json_array_elements(items) item",
                "SELECT e->>'sku' FROM orders o CROSS JOIN LATERAL jsonb_array_elements(o.items) AS t(e)",
                "SELECT value->>'sku' FROM orders, json_array_elements(items)",
                "SELECT json_array_elements(items)->>'sku' FROM orders"))
            assertThat(node.rows(query)).as(query).containsExactlyInAnyOrder("x", "y");
        assertThat(
                        node.rows(
                                "SELECT n, e->>'sku', i FROM orders LEFT JOIN json_array_elements(items) WITH ORDINALITY t(e, i) ON true ORDER BY 1, 3"))
                .containsExactly("5|x|1", "5|y|2", "8|null|null");
    }

    @Test
    void formatTakesPostgresPlaceholders() {
        assertThat(node.rows(
                        "SELECT format('%s%% %I %L %1$s', n, 'a b', NULL), format('{}!', n) FROM orders WHERE n = 5"))
                .containsExactly("5% \"a b\" NULL 5|5!");
    }

    @Test
    void aStrayFirstValueDoesNotDecideTheTypeAndNoLaterValuesChangeIt() {
        node.isLenient = true;
        node.write("t", "{'v':'test'}");
        node.write("t", Collections.nCopies(99, "{'v':1}").toArray(String[]::new));
        assertThat(node.rows("SELECT sum(v) FROM t")).containsExactly("99");

        node.write("t", Collections.nCopies(5000, "{'v':'broken'}").toArray(String[]::new));
        assertThat(node.rows("SELECT sum(v) FROM t")).containsExactly("99");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 99})
    void aValueHasItsOwnTypeOrANoticeThatNamesCreateTable(int offset) {
        List<String> values = List.of("9", "'nine'", "true", "[9]");
        for (String own : values)
            for (String other : values) {
                MemoryNode beside = new MemoryNode();
                beside.isLenient = true;
                for (int i = 0; i < 100; i++)
                    beside.write("t", i == offset ? "own={'v':" + own + "}" : "{'v':" + other + "}");
                beside.rows("SELECT v FROM t WHERE _key = 'own'");
                assertThat(beside.notices)
                        .as("%s beside %s", own, other)
                        .hasSize(own.equals(other) ? 0 : 1)
                        .allMatch(notice -> notice.contains("CREATE TABLE"));
            }
    }

    @Test
    void declaredColumnsTakeTheUsualSpellingsOfIntegersAndOffsets() {
        node.isLenient = true;
        node.write(
                "t",
                "{'n':5.0,'t':'1970-01-01 02:00:01+02'}",
                "{'n':1e3,'t':'1970-01-01T02:30:02.000+0230'}",
                "{'n':0.5,'t':'1970-01-01T02:30:03+02:30'}",
                "{'n':1e-999999999,'t':'1970-02-30T00:00:00Z'}");
        node.topic("t").setDeclaredColumns("n bigint, t timestamptz");

        assertThat(node.rows("SELECT n, epoch_ms(t) FROM t"))
                .containsExactly("5|1000", "1000|2000", "null|3000", "null|null");
        assertThat(node.notices).hasSize(2);
    }

    @Test
    void aDeclaredJsonColumnTakesEveryKindOfValue() {
        node.write("t", "{'v':[9]}", "{'v':9}");
        node.topic("t").setDeclaredColumns("v json");

        assertThat(node.rows("SELECT v FROM t")).containsExactly("[9]", "9");
        assertThat(node.notices).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            count(*) FROM orders; 3; 1
            n FROM orders WHERE _offset = 2; null; 1
            count(*) FROM tumble(orders, _timestamp, interval '1 day'); 3; 1
            count(*) FROM orders a, orders b WHERE a._value IS NULL; 3; 1
            _key FROM orders WHERE _value IS NULL; a; 0
            count(*) FROM orders o WHERE o._value IS NOT NULL; 2; 0
            count(*) FROM latest.orders; 1; 0
            """)
    void aTombstoneThatBecomesARowGetsANoticeUnlessTheQueryTestsForIt(String select, String row, int notices) {
        node.isLenient = true;
        node.write("orders", "a=");

        assertThat(node.rows("SELECT " + select)).containsExactly(row);
        assertThat(node.notices).hasSize(notices).allMatch(notice -> notice.matches("1 record .*tombstone.*offset 2."));
    }

    @Test
    void aQuotientIsAnIntegerWhereNoOtherNumberIsValid() {
        assertThat(node.rows("SELECT repeat('x', n / 2) FROM orders")).containsExactly("xx", "xxxx");
        assertThat(node.notices).singleElement().asString().contains("div(a, b)");
        assertThat(node.rows("SELECT repeat('x', div(n, 2)), n / 2 FROM orders"))
                .containsExactly("xx|2.5", "xxxx|4");
    }

    @Test
    void theCatalogueHidesTheFieldsOfASchemaThatTheUserMayNotRead() {
        node.schema = "{'type':'record','name':'Pay','fields':[{'name':'salary','type':'int'}]}";
        node.append(
                "pay",
                NewRecord.newBuilder()
                        .setValue(ByteString.fromHex("000000000102"))
                        .build());
        assertThat(node.rows("DESCRIBE pay")).contains("salary|bigint");

        node.schema = "";

        assertThat(node.rows("DESCRIBE pay")).hasSize(6).allMatch(column -> column.startsWith("_"));
        assertThat(node.rows("SELECT column_name FROM information_schema.columns"))
                .contains("items")
                .doesNotContain("salary");
    }

    @Test
    void pastedSpacesSeparateWordsAndSeparateAccentsGetANotice() {
        assertThat(node.rows("SELECT\u00a0n FROM orders WHERE _key IN ('a', 'Zu\u0308rich')"))
                .containsExactly("5");
        assertThat(node.notices).singleElement().asString().contains("accent");
    }

    @Test
    void arraysTreatNullAsInPostgres() {
        assertThat(
                        node.rows(
                                "SELECT 1 = ANY (b), 2 = ANY (a), a @> a, a || b, a::text, t || t, t || n FROM (VALUES (ARRAY[2, NULL], NULL::int[], 'x', 1)) v(a, b, t, n)"))
                .containsExactly("null|t|f|{2,NULL}|{2,NULL}|xx|x1");
        assertThat(node.rows("SELECT 2 ^ max(n), make_date(max(n), 1, 1), max(n)::text FROM orders"))
                .containsExactly("256|0008-01-01|8");
        assertThatThrownBy(() -> node.rows("SELECT exp(1000)")).hasMessageContaining("out of range");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            n::real; n
            s::char(3); s::varchar
            """)
    void aLiveJoinConvertsItsCommonColumn(String left, String right) {
        node.topic("people").setCompactionLagMs(0);
        node.write("people", "a={'n':16777216,'s':'a ','name':'Ada'}", "b={'n':16777217,'s':'b','name':'Bo'}");
        node.write("t", "{'n':16777216,'s':'a'}");

        new NamedQuery(
                        node,
                        "SELECT name FROM (SELECT " + left + " AS x FROM t) a JOIN (SELECT name, " + right
                                + " AS x FROM latest.people) b USING (x)")
                .run();

        assertThat(node.read("out")).containsExactly("{'name':'Ada'}");
    }
}
