"""The hash of an order has its lock beside its data. The lock is right, but a long pause outlasts its lease."""

import os
import time
import uuid

import redis

r = redis.from_url(os.environ["REDIS_URL"], decode_responses=True)

ACQUIRE = """
if tonumber(redis.call('hget', KEYS[1], 'until') or 0) > tonumber(ARGV[2]) then return 0 end
redis.call('hset', KEYS[1], 'owner', ARGV[1], 'until', ARGV[2] + 5000)
return 1"""
RELEASE = """
if redis.call('hget', KEYS[1], 'owner') == ARGV[1] then return redis.call('hdel', KEYS[1], 'owner', 'until') end
return 0"""

token = uuid.uuid4().hex
while not r.eval(ACQUIRE, 1, "order:7", token, int(time.time() * 1000)):
    time.sleep(0.5)
r.hset("order:7", "state", "being-packed")
parcel = int(r.get("parcels") or 0) + 1
time.sleep(0.2)
r.hset("order:7", "state", f"in-parcel-{parcel}")
r.set("parcels", parcel)
print("packed parcel", parcel, flush=True)
r.eval(RELEASE, 1, "order:7", token)
