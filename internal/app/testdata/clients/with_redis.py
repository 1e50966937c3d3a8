import os
import socket

import redis
from report import LARGE, login, server, show

r = redis.Redis.from_url(os.environ["REDIS_URL"], socket_timeout=60)
r.delete("value", "list")
show("set", r.set("value", LARGE))
show("get", r.get("value"))
show("script", r.eval("return redis.call('GET', KEYS[1]) .. ARGV[1]", 1, "value", LARGE))
show("push", r.rpush("list", *range(30000)))
show("range", r.lrange("list", 0, -1))
for size in [16384, 49152]:  # replies that end with a buffer
    r.set("value", LARGE[:size - len(f"${size}\r\n\r\n")])
    show("exact", r.get("value"))
pipeline = r.pipeline(transaction=False)
for n in range(40):
    pipeline.echo(LARGE[n:20000])
show("pipeline", pipeline.execute())
url = server("REDIS_URL")
with socket.create_connection((url.hostname, url.port)) as s:
    s.sendall(f"AUTH '{login('REDIS_URL')['password']}'\r\nECHO 'a b'\r\n".encode())
    s.shutdown(socket.SHUT_WR)
    show("inline", s.makefile("rb").readlines()[1:])
