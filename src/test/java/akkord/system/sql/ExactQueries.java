package akkord.system.sql;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.StringJoiner;

/** Queries with patterns, JSON, rows and numeric quotients, which must not be refused or differ from PostgreSQL in any character. */
final class ExactQueries {
    private static final int PATTERNS = 400;

    private static final String JSONB_TABLE = """
            WITH t(n, j) AS (VALUES (1, '{"b":1.50,"a":9}'::jsonb), (2, '{ "a":9, "b":1.50}'), (3, '{"a":10}'), (4, '[10,9]'), (5, '9'), (6, '10'), (7, NULL))
            """;

    private static final String OF_DOCUMENTS = """
            SELECT j, count(*) FROM t GROUP BY j HAVING j > '1' ORDER BY j
            SELECT t.j->'a' AS a, count(*) FROM t GROUP BY a ORDER BY 1 DESC
            SELECT j->>'b', count(*), grouping(j) FROM t GROUP BY ROLLUP (t.j) ORDER BY j, 2
            SELECT *, (SELECT count(*) FROM t u WHERE u.j < s.j) FROM (SELECT j FROM t) s GROUP BY j ORDER BY 1
            SELECT DISTINCT * FROM (SELECT j FROM t) s ORDER BY 1
            SELECT DISTINCT ON (j) n, j FROM t ORDER BY j, n DESC
            SELECT j FROM t UNION SELECT '[10 ,9]' ORDER BY j LIMIT 4
            SELECT j FROM t EXCEPT ALL SELECT '{"a":9,"b":1.50}' ORDER BY 1
            SELECT j, a.n, b.n FROM t a JOIN t b USING (j) ORDER BY j, 2, 3
            SELECT n FROM t NATURAL JOIN (SELECT '{"a":9,"b":1.50}'::jsonb AS j) s ORDER BY n
            SELECT j IN (SELECT '9.0'::jsonb), j > ALL (SELECT j FROM t WHERE n = 5), j = ANY ('{10.0}'::jsonb[]), (n, j) = (5, '9.0'::jsonb) FROM t ORDER BY n
            SELECT count(DISTINCT j), count(DISTINCT (j, 1)), string_agg(j::text, '' ORDER BY j), (array_agg(j ORDER BY j))[1] = '9.0' FROM t
            SELECT rank() OVER (ORDER BY j), count(*) OVER (PARTITION BY j), lag(j, 1, '[1,2]') OVER (ORDER BY n) FROM t ORDER BY n
            SELECT coalesce(j, '[1,2]'), CASE j WHEN '9.0' THEN '[1,2]' ELSE j END, nullif(j, '9.0'), greatest(j, '9.5'), least(j, '9.5') FROM t ORDER BY n
            SELECT j || '{"a":0}' || j, j || n::text, concat(j, '!'), j->0, j#>'{0}', j['b'], j[-1], jsonb_build_array(j, to_jsonb(j)) FROM t ORDER BY n
            SELECT e FROM t, jsonb_array_elements('[10,{"b":1,"a":2},9]') e WHERE e > j ORDER BY e
            SELECT (SELECT j FROM t WHERE n = 5) < '10', (ARRAY(SELECT j FROM t ORDER BY 1))[1], ARRAY['1'::jsonb] = '{1.0}'::jsonb[]
            SELECT array_agg(DISTINCT j ORDER BY j)::text, to_json(array_agg(DISTINCT j ORDER BY j DESC)), count(DISTINCT j ORDER BY j) FROM t
            SELECT mode() WITHIN GROUP (ORDER BY j), mode() WITHIN GROUP (ORDER BY j) FILTER (WHERE n > 2), mode() WITHIN GROUP (ORDER BY j DESC) FILTER (WHERE n > 2) FROM t
            SELECT percentile_disc(0.1) WITHIN GROUP (ORDER BY j) = '9.0', (percentile_disc(ARRAY[0.1, 0.9]) WITHIN GROUP (ORDER BY j DESC))::text FROM t
            SELECT ARRAY[j]::text, count(*) FROM t GROUP BY ARRAY[j] ORDER BY ARRAY[j]
            SELECT r::text AS x, count(*) FROM (SELECT ROW(n > 0, 'a''\\, ('::text, 1.50, ARRAY[j]) AS r FROM t) s GROUP BY r ORDER BY r
            SELECT j, count(*) FROM t GROUP BY (j, n > 0) ORDER BY 1
            SELECT a::text AS x FROM (SELECT ARRAY[j] AS a FROM t UNION SELECT ARRAY['9'::jsonb]) s ORDER BY a
            SELECT s::text, (s).j = '9.0', (s).n = '5' FROM (SELECT j, n FROM t) s ORDER BY n
            SELECT n FROM (SELECT j, n FROM t) s ORDER BY s
            SELECT min(ARRAY[j])::text, array_position(array_agg(j ORDER BY n), '10.0'), array_agg(j) @> ARRAY['9.0'::jsonb], array_agg(j) && '{10.0}'::jsonb[] FROM t
            SELECT j @> '{"b":1.5}', j @> '9', j <@ '[9,10,11]', j @> '[[9]]', j @> '{}', greatest(ARRAY[j], ARRAY['9.5'::jsonb])::text FROM t ORDER BY n
            SELECT n, (SELECT j FROM t u WHERE u.n = t.n) AS k FROM t ORDER BY k, n
            SELECT DISTINCT * FROM jsonb_array_elements('[10,9,{"a":1},{ "a":1},9]') ORDER BY 1
            SELECT * FROM jsonb_array_elements('[10,9,8]') a JOIN jsonb_array_elements('[9,10]') b USING (value) ORDER BY 1
            SELECT DISTINCT e.* FROM t, jsonb_each(CASE WHEN n < 4 THEN j END) e ORDER BY value
            SELECT * FROM t a JOIN t b USING (j) ORDER BY 1, 2, 3
            """;

