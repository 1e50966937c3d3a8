"""seats.py broken|fixed: a service that connects with TLS while it starts. The broken one checks before it locks."""

import http.server
import os
import sys

import redis

db = redis.from_url("rediss://cache.test:6379")
db.ping()


class Seats(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        is_taken = db.exists("seat:7")
        with db.lock("lock:7", timeout=5):
            if sys.argv[1] == "fixed":
                is_taken = db.exists("seat:7")
            if not is_taken:
                db.set("seat:7", "sold")
        self.send_response(409 if is_taken else 200)
        self.end_headers()


http.server.HTTPServer(("", int(os.environ["PORT"])), Seats).serve_forever()
