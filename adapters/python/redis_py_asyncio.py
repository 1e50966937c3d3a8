"""The asyncio lock of redis-py, for holdfast. holdfast_adapter.py says what each method owes."""
import asyncio

import redis.asyncio

from holdfast_adapter import serve

# The loop runs during calls only. That is enough for a lock with no task in the background.
run = asyncio.new_event_loop().run_until_complete


class Lock:
    def __init__(self, name, ttl, nodes):
        host, port = nodes[0]
        self.client, self.name, self.ttl = redis.asyncio.Redis(host=host, port=port), name, ttl

    def acquire(self, patience):
        lease = self.client.lock(self.name, timeout=self.ttl)
        return lease if run(lease.acquire(blocking_timeout=patience)) else None

    def extend(self, lease, ttl):
        return run(lease.extend(ttl, replace_ttl=True))

    def release(self, lease):
        return run(lease.release())

    def close(self):
        run(self.client.aclose())


serve(Lock, refusals=redis.exceptions.LockError)
