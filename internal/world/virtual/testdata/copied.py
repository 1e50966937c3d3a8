"""Has threads and descriptors of each kind when it is copied, and uses them all up afterwards."""
import asyncio
import os
import signal
import socket
import sys
import threading
import time

file, process = os.open(__file__, os.O_RDONLY), os.getpid()
os.read(file, 3)
out, into = os.pipe()
os.write(into, b"waits")
event = os.eventfd(5)
near, far = socket.socketpair()
signal.signal(signal.SIGUSR1, lambda *_: None)
loop = asyncio.new_event_loop()
thread = threading.Thread(target=loop.run_forever)
thread.start()

sys.stdin.readline()
began = time.time()
signal.pthread_kill(thread.ident, signal.SIGUSR1)
asyncio.run_coroutine_threadsafe(asyncio.sleep(30), loop).result()
loop.call_soon_threadsafe(loop.stop)
thread.join()
near.send(b"one two")
print(os.read(file, 3), os.read(out, 9), os.eventfd_read(event), far.recv(3), round(time.time() - began), os.getpid() == process)
print(time.gmtime(began)[:5], os.urandom(8).hex())
