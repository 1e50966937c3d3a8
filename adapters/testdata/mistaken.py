"""The adapter of redis-py with the mistake that the command names."""
import os
import runpy
import sys

import redis.lock

from holdfast import adapter

write, take = adapter._write, redis.lock.Lock.acquire


def doubts_all(line):
    write(line.replace(" no", " unknown", 1))


def doubts_nothing(line):
    write(line.replace(" unknown", " no", 1))


def waits_on(lock, blocking_timeout=None):
    return take(lock, blocking_timeout=5)


def hides_errors(lock, blocking_timeout=None):
    try:
        return take(lock, blocking_timeout=blocking_timeout)
    except redis.ConnectionError:
        return False


def name_of_its_own(lock, blocking_timeout=None):
    lock.name = f"{lock.name}-{os.getpid()}"
    return take(lock, blocking_timeout=blocking_timeout)


def asks_a_sentinel(lock, blocking_timeout=None):
    node = lock.redis.connection_pool.connection_kwargs
    redis.Sentinel([(node["host"], node["port"])]).discover_master("mymaster")


def holds_half(lock, blocking_timeout=None):
    lock.lua_release = lock.redis.register_script("""
        if redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end
        return redis.call('pexpire', KEYS[1], redis.call('pttl', KEYS[1]) - 5000)""")
    return take(lock, blocking_timeout=blocking_timeout)


mistake = globals()[sys.argv[1]]
if mistake in (doubts_all, doubts_nothing):
    adapter._write = mistake
else:
    redis.lock.Lock.acquire = mistake
sys.path.append(os.path.join(os.path.dirname(__file__), "..", "python"))
runpy.run_module("redis_py")