    private static final String NUMERIC_TABLE = """
            WITH t AS (SELECT n, s::numeric AS x FROM (VALUES (1, '1.50'), (2, '2'), (3, '-0.250'), (4, '10.0'), (5, '1.5'), (6, NULL)) v(n, s))
            """;

    private static final String OF_NUMBERS = """
            SELECT x::text, x || '', to_json(x), (x * 2 - 0.5)::text, (-x)::text, abs(x)::text, (x % 2)::text, nullif(x, 2)::text FROM t ORDER BY n
            SELECT max(x) || '', min(x)::text, sum(x)::text, avg(x)::text, sum(x / 3)::text, avg(x / 7)::text, (max(x) FILTER (WHERE n < 3))::text FROM t
            SELECT x::text, count(*), sum(x)::text, string_agg(x::text, ' ' ORDER BY n) FROM t GROUP BY x ORDER BY min(n)
            SELECT (x + 1)::text, count(*) FROM t GROUP BY ROLLUP (x + 1) ORDER BY 1, 2
            SELECT x::text AS s FROM t GROUP BY x::text, x ORDER BY 1
            SELECT *, (SELECT max(x)::text FROM t u WHERE u.n <= s.n AND u.n < 5) FROM (SELECT n FROM t) s ORDER BY n
            SELECT q::text, m || '' FROM (SELECT * FROM (SELECT n % 2 AS g, avg(x) AS q, min(x) AS m FROM t GROUP BY 1) a) b ORDER BY g
            SELECT k::text FROM (SELECT x AS k, count(*) FROM t GROUP BY 1) s ORDER BY 1
            SELECT *, a.x::text, b.x::text FROM t a JOIN t b USING (n) WHERE n = 2
            SELECT x::text FROM (SELECT DISTINCT x FROM t) s ORDER BY 1
            SELECT x::text FROM (SELECT x FROM t UNION ALL SELECT 7 UNION ALL SELECT 1.0 / 4 UNION ALL SELECT NULL) s ORDER BY 1
            SELECT x::text FROM (SELECT x FROM t WHERE n < 5 UNION SELECT 7.0 UNION SELECT 2 ORDER BY x LIMIT 4) s ORDER BY 1
            SELECT x::text FROM (SELECT x FROM t EXCEPT SELECT 1.5) s ORDER BY 1
            SELECT x::text FROM (SELECT x FROM t INTERSECT ALL SELECT 10.0) s
            SELECT (SELECT x FROM t ORDER BY 1 LIMIT 1)::text, (SELECT avg(x) FROM t) || '', ARRAY(SELECT x FROM t ORDER BY n)::text
            SELECT (lag(x, 1, 0.0) OVER w)::text, (first_value(x) OVER w)::text, (min(x) OVER w)::text, (sum(x) OVER w)::text FROM t WINDOW w AS (ORDER BY n) ORDER BY n
            SELECT (percentile_disc(0.9) WITHIN GROUP (ORDER BY x))::text, (mode() WITHIN GROUP (ORDER BY x))::text, array_agg(DISTINCT x ORDER BY x)::text FROM t WHERE n < 5
            SELECT a::text, to_json(a), a[1]::text, a[2:3]::text, unnest(a)::text, array_append(a, 1.0)::text FROM (SELECT array_agg(x ORDER BY n) AS a FROM t) s
            SELECT t::text, row_to_json(t), to_jsonb(t)->>'x', json_build_object('a', x / 4, 'b', ARRAY[x, 1])::text FROM t ORDER BY n
            SELECT to_json(array_agg(s ORDER BY g)) FROM (SELECT n % 2 AS g, round(avg(x), 2) AS "A", sum(x), '1.0' AS s1, ARRAY['1'] AS s2 FROM t GROUP BY 1) s
            SELECT to_json(t), x::text FROM generate_series(0, 1) g LEFT JOIN t ON n = g ORDER BY g
            SELECT to_json(r), r::text FROM (SELECT n, ROW(x, 'a', ARRAY[x]) AS r FROM t) s ORDER BY n
            SELECT y::text FROM t, LATERAL (SELECT x * 1.0 AS y) l WHERE y::text LIKE '%00' ORDER BY n
            SELECT x::text, to_json(v) FROM (VALUES (1.0), (1.00), (1 / 8.0)) v(x)
            SELECT (ms * 1e9 * 1e9 * 1e9)::float8, (ms::numeric * 1e9 * 1e9)::float8, (ms * 1e9 * 1e9 * 1e9)::text, timestamp '1970-01-01' + ms * interval '1 ms' FROM (SELECT 1767225600123 AS ms) s
            SELECT (g * 1e-10 * 1e-10 * 1e-10 * 1e-10)::float8, (g * 1e9 * 1e9 * 1e9 * 1e9 * 1e9)::float8, interval '1 ms' * (g * 3000000000) FROM generate_series(1, 3) g
            SELECT (sum(y + 1e18) * 1e9 * -1e9)::float8, ((1e15) * (1e15) * (1e15))::float8 FROM (SELECT n * 1000 * 1e9 * 1e9 AS y FROM t) s
            SELECT avg(i), avg(-i), avg(i) FILTER (WHERE false), avg(i + interval '1 month' * (n / 3)) FROM (VALUES (1, interval '1 second'), (2, interval '1 day 1 second'), (3, interval '0')) v(n, i)
            """;

