# The lock is in the shared cache, but its release does not compare a token.
import os
import sqlite3
import time
from contextlib import closing

from django.conf import settings
from django.core.cache import caches

DB = os.path.join(os.environ["HOLDFAST_DIR"], "app.db")
settings.configure(
    CACHES={
        "default": {"BACKEND": "django.core.cache.backends.locmem.LocMemCache"},
        "shared": {"BACKEND": "django_redis.cache.RedisCache", "LOCATION": os.environ["REDIS_URL"]},
    }
)


def fetch(site):
    cache = caches["shared"]
    if not cache.add(f"lock:fetch:{site}", "held", 120):
        return
    try:
        with closing(sqlite3.connect(DB, isolation_level=None)) as db:
            if not db.execute("select 1 from pages where site = ?", (site,)).fetchall():
                time.sleep(6)  # download the page
                db.execute("insert into pages values (?)", (site,))
    finally:
        cache.delete(f"lock:fetch:{site}")


fetch("docs")
