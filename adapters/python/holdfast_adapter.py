"""Answers the calls of holdfast for a lock. Nothing here needs to be changed.

https://github.com/holdfast-io/holdfast/blob/main/docs/adapters.md describes the lines.
"""
import sys
import threading
import time
import traceback

_leases = {}
_output = threading.Lock()


def serve(lock_class, refusals=()):
    """Answers until the input ends. Times are seconds, and a node is (host, port).

    lock_class(name, ttl, nodes) is the lock of one client. It has

        acquire(patience)    gives a lease, which is any object; None or False means no
        release(lease)       False means no
        close()              stops its connections and threads

    and, as far as the lock's file promises them,

        acquire_read(patience)
        extend(lease, ttl)   False means no
        fence(lease)         the fencing token
        remaining(lease)     for how long a lease is good that was just granted or extended

    An exception among refusals means no. Any other leaves the call in doubt, but for a
    slip in the adapter itself, such as a misspelt name: that ends the run as an error.
    """
    lock = None
    for line in sys.stdin:
        number, verb, *args = line.split()
        try:
            if verb == "hello":
                answer = "ok protocol=1"
            elif verb == "open":
                nodes = [(host, int(port)) for host, port in (a.rsplit(":", 1) for a in args[2:])]
                _leases.clear()
                lock, answer = lock_class(args[0], int(args[1]) / 1000, nodes), "ok"
            else:
                answer = _answer(lock, verb, args)
        except refusals as e:
            answer = f"no {type(e).__name__}: {e}"
        except Exception as e:  # whatever was sent may have arrived
            if _is_bug(e):
                raise
            answer = f"unknown {type(e).__name__}: {e}"
        _say(number, answer)


def lost(lease):
    """Tells holdfast that the library has given a lease up. Any thread may call it."""
    for name, known in list(_leases.items()):
        if known is lease:
            _say(0, f"lost {name}")


def _answer(lock, verb, args):
    asked = time.monotonic()

    def valid(lease):
        if not hasattr(lock, "remaining"):
            return ""
        return f" valid={max(0, int((time.monotonic() - asked + lock.remaining(lease)) * 1000))}"

    method = getattr(lock, verb.replace("-", "_"), None)
    if method is None:
        return "unsupported"
    if verb in ("acquire", "acquire-read"):
        lease = method(int(args[0]) / 1000)
        if lease is None or lease is False:
            return "no"
        name = str(len(_leases) + 1)
        _leases[name] = lease
        fence = f" fence={lock.fence(lease)}" if hasattr(lock, "fence") else ""
        return f"ok lease={name}{fence}{valid(lease)}"
    if verb == "extend":
        lease = _leases[args[0]]
        return "no" if method(lease, int(args[1]) / 1000) is False else "ok" + valid(lease)
    if verb == "release":
        return "no" if method(_leases[args[0]]) is False else "ok"
    if verb == "close":
        method()
        return "ok"
    return "unsupported"


def _is_bug(error):
    where = traceback.extract_tb(error.__traceback__)[-1].filename
    in_adapter = where in (__file__, getattr(sys.modules["__main__"], "__file__", None))
    return isinstance(error, (NameError, ImportError, SyntaxError)) or (
        in_adapter and isinstance(error, (AttributeError, TypeError, LookupError)))


def _say(number, answer):
    with _output:
        print(number, " ".join(answer.split()), flush=True)