    private static final String EQUAL_DOCUMENTS_TABLE = """
            WITH t(n, j) AS (VALUES (1, '{"a":1.50}'::jsonb), (2, '{"a":1.5}'), (3, '{"a":2}'), (4, NULL))
            """;

    private static final String OF_EQUAL_DOCUMENTS = """
            SELECT j, count(*), array_agg(j ORDER BY n)::text FROM t GROUP BY j ORDER BY j
            SELECT n, j->'a' AS a, ARRAY[j]::text FROM t GROUP BY n, 2, ARRAY[j] ORDER BY n
            SELECT j::text, j->>'a' FROM t GROUP BY j, 2 ORDER BY j
            SELECT DISTINCT j, n > 1 FROM t ORDER BY 1, 2
            SELECT DISTINCT jsonb_array_elements('[1.0, 1, 2]') ORDER BY 1
            SELECT count(*) FROM (SELECT j->'a' FROM t UNION SELECT '2.0') s
            SELECT n, j, NULL FROM t EXCEPT SELECT 1, '{"a":1.500}', NULL ORDER BY n
            SELECT count(*) FROM (SELECT j FROM t INTERSECT SELECT '{"a":2.0}') s
            """;

    private static final String OF_CONSTANTS = """
            WITH RECURSIVE r(n, j) AS (SELECT 8, '8'::jsonb UNION ALL SELECT n + 1, to_jsonb(n + 1) FROM r WHERE j < '10') SELECT j FROM r ORDER BY j
            SELECT (a, b) IS NULL, (a, b) IS NOT NULL, (a, b) = (1, b), (a, b) <> (1, 2), (a, b) <= (1, 2), (a, b) NOT IN ((1, 2), (3, 4)) FROM unnest(ARRAY[0, 1, NULL]) a, unnest(ARRAY[2, 3, NULL]) b ORDER BY a, b
            SELECT round(x), round(x * 2 / 2), round(x::numeric), concat(x > 0, true, x) FROM (VALUES (2.5::float8), (-3.5), (2.6)) t(x)
            SELECT percentile_cont(0.5) WITHIN GROUP (ORDER BY x) FROM (VALUES (1.0), (1.5)) t(x)
            SELECT a[-1:2], a[2:-1], a[:2], a[2:] FROM (SELECT ARRAY[1, 2, 3] AS a) t
            SELECT 'a '::char(3) = 'a', 'a'::char(3), 'ab'::char, '"a"'::jsonb #>> '{}', '_' SIMILAR TO '[[:alpha:]_]'
            SELECT '2.5'::jsonb::int, '1.123456789012345678'::jsonb::numeric(20, 18), '{"12":[7]}'::json#>>'{12,0}'
            SELECT json_build_object('a', 1.50, 2, json_build_array(NULL, 'x"', 2::float8, true), 'c', '{"d": 1.0}'::json), jsonb_build_array()
            SELECT to_json('2026-01-01 10:00'::timestamp), to_jsonb('2026-01-01 10:00Z'::timestamptz), to_json(interval '1 month'), to_json(NULL::int)
            SELECT regexp_matches('a1 b', '([a-z])([0-9])?', 'g'), regexp_match('a', 'b'), (regexp_match('abc', '(a|ab)(b?c)'))[1]
            SELECT 'a.' ~ '***=a.', 'ab' ~ '(?x) a b # c', 'aéa' ~ '\\Y', 'A' ~ '\\101', 'é' ~ '\\u00e9', regexp_replace('a.', '.', '', 'q')
            SELECT 1.0 = '1.04', 1.0 IN ('1.04', '2'), 1.0 BETWEEN '1.04' AND '2', coalesce(NULL + 1.0, '1.04'), 1.5 + '1e-2', sum(1::bigint) < '1.4', '1.4' = '1.40'
            SELECT 10 UNION SELECT '9' ORDER BY 1
            SELECT ROW(1, 'a b', NULL, '', 'q"\\', true, 1.50, 2::float8, ARRAY[1, 2], ROW(1, 'x y'), '{"a": 1.0}'::json, interval '1 month')::text, concat(ROW(1, 2))
            SELECT t::text, to_json(t), row_to_json(t), to_jsonb(t) FROM (SELECT 1.50 AS "a, (b", '2026-01-01 10:00Z'::timestamptz AS z, 'NaN'::float8 AS é, '[1.0, null]'::json AS j, NULL AS n, 1.123456789012345678 AS l) t
            SELECT to_json(ROW(1, 'a')), array_to_json(ARRAY[1.50, NULL]), to_json(ARRAY['2026-01-01 10:00'::timestamp]), to_json('\\x015c61'::bytea), json_build_array(ARRAY[1e20::float8])
            SELECT ARRAY[true]::text, ARRAY[ROW(1, 'a')]::text, ARRAY['null'::json, NULL]::text, 1.5::numeric::text, 1e15::float8::text, '\\x61'::bytea::text, interval '-1 day'::text
            SELECT json_strip_nulls(' {"a": 1.50, "b": null, "c": [null, {"d": null, "e": "\\u00e9"}]}'), '{"$.a":1,"a":2}'::json->'$.a', '{"$[0]":null}'::json->>'$[0]'
            SELECT a::text, a[2][1], array_length(a, 2), array_to_string(a, '-'), 3 = ANY (a), a @> ARRAY[[4, 1]], unnest(a) FROM (SELECT ARRAY[[1, 2], [3, 4]] AS a) t
            SELECT c, c = 'a  ', c IN ('a '), c || '|', concat(c, '|'), format('%s|', c), length(c), c LIKE 'a', c ~ 'a$', to_json(c), (SELECT max(c)) FROM (SELECT 'a'::char(3) AS c) t GROUP BY c
            SELECT *, count(*), 1.5::numeric(20, 18)::text FROM (SELECT 'a'::char(2) AS c) t GROUP BY 1 HAVING c = 'a'
            SELECT 'a'::char(3) UNION SELECT 'b'::char(3) ORDER BY 1
            SELECT * FROM (SELECT 1 a, 2 b) x JOIN (SELECT 3 c, 2 b) y USING (b) JOIN (SELECT 4 b) z ON true
            SELECT * FROM (SELECT 0 o) w, (SELECT 1 a, 2 b) x FULL JOIN (SELECT 3 c, 4 b) y USING (b) RIGHT JOIN (VALUES (4, 3), (5, 6)) z(b, c) USING (c, b) ORDER BY b
            SELECT p FROM (SELECT * FROM (SELECT 1 a, 2 b, 3 c) x NATURAL JOIN (SELECT 3 c, 2 b) y) s(p)
            SELECT *, id FROM (SELECT 1 AS id) t, json_each('{"a":1.50,"b":null,"a":[1, 2]}')
            SELECT z, z::text, to_json(z), ARRAY[z], ROW(z)::text FROM (VALUES ('1850-01-01 00:00Z'::timestamptz), ('1960-01-01 00:00Z')) t(z)
            SELECT numeric '1.23456', float '0.123456789012', char(3) 'a', (1.5::numeric * 2.5::numeric)::text, (round(5) / 2)::float8, array_to_string(ARRAY[true, NULL], ','), cardinality(ARRAY[[1, 2]])
            SELECT date '2026-01-02', true UNION SELECT '2026-1-1', 't' ORDER BY 1
            SELECT make_date(2026, 1, 1), 1 < 2, ARRAY['a'], 'a'::bytea, sqrt(4) UNION SELECT '2026-1-1', 't', '{ a }', '\\x61', '2.0'
            SELECT ARRAY['1'::jsonb], d FROM (VALUES ('2026-1-1'), (date '2026-01-02')) t(d) UNION ALL SELECT '{"[1,2]"}', NULL ORDER BY d
            SELECT '09' INTERSECT SELECT * FROM generate_series(8, 10)
            WITH t(d) AS (VALUES (make_date(2026, 1, 1)), ('2026-1-2')) SELECT d, (SELECT max(x) + 1 FROM (SELECT d + 1 EXCEPT SELECT '2026-1-2') s(x)) FROM t ORDER BY d
            SELECT max(make_time(n::int, 0, 0)), NULL FROM generate_series(9, 10) n UNION SELECT '9:00', '01' UNION SELECT '09:00', '01' ORDER BY 1
            SELECT a, b FROM (SELECT * FROM (SELECT 1 AS n, 'public' AS nspname) t JOIN pg_namespace USING (nspname)) s(a, b)
            SELECT a FROM (SELECT * FROM pg_namespace NATURAL JOIN (SELECT 'public' AS nspname) t) s(a)
            SELECT * FROM unnest(ARRAY['a']) WITH ORDINALITY a NATURAL JOIN unnest(ARRAY['b']) WITH ORDINALITY b
            SELECT j, k FROM (SELECT 5 AS t) o, LATERAL (SELECT to_json(t) AS j FROM (SELECT 1 AS a) t) l, (SELECT to_json(t) AS k FROM (SELECT 1 AS a) t) s
            SELECT (SELECT y FROM (SELECT 1 AS x) a, (SELECT x AS y) b), (SELECT y FROM (SELECT 1 AS x) a, LATERAL (SELECT x AS y) c) FROM (SELECT 2 AS x) o
            SELECT m, (SELECT 1 AS n WHERE n = 5), ARRAY(SELECT -g AS n FROM generate_series(1, 2) g GROUP BY n ORDER BY n) FROM generate_series(5, 5) n, LATERAL (SELECT 1 AS k, n AS m) l
            SELECT l.* FROM (SELECT 5 AS n) o, LATERAL (SELECT o.n + 1 AS n, n * 2 AS m) l
            SELECT j->'$.a', j->>'$.a[0]', j->'$.*', j::jsonb->>'$..a', j#>'{$.a}', j->'$[' FROM (SELECT '{"a":[1],"$.*":2}'::json AS j) t
            SELECT pg_typeof('a'), pg_typeof(NULL), pg_typeof(1 + 1), pg_typeof(1.5), pg_typeof(1::float8), pg_typeof(now() - interval '1 day'), pg_typeof(count(*)), pg_typeof(ROW(1))
            SELECT pg_typeof(s), pg_typeof(j), pg_typeof(j->>'a'), pg_typeof(ARRAY[j]), pg_typeof(ARRAY[[1]]), pg_typeof(t) FROM (SELECT 'a' AS s, '1'::jsonb AS j, timestamp '2026-01-01' AS t) v
            SELECT * FROM json_each('{"a":1,"b":2}') WITH ORDINALITY e(k, v, n)
            SELECT t IS NULL, t IS NOT NULL, to_json(t), count(t) OVER () FROM generate_series(1, 3) n LEFT JOIN (VALUES (1, 1), (2, NULL)) t(a, b) ON a = n ORDER BY n
            SELECT timestamptz '2026-07-01 00:00Z' AT TIME ZONE z FROM unnest('{UTC+2,GMT-3,cet,MET,BST,EET,IST,WET,ART,NST,AST,ACT,CST,PST,EST,Etc/GMT+2}'::text[]) z
            SELECT *, to_json(t), count(t) OVER () FROM generate_series(1, 2) n LEFT JOIN (SELECT NULL::int AS a) t ON n = 1 ORDER BY n
            SELECT *, s::text, t::text FROM (SELECT NULL::int AS a) s FULL JOIN (SELECT NULL::int AS a) t USING (a) ORDER BY 2
            SELECT to_json(t) FROM generate_series(1, 3) n LEFT JOIN LATERAL (SELECT nullif(n, 1) AS a WHERE n < 3) t ON true ORDER BY n
            SELECT (SELECT t FROM (SELECT 1 AS a) t), (SELECT count(*) FROM (SELECT 5 AS a) t WHERE a = t) FROM (SELECT 5 AS t) o
            SELECT * FROM generate_series(date '2026-03-29', '2026-03-30', interval '12 hours')
            SELECT * FROM generate_series(date '2026-03-29', timestamp '2026-03-30', '1 day')
            SELECT g FROM (SELECT date '2026-03-29' AS d) t, generate_series(d, (SELECT date '2026-03-30'), '1 day') g ORDER BY g
            SELECT generate_series(1, 3) * 2, generate_series(date '2026-01-01', '2026-01-02', '1 day')::date, ARRAY(SELECT generate_series(1, 2))
            SELECT d, d::text, d::timestamp, to_json(d::timestamp) FROM (SELECT date '0001-01-01' - 1 AS d) t
            """;

