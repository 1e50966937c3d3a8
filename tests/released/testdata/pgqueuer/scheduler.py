"""PgQueuer's scheduler sends a digest once a minute, however many instances run."""
import asyncio
import os
import sys

import asyncpg
from pgqueuer import PgQueuer
from pgqueuer.db import AsyncpgDriver
from pgqueuer.queries import Queries


async def main():
    connection = await asyncpg.connect(os.environ["DATABASE_URL"])
    if sys.argv[1:] == ["setup"]:
        await connection.execute("DROP SCHEMA public CASCADE; CREATE SCHEMA public")
        await Queries(AsyncpgDriver(connection)).install()
        return
    queue = PgQueuer(AsyncpgDriver(connection))

    @queue.schedule("digest", "* * * * *")
    async def digest(_schedule):
        await asyncio.sleep(0.5)
        print("sent the digest")

    await queue.run()


asyncio.run(main())
