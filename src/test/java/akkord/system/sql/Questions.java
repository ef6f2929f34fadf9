package akkord.system.sql;

import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Makes queries at random from a grammar, over the tables {@code trades t} and {@code latest.traders u}. */
final class Questions {

    private static final Pattern SYMBOL = Pattern.compile("<([a-z]+)>");
    private static final int DEPTH_MAX = 4;

    /** The first two choices of each symbol lead to an end soonest. */
    private static final Map<String, List<String>> GRAMMAR = Map.ofEntries(
            Map.entry("digit", List.of("1", "2", "3", "5", "7")),
            Map.entry(
                    "int",
                    List.of(
                            "t.qty",
                            "t.trader",
                            "t._offset",
                            "t._partition",
                            "<digit>",
                            "(<int> + <int>)",
                            "(<int> - <digit>)",
                            "(<int> * <digit>)",
                            "(<int> / <digit>)",
                            "(<int> % <digit>)",
                            "abs(<int>)",
                            "length(<text>)",
                            "coalesce(<int>, -1)",
                            "nullif(<int>, <digit>)",
                            "greatest(<int>, <int>)",
                            "CASE WHEN <bool> THEN <int> ELSE <int> END",
                            "(t.detail->'sizes'->>1)::int",
                            "position('a' in <text>)")),
            Map.entry(
                    "number",
                    List.of(
                            "t.price",
                            "<int>",
                            "(t.price * <int>)",
                            "(<number> / 4.0)",
                            "round(t.price::numeric, 1)",
                            "floor(t.price)",
                            "sqrt(abs(<int>))",
                            "extract(hour FROM <time>) / 7",
                            "extract(second FROM <time>)",
                            "extract(epoch FROM <time>)",
                            "<int>::float / 3",
                            "t.price::float8::int")),
            Map.entry(
                    "text",
                    List.of(
                            "t.item",
                            "t._key",
                            "upper(t._key)",
                            "(t.detail->>'colour')",
                            "(t.detail#>>'{sizes,0}')",
                            "(<text> || '-' || <int>)",
                            "substring(<text> FROM 2 FOR <digit>)",
                            "left(<text>, <digit>)",
                            "replace(<text>, 'a', '')",
                            "trim(<text>)",
                            "concat(<text>, <text>)",
                            "coalesce(<text>, 'none')",
                            "split_part(<text>, ' ', 1)",
                            "to_char(<time>, 'YYYY-MM-DD HH24:MI:SS.MS Dy')",
                            "md5(<text>)")),
            Map.entry(
                    "time",
                    List.of(
                            "t._timestamp",
                            "t.at::timestamptz",
                            "date_trunc('hour', <time>)",
                            "date_trunc('day', <time>)",
                            "(<time> + interval '90 minutes')",
                            "(<time> - <digit> * interval '1 day')")),
            Map.entry(
                    "bool",
                    List.of(
                            "t.paid",
                            "t.qty > <digit>",
                            "<int> <compare> <int>",
                            "t.price <compare> <int>",
                            "<text> <compare> <text>",
                            "<text> LIKE '%e_%'",
                            "<text> ILIKE 'T%'",
                            "<text> ~ 'e.'",
                            "<int> IN (1, 2, 5)",
                            "<int> NOT IN (1, 3)",
                            "<int> = ANY('{2,3}')",
                            "(<int> IS NULL)",
                            "(<bool> AND <bool>)",
                            "(<bool> OR <bool>)",
                            "(NOT <bool>)",
                            "(<text> IS DISTINCT FROM 'tea')",
                            "t.detail->'sizes'->>0 = '<digit>'")),
            Map.entry(
                    "range",
                    List.of(
                            "t._offset <compare> <digit>0",
                            "t._partition <compare> 1",
                            "t._partition IN (0, 2)",
                            "t._key = 'k<digit>'",
                            "t._offset BETWEEN <digit> AND <digit>0.5",
                            "<digit>0 <compare> t._offset",
                            "t._timestamp <compare> '2026-03-2<digit> 12:00'",
                            "t._timestamp <compare> timestamptz '2026-03-29 00:00+00' - <digit> * interval '1 day'")),
            Map.entry("compare", List.of("=", "<", "<=", ">", ">=", "!=")),
            Map.entry(
                    "where",
                    List.of(
                            "<bool>",
                            "<range>",
                            "<range> AND <range>",
                            "<range> AND <bool>",
                            "(<range> OR <bool>)",
                            "true")),
            Map.entry("value", List.of("<int>", "<text>", "<number>", "<time>", "(<bool>)", "<time>::date")),
            Map.entry("key", List.of("<int>", "<text>", "(<bool>)", "date_trunc('day', <time>)")),
            Map.entry(
                    "aggregate",
                    List.of(
                            "count(*)",
                            "sum(<int>)",
                            "count(DISTINCT <text>)",
                            "sum(<number>)",
                            "avg(<number>)",
                            "min(<text>)",
                            "max(<time>)",
                            "bool_or(<bool>)",
                            "sum(<int>) / count(*)",
                            "count(*) FILTER (WHERE <bool>)",
                            "stddev(<int>)",
                            "percentile_cont(0.5) WITHIN GROUP (ORDER BY t.price)",
                            "string_agg(t.item, ',' ORDER BY t.id)",
                            "array_agg(<int> ORDER BY t.id DESC)")),
            Map.entry(
                    "over",
                    List.of(
                            "rank() OVER (ORDER BY <int> + t.qty DESC)",
                            "row_number() OVER (PARTITION BY <key> ORDER BY t.id)",
                            "lag(<text>, 2) OVER (ORDER BY t.id)",
                            "sum(<int>) OVER (PARTITION BY t.item ORDER BY t.qty)",
                            "avg(t.price) OVER (ORDER BY t.id ROWS BETWEEN <digit> PRECEDING AND CURRENT ROW)")),
            Map.entry("join", List.of("JOIN", "LEFT JOIN", "RIGHT JOIN", "FULL JOIN")),
            Map.entry(
                    "query",
                    List.of(
                            "SELECT t.id, <value>, <value>, <value> FROM trades t WHERE <where> ORDER BY 1",
                            "SELECT <aggregate>, <aggregate>, <aggregate> FROM trades t WHERE <where>",
                            "SELECT <key>, <aggregate>, <aggregate> FROM trades t WHERE <where> GROUP BY 1 HAVING count(*) > 1 ORDER BY 1 DESC",
                            "SELECT t.id, <key> FROM trades t WHERE <where> ORDER BY 2 DESC, 1 LIMIT <digit>0 OFFSET <digit>",
                            "SELECT t.id, <over>, <over> FROM trades t WHERE <where> ORDER BY t.id",
                            "SELECT u.city, count(*), <aggregate> AS a FROM trades t <join> latest.traders u ON u._key = t.trader::text WHERE <where> GROUP BY u.city ORDER BY count, 1",
                            "SELECT t.id, o.id FROM trades t <join> trades o ON o.id = t.id + <digit> WHERE <where> ORDER BY 1, 2",
                            "SELECT t.id, (SELECT max(o.qty) FROM trades o WHERE o.trader = t.trader AND o._offset < 9) FROM trades t WHERE <where> ORDER BY 1",
                            "SELECT t.id FROM trades t WHERE <where> AND NOT EXISTS (SELECT 1 FROM latest.traders u WHERE u._key = t.trader::text) ORDER BY 1",
                            "WITH trades AS (SELECT * FROM trades t WHERE <where>) SELECT DISTINCT ON (item) item, id FROM trades ORDER BY item, qty, id",
                            "SELECT <int> AS n FROM trades t WHERE <where> EXCEPT SELECT <int> FROM trades t WHERE <where> ORDER BY 1",
                            "SELECT t.item, t.paid, <aggregate> FROM trades t WHERE <where> GROUP BY ROLLUP (1, 2) ORDER BY 1, 2, grouping(t.item, t.paid)")));

    private final Random random;

    Questions(Random random) {
        this.random = random;
    }

    String next() {
        return expand("query", 0);
    }

    private String expand(String symbol, int depth) {
        List<String> choices = GRAMMAR.get(symbol);
        String choice = choices.get(random.nextInt(depth >= DEPTH_MAX ? 2 : choices.size()));
        return SYMBOL.matcher(choice).replaceAll(inner -> Matcher.quoteReplacement(expand(inner.group(1), depth + 1)));
    }
}