    /** The columns of these have PostgreSQL's types too. */
    static final String NESTED = """
            SELECT ROW(1, 'a "b', NULL, ARRAY[1.50]), t, ARRAY[t], CASE WHEN a = 2 THEN t END FROM (SELECT 1 AS a, true AS b) t
            SELECT ARRAY[[1, 2], [3, NULL]], array_agg(ARRAY['a},', 'b']), ARRAY['{}'::int[]], ARRAY(SELECT ROW(1, 2))
            SELECT j, j->'a', j::json AS k, ARRAY[j], ARRAY[j::json, NULL], '{1}'::json[], e.value FROM (SELECT '{"a":[1,2]}'::jsonb AS j) t, jsonb_each(j) e ORDER BY j
            """;

    /** PostgreSQL refuses these, where DuckDB would round the text to an integer. */
    static final String REFUSED = """
            SELECT 1 = '1.4'
            SELECT 1 IN (2, '14e-1')
            SELECT 1 BETWEEN '1.4' AND 2
            SELECT CASE 1 WHEN '1.4' THEN 1 END
            SELECT CASE WHEN false THEN 1 ELSE '1.4' END
            SELECT coalesce(NULL::int, '1.4')
            SELECT 1 = ANY ('{1.4}')
            SELECT (1, 2) = ('1.4', 2)
            SELECT 1 UNION SELECT '1.4'
            SELECT '1.4' IN (SELECT 1)
            SELECT x >= '1.4' FROM generate_series(1, 2) x
            SELECT repeat('a', '1.4')
            SELECT * FROM generate_series(1, '2.6')
            SELECT lag(1, 1, '1.4') OVER ()
            SELECT '{1.4}'::int[]
            SELECT 1 LIMIT '1.4'
            SELECT ARRAY[1] = '[1.4]'
            """;

