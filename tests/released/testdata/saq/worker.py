"""A SAQ worker that also submits jobs. With the argument "check", it fails if a job was aborted."""

import asyncio
import os
import sys

import saq
from saq.queue import JobError

queue = saq.Queue.from_url(os.environ["REDIS_URL"])


async def transcode(_context: object) -> None:
    await asyncio.sleep(1)


async def submit(key: str) -> None:
    try:
        await queue.apply("transcode", key=key)
        await queue.redis.hset("outcomes", key, "done")
    except JobError as error:
        await queue.redis.hset("outcomes", key, str(error.job.error))


async def work() -> None:
    worker = asyncio.create_task(saq.Worker(queue, functions=[transcode], concurrency=2).start())
    for clip in ("intro", "credits"):
        await submit(f"{clip}-{os.environ['HOLDFAST_WORKER']}")
    await worker


async def check() -> None:
    for key, outcome in (await queue.redis.hgetall("outcomes")).items():
        if outcome != b"done":
            sys.exit(f"the job {key.decode()} was aborted: {outcome.decode()}")


asyncio.run(check() if sys.argv[1:] == ["check"] else work())
