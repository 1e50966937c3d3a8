"""An adapter for an advisory lock, with one connection for each acquisition."""

import psycopg

from holdfast.adapter import serve


class Lock:
    def __init__(self, name, ttl, nodes):
        self.name = name
        self.host, self.port = nodes[0]

    def acquire(self, timeout):
        session = psycopg.connect(host=self.host, port=self.port, user="postgres", autocommit=True)
        try:
            session.execute("SELECT set_config('lock_timeout', %s, false)", [f"{max(round(timeout * 900), 1)}ms"])
            session.execute("SELECT pg_advisory_lock(hashtext(%s))", [self.name])
        except psycopg.errors.LockNotAvailable:
            session.close()
            return None
        return session

    def release(self, session):
        with session:
            return session.execute("SELECT pg_advisory_unlock(hashtext(%s))", [self.name]).fetchone()[0]


serve(Lock)
