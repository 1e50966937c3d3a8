"""The job that each queue runs twice: it draws the next number under a lock."""

import os
import time

import redis

URL = os.environ["REDIS_URL"]
db = redis.from_url(URL)


def draw() -> int:
    with db.lock("lock:number", timeout=5):
        number = int(db.get("number") or 0) + 1
        time.sleep(1)
        db.set("number", number)
        print(f"drew {number}", flush=True)
        return number
