import os
import sqlite3
import time

import redis

r = redis.from_url(os.environ["REDIS_URL"])
db = sqlite3.connect(os.path.join(os.environ["HOLDFAST_DIR"], "app.db"))


def flush():
    lock = r.lock("lock:flush", timeout=10)
    if not lock.acquire(blocking=False):
        return
    try:
        time.sleep(1)  # aggregate
        with db:
            db.execute("update counters set total = total + pending, pending = 0")
    finally:
        lock.release()


for _ in range(6):
    try:
        flush()
    except redis.RedisError as error:
        print("flush failed:", error)
    time.sleep(10)
