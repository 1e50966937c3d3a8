"""An HTTP server that starts at once. Each request has a thread, with its own connection to Redis."""

import _socket
import _thread
import os

_request = _thread._local()


def respond(body, status=200):
    _request.connection.sendall(f"HTTP/1.0 {status} -\r\n\r\n{body}".encode())
    _request.connection.close()


def _handle(handler, descriptor):
    _request.connection = _socket.socket(fileno=descriptor)
    handler(_request.connection.recv(65536).decode().split()[1])


def listen(port=None):
    listener = _socket.socket()
    listener.bind(("", int(os.environ["PORT"]) if port is None else port))
    listener.listen()
    return listener


def serve(handler, listener=None):
    """Calls the handler with the path of each request."""
    listener = listener or listen()
    while True:
        _thread.start_new_thread(_handle, (handler, listener._accept()[0]))
