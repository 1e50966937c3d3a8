"""Gives out the next free locker under portalocker's RedisLock."""

import os
import time
import urllib.parse

import portalocker
import redis

address = urllib.parse.urlsplit(os.environ["REDIS_URL"])
# Unlike from_url, the constructor turns on redis-py's retries, which the bug needs.
connection = redis.Redis(address.hostname, address.port, decode_responses=True)

with portalocker.RedisLock("lockers", connection=connection, timeout=60):
    taken = connection.scard("taken")
    time.sleep(2)
    connection.sadd("taken", taken + 1)
    print("gave out locker", taken + 1)
