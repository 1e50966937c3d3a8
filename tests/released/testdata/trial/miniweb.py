"""A very small JSON web framework on http.server."""
import json
import os
from collections.abc import Callable
from email.message import Message
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

Reply = tuple[int, dict[str, object]]
View = Callable[[list[str], Message], Reply]


def serve(view: View) -> None:
    class Handler(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            status, document = view(self.path.strip("/").split("/"), self.headers)
            body = json.dumps(document).encode() + b"\n"
            self.send_response(status)
            self.send_header("Content-Type", "application/json")
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, format: str, *args: object) -> None:
            pass

    ThreadingHTTPServer(("", int(os.environ["PORT"])), Handler).serve_forever()
