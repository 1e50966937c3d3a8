"""The settings of `arq`. As a program, it enqueues the jobs."""

import asyncio

import jobs
from arq.connections import RedisSettings, create_pool


async def draw(_context: object) -> int:
    return await asyncio.to_thread(jobs.draw)


class Settings:
    functions = (draw,)
    max_jobs = 1
    redis_settings = RedisSettings.from_dsn(jobs.URL)


async def enqueue() -> None:
    pool = await create_pool(Settings.redis_settings)
    for _ in range(2):
        await pool.enqueue_job("draw")


if __name__ == "__main__":
    asyncio.run(enqueue())
