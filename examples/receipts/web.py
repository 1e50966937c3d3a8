"""Takes the payment of an order, and queues its receipt."""

import os

import flask
import redis

app = flask.Flask(__name__)
client = redis.Redis.from_url(os.environ["REDIS_URL"])


def pay(order: int) -> str:
    if client.sadd("paid", order):
        client.rpush("receipts", order)
    return "paid\n"


app.add_url_rule("/orders/<int:order>/pay", view_func=pay, methods=["POST"])
