"""Appends a value of each source of randomness and identity to the file drawn, at startup and for each open call."""

import os
import random
import secrets
import sys
import time
import uuid


def draw(moment: str) -> None:
    sources = {
        "random": random.random(),
        "Random": random.Random().random(),
        "secrets": secrets.token_hex(),
        "uuid1": uuid.uuid1(),
        "uuid4": uuid.uuid4(),
        "uuid7": uuid.uuid7(),
        "time": time.time(),
        "monotonic": time.monotonic_ns(),
        "pid": os.getpid(),
    }
    with open("drawn", "a") as drawn:
        drawn.writelines(f"{moment}/{name} {value}\n" for name, value in sources.items())


draw("start")
for line in sys.stdin:
    number, verb = line.split()[:2]
    if verb == "open":
        draw("open")
    print(number, {"hello": "ok protocol=1", "acquire": "no"}.get(verb, "ok"), flush=True)
