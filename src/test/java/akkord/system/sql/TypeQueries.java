package akkord.system.sql;

/** Queries with numbers, times and character types, which must not be refused or differ from PostgreSQL in any character. */
final class TypeQueries {
    static final String ALL = """
            SELECT 1e-1 + 2e-1, 1e3, 1.50e1, -1E+2, 1e18 + 1, 2000000000 * 1e9, (5 / 2e0)::int, 25e-1::int, 1e-15::numeric LIMIT 1e1
            SELECT 1e30::text, 1e-30 * 3 = 3e-30, 1e300::float8, 1.2345678901234567e-5::float8, '1.2345678901234567e-5'::float8 = 1.2345678901234567e-5
            SELECT floor(x * 0.1 / 0.1), (x / 2.0)::int, x / 10.0 * 3 = 0.3, x / 2, (x / 2 / 0.4)::int FROM generate_series(1, 5) x ORDER BY x
            SELECT floor(x / 0.1), count(*) FROM unnest(ARRAY[0.3, 0.7]) t(x) GROUP BY t.x / 0.1 ORDER BY 1
            SELECT avg(x)::int, (sum(x::bigint) / 4)::int, sum(x::int) / 4, avg(x * (SELECT 1))::int FROM generate_series(1, 4) x
            SELECT sum(x) / count(*), sum(x * 3) / 4, sum(date '2026-01-06' - date '2026-01-01') / 3, ((date '2026-01-06' - date '2026-01-01') / 2.0)::int FROM generate_series(1, 4) x
            SELECT x::timestamp, current_timestamp(0) = now()::timestamptz(0), '1e-15'::numeric, '{1.50,2}'::numeric[]::text, 'a'::nchar(2) IN ('a '::text, 'b'), 'ab'::"char" FROM (SELECT NULL AS x) t
            WITH RECURSIVE r(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM r WHERE n < 5) SELECT (n / 2.0)::int, interval '1 hour' * (n / 2.0) FROM r ORDER BY n
            SELECT extract(second FROM t) * 1000 = 1005, (extract(hour FROM t) / 2)::int, (date_part('hour', t) / 2)::int, floor(extract(epoch FROM t) / 60) * 60 FROM (SELECT timestamp '2026-01-01 05:00:01.005' AS t) s
            SELECT extract(YEAR FROM t) || '', extract(second FROM t)::text, extract(epoch FROM t)::text, extract(epoch FROM t::date)::text FROM (SELECT timestamp '2026-01-01 05:00:01.5' AS t) s
            SELECT sum(round(s / 60, 2))::text, sum(floor(s * 1000)), sum(s % 0.7)::text, sum((0.1 * s - 2)::int), round(avg(s / 60 / 60), 9)::text, avg(s)::text FROM (SELECT extract(epoch FROM n * interval '15 ms') AS s FROM generate_series(-500, 3000) n) t
            SELECT pg_typeof(sum(1)), pg_typeof(sum(1::bigint)), pg_typeof(avg(1)), pg_typeof(round(1.5, 1)), pg_typeof(extract(day FROM now())), pg_typeof(current_date - current_date), pg_typeof('a'::varchar), pg_typeof(substr('a', 1))
            SELECT greatest(p, 5)::text, least(5, p)::text, coalesce(1 - p / 3 * 100, 0.0)::text, CASE WHEN p > 4 THEN p / 7 END::text, CASE WHEN p > 5 THEN p * 0.9 ELSE p END::text FROM (VALUES (19.99::numeric(38, 2)), (5.00), (3.10), (NULL)) t(p)
            SELECT r = 0.1, r = '0.1', r IN (0.1), r IN (0.1, 0.2), r BETWEEN 0 AND 0.1, r = ANY (ARRAY[0.1]), 0.1 IN (SELECT r), nullif(r, 0.1) FROM (SELECT 0.1::real AS r) t
            SELECT r * 3, r + 0.1, r * r, r / r / 3, r + '0.2', -r, coalesce(r, 1), r::float8, r::numeric(20, 10), round(r * 25::real), (ARRAY[r])[1] * 3 FROM (SELECT real '0.1' AS r) t
            SELECT sum(r), avg(r), max(r) * 2, 16777216::real = 16777217, 1234567::float(24), 1234567::real::numeric, 1e6::real::text, (0.1::float8 * 3)::numeric(30, 20) = 0.3 FROM (VALUES (0.1::real), (0.2)) t(r)
            SELECT s::timestamp(0), s::timestamp(1), s::timestamp(3), s::timestamp(5) without time zone, s::timestamptz(2), CAST(s AS timestamp(4) with time zone), s::timestamp(9) FROM (VALUES ('2026-12-31 23:59:59.999995'), ('1999-01-01 10:00:00.5'), ('2026-01-01 10:00:00.25'), ('1960-01-01 10:00:00.1235'), ('infinity'), (NULL)) t(s)
            SELECT timestamp(2) '2026-01-01 10:00:00.126', '23:59:59.9'::time(0), time(1) '10:00:00.25', '-1.25 seconds'::interval(1), ARRAY['2026-01-01 10:00:00.6']::timestamp(0)[]
            SELECT s::timestamp, s::timestamptz, s::date, substr(s, 12)::time, substr(s, 12)::interval FROM (VALUES ('2026-12-31T23:59:59.9999996'), ('2026-01-01 10:00:00.1234565'), ('2026-01-01 10:00:00.1234575'), ('2026-01-01 10:00:59.999999999'), ('2026-01-01 10:00:00.123456499')) t(s)
            SELECT '10:00:00.1234567'::time, interval '1.0000006 seconds', t = '2026-01-01 10:00:00.0000009Z', '2026-01-01 10:00:00.0000009Z', '{10:00:00.0000009}'::time[] FROM (SELECT timestamptz '2026-01-01 10:00:00.000001Z' AS t) s
            SELECT c = v, v = c, c = v::text, c = v::varchar(2), c IN (SELECT v), v IN (SELECT c), c = ANY (ARRAY[v]::varchar[]), nullif(c, v), c < v FROM (SELECT 'a'::char(3) AS c, 'a '::varchar AS v) t
            SELECT 'a '::bpchar, 'a '::bpchar = 'a', length(bpchar 'a '), 'a '::bpchar || '|', concat('a '::bpchar, '|'), 'a'::char(2)::bpchar, char 'ab ', ARRAY['abc']::varchar(2)[]
            SELECT ARRAY[c, 'b'], ROW(c, 1)::text, to_json(ARRAY[c]), array_to_string(ARRAY[c, c], '|'), 'a ' = ANY (ARRAY[c]), array_agg(c) FROM (SELECT 'a'::char(3) AS c) t GROUP BY c
            SELECT coalesce(c, 'b '), coalesce(c, 'b ') = 'b', coalesce(c, 'b'::char(2)), coalesce(c, 'b '::text), CASE WHEN n = 1 THEN c ELSE 'b '::text END FROM (VALUES (1, 'a'::char(3)), (2, NULL)) t(n, c) ORDER BY n
            SELECT 'ab'::char(2) UNION SELECT 'abc'::char(3) ORDER BY 1
            SELECT 1.50::numeric::text, '1.50'::numeric || '', concat(1.50::numeric * 2.0), 1.5::numeric(38, 12)::text, 1.5::numeric(38, 24)::text, round(1.5, 3)::text, round(5, 2)::text, quote_literal(2.0::numeric)
            SELECT s::numeric::text, (s::numeric * 1.0 + 1)::text, (-s::numeric)::text, coalesce(s::numeric, 0)::text, to_json(s::numeric), s || s::numeric FROM (VALUES ('1.50'), ('2'), ('1.0e2'), (NULL)) t(s)
            SELECT sum(s::numeric)::text, avg(s::numeric)::text, round(avg(s::numeric), 2) || '%', array_agg(s::numeric)::text, (sum(s::numeric) FILTER (WHERE s > '2'))::text FROM (VALUES ('1.50'), ('2.5')) t(s)
            SELECT x::text, (x * 2)::text, CASE WHEN x > 2 THEN x ELSE 0 END::text, greatest(x, 2)::text, (sum(x) OVER (ORDER BY x))::text FROM (VALUES (1.5), (2.250), (3)) t(x) ORDER BY t.x
            SELECT 1.1 ^ 2 = 1.21, sqrt(6.25)::int, round(sqrt(4.0), 2)::text, (div(5, 2) / 4)::text, to_json(1.0 / 4)
            SELECT coalesce(round(avg(x), 2), 0.0)::text, concat(1.50, 2::float8) FROM generate_series(1, 0) x
            SELECT (1.0 / 4)::text, (10 / 3.0)::text, (0.0 / 7)::text, (123456.789 / 0.03)::text, (1.0 / 3 / 3)::text, round(100.0 * 1 / 2, 1) || '%'
            SELECT ARRAY[1.5, 2.25, 3]::text, ROW(1.50::numeric)::text, a::text, to_json(a), a[1]::text, array_to_string(a, '|'), a::text[] FROM (SELECT ARRAY[1.5, 2.25] AS a) t
            SELECT coalesce(x, 0)::text, count(*) FROM (VALUES (1.50), (NULL)) t(x) GROUP BY coalesce(x, 0) ORDER BY 1
            SELECT pg_typeof(round(1::bigint)), pg_typeof(nullif('a'::varchar, 'b'::text)), pg_typeof('a'::char(2)), pg_typeof(1::int2 + 1), pg_typeof(1::real * 2), pg_typeof(ascii('a')), pg_typeof(current_user), pg_typeof(1::oid), pg_typeof(pg_typeof(1))
            SELECT pg_typeof(x), pg_typeof(sum(x) OVER ()), pg_typeof(ntile(2) OVER ()), pg_typeof(ARRAY(SELECT x)), pg_typeof(CASE WHEN x > 0 THEN 1::int2 ELSE 1 END), pg_typeof((SELECT avg(y) FROM unnest(ARRAY[x]) y)) FROM generate_series(1, 1) x
            SELECT pg_typeof(1) = 'int4'::regtype, pg_typeof(1)::oid, pg_typeof(1.5) IN ('decimal', 'text'), pg_typeof(1)::text = 'int', pg_typeof(1) = 23
            SELECT 65::"char", 'A'::"char"::int, '1'::"char"::int, 'é'::"char", 'é'::"char"::int, '\\101'::"char", ''::"char"::int, (-61)::"char", NULL::"char", 'a'::"char" = 'ab', 'a'::"char" = 'ab'::text
            SELECT typtype::int, typtype = 'base', typtype IN ('base', 'enum'), CASE typtype WHEN 'b' THEN 'plain' ELSE typtype END, pg_typeof(typtype), pg_typeof(typname), pg_typeof(oid) FROM pg_type WHERE oid = 23
            SELECT typtype FROM pg_type WHERE oid = 23 UNION SELECT 'other' ORDER BY 1
            SELECT *, x, a.x, b.x FROM (VALUES ('a', 1::real), ('b', 16777216)) a(s, x) FULL JOIN (VALUES (1), (16777217)) b(x) USING (x) ORDER BY s
            SELECT x / 3, count(*) FROM (VALUES (0.5), (0.1)) a(x) NATURAL JOIN (VALUES (0.5::real), (0.1)) b(x) JOIN (SELECT 0.5 AS x) c USING (x) WHERE x > 0 GROUP BY x ORDER BY x
            SELECT *, x || '|' FROM (SELECT 1 AS n, 'a'::char(3) AS x) a JOIN (SELECT 'a '::varchar AS x, 1 AS n) b USING (x, n)
            SELECT * FROM (SELECT 'a '::varchar AS x) a NATURAL RIGHT JOIN (VALUES ('a'::char(3)), ('b'::char(3))) b(x) ORDER BY x
            SELECT (c, 1) = ('a ', 1), (c, 1) IN (('a', 1), ('b', 2)), (ARRAY[c])[1] = 'a ', cardinality(ARRAY[c]), ARRAY[c] = ARRAY['a'::char(2)], (ARRAY[c])[1] || '|' FROM (SELECT 'a'::char(3) AS c) t
            SELECT count(DISTINCT (c, d)), count(t), array_length(array_agg(c), 1) FROM (SELECT 'a'::char(3) AS c, 'b'::char(2) AS d) t
            SELECT a, a[1], length(a[1]), a[1] = 'a', 'a' = ANY (a), a::text, a::text[], a @> ARRAY['a'::char(2)], to_json(t), ARRAY(SELECT a[1]) FROM (SELECT ARRAY['a'::char(3)] AS a) t
            SELECT c, c || '|', c LIKE 'a%', c = 'a', c IN ('a', 'x'), upper(c), c::varchar, c::char(4), c IN (SELECT 'a'::text) FROM (SELECT 'a'::char(2) AS c UNION ALL SELECT 'b'::char(3) UNION ALL SELECT 'c '::bpchar) t ORDER BY 1
            SELECT date_trunc('month', d), d AT TIME ZONE 'Asia/Tokyo', date_trunc('year', d + 1) AT TIME ZONE 'UTC', date_trunc('day', max(d))::text, date_trunc('week', d)::date FROM (SELECT date '2026-07-15' AS d) t GROUP BY d
            SELECT t::time, t::time(0), (t + interval '1 hour')::time, t::timetz FROM (SELECT timestamptz '2026-07-15 23:30:00.6Z' AS t) s
            SELECT sha256('a'), sha256(b), sha256(sha256('a')), sha256('\\x6162'), sha256('é'), length(sha256(b)), sha256(b)::text, 'x' || sha256(b), md5(sha256(b)), ARRAY[sha256(b)], sha256(b) = sha256('a'), encode(sha256(b), 'hex') FROM (SELECT 'a'::bytea AS b) t
            SELECT 'pg_class'::regclass, 1259::regclass || '!', 'pg_index'::regclass::text, 'pg_class'::regclass::oid, ARRAY['pg_type'::regclass], 0::regclass, 7::regclass, ('pg_' || 'class')::regclass::int, 11::regnamespace
            SELECT 'int4'::regtype, 'varchar(3)'::regtype, 'INT[]'::regtype, 'money'::regtype::oid, '{int8,bool}'::regtype[], to_regtype('int8'), ROW(23::regtype, 1)::text, to_json(23::regtype), concat(CAST(25 AS regtype))
            SELECT t, t = 23, coalesce(t, 'text'), array_agg(t)::text FROM (SELECT oid::regtype AS t FROM pg_type WHERE oid IN ('int'::regtype, 16, 20)) s GROUP BY t ORDER BY t
            SELECT s SIMILAR TO p, s NOT SIMILAR TO p || '%', s SIMILAR TO '(a|b)+'::text FROM (VALUES ('ab', '[a-z]+'), ('ab', 'a.'), ('ab', '_'), ('ab', NULL)) t(s, p)
            SELECT * FROM (SELECT n + 1 FROM generate_series(1, 2) n) a NATURAL JOIN (SELECT n + 1 FROM generate_series(2, 3) n) b
            SELECT (SELECT id::text) FROM (SELECT 1 AS id) o
            SELECT to_json(t), to_json(u) FROM (SELECT 1.5 / 2, 1::int, 'a'::text, 1::float8, 1.5::numeric, date '2026-01-01', ARRAY[1]) t, (SELECT true) u
            SELECT *, "A", a FROM (SELECT 1 AS "A", 2 AS a, 1 + 1, 2.5 + 1, 3 AS k) t JOIN (SELECT 3 AS k) u USING (k)
            SELECT 'ab'::bytea = '\\x6162', count(*) FROM (SELECT 1, 3 x) a NATURAL JOIN (SELECT 2, 3 x) b
            SELECT (SELECT y FROM (SELECT 2 x) a, LATERAL (SELECT x AS y) s), (SELECT y FROM (SELECT 2 x) a, (SELECT x AS y) s) FROM (SELECT 1 x) o, LATERAL (VALUES (x)) s
            SELECT (ARRAY[[1, 2], [3, 4]])[2:2][:], (1.50e-25 * 2)::text, round(5, n)::text, pg_typeof('a'::unknown) FROM (SELECT 2 n) t
            SELECT * FROM (VALUES (timestamp '2026-01-01'), ('2026-01-01 10:00:00.1234567')) t(x)
            SELECT '101'::bit(3), '101'::bit(2), '101'::bit(5), '101'::bit varying(2), '101'::bit varying(5), 5::bit(8), (-2)::bit(40), 5::bit, 300::bit(8)::int, 6::bit(4) & 3::bit(4)
            SELECT count(*) FROM (SELECT 16777216::real x) a JOIN generate_series(16777216, 16777217) x USING (x)
            SELECT *, b.j FROM (VALUES ('[1.5]'::jsonb), ('2')) a(j) FULL JOIN (VALUES ('[1.50]'::jsonb), ('3')) b(j) USING (j) ORDER BY 1
            SELECT i / 3, i / 7.0, i * 3, i * 0.3, i / -2, 2 * i / '4' FROM (VALUES (interval '5 months 4 days 2.000001 s'), (interval '-1 month 10 days -5 us'), (interval '3 us'), (NULL)) t(i)
            SELECT avg(DISTINCT i), avg(time '10:00' + i), avg(time '10:00'), (timestamp '2026-01-01 00:00:00.001' - timestamp '2026-01-01') * 3000000000 FROM (VALUES (interval '1 s'), ('1 s'), ('2 s'), (NULL)) t(i)
            SELECT date_bin('1 day', d, '2026-01-01'), date_bin('1 day', d, timestamp '2026-01-01') FROM (SELECT date '2026-02-15' AS d) t
            """;

    private TypeQueries() {}
}
