import os
import sqlite3
import time
from contextlib import closing, suppress

from django.conf import settings
from django.core.cache import caches
from redis.exceptions import LockNotOwnedError

DB = os.path.join(os.environ["HOLDFAST_DIR"], "app.db")
settings.configure(
    CACHES={
        "default": {"BACKEND": "django.core.cache.backends.locmem.LocMemCache"},
        "shared": {"BACKEND": "django_redis.cache.RedisCache", "LOCATION": os.environ["REDIS_URL"]},
    }
)


def fetch(site):
    lock = caches["shared"].lock(f"lock:fetch:{site}", timeout=120)
    if not lock.acquire(blocking=False):
        return
    try:
        with closing(sqlite3.connect(DB, isolation_level=None)) as db:
            if not db.execute("select 1 from pages where site = ?", (site,)).fetchall():
                time.sleep(6)  # download the page
                db.execute("insert into pages values (?)", (site,))
    finally:
        with suppress(LockNotOwnedError):
            lock.release()


fetch("docs")
