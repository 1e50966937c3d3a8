"""Names its own line in each request. A request that is "certain" must be located."""

import asyncio
import os
import sys

import redis

client = redis.Redis.from_url(os.environ["REDIS_URL"])


def here(kind):
    return f"{kind}:lines.py:{sys._getframe(1).f_lineno}"


async def main():
    client.get(here("certain"))
    asyncio.get_running_loop().call_soon(client.get, here("ambiguous"))
    await asyncio.sleep(1)


client.get(here("certain"))
asyncio.run(main())
