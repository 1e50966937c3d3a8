"""Draws the next number under redis-py's lock. With "broken", it releases the lock before it writes."""

import os
import sys
import time

import redis

broken = "broken" in sys.argv
client = redis.Redis.from_url(os.environ["REDIS_URL"])
lock = client.lock("lock", timeout=10)
lock.acquire()
n = int(client.get("next") or 0)
if broken:
    lock.release()
time.sleep(1)
client.set("next", n + 1)  # the write of redis-py
print("drew", n)
if not broken:
    lock.release()
