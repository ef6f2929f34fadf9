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
            """;

    private TypeQueries() {}
}
