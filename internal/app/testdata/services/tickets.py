"""Draws a ticket under a lock, for WSGI and ASGI servers."""

from tiny import acquire, call, release


def draw():
    if not acquire():
        return b"busy"
    ticket = call("INCR", "n")
    release()
    return f"ticket {ticket}".encode()


def wsgi(environ, start_response):
    start_response("200 OK", [])
    return [draw()]


async def asgi(scope, receive, send):
    body = draw()
    await send({"type": "http.response.start", "status": 200})
    await send({"type": "http.response.body", "body": body})