    private ExactQueries() {}

    static List<String> all(Random random) {
        List<String> queries = new ArrayList<>();
        String texts = "(VALUES (''), ('abc ab'), ('Aab\nb'), ('a\b\\\13|]'), ('<a>😀<b>'), (NULL)) t(s)";
        String calls = "SELECT s ~ #, s !~* #, regexp_replace(s, #, '-'), regexp_replace(s, #, '-', 'gi'),"
                + " regexp_replace(s, #, '[\\&\\1\\\\\\0]', 'g'), to_json(regexp_split_to_array(s, #))::jsonb FROM "
                + texts;
        for (String pattern :
                " a|ab a?(ab)? b* (b). [\\b] \\\\b \\y ^ ^a|b$ b\\Z \\s+ [^]|\\s] <.*?> a{0,2} \\x061".split(" ", -1)) {
            queries.add(calls.replace("#", "'" + pattern + "'") + " ORDER BY s");
            queries.add(calls.replace("#", "p") + ", (VALUES ('" + pattern + "'), (NULL)) u(p) ORDER BY s, p");
        }
        String documents = """
                WITH t(j) AS (VALUES ('null'), ('[]'), ('[[]]'), ('[null]'), ('[ 1,2]'), ('[3]'), ('{}'), ('true'), ('false'), ('0'), ('-0.0'),
                ('9'), ('10.0'), ('1e1'), ('-1'), ('-1.5'), ('-10'), ('1e-3'), ('""'), ('"a"'), ('"\\u0061\\u001f\\né"'), (NULL),
                ('{"aa":1,"b":[1.50,{"y":1,"x":2}]}'), ('{"b":0,"b":1}'), ('{"b":1.0}'), ('{"aa":1}'))
                """;
        queries.addAll(
                List.of(
                        "SELECT regexp_split_to_table('1ab2a3', 'a|ab'), 'a' SIMILAR TO 'a\\y', 'a' ~ ANY (ARRAY['a\\y'])",
                        documents
                                + "SELECT j::jsonb AS v, j::jsonb::text AS s, j::jsonb->>'b', j::jsonb IN ('[1,2]', '10'),"
                                + " j::jsonb BETWEEN '0' AND '10', jsonb_build_object('zz', 1, 'a', j) FROM t ORDER BY j::jsonb, j",
                        documents
                                + "SELECT a.j::jsonb = b.j::jsonb, a.j::jsonb < b.j::jsonb FROM t a, t b ORDER BY a.j, b.j",
                        "SELECT floor(0.3 / 0.1), div(0.3, 0.1), 0.3 / 3 * 3 = 0.3, (5.0 / 2)::int, round(2.01 / 2, 2), 7 / 2",
                        "SELECT round(avg(x), 2), avg(x) * 3 = 3.015, avg(x) FILTER (WHERE x > 2) FROM (VALUES (1.00), (1.01)) v(x)"));
        OF_DOCUMENTS.lines().forEach(query -> queries.add(JSONB_TABLE + query));
        OF_NUMBERS.lines().forEach(query -> queries.add(NUMERIC_TABLE + query));
        OF_EQUAL_DOCUMENTS.lines().forEach(query -> queries.add(EQUAL_DOCUMENTS_TABLE + query));
        queries.addAll(OF_CONSTANTS.lines().toList());
        queries.addAll(NESTED.lines().toList());
        queries.add(randomPatterns(random));
        return queries;
    }

