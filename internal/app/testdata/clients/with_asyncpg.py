import asyncio
import io
import os

import asyncpg
from report import COLUMNS, LARGE, show


async def main() -> None:
    db = await asyncpg.connect(os.environ["POSTGRES"])
    show("statements", await db.execute("CREATE TEMPORARY TABLE t (n int PRIMARY KEY, s text); -- a\nINSERT INTO t VALUES (0, ';')"))
    for first, last in [(1, 2000), (2000, 20000), (1, 20000)]:
        try:
            show("copy", await db.copy_records_to_table("t", records=[(n, "row" * 20) for n in range(first, last)]))
        except asyncpg.PostgresError as e:
            show("bad copy", e)
    try:
        await db.copy_to_table("missing", source=io.BytesIO(b"1\n" * 200_000))
    except asyncpg.PostgresError as e:
        show("refused copy", e)
    out = io.BytesIO()
    show("copy out", [await db.copy_from_table("t", output=out), out.getvalue()])
    show("rows", [tuple(row) for row in await db.fetch("SELECT * FROM t ORDER BY n")])
    show("value", await db.fetchval("SELECT $1::text", LARGE))
    show("columns", tuple(await db.fetchrow(f"/* a; b */ SELECT {COLUMNS}")))
    await db.executemany("INSERT INTO t VALUES ($1, $2)", [(-n, LARGE[:500]) for n in range(1, 2000)])
    async with db.transaction():
        statement = await db.prepare("SELECT n FROM t WHERE n < $1 ORDER BY n")
        show("cursor", [row[0] async for row in statement.cursor(0, prefetch=700)])
    await db.close()


asyncio.run(main())
