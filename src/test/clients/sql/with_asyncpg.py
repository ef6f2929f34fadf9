"""asyncpg with its default settings and its pool, against the node in PGHOST and PGPORT. The topic by_asyncpg has n = 1, 2, 3."""
import asyncio
import datetime
import decimal
import uuid

import asyncpg


async def values_come_back(connection):
    values = [True, -7, 1.5, 'é', b'\x00\xff', decimal.Decimal('-12.5'), uuid.uuid4(), datetime.date(1999, 12, 31),
              datetime.datetime(2026, 3, 1, 12, tzinfo=datetime.timezone.utc), [1, None, 3], ['a', 'b,"']]
    row = await connection.fetchrow('''SELECT $1::bool, $2::int8, $3::float8, $4::text, $5::bytea, $6::numeric, $7::uuid, $8::date,
        $9::timestamptz, $10::int8[], $11::text[]''', *values)
    assert list(row) == values, row


async def arrays_are_inferred(connection):
    for condition, argument, expected in [
            ('n = ANY($1)', [1, 3], [1, 3]),
            ('n = ANY($1)', [], []),
            ('n <> ALL($1)', [1, 3], [2]),
            ('name = ANY($1)', ['b'], [2]),
            ('$1::int8[] IS NULL OR n = ANY($1)', [2], [2])]:
        rows = await connection.fetch(f'SELECT n FROM by_asyncpg WHERE {condition} ORDER BY n', argument)
        assert [row['n'] for row in rows] == expected, (condition, rows)


async def cursors_and_settings_work(connection):
    async with connection.transaction(isolation='repeatable_read', readonly=True):
        assert [row['n'] async for row in connection.cursor('SELECT n FROM by_asyncpg ORDER BY n', prefetch=2)] == [1, 2, 3]
        assert await connection.fetchval('SELECT set_config($1, $2, $3)', 'TimeZone', 'Asia/Tokyo', True) == 'Asia/Tokyo'
    assert await connection.fetchval('SHOW TimeZone') == 'UTC'


async def main():
    async with asyncpg.create_pool(user='akkord') as pool:
        for check in [values_come_back, arrays_are_inferred, cursors_and_settings_work]:
            async with pool.acquire() as connection:
                await check(connection)
    async with asyncpg.create_pool(user='akkord', min_size=1, max_size=1) as pool:
        await pool.execute("SET TIME ZONE 'Europe/Berlin'")
        assert await pool.fetchval('SHOW TimeZone') == 'UTC', 'the pool resets a connection'


asyncio.run(main())
