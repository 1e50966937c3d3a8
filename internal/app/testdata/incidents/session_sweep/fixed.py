import os
import time
from pathlib import Path

import redis

r = redis.from_url(os.environ["REDIS_URL"])
SWEPT = Path(os.environ["HOLDFAST_DIR"], "swept")
lock = r.lock("lock:sweep", timeout=20)


def try_lock():
    return lock.acquire(blocking=False)


def sweep():
    for _ in range(20):
        if try_lock():
            break
        time.sleep(5)
    else:
        raise SystemExit("the sweep is still locked")
    try:
        time.sleep(3)  # find the idle sessions
        r.delete("sessions:idle")
        SWEPT.touch()
    finally:
        lock.release()


sweep()
