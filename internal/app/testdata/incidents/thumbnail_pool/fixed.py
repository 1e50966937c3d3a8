import multiprocessing
import os
import time
from contextlib import suppress
from pathlib import Path

import redis
from redis.exceptions import LockNotOwnedError

r = redis.from_url(os.environ["REDIS_URL"])
log = Path(os.environ["HOLDFAST_DIR"], "uploads.log")


def make_thumbnail(image):
    lock = r.lock(f"lock:{image}", timeout=300)
    if not lock.acquire(blocking=False):
        return
    try:
        if log.exists() and image in log.read_text().split():
            return
        time.sleep(2)  # resize and upload
        with log.open("a") as file:
            file.write(image + "\n")
    finally:
        with suppress(LockNotOwnedError):
            lock.release()


if __name__ == "__main__":
    with multiprocessing.Pool(2) as pool:
        pool.map(make_thumbnail, ["cover.png", "logo.png"])
