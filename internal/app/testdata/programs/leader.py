"""A leader that issues an invoice in each period. Usage: leader.py redis|postgres|queue broken|fixed

With a queue, the period is shorter than the lease, and the leader only queues a job, which any worker may run.
The broken leader steps down only if the server answers that the lease is gone. The fixed one also watches its clock.
"""

import os
import sys
import threading
import time
from collections.abc import Callable

LEASE = 9
PERIOD = 5 if sys.argv[1] == "queue" else 30
ME = os.environ["HOLDFAST_WORKER"]
CLAIM_KEY = """
if (redis.call('GET', KEYS[1]) or ARGV[1]) ~= ARGV[1] then return 0 end
redis.call('SET', KEYS[1], ARGV[1], 'EX', ARGV[2]) return 1"""
CLAIM_ROW = f"UPDATE leader SET owner = %s, expires = now() + interval '{LEASE}s' WHERE owner = %s OR expires < now()"

Claim = Callable[[], bool]
Issue = Callable[[int], object]


def use_redis() -> tuple[Claim, Issue]:
    import redis

    db = redis.from_url(os.environ["REDIS_URL"], socket_timeout=None)
    token = os.urandom(16).hex()
    return lambda: db.eval(CLAIM_KEY, 1, "leader", token, LEASE) == 1, lambda n: print(f"invoice {n}", flush=True)


def use_queue() -> tuple[Claim, Issue]:
    import redis

    db = redis.from_url(os.environ["REDIS_URL"], socket_timeout=None)
    claim, issue = use_redis()

    def run_jobs() -> None:
        while job := db.blpop(["jobs"]):
            issue(int(job[1]))

    threading.Thread(target=run_jobs, daemon=True).start()
    return claim, lambda n: db.rpush("jobs", n)


def use_postgres() -> tuple[Claim, Issue]:
    import psycopg

    election, work = (psycopg.connect(os.environ["DATABASE_URL"], autocommit=True) for _ in range(2))
    return (
        lambda: election.execute(CLAIM_ROW, [ME, ME]).rowcount == 1,
        lambda n: work.execute("INSERT INTO invoices VALUES (%s)", [n]),
    )


class Election(threading.Thread):
    def __init__(self, claim: Claim) -> None:
        super().__init__(daemon=True)
        self.claim = claim
        self.leads = False
        self.deadline = 0.0

    def run(self) -> None:
        while True:
            sent = time.monotonic()
            try:
                self.leads = self.claim()
                self.deadline = sent + LEASE
            except Exception:
                self.leads = False
            time.sleep(LEASE / 3)


def main(store: str, variant: str) -> None:
    claim, issue = {"redis": use_redis, "postgres": use_postgres, "queue": use_queue}[store]()
    election = Election(claim)
    election.start()
    while True:
        period = int(time.time() // PERIOD) + 1
        time.sleep(period * PERIOD - time.time())
        if election.leads and (variant == "broken" or time.monotonic() < election.deadline):
            issue(period % 1000)


main(*sys.argv[1:])