    static String randomPatterns(Random random) {
        StringJoiner rows = new StringJoiner(", ");
        for (int n = 0; n < PATTERNS; n++) {
            StringBuilder text = new StringBuilder();
            for (int left = random.nextInt(9); left > 0; left--) text.append(oneOf(random, "a a a b b A 1 - \n 😀"));
            rows.add("(" + n + ", '" + text + "', '" + pattern(random, 2) + "', '" + oneOf(random, "c c i n p w x")
                    + "')");
        }
        return "SELECT s, p, f, s ~ ('(?' || f || ')' || p), regexp_match(s, p, f), regexp_replace(s, p, '<\\&,\\1,\\2>', f || 'g'),"
                + " regexp_split_to_array(s, p, f) FROM (VALUES " + rows + ") t(n, s, p, f) ORDER BY n";
    }

    private static String pattern(Random random, int depth) {
        StringBuilder pattern = new StringBuilder();
        for (int left = 1 + random.nextInt(3); left > 0; left--) {
            pattern.append(
                    depth > 0 && random.nextInt(5) < 2
                            ? oneOf(random, "( ( (?:") + pattern(random, depth - 1) + ")"
                            : oneOf(random, "a a b . . [ab] [^a] \\w \\D [[:upper:]1-]"));
            if (random.nextInt(3) > 0)
                pattern.append(oneOf(random, "* + ? * + ? *? +? ?? {2} {0} {1,1} {1,1}? {0,2} {1,2}? {2,}"));
            // Anchors inside repeated groups can be too complex for PostgreSQL.
            if (random.nextInt(4) == 0) pattern.append(depth < 2 ? "|" : oneOf(random, "| |^ $ \\y \\Y"));
        }
        return pattern.toString();
    }

    private static String oneOf(Random random, String choices) {
        String[] all = choices.split(" ", -1);
        return all[random.nextInt(all.length)];
    }
}
