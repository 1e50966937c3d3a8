"""A server that books a seat whenever its lock, which is on a further Redis, is free."""

import os
import socket
from http.server import BaseHTTPRequestHandler, HTTPServer


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        with socket.create_connection(("127.0.0.1", 6390)) as redis:
            redis.sendall(b"SET seat taken NX PX 5000\r\n")
            booked = redis.recv(99).startswith(b"+OK")
            if booked:
                redis.sendall(b"DEL seat\r\n")
                redis.recv(99)
        self.send_response(200)
        self.end_headers()
        self.wfile.write(b"booked" if booked else b"busy")


HTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()
