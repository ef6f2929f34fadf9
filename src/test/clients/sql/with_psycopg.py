"""psycopg 3 against the node that PGHOST and PGPORT name. The topic by_psycopg has the values 1 to 3 in its field n."""
import datetime as dt
import decimal
import uuid

import psycopg
from psycopg.types.json import Jsonb

VALUES = [
    None, True, 1, -70000, 2**62, 10**20, 0.1, float("inf"), decimal.Decimal("-10000.00012"), "it's é", b"\x00\xff", uuid.uuid4(),
    dt.date(1969, 7, 20), dt.time(23, 59, 1, 5), dt.datetime(1999, 1, 2, 3, 4, 5, 6), dt.datetime(2026, 7, 1, tzinfo=dt.timezone.utc),
    dt.timedelta(days=3, seconds=7, microseconds=1), [1, None, 3], [1.5],
]

with psycopg.connect("options='-c TimeZone=Europe/Berlin'") as connection:
    for placeholder, binary in (("%t", False), ("%b", True)):
        row = connection.execute("SELECT " + ", ".join([placeholder] * len(VALUES)), VALUES, binary=binary).fetchone()
        assert list(row) == VALUES, (binary, row)
    assert connection.execute("SELECT %b->>'k', doc FROM by_psycopg LIMIT 1", [Jsonb({"k": "v"})]).fetchone() == ("v", {"a": [1]})
    nested = """SELECT ROW(1, 'a,"\\)', NULL::int, '', ARRAY[ROW(true, '{')]), ARRAY[['}"', NULL], ['(', '']], %b, ARRAY['[1, 2]'::jsonb]"""
    assert connection.execute(nested, [Jsonb({"k": 1})], binary=True).fetchone() == (
        (1, 'a,"\\)', None, "", [(True, "{")]), [['}"', None], ["(", ""]], {"k": 1}, [[1, 2]])
    assert connection.execute("SELECT n FROM by_psycopg WHERE n = ANY(%s) AND n > %s", [[1, 3], "2"]).fetchall() == [(3,)]
    assert connection.execute("SELECT 'b' = ANY(%s), 'b' = ANY(%s)", [["a", "b"], []]).fetchone() == (True, False)
    for n in (1, 2):
        assert connection.execute("SELECT count(*) FROM by_psycopg WHERE n > %s", [n], prepare=True).fetchone() == (3 - n,)

    with connection.cursor(name="server side") as cursor:
        cursor.execute("SELECT n FROM by_psycopg WHERE n >= %s", [1])
        assert (cursor.description[0].name, cursor.fetchmany(2), cursor.fetchall()) == ("n", [(1,), (2,)], [(3,)])

    try:
        with connection.transaction():
            connection.execute("SELECT m FROM by_psycopg")
        raise AssertionError("m is no column")
    except psycopg.errors.UndefinedColumn as error:
        assert error.diag.statement_position == "8"

    with connection.pipeline():
        cursors = [connection.execute("SELECT %s * 2", [n]) for n in range(5)]
    assert [cursor.fetchone()[0] for cursor in cursors] == [0, 2, 4, 6, 8]
    connection.rollback()
