"""An arq worker with a cron job that is meant to run once a minute, however many workers there are."""

import asyncio

import arq


async def rotate_keys(context: dict) -> None:
    await asyncio.sleep(0.1)
    print("rotated the keys in", context["job_id"])


class Settings:
    cron_jobs = [arq.cron(rotate_keys, second=10)]
