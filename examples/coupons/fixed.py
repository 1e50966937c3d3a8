"""Redeems a coupon. A request that times out waiting for the lock is refused."""

import os

import flask
import redis

app = flask.Flask(__name__)
client = redis.Redis.from_url(os.environ["REDIS_URL"])


def redeem(code: str) -> tuple[str, int]:
    lock = client.lock(f"lock:{code}", timeout=5, blocking_timeout=1)
    if not lock.acquire():
        return "try again", 503
    try:
        if client.sismember("used", code):
            return "already used", 409
        client.sadd("used", code)
        return f"redeemed {code}", 201
    finally:
        lock.release()


app.add_url_rule("/coupons/<code>", view_func=redeem, methods=["POST"])
